/** A client of the rights trial: the production client at an endpoint, with the key of a user or that of the cluster. */
import type { Call } from "../../core/client/call.ts";
import { Client } from "../../core/client/client.ts";
import { DATAGRAM_BYTES } from "../../core/limits.ts";
import type { Network } from "../../core/ports.ts";
import { DONE } from "../../core/reasons.ts";
import { MAY_ADMINISTER, SALT_BYTES } from "../../core/replica/kv/users.ts";
import { ClientNetwork } from "../../core/secure/client-network.ts";
import { ClientSeal } from "../../core/secure/client-seal.ts";
import { clientKey, keyOfUser } from "../../core/secure/keys.ts";
import { USERS_BEGIN } from "../../core/user-keys.ts";
import { clientAddress } from "../world/client-end.ts";
import { SECRET } from "../world/sealing.ts";
import { CLUSTER_HIGH, CLUSTER_LOW, PORT, type World } from "../world/world.ts";

const LIMITS = Object.freeze({ members: 7, writes: 4, reads: 4, requestBytes: 256, window: 2 });
const CLUSTER = Object.freeze({ clusterHigh: CLUSTER_HIGH, clusterLow: CLUSTER_LOW });

/** One key of a user. The same id may have had other keys and rights before. */
export interface User {
	/** 0 for the cluster's key. */
	readonly id: number;
	readonly rights: number;
	readonly prefix: string;
	/** A text of SALT_BYTES that no other key has. */
	readonly salt: string;
}

export const OWNER: User = Object.freeze({ id: 0, rights: MAY_ADMINISTER, prefix: "", salt: "" });
/** The name in each record. */
export const RECORD_NAME = "a user's record";

export function bytesOf(text: string): Uint8Array {
	return Uint8Array.from(text, (character) => character.charCodeAt(0));
}

export function textOf(bytes: Uint8Array, offset: number, length: number): string {
	return String.fromCharCode(...bytes.subarray(offset, offset + length));
}

export function userWith(id: number, rights: number, prefix: string, serial: number): User {
	return { id, rights, prefix, salt: `${serial}`.padStart(SALT_BYTES, "s") };
}

export function recordKey({ id }: User): string {
	return String.fromCharCode(...USERS_BEGIN, id >>> 8, id & 0xff);
}

export function recordOf({ prefix, rights, salt }: User): string {
	return `${String.fromCharCode(rights)}${salt}${String.fromCharCode(prefix.length)}${prefix}${RECORD_NAME}`;
}

/** Is told what a client sends and can read. */
export interface Listener {
	sends(guest: Guest, call: Call): void;
	/** @param frame any plain frame that the client's key opens, also one that another client has asked for */
	reads(guest: Guest, frame: string): void;
}

export type Verb = (client: Client, call: number) => number;

export class Guest {
	readonly user: User;
	readonly client: Client;
	listener: Listener | null = null;
	private readonly world: World;
	private readonly network: Network;
	private readonly inbox = new Uint8Array(DATAGRAM_BYTES);
	private readonly waiting = new Map<number, (call: Call) => void>();
	private calls = 0;
	private wakeMs = Infinity;
	private isGone = false;

	/** @param endpoint its slot in the network. The client that had the slot before gets no more datagrams */
	constructor(world: World, endpoint: number, user: User) {
		const { options, random } = world;
		this.world = world;
		this.user = user;
		this.client = new Client(LIMITS, CLUSTER_HIGH, CLUSTER_LOW, random.next(), random.next(), random.next());
		for (const node of world.nodes) this.client.members.set(node.id, node.address, PORT);
		this.network = world.addStranger(clientAddress(endpoint), PORT, () => this.turn());
		const { cipher } = options;
		if (cipher === undefined) return;
		const bytes =
			user.id === 0
				? clientKey(cipher, CLUSTER, SECRET)
				: keyOfUser(cipher, CLUSTER, SECRET, user.id, bytesOf(user.salt));
		const entropy = { random32: () => random.next() };
		const seal = new ClientSeal(cipher, entropy, { id: SECRET.id, user: user.id, bytes });
		this.network = new ClientNetwork(this.network, seal);
	}

	/** Ends without a word, as a board does that loses its power. */
	vanish(): void {
		this.isGone = true;
	}

	/** @returns false if the client has no room for the call; else `answered` is called once, unless the client vanishes */
	call(verb: Verb, answered: (call: Call) => void): boolean {
		this.client.tick(this.world.nowMs);
		if (verb(this.client, ++this.calls) !== DONE) return false;
		this.waiting.set(this.calls, answered);
		this.world.after(0, () => this.turn());
		return true;
	}

	private turn(): void {
		const { client, inbox, network, world } = this;
		if (this.isGone) return;
		client.tick(world.nowMs);
		for (let length = network.receive(inbox); length !== 0; length = network.receive(inbox)) {
			if (length < 0) continue;
			this.listener?.reads(this, textOf(inbox, 0, length));
			client.receive(inbox, length);
			this.drain();
		}
		this.drain();
		const next = client.nextDeadlineMs();
		if (next >= this.wakeMs) return;
		this.wakeMs = next;
		world.after(Math.max(1, next - world.nowMs), () => {
			this.wakeMs = Infinity;
			this.turn();
		});
	}

	private drain(): void {
		const { client } = this;
		for (let call = client.attempts.nextDue(); call !== null; call = client.attempts.nextDue()) {
			this.listener?.sends(this, call);
			client.nextDatagram();
			this.network.send(client.sendAddress, client.sendPort, client.datagram, client.datagramLength);
		}
		for (let call = client.nextAnswer(); call !== null; call = client.nextAnswer()) {
			const answered = this.waiting.get(call.call);
			this.waiting.delete(call.call);
			answered?.(call);
		}
	}
}
