/** Five boards and their busy clients, as each fault of the soak finds them. */
import type { LocalProfile } from "../../../host/build/board-options.ts";
import type { Random } from "../../../sim/random.ts";
import type { Boards } from "../../harness/boards/boards.ts";
import type { Writers } from "../../harness/boards/writers.ts";

/** Longer than several elections and a snapshot, also on a busy computer. */
export const PATIENCE_MS = 60_000;

export interface Setup {
	readonly profile: LocalProfile;
	readonly hasKey: boolean;
	/** Decides which faults happen, and where. The boards' own timing varies. */
	readonly seed: number;
	/** Each writer waits so long after a write. */
	readonly pauseMs: number;
	/** Each fault is as short as it can be, which is too short to judge the throughput. */
	readonly isBrief: boolean;
}

export interface Load extends Setup {
	readonly boards: Boards;
	readonly random: Random;
	readonly writers: Writers;
	/** Those of the writers that wait long enough for any election. The others give up early, and get unknown outcomes. */
	readonly patient: Writers;
}

/**
 * Lets a fault happen, and ends it.
 * @param turn how often it has happened before
 * @returns what happened, in words
 * @throws Unmet if the boards break a promise that concerns this fault
 */
export type Fault = (load: Load, turn: number) => Promise<string>;
