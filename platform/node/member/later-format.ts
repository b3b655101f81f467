/** Names the part of a flash that a newer Balsa wrote (docs/internals/flash-format.md#versions). */
import { HardState } from "../../../core/journal/hard-state.ts";
import { identitySeed } from "../../../core/journal/identity.ts";
import { Layout, SNAPSHOT_HEADER_BYTES, TABLE_VERSION } from "../../../core/journal/medium/layout.ts";
import { Medium } from "../../../core/journal/medium/medium.ts";
import { movesMax } from "../../../core/journal/slot-moves.ts";
import { SnapshotSlots } from "../../../core/journal/snapshot-slots.ts";
import { READY, UNKNOWN_FORMAT } from "../../../core/journal/status.ts";
import { Superblock } from "../../../core/journal/superblock.ts";
import type { Flash } from "../../../core/ports.ts";
import { adviceOf } from "./status-words.ts";

/** In the header of a snapshot: the version of the tables, less one. */
const TABLES_AT = 5;

/** @param flash one that is UNKNOWN_FORMAT @returns "" if an earlier version wrote it */
function laterPart(flash: Flash): string {
	const medium = new Medium(flash, SNAPSHOT_HEADER_BYTES);
	const superblock = new Superblock();
	if (superblock.load(medium) !== READY) return superblock.later;
	medium.seed = identitySeed(superblock);
	const layout = new Layout(flash, superblock.snapshotSectors, superblock.treeSectors);
	const hardState = new HardState(medium, layout);
	if (hardState.recover() === UNKNOWN_FORMAT || hardState.moves > movesMax(layout))
		return "a hard state of a later format";
	medium.useSpare(hardState);
	layout.moves = hardState.moves;
	const snapshots = new SnapshotSlots(medium, layout).recover(hardState.snapshotSequence, hardState.nextSnapshot);
	if (snapshots !== UNKNOWN_FORMAT) return "a log of a later format";
	const tables = medium.scratch[TABLES_AT] + 1;
	return tables > TABLE_VERSION ? `LSM tables of version ${tables}` : "a snapshot of a later format";
}

/** As `adviceOf`, for a flash that is at hand. It only reads the flash. */
export function adviceAbout(flash: Flash, status: number): string {
	const part = status === UNKNOWN_FORMAT ? laterPart(flash) : "";
	return part === "" ? adviceOf(status) : `the flash has ${part}, and nothing was written to it: take a newer Balsa`;
}
