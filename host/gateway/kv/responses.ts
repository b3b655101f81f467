/** What the operations of a branch answer. Each sees the state before the transaction, with the changes before its own. */
import type { Comparison, Pair } from "../../../platform/node/client/client.ts";
import { contains, keysOf, keyValueOf, oneKey, overlap, revisionOf } from "../keys.ts";
import type { OperationRequest } from "../messages.ts";
import { type Branch, operationsOf } from "./branch.ts";
import { changedBy, contentOf, type Kept } from "./changes.ts";
import { unchanged } from "./guards.ts";
import { type Found, type Query, queryOf, selected } from "./reads.ts";
import type { State } from "./state.ts";

export interface Outcome {
	readonly responses: readonly object[];
	/** Number of keys that the branch puts or deletes. */
	readonly changes: number;
	/** While all of these hold, the operations see the same keys. */
	readonly guards: readonly Comparison[];
}

interface Seen extends Found {
	readonly guards: readonly Comparison[];
}

/** @returns what an operation must know of the keys */
export function needOf({ request_delete_range, request_put, request_range }: OperationRequest): Query | undefined {
	if (request_range) return queryOf(request_range);
	if (request_delete_range)
		return { keys: keysOf(request_delete_range), parts: request_delete_range.prev_kv ? "pairs" : "count", limit: 0 };
	return request_put?.prev_kv ? { keys: oneKey(request_put.key), parts: "pairs", limit: 0 } : undefined;
}

/** @param revision that of the change @returns the pairs of a range after an operation that overlaps it */
function after(pairs: readonly Pair[], operation: OperationRequest, kept: Kept, revision: number): readonly Pair[] {
	const keys = changedBy(operation);
	if (keys === undefined) return pairs;
	const others = pairs.filter(({ key }) => !contains(keys, key));
	if (!operation.request_put) return others;
	const { createRevision = revision, version = 0 } = pairs.find(({ key }) => contains(keys, key)) ?? {};
	const pair = {
		...contentOf(operation.request_put, kept),
		createRevision,
		modRevision: revision,
		version: version + 1,
	};
	return [...others, pair].sort((one, other) => Buffer.compare(one.key, other.key));
}

async function see(operation: OperationRequest, earlier: OperationRequest[], kept: Kept, state: State): Promise<Seen> {
	const need = needOf(operation);
	if (need === undefined) return { pairs: [], count: 0, guards: [] };
	const past = revisionOf(operation.request_range?.revision ?? 0);
	if (past > 0) return { ...(await state.read(need, past)), guards: [] };
	const changes = earlier.filter((other) => {
		const keys = changedBy(other);
		return keys !== undefined && overlap(keys, need.keys) && (!other.request_put || contains(need.keys, keys.from));
	});
	const all: Query = { keys: need.keys, parts: need.parts === "pairs" ? "pairs" : "keys", limit: 0 };
	const found = await state.read(changes.length === 0 ? need : all);
	const { revision } = await state.origin();
	const guards = unchanged(need.keys, found, revision);
	if (changes.length === 0) return { ...found, guards };
	const pairs = changes.reduce((before, change) => after(before, change, kept, revision + 1), found.pairs);
	return { pairs, count: pairs.length, guards };
}

function responseTo(operation: OperationRequest, found: Found, header: object): object {
	const { request_delete_range, request_range } = operation;
	if (request_range) return { response_range: { header, ...selected(found, request_range) } };
	const prev_kvs = needOf(operation)?.parts === "pairs" ? found.pairs.map(keyValueOf) : [];
	if (request_delete_range) return { response_delete_range: { header, deleted: found.count, prev_kvs } };
	return { response_put: prev_kvs.length > 0 ? { header, prev_kv: prev_kvs[0] } : { header } };
}

/** @param state the one that the transaction finds */
export async function outcomeOf(branch: Branch, kept: Kept, state: State): Promise<Outcome> {
	const operations = operationsOf(branch);
	const seen = await Promise.all(operations.map((one, at) => see(one, operations.slice(0, at), kept, state)));
	const { revision } = await state.origin();
	let [next, changes] = [0, 0];
	const respond = (step: OperationRequest | Branch): object => {
		// etcd leaves the header of a nested transaction empty.
		if ("steps" in step)
			return { response_txn: { header: {}, succeeded: step.succeeded, responses: step.steps.map(respond) } };
		const found = seen[next++];
		if (!step.request_range) changes += step.request_put ? 1 : found.count;
		return responseTo(step, found, { revision: changes > 0 ? revision + 1 : revision });
	};
	const responses = branch.steps.map(respond);
	return { responses, changes, guards: seen.flatMap(({ guards }) => guards) };
}
