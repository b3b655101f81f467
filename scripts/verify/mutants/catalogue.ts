/** All mutants. */

import { ADDRESS_MUTANTS } from "./consensus/addresses";
import { ELECTION_MUTANTS } from "./consensus/election";
import { HELPER_MUTANTS } from "./consensus/helpers";
import { IDENTITY_MUTANTS } from "./consensus/identities";
import { LEADER_MUTANTS } from "./consensus/leader";
import { LEADERSHIP_MUTANTS } from "./consensus/leadership";
import { LEVEL_MUTANTS } from "./consensus/levels";
import { MEMBERSHIP_MUTANTS } from "./consensus/membership";
import { PACE_MUTANTS } from "./consensus/pace";
import { PATH_MUTANTS } from "./consensus/paths";
import { PROMISE_MUTANTS } from "./consensus/promises";
import { READ_MUTANTS } from "./consensus/reads";
import { REPLICATION_MUTANTS } from "./consensus/replication";
import { TRUST_MUTANTS } from "./consensus/trust";
import { WAIT_MUTANTS } from "./consensus/waits";
import { WITNESS_MUTANTS } from "./consensus/witness";
import { mutate } from "./edit";
import { type Mutant, MutantDrift, rowOf } from "./mutant";
import { APPLICATION_MUTANTS } from "./service/application";
import { CLIENT_MUTANTS } from "./service/client";
import { FAIR_SHARE_MUTANTS } from "./service/fair-share";
import { HOST_MUTANTS } from "./service/hosts";
import { LEASE_MUTANTS } from "./service/leases";
import { OUTPUT_RECORD_MUTANTS } from "./service/output-record";
import { RECIPE_MUTANTS } from "./service/recipes";
import { RECORD_MUTANTS } from "./service/records";
import { SECRET_MUTANTS } from "./service/secrets";
import { SERVICE_MUTANTS } from "./service/service";
import { TRANSACTION_MUTANTS } from "./service/transactions";
import { UPDATE_MUTANTS } from "./service/updates";
import { USER_MUTANTS } from "./service/users";
import { WATCH_MUTANTS } from "./service/watches";
import { WINDOW_MUTANTS } from "./service/windows";
import { AMNESIA_MUTANTS } from "./storage/amnesia";
import { CUT_MUTANTS } from "./storage/cuts";
import { DAMAGE_MUTANTS } from "./storage/damage";
import { MOVE_MUTANTS } from "./storage/moves";
import { ROT_MUTANTS } from "./storage/rot";
import { SCRUBBING_MUTANTS } from "./storage/scrubbing";
import { SLICE_MUTANTS } from "./storage/slices";
import { STATE_MUTANTS } from "./storage/states";
import { STORAGE_MUTANTS } from "./storage/storage";
import { TREE_MUTANTS } from "./storage/trees";
import { WORK_MUTANTS } from "./storage/work";
import { TRANSLATOR_MUTANTS } from "./translator";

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
	...FAIR_SHARE_MUTANTS,
	...OUTPUT_RECORD_MUTANTS,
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
