/** All mutants. */

import { ADDRESS_MUTANTS } from "./addresses";
import { AMNESIA_MUTANTS } from "./amnesia";
import { APPLICATION_MUTANTS } from "./application";
import { CLIENT_MUTANTS } from "./client";
import { CUT_MUTANTS } from "./cuts";
import { DAMAGE_MUTANTS } from "./damage";
import { mutate } from "./edit";
import { ELECTION_MUTANTS } from "./election";
import { HELPER_MUTANTS } from "./helpers";
import { HOST_MUTANTS } from "./hosts";
import { IDENTITY_MUTANTS } from "./identities";
import { LEADER_MUTANTS } from "./leader";
import { LEADERSHIP_MUTANTS } from "./leadership";
import { LEASE_MUTANTS } from "./leases";
import { LEVEL_MUTANTS } from "./levels";
import { MEMBERSHIP_MUTANTS } from "./membership";
import { MOVE_MUTANTS } from "./moves";
import { type Mutant, MutantDrift, rowOf } from "./mutant";
import { PACE_MUTANTS } from "./pace";
import { PATH_MUTANTS } from "./paths";
import { PROMISE_MUTANTS } from "./promises";
import { READ_MUTANTS } from "./reads";
import { RECIPE_MUTANTS } from "./recipes";
import { RECORD_MUTANTS } from "./records";
import { REPLICATION_MUTANTS } from "./replication";
import { ROT_MUTANTS } from "./rot";
import { SCRUBBING_MUTANTS } from "./scrubbing";
import { SECRET_MUTANTS } from "./secrets";
import { SERVICE_MUTANTS } from "./service";
import { SLICE_MUTANTS } from "./slices";
import { STATE_MUTANTS } from "./states";
import { STORAGE_MUTANTS } from "./storage";
import { TRANSACTION_MUTANTS } from "./transactions";
import { TREE_MUTANTS } from "./trees";
import { TRUST_MUTANTS } from "./trust";
import { UPDATE_MUTANTS } from "./updates";
import { USER_MUTANTS } from "./users";
import { WATCH_MUTANTS } from "./watches";
import { WINDOW_MUTANTS } from "./windows";
import { WITNESS_MUTANTS } from "./witness";
import { WORK_MUTANTS } from "./work";

/** Pitfalls are numbered from 1. */
const ROWS = 74;

/** Pitfalls that lose or contradict data. docs/mutants.md explains why pitfall 14 does not do that here. */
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
	...HOST_MUTANTS,
	...HELPER_MUTANTS,
	...PACE_MUTANTS,
	...SERVICE_MUTANTS,
	...SECRET_MUTANTS,
	...WINDOW_MUTANTS,
	...TRUST_MUTANTS,
	...UPDATE_MUTANTS,
	...ADDRESS_MUTANTS,
	...SLICE_MUTANTS,
	...STATE_MUTANTS,
	...LEASE_MUTANTS,
	...WATCH_MUTANTS,
	...TRANSACTION_MUTANTS,
	...ROT_MUTANTS,
	...RECORD_MUTANTS,
	...SCRUBBING_MUTANTS,
	...RECIPE_MUTANTS,
	...AMNESIA_MUTANTS,
	...TREE_MUTANTS,
	...WORK_MUTANTS,
	...MOVE_MUTANTS,
	...USER_MUTANTS,
	...APPLICATION_MUTANTS,
].sort((a, b) => rowOf(a) - rowOf(b) || a.id.localeCompare(b.id));

/** @throws {MutantDrift} if an edit does not fit the source, if an id occurs twice, or if a pitfall has no mutant */
export function checkCatalogue(): void {
	const ids = new Set(MUTANTS.map(({ id }) => id));
	if (ids.size !== MUTANTS.length) throw new MutantDrift("two mutants have one id");
	const rows = new Set(MUTANTS.map(rowOf));
	for (let row = 1; row <= ROWS; row++) if (!rows.has(row)) throw new MutantDrift(`pitfall ${row} is forgotten`);
	const drifted = MUTANTS.flatMap((mutant) => {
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
