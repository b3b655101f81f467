/** All mutants. */

import { ADDRESS_MUTANTS } from "./consensus/addresses.ts";
import { CLIENT_MUTANTS } from "./consensus/clients.ts";
import { ELECTION_MUTANTS } from "./consensus/election.ts";
import { HELPER_MUTANTS } from "./consensus/helpers.ts";
import { IDENTITY_MUTANTS } from "./consensus/identities.ts";
import { LEADER_MUTANTS } from "./consensus/leader.ts";
import { LEADERSHIP_MUTANTS } from "./consensus/leadership.ts";
import { LEVEL_MUTANTS } from "./consensus/levels.ts";
import { MEMBERSHIP_MUTANTS } from "./consensus/membership.ts";
import { OUTAGE_MUTANTS } from "./consensus/outages.ts";
import { PACE_MUTANTS } from "./consensus/pace.ts";
import { PATH_MUTANTS } from "./consensus/paths.ts";
import { PROMISE_MUTANTS } from "./consensus/promises.ts";
import { READ_MUTANTS } from "./consensus/reads.ts";
import { REPLICATION_MUTANTS } from "./consensus/replication.ts";
import { TRUST_MUTANTS } from "./consensus/trust.ts";
import { WAIT_MUTANTS } from "./consensus/waits.ts";
import { WITNESS_MUTANTS } from "./consensus/witness.ts";
import { mutate } from "./edit.ts";
import { type Mutant, MutantDrift, rowOf } from "./mutant.ts";
import { AMNESIA_MUTANTS } from "./storage/amnesia.ts";
import { CUT_MUTANTS } from "./storage/cuts.ts";
import { DAMAGE_MUTANTS } from "./storage/damage.ts";
import { MOVE_MUTANTS } from "./storage/moves.ts";
import { ROT_MUTANTS } from "./storage/rot.ts";
import { SCRUBBING_MUTANTS } from "./storage/scrubbing.ts";
import { SLICE_MUTANTS } from "./storage/slices.ts";
import { STATE_MUTANTS } from "./storage/states.ts";
import { STORAGE_MUTANTS } from "./storage/storage.ts";
import { TREE_MUTANTS } from "./storage/trees.ts";
import { WORK_MUTANTS } from "./storage/work.ts";
import { TRANSLATOR_MUTANTS } from "./translator.ts";

/** Pitfalls are numbered from 1. */
const ROWS = 74;

/** Pitfalls that lose or contradict data. docs/internals/mutants.md explains why pitfall 14 does not do that here. */
export const SAFETY_ROWS: readonly number[] = [
	...[1, 2, 3, 4, 5, 6, 13, 15, 16, 17, 18, 19, 21, 23, 24, 25, 26, 27, 33, 34, 35, 36, 38, 39, 40, 41, 42],
	...[43, 44, 45, 46, 47, 48, 49, 50, 52, 53, 56, 57, 58, 62, 63, 64, 65, 66, 67, 70, 71, 72, 73, 74],
];

export const MUTANTS: readonly Mutant[] = [
	...ELECTION_MUTANTS,
	...REPLICATION_MUTANTS,
	...LEADER_MUTANTS,
	...MEMBERSHIP_MUTANTS,
	...IDENTITY_MUTANTS,
	...READ_MUTANTS,
	...LEADERSHIP_MUTANTS,
	...PROMISE_MUTANTS,
	...STORAGE_MUTANTS,
	...CUT_MUTANTS,
	...DAMAGE_MUTANTS,
	...CLIENT_MUTANTS,
	...WITNESS_MUTANTS,
	...LEVEL_MUTANTS,
	...PATH_MUTANTS,
	...HELPER_MUTANTS,
	...PACE_MUTANTS,
	...OUTAGE_MUTANTS,
	...TRUST_MUTANTS,
	...ADDRESS_MUTANTS,
	...SLICE_MUTANTS,
	...STATE_MUTANTS,
	...ROT_MUTANTS,
	...SCRUBBING_MUTANTS,
	...AMNESIA_MUTANTS,
	...TREE_MUTANTS,
	...WORK_MUTANTS,
	...MOVE_MUTANTS,
	...WAIT_MUTANTS,
].sort((a, b) => rowOf(a) - rowOf(b) || a.id.localeCompare(b.id));

/** @throws {MutantDrift} if an edit does not fit the source, if an id occurs twice, or if a pitfall has no mutant */
export function checkCatalogue(): void {
	const ids = new Set(MUTANTS.map(({ id }) => id));
	if (ids.size !== MUTANTS.length) throw new MutantDrift("two mutants have one id");
	const rows = new Set(MUTANTS.map(rowOf));
	for (let row = 1; row <= ROWS; row++) if (!rows.has(row)) throw new MutantDrift(`pitfall ${row} is forgotten`);
	const drifted = [...MUTANTS, ...TRANSLATOR_MUTANTS].flatMap((mutant) => {
		try {
			mutate(mutant);
			return [];
		} catch (error) {
			if (!(error instanceof MutantDrift)) throw error;
			return [error.message];
		}
	});
	if (drifted.length > 0) throw new MutantDrift(drifted.join("\n\n"));
}
