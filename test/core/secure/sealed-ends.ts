/** Ends of a network in memory that seals frames. A test delivers, keeps, changes or repeats each datagram itself. */
import assert from "node:assert/strict";
import type { Cipher, Network } from "../../../core/ports.ts";
import { HmacSeal } from "../../../core/secure/hmac-seal.ts";
import { Keys } from "../../../core/secure/keys.ts";
import { SealedNetwork } from "../../../core/secure/network.ts";
import { NODE_CIPHER } from "../../../platform/node/drivers/cipher.ts";

export const CLUSTER_HIGH = 0x01020304;
export const CLUSTER_LOW = 0x05060708;
export const SECRET = new Uint8Array(32).fill(9);
export const KEY_ID = 3;
const LIMITS = { members: 4, sessions: 16 };

/** The driver below a sealed network. */
export class Driver implements Network {
	sourceAddress = 0;
	sourcePort = 7;
	/** Datagrams that the node has called unproven. */
	charged = 0;
	readonly sent: { readonly to: number; readonly bytes: Uint8Array }[] = [];
	private readonly inbox: { readonly from: number; readonly bytes: Uint8Array }[] = [];

	send(address: number, _port: number, buffer: Uint8Array, length: number): void {
		this.sent.push({ to: address, bytes: buffer.slice(0, length) });
	}

	receive(buffer: Uint8Array): number {
		const next = this.inbox.shift();
		if (next === undefined) return 0;
		buffer.set(next.bytes);
		this.sourceAddress = next.from;
		return next.bytes.length;
	}

	unproven(): void {
		this.charged++;
	}

	arrive(from: number, bytes: Uint8Array): void {
		this.inbox.push({ from, bytes });
	}
}

interface EndOptions {
	readonly secret?: Uint8Array;
	readonly keyId?: number;
	readonly clusterHigh?: number;
	readonly bootEpoch?: number;
	readonly incarnation?: number;
	readonly integrityOnly?: boolean;
	readonly cipher?: Cipher;
}

/** @returns a plain frame with a text and four bytes in the place of its CRC */
export function plain(
	from: number,
	to: number,
	text: string,
	incarnations: readonly [number, number] = [1, 1],
): Uint8Array {
	const head = [0x10, 0, 7, 8, from, 0, incarnations[0], to, 0, incarnations[1]];
	return Uint8Array.from([...head, ...Buffer.from(text), 1, 2, 3, 4]);
}

/** A node. Its address is its id. */
export class End {
	readonly driver = new Driver();
	readonly network: SealedNetwork;
	readonly id: number;

	constructor(id: number, options: EndOptions = {}) {
		const { bootEpoch = 1, clusterHigh = CLUSTER_HIGH, incarnation = 1, keyId = KEY_ID, secret = SECRET } = options;
		this.id = id;
		const keys = new Keys(options.cipher ?? NODE_CIPHER, { clusterHigh, clusterLow: CLUSTER_LOW });
		keys.set([{ id: keyId, bytes: secret }]);
		// The random bits are always the same: boot and counter must suffice.
		const entropy = { random32: () => 5 };
		const self = { id, incarnation, bootEpoch };
		const room = { scratch: new Uint8Array(1472), cached: 0 };
		this.network = new SealedNetwork(this.driver, entropy, keys, self, LIMITS, room);
		if (options.integrityOnly) this.network.cipher = new HmacSeal(keys.cipher);
	}

	send(to: number, text: string): void {
		const bytes = plain(this.id, to, text);
		this.network.send(to, 7, bytes, bytes.length);
	}

	sayHello(to: number): void {
		const bytes = plain(this.id, to, "\x85 hello");
		bytes[0] = 0x12;
		this.network.send(to, 7, bytes, bytes.length);
	}

	/** Sends a text to the client at an address. */
	answer(address: number, text: string): void {
		const bytes = plain(this.id, 0, text, [1, 0]);
		this.network.send(address, 7, bytes, bytes.length);
	}

	/** @returns the text that the node sees, "" for none */
	hear(from: number, bytes: Uint8Array): string {
		this.driver.arrive(from, bytes);
		const buffer = new Uint8Array(1472);
		const length = this.network.receive(buffer);
		if (length <= 0 || buffer[0] === 0x12) return "";
		const text = Buffer.from(buffer.subarray(10, length - 4)).toString();
		const frame = buffer[4] === 0 ? plain(0, this.id, text, [0, 0]) : plain(from, this.id, text);
		assert.deepEqual(buffer.slice(0, length), frame, "another frame than was sent");
		return text;
	}

	/** Takes what the node has sent. */
	take(): Uint8Array[] {
		return this.driver.sent.splice(0).map(({ bytes }) => bytes);
	}
}

/** Delivers everything between two nodes until both are silent. @returns the texts that they saw */
export function exchange(a: End, b: End, tap: Uint8Array[] = []): string[] {
	const texts: string[] = [];
	for (let rounds = 0; a.driver.sent.length + b.driver.sent.length > 0; rounds++) {
		assert.ok(rounds < 20, "the nodes do not stop");
		for (const [from, to] of [
			[a, b],
			[b, a],
		]) {
			for (const bytes of from.take()) {
				tap.push(bytes);
				const text = to.hear(from.id, bytes);
				if (text !== "") texts.push(text);
			}
		}
	}
	return texts;
}

/** @returns two nodes with a session that both have used */
export function pair(options: EndOptions = {}): { readonly a: End; readonly b: End } {
	const a = new End(1, options);
	const b = new End(2, options);
	a.send(2, "question");
	assert.deepEqual(exchange(a, b), ["question"]);
	b.send(1, "answer");
	assert.deepEqual(exchange(a, b), ["answer"]);
	return { a, b };
}
