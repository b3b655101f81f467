/**
 * An attacker in the network of a cluster that has a key. It hears every datagram, also those of earlier boots, and sends
 * what it likes: copies, altered ones, parts of two, and some that it makes up. It has no key.
 *
 * It stands between nodes and their cryptography. So it also sees what a node takes: only what another one has sealed, and
 * that once. No nonce may serve twice with the same key.
 */
import { type Cipher, SEAL_TAG_BYTES } from "../../core/ports.ts";
import { TO_CLIENT } from "../../core/secure/client-frames.ts";
import type { Options } from "../options/options.ts";
import { PORT, type World, type WorldOptions } from "../world/world.ts";

/** The options of a run, and what seals the frames if the cluster has a key. */
export type SealedOptions = Options & Pick<WorldOptions, "cipher">;

/** Datagrams that the attacker keeps. A new one takes the place of any other, so some are very old. */
const RECORDED_MAX = 4096;
/** Longest pause between two attacks. */
const PAUSE_MS = 40;
const NONCE_BYTES = 13;
const CLIENT_KEY_BYTES = 32;
const SENDER_AT = 4;
const RECEIVER_AT = 7;
const SEQUENCE_AT = 12;
const PLAIN = 0x10;

/** @returns the bytes as text, for sets */
function textOf(bytes: Uint8Array, from: number, to: number): string {
	let text = "";
	for (let i = from; i < to; i++) text += String.fromCharCode(bytes[i]);
	return text;
}

export class Attacker {
	/** Datagrams sent. */
	attacks = 0;
	/** For a world in which the attacker hears everything. */
	readonly options: Pick<WorldOptions, "cipher">;
	private readonly recorded: Uint8Array[] = [];
	/** What was sealed and what was taken, by tag and nonce; and nonces by key. */
	private readonly sealed = new Set<string>();
	private readonly taken = new Set<string>();
	private readonly nonces = new Set<string>();
	private world: World | null = null;

	constructor(cipher: Cipher) {
		this.options = { cipher: this.spy(cipher) };
	}

	/** @returns the same cryptography, which tells the attacker what passes through it */
	private spy(cipher: Cipher): Cipher {
		return {
			...cipher,
			seal: (key, keyAt, target, head, nonceAt, textAt, source, sourceAt, length) => {
				cipher.seal(key, keyAt, target, head, nonceAt, textAt, source, sourceAt, length);
				const nonce = textOf(target, nonceAt, nonceAt + NONCE_BYTES);
				const use = textOf(key, keyAt, keyAt + 16) + nonce;
				if (this.nonces.has(use)) throw new Error("a nonce is used twice with one key");
				this.nonces.add(use);
				const end = textAt + length + SEAL_TAG_BYTES;
				this.sealed.add(textOf(target, 0, textAt) + textOf(target, end - SEAL_TAG_BYTES, end));
				this.record(target.slice(0, end));
			},
			open: (key, keyAt, bytes, head, nonceAt, textAt, length, to) => {
				const end = textAt + length + SEAL_TAG_BYTES;
				const frame = textOf(bytes, 0, textAt) + textOf(bytes, end - SEAL_TAG_BYTES, end);
				if (!cipher.open(key, keyAt, bytes, head, nonceAt, textAt, length, to)) return false;
				if (!this.sealed.has(frame)) throw new Error("a node takes a datagram that nobody has sealed");
				// A client may get an answer twice. It knows its request by number.
				if (keyAt === TO_CLIENT && key.length === CLIENT_KEY_BYTES) return true;
				if (this.taken.has(frame)) throw new Error("a node takes a datagram twice");
				this.taken.add(frame);
				return true;
			},
			authenticate: (key, bytes, offset, length, target, targetOffset, tagBytes) => {
				cipher.authenticate(key, bytes, offset, length, target, targetOffset, tagBytes);
				if (target === bytes) this.record(bytes.slice(offset, targetOffset + tagBytes));
			},
		};
	}

	private record(bytes: Uint8Array): void {
		const { recorded, world } = this;
		if (recorded.length < RECORDED_MAX) recorded.push(bytes);
		else if (world?.random.chance(500)) recorded[world.random.below(RECORDED_MAX)] = bytes;
	}

	/** Attacks from now on. */
	begin(world: World): void {
		this.world = world;
		const next = () => {
			if (this.world === null) return;
			this.strike(world);
			world.after(world.random.below(PAUSE_MS) + 1, next);
		};
		next();
	}

	stop(): void {
		this.world = null;
	}

	private strike(world: World): void {
		const { recorded } = this;
		const { nodes, random } = world;
		if (recorded.length === 0) return;
		const any = () => recorded[random.below(recorded.length)];
		const bytes = this.alter(any().slice(), any());
		const named = nodes.find((node) => node.id === bytes[RECEIVER_AT]);
		const node = named === undefined || random.chance(100) ? nodes[random.below(nodes.length)] : named;
		if (node.replica === null || bytes.length === 0) return;
		this.attacks++;
		// A relayed question, and a copy of its answer from the address that was asked, make a node believe in that address
		// until no answer comes from there (docs/security.md).
		world.router.relay(bytes);
		const source = nodes[random.below(nodes.length)];
		const fromAddress = random.chance(500) ? source.address : source.home;
		node.network.arrive({ fromAddress, fromPort: PORT, bytes });
		world.wake(node, 0);
	}

	/** @returns a datagram made of a recorded one and perhaps of another */
	private alter(bytes: Uint8Array, other: Uint8Array): Uint8Array {
		const { random } = this.world as World;
		const at = random.below(bytes.length);
		switch (random.below(12)) {
			case 0:
				bytes[at] ^= 1 << random.below(8);
				return bytes;
			case 1:
				return bytes.slice(0, at);
			case 2:
				return Uint8Array.of(...bytes, ...other.subarray(0, 8));
			case 3: {
				// Reflects it: its sender must not take it for an answer.
				const sender = bytes.slice(SENDER_AT, RECEIVER_AT);
				bytes.copyWithin(SENDER_AT, RECEIVER_AT, RECEIVER_AT + 3);
				bytes.set(sender, RECEIVER_AT);
				return bytes;
			}
			case 4:
				// A later sequence number.
				if (bytes.length > SEQUENCE_AT) bytes[SEQUENCE_AT + random.below(4)] += 1 + random.below(255);
				return bytes;
			case 5:
				// The head of one, and the rest of another.
				return Uint8Array.of(...other.subarray(0, at), ...bytes.subarray(at));
			case 6:
				// As if the cluster had no key.
				bytes[0] = PLAIN;
				bytes[1] = 0;
				return bytes;
			case 7:
				for (let i = at; i < bytes.length; i++) bytes[i] = random.below(256);
				return bytes;
			default:
				return bytes;
		}
	}
}
