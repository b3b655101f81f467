/**
 * Which node has which peer slot. A peer slot is a small number by which this node's tables, bit
 * masks and rows of the outbox refer to a node. It means the same incarnation of the same node for
 * as long as anything here may refer to it.
 */
import { Columns } from "../../columns.ts";
import { NOBODY } from "../../configuration.ts";

// How a leader treats the node at a slot.
/** Not a replication target. */
export const NO_PEER = 0;
/** A peer that keeps the state, or will. */
export const FULL_PEER = 1;
/** A peer that is a witness, or will become one. */
export const WITNESS_PEER = 2;

export class PeerSlots {
	/** All slots in use are below this number; some below it may be free. */
	count = 0;
	/** By slot; 0 where the slot is free. */
	readonly ids: Uint8Array;
	readonly incarnations: Uint16Array;
	/** Slot of the unknown peer: a node that sent a message but is in no configuration here. NOBODY if there is none. */
	unknownPeer = NOBODY;
	/** True when a slot or an address hint has changed. `Raft.slotsSeen` clears it. */
	changed = true;

	constructor(slots: number) {
		const columns = new Columns(slots, 3);
		this.incarnations = columns.uint16();
		this.ids = columns.uint8();
		columns.end();
	}

	/** @returns the slot of this incarnation of a node, or NOBODY */
	find(id: number, incarnation: number): number {
		for (let slot = 0; slot < this.count; slot++) {
			if (this.ids[slot] === id && this.incarnations[slot] === incarnation) return slot;
		}
		return NOBODY;
	}

	/**
	 * Gives a node the first free slot.
	 * @returns the slot, or NOBODY if none is free
	 */
	assign(id: number, incarnation: number): number {
		const slot = this.ids.indexOf(0);
		if (slot < 0) return NOBODY;
		this.ids[slot] = id;
		this.incarnations[slot] = incarnation;
		if (slot >= this.count) this.count = slot + 1;
		this.changed = true;
		return slot;
	}

	/** Frees a slot once nothing here refers to its node. */
	free(slot: number): void {
		this.ids[slot] = 0;
		this.incarnations[slot] = 0;
		if (this.unknownPeer === slot) this.unknownPeer = NOBODY;
		while (this.count > 0 && this.ids[this.count - 1] === 0) this.count--;
		this.changed = true;
	}
}
