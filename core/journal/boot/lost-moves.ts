/** Finds the snapshot slots on a flash whose hard state, which counts their moves, is damaged. */
import type { Limits } from "../../limits";
import { atOnce } from "../../slices";
import { type HardState, NOT_FOUND } from "../hard-state";
import { Log } from "../log";
import type { Layout } from "../medium/layout";
import type { Medium } from "../medium/medium";
import { movesMax } from "../slot-moves";
import { SnapshotSlots } from "../snapshot-slots";
import { READY } from "../status";
import { SectorRun } from "./sector-run";

/**
 * Tries every number of moves, and sets `layout.moves` to the one that gives the newest snapshot. Ties go to the newest
 * log sector, and then to the longest log. Numbers that still tie differ only in free sectors.
 */
export function guessMoves(medium: Medium, layout: Layout, hardState: HardState, limits: Limits): void {
	const run = new SectorRun(medium, new Log(medium, layout, limits), hardState);
	let best = { moves: 0, snapshot: 0, head: 0, tail: 0 };
	for (let moves = 0; moves <= movesMax(layout); moves++) {
		layout.moves = moves;
		const snapshots = new SnapshotSlots(medium, layout);
		if (snapshots.recover(NOT_FOUND, NOT_FOUND) !== READY) continue;
		atOnce(run.find());
		const { head, tail } = run;
		const lead = snapshots.sequence - best.snapshot || head - best.head || best.tail - tail;
		if (lead > 0) best = { moves, snapshot: snapshots.sequence, head, tail };
	}
	layout.moves = best.moves;
}
