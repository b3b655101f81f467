/**
 * The table of leases. A key that is attached to a lease is deleted when the lease ends. Entries of the Raft log decide
 * when a lease begins and ends. Only the leader counts a lease's seconds (core/replica/kv/lease-clock.ts), because
 * replicas have no common clock.
 */
import { hash } from "../bytes.ts";
import { Columns } from "../columns.ts";
import type { Limits } from "../limits.ts";
import type { Keys } from "./keys.ts";

/** The lease slot that stands for no lease. */
export const NO_LEASE = 0;

/** The key that records a lease of values ends with this text and a number (core/client/keys.ts). */
const RECORD_KEY = "receipt/t";
/** Its value, "~". */
const RECORD_VALUE = 0x7e;

/** Recognizes the key and value with which a writer records a lease of values that expire (application/calls/expiry.ts). */
export function recordsLease(
	bytes: Uint8Array,
	key: number,
	keyLength: number,
	value: number,
	length: number,
): boolean {
	if (length !== 1 || bytes[value] !== RECORD_VALUE) return false;
	let at = key + keyLength;
	while (at > key && bytes[at - 1] >= 0x30 && bytes[at - 1] <= 0x39) at--;
	if (at === key + keyLength || at - key < RECORD_KEY.length) return false;
	for (let i = RECORD_KEY.length - 1; i >= 0; i--) if (bytes[--at] !== RECORD_KEY.charCodeAt(i)) return false;
	return true;
}

export class Leases {
	/** Number of active leases. */
	count = 0;
	/** Counts the leases that begin or end, so that the leader's clock notices changes. It is not replicated state. */
	changes = 0;
	/** By slot, from 1 on: the lease's id, which is the log index of its grant; 0 if the slot is free. */
	readonly ids: Float64Array;
	/** By slot: seconds that the lease lives after its last renewal, u32. */
	readonly seconds: Uint32Array;
	/**
	 * By slot: seconds that the lease has left when a new leader starts to count, u32; 0 for its full time. An exact lease
	 * has all its `seconds` here.
	 */
	readonly remaining: Uint32Array;
	/** By slot: 1 if this node has applied the record of a lease of values. It is not replicated state. */
	readonly isRecorded: Uint8Array;

	private readonly bytes: Uint8Array;

	constructor(keys: Keys, limits: Limits) {
		this.ids = keys.leaseIds;
		this.bytes = keys.bytes;
		const columns = new Columns(limits.leases + 1, 9);
		this.seconds = columns.uint32();
		this.remaining = columns.uint32();
		this.isRecorded = columns.uint8();
		columns.end();
	}

	clear(): void {
		this.count = 0;
		this.changes++;
		this.ids.fill(0);
	}

	/** @returns the slot of a lease, or NO_LEASE */
	find(id: number): number {
		return id === 0 ? NO_LEASE : Math.max(this.ids.indexOf(id), NO_LEASE);
	}

	/** @returns the slot of the new lease, or NO_LEASE if all slots are taken */
	grant(id: number, seconds: number): number {
		const slot = this.ids.indexOf(0, 1);
		if (slot < 0) return NO_LEASE;
		this.ids[slot] = id;
		this.seconds[slot] = seconds;
		this.remaining[slot] = 0;
		this.isRecorded[slot] = 0;
		this.count++;
		this.changes++;
		return slot;
	}

	/** Records the remaining seconds of a lease, if the lease still exists; 0 stands for its full time. */
	note(id: number, remaining: number): void {
		const slot = this.find(id);
		if (slot !== NO_LEASE) this.remaining[slot] = remaining;
	}

	/** Notes that a writer has recorded the lease as one of values. */
	record(slot: number): void {
		this.isRecorded[slot] = 1;
		this.changes++;
	}

	/** Ends a lease whose keys are gone. */
	end(slot: number): void {
		this.ids[slot] = 0;
		this.count--;
		this.changes++;
	}

	/**
	 * Hashes all leases. Their slots may differ between replicas, so the hashes are added, which makes the order
	 * irrelevant. Visiting the leases in the order of their ids would take a board more than a second in profile L.
	 * @returns a hash that continues `seed`
	 */
	hash(seed: number): number {
		const { bytes, ids, remaining, seconds } = this;
		let sum = seed;
		for (let slot = 1; slot < ids.length; slot++)
			if (ids[slot] !== 0) sum += hash(ids[slot] + seconds[slot] + 3 * remaining[slot], bytes, 0, 0);
		return hash(sum, bytes, 0, 0);
	}

	/** @returns the slot of the lease with the next higher id, or NO_LEASE after the last lease */
	after(id: number): number {
		const { ids } = this;
		const { length } = ids;
		let next = NO_LEASE;
		let nextId = Infinity;
		for (let slot = 1; slot < length; slot++) {
			const found = ids[slot];
			if (found <= id || found >= nextId) continue;
			next = slot;
			nextId = found;
		}
		return next;
	}
}
