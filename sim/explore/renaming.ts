/**
 * Nodes of equal roles are alike: if their slots are exchanged everywhere, the cluster behaves the same under other
 * names. So only one naming of each state is explored. Every field that names a slot must be renamed here. A test in
 * test/sim/explore finds a forgotten field: there, a step of the renamed node must be the renamed step of the node.
 */
import { NOBODY } from "../../core/configuration.ts";
import type { Raft } from "../../core/raft/raft.ts";

/** All orders of this many slots; the first changes nothing. */
export function ordersOf(slots: number): number[][] {
	if (slots === 0) return [[]];
	const orders: number[][] = [];
	for (const order of ordersOf(slots - 1)) {
		for (let at = slots - 1; at >= 0; at--) orders.push([...order.slice(0, at), slots - 1, ...order.slice(at)]);
	}
	return orders;
}

function renamed(slot: number, order: readonly number[]): number {
	return slot === NOBODY ? NOBODY : order[slot];
}

/** @param order the new slot of each old one */
export function renamePlaces(raft: Raft, order: readonly number[]): void {
	const { incoming, outbox, persistence, progress, transfer } = raft;
	const mutable = raft as { -readonly [Name in "self"]: Raft[Name] };
	mutable.self = order[raft.self];
	raft.votedFor = renamed(raft.votedFor, order);
	raft.leader = renamed(raft.leader, order);
	incoming.sender = renamed(incoming.sender, order);
	persistence.write.votedFor = renamed(persistence.write.votedFor, order);
	transfer.target = renamed(transfer.target, order);
	progress.awaited = renamed(progress.awaited, order);
	raft.votes = movedBits(raft.votes, order);
	raft.adopters = movedBits(raft.adopters, order);
	progress.catchUp.away = movedBits(progress.catchUp.away, order);
	for (let ringSlot = 0; ringSlot < outbox.count; ringSlot++)
		outbox.receiver[ringSlot] = order[outbox.receiver[ringSlot]];
	const slots = raft.peerKind.length;
	move(raft.peerKind, order, slots);
	for (const part of [progress, progress.catchUp]) {
		for (const name of Object.keys(part)) {
			const column = (part as unknown as { [name: string]: unknown })[name];
			if (ArrayBuffer.isView(column)) move(column as Float64Array, order, slots);
		}
	}
}

/** Reorders a bit for each slot. */
function movedBits(bits: number, order: readonly number[]): number {
	let moved = 0;
	for (let slot = 0; slot < order.length; slot++) if ((bits >>> slot) & 1) moved |= 1 << order[slot];
	return moved;
}

/** Reorders a column with one or several rows for each slot; unused slots stay where they are. */
function move(column: Float64Array | Uint8Array, order: readonly number[], slots: number): void {
	const before = column.slice();
	const rows = column.length / slots;
	for (let slot = 0; slot < order.length; slot++) {
		for (let row = 0; row < rows; row++) column[order[slot] * rows + row] = before[slot * rows + row];
	}
}
