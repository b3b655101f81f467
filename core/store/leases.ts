/**
 * Leases: a key that is attached to one is deleted with it. The log decides when a lease begins and ends. Only the
 * leader counts its seconds (core/replica/kv/lease-clock.ts), because replicas have no common clock.
 */
import { hash } from "../bytes";
import type { Limits } from "../limits";
import type { Keys } from "./keys";

/** The place of no lease. */
export const NO_LEASE = 0;

export class Leases {
	/** Leases in force. */
	count = 0;
	/** Grows when a lease begins or ends, so that the leader's clock knows when to look. It is no part of the state. */
	changes = 0;
	/** By place, from 1 on: the id, which is the log index of the grant, or 0 if the place is free. */
	readonly ids: Float64Array;
	/** By place: seconds that the lease lives after its last renewal, u32. */
	readonly seconds: Uint32Array;
	/** By place: seconds that the next leader gives the lease at first, u32; 0 for its full time. */
	readonly remaining: Uint32Array;

	private readonly bytes: Uint8Array;

	constructor(keys: Keys, limits: Limits) {
		this.ids = keys.leaseIds;
		this.bytes = keys.bytes;
		this.seconds = new Uint32Array(limits.leases + 1);
		this.remaining = new Uint32Array(limits.leases + 1);
	}

	clear(): void {
		this.count = 0;
		this.changes++;
		this.ids.fill(0);
	}

	/** @returns the place of a lease, or NO_LEASE */
	find(id: number): number {
		return id === 0 ? NO_LEASE : Math.max(this.ids.indexOf(id), NO_LEASE);
	}

	/** @returns the place of the new lease, or NO_LEASE if all places are taken */
	grant(id: number, seconds: number): number {
		const place = this.ids.indexOf(0, 1);
		if (place < 0) return NO_LEASE;
		this.ids[place] = id;
		this.seconds[place] = seconds;
		this.remaining[place] = 0;
		this.count++;
		this.changes++;
		return place;
	}

	/** Notes the remaining seconds of a lease, if it is still in force; 0 for its full time. */
	note(id: number, remaining: number): void {
		const place = this.find(id);
		if (place !== NO_LEASE) this.remaining[place] = remaining;
	}

	/** Ends a lease whose keys are gone. */
	end(place: number): void {
		this.ids[place] = 0;
		this.count--;
		this.changes++;
	}

	/**
	 * Hashes all leases, whatever their places: these depend on earlier commands. So it adds the hashes. To go through the
	 * leases in the order of their ids would take a board more than a second in profile L.
	 * @returns a hash that continues `seed`
	 */
	hash(seed: number): number {
		const { bytes, ids, remaining, seconds } = this;
		let sum = seed;
		for (let place = 1; place < ids.length; place++)
			if (ids[place] !== 0) sum += hash(ids[place] + seconds[place] + 3 * remaining[place], bytes, 0, 0);
		return hash(sum, bytes, 0, 0);
	}

	/** @returns the place of the lease with the next higher id, or NO_LEASE after the last one */
	after(id: number): number {
		const { ids } = this;
		const { length } = ids;
		let next = NO_LEASE;
		let nextId = Infinity;
		for (let place = 1; place < length; place++) {
			const found = ids[place];
			if (found <= id || found >= nextId) continue;
			next = place;
			nextId = found;
		}
		return next;
	}
}
