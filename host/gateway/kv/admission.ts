/** What is wrong with the branch that a transaction takes. The errors come in etcd's order. */
import { PROFILE_L } from "../../../core/limits.ts";
import { COMPACTED, LEASE_NOT_FOUND, TOO_MANY_OPERATIONS } from "../../../core/reasons.ts";
import type { BalsaClient, Pair } from "../../../platform/node/client/client.ts";
import { failureOf } from "../failure.ts";
import { contains, keysOf, leaseOf, revisionOf } from "../keys.ts";
import type { OperationRequest, PutRequest } from "../messages.ts";
import { changedBy, type Kept, keeps, keptBy } from "./changes.ts";
import { queryOf } from "./reads.ts";
import type { State } from "./state.ts";
import { duplicateKey } from "./validation.ts";

/** No profile has room for more in a command. */
const CHANGES_MAX = PROFILE_L.operations;

/** @param id 0 for none @throws Failure if there is no such lease */
export async function requireLease(client: BalsaClient, id: number, timeoutMs: number): Promise<void> {
	if (id !== 0 && (await client.timeToLive(leaseOf(id), timeoutMs)).reason === LEASE_NOT_FOUND)
		throw failureOf(LEASE_NOT_FOUND);
}

/** @throws Failure if a read names a revision that the state does not reach */
async function admitRevisions(operations: readonly OperationRequest[], state: State): Promise<void> {
	for (const { request_range: read } of operations) {
		// etcd compares also a negative revision with the compacted one, which is -1 at first.
		if (read && read.revision < -1) throw failureOf(COMPACTED);
		if (read && read.revision > 0) await state.read(queryOf(read), revisionOf(read.revision));
	}
}

/**
 * @param requireLease throws for an unknown lease. The cluster checks leases with the command, so this is asked only to
 * find the first of several errors
 * @returns the keys whose value or lease is kept
 * @throws Failure
 */
export async function admit(
	operations: readonly OperationRequest[],
	state: State,
	requireLease: (id: number) => Promise<void>,
): Promise<Kept> {
	if (operations.filter(changedBy).length > CHANGES_MAX) throw failureOf(TOO_MANY_OPERATIONS);
	const puts = operations.flatMap(({ request_put }) => request_put ?? []);
	for (const { request_delete_range: deletion } of operations)
		if (deletion && puts.some(({ key }) => contains(keysOf(deletion), key))) throw duplicateKey();
	const kept = new Map<PutRequest, Pair>();
	const leases = new Set<number>();
	try {
		for (const put of puts) {
			if (keeps(put)) kept.set(put, await keptBy(put, state));
			leases.add(put.lease);
		}
		await admitRevisions(operations, state);
	} catch (error) {
		for (const id of leases) await requireLease(id);
		throw error;
	}
	return kept;
}
