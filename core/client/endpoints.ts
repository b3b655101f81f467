/**
 * The addresses at which the client reaches each member. A leader hint is an id, and the client looks up its address
 * here. The address at which members reach the leader may not work for the client (a switch between them, another
 * network).
 */

import { assert } from "../assert.ts";
import { Columns } from "../columns.ts";

/** Stands for a member index if the member is not listed, or the leader is not known. */
export const NO_ENDPOINT = -1;

/**
 * Ids and addresses in parallel arrays, in the order in which they were added. A "member index" indexes these arrays.
 */
export class Endpoints {
	count = 0;
	readonly ids: Uint8Array;
	/** IPv4 addresses as unsigned numbers, as in `Network`. */
	readonly addresses: Uint32Array;
	/** UDP ports. */
	readonly ports: Uint16Array;

	constructor(capacity: number) {
		const columns = new Columns(capacity, 7);
		this.addresses = columns.uint32();
		this.ports = columns.uint16();
		this.ids = columns.uint8();
		columns.end();
	}

	/** @returns the index of the member with this id, or NO_ENDPOINT */
	placeOf(id: number): number {
		for (let memberIndex = 0; memberIndex < this.count; memberIndex++)
			if (this.ids[memberIndex] === id) return memberIndex;
		return NO_ENDPOINT;
	}

	/** Adds a member, or gives a known one its new address. */
	set(id: number, address: number, port: number): void {
		assert(Number.isInteger(id) && id >= 1 && id <= 255, "a member id is 1 to 255");
		let memberIndex = this.placeOf(id);
		if (memberIndex === NO_ENDPOINT) {
			memberIndex = this.count;
			assert(memberIndex < this.ids.length, "more members than the limit");
			this.ids[memberIndex] = id;
			this.count = memberIndex + 1;
		}
		this.addresses[memberIndex] = address;
		this.ports[memberIndex] = port;
	}
}
