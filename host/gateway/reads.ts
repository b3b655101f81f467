/** Reads for the KV service: each answer is the state at one revision. */
import { status } from "@grpc/grpc-js";
import { COMPACTED, DONE, KEY_NOT_FOUND } from "../../core/reasons";
import type { Answer, BalsaClient, Pair } from "../../platform/node/client/client";
import type { Backend } from "./backend";
import { check, etcdFailure, Failure } from "./failure";
import { type Keys, keysOf, keyValueOf } from "./keys";
import type { RangeRequest } from "./messages";
import { needsAll, select } from "./selection";

interface State {
	readonly answer: Answer;
	readonly pairs: readonly Pair[];
	/** Number of keys in the range, also those that the limit left out. */
	readonly count: number;
}

/** @throws Failure if the request names no key */
export function requireKey(key: Uint8Array): void {
	if (key.length === 0) throw etcdFailure(status.INVALID_ARGUMENT, "key is not provided");
}

function unsteady(): Failure {
	return new Failure(
		status.UNAVAILABLE,
		"HISTORY_TOO_SHORT: others write so fast that the history does not last for the whole range; try again, or read less at once",
	);
}

/** Reads a range at one revision. @param revision 0 for the latest */
export async function readState(
	client: BalsaClient,
	{ from, isOne, to }: Keys,
	revision: number,
	limit: number,
	keysOnly: boolean,
	timeoutMs: number,
): Promise<State> {
	if (isOne) {
		const answer = await client.getAt(from, revision, timeoutMs);
		if (answer.reason === KEY_NOT_FOUND) return { answer, pairs: [], count: 0 };
		return { answer, pairs: [{ ...check(answer), key: from }], count: 1 };
	}
	const answer = check(await client.range(from, to, { revision, limit, keysOnly }, timeoutMs));
	if (!answer.isOneState) throw unsteady();
	const { more, pairs } = answer;
	if (revision === 0 && !more) return { answer, pairs, count: pairs.length };
	// Its answer also has the latest revision, which the caller of an earlier one gets too.
	const counted = await client.count(from, to, answer.revision, timeoutMs);
	if (revision === 0 && counted.reason === COMPACTED) throw unsteady();
	return { answer: revision === 0 ? answer : check(counted), pairs, count: check(counted).count };
}

/** Answers a Range request. */
export async function range(backend: Backend, request: RangeRequest, timeoutMs: number): Promise<object> {
	requireKey(request.key);
	const { client } = backend;
	const keys = keysOf(request);
	const revision = Math.max(0, request.revision);
	if (request.count_only) {
		const answer = check(await client.count(keys.from, keys.to, revision, timeoutMs));
		return { header: backend.header(answer), count: answer.count };
	}
	const limit = needsAll(request) ? 0 : Math.max(0, request.limit);
	const isWithoutValues = request.keys_only && request.sort_target !== "VALUE";
	const state = await readState(client, keys, revision, limit, isWithoutValues, timeoutMs);
	return { header: backend.header(state.answer), ...selected(state.pairs, request, state.count) };
}

/** @param count number of keys in the range @returns the part of a response that depends on the pairs */
export function selected(pairs: readonly Pair[], request: RangeRequest, count: number): object {
	if (request.count_only) return { count };
	const { more, wanted } = select(pairs, request);
	const isCut = more || (request.limit > 0 && !needsAll(request) && count > wanted.length);
	const kvs = wanted.map((pair) => keyValueOf(request.keys_only ? { ...pair, value: new Uint8Array(0) } : pair));
	return { kvs, more: isCut, count };
}

/**
 * Reads what a range was at a revision of the past.
 * @param revision 0 for the time before the first write
 * @throws Failure if the history no longer reaches it
 */
export async function readPast(
	client: BalsaClient,
	{ from, to }: Keys,
	revision: number,
	timeoutMs: number,
): Promise<readonly Pair[]> {
	if (revision === 0) return [];
	const { pairs, reason } = await client.range(from, to, { revision }, timeoutMs);
	if (reason === DONE) return pairs;
	throw new Failure(
		status.UNKNOWN,
		`READ_LOST: the write is done, but what it was to read at revision ${revision} was not read; read it again, and do not repeat the write`,
	);
}
