/** Finds the snapshot slots on a flash whose hard state, which counts their moves, is damaged. */
import type { Limits } from "../../limits.ts";
import { atOnce } from "../../slices.ts";
import { type HardState, NOT_FOUND } from "../hard-state.ts";
import { Log } from "../log.ts";
import type { Layout } from "../medium/layout.ts";
import type { Medium } from "../medium/medium.ts";
import { movesMax } from "../slot-moves.ts";
import { SnapshotSlots } from "../snapshot-slots.ts";
import { READY } from "../status.ts";
import { SectorRun } from "./sector-run.ts";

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
