/** Finds the part of a flash that wears first. A flash counts no erases, so they follow from the journal's numbers. */
import type { HardState } from "../../../../core/journal/hard-state.ts";
import type { SnapshotSlots } from "../../../../core/journal/snapshot-slots.ts";
import { ERASES_MAX, hardStateErases, homeErases, movedErases } from "../../../../core/journal/wear.ts";

export interface WearReport {
	/** "log and snapshots" once the slots move through the log's sectors. */
	readonly part: "log" | "snapshots" | "log and snapshots" | "hard state" | "tree";
	/** Of that part's most worn sector, and how much of its life they are. */
	readonly erases: number;
	readonly percentUsed: number;
	readonly slotsMove: boolean;
}

/** @param head number of the log's last sector @param treeErases of a sector of the tree, 0 without one */
export function wearOf(hardState: HardState, slots: SnapshotSlots, head: number, treeErases: number): WearReport {
	const { layout } = slots;
	const snapshots = slots.nextSequence - 1;
	const rounds = head / layout.logSectors;
	const slotsMove = layout.moves > 0;
	const parts: [WearReport["part"], number][] = [
		["log", rounds],
		["snapshots", homeErases(hardState, rounds, snapshots)],
		["log and snapshots", movedErases(layout, hardState, head, snapshots)],
		["hard state", hardStateErases(layout, hardState.sequence)],
		["tree", treeErases],
	];
	const [part, most] = parts.reduce((first, other) => (other[1] > first[1] ? other : first));
	const erases = Math.ceil(most);
	return { part, erases, percentUsed: Math.round((1000 * erases) / ERASES_MAX) / 10, slotsMove };
}
