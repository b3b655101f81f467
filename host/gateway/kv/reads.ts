/** Reads for the KV service: each answer is the state at one revision. */
import { status } from "@grpc/grpc-js";
import { COMPACTED, KEY_NOT_FOUND } from "../../../core/reasons.ts";
import type { Answer, BalsaClient, Pair } from "../../../platform/node/client/client.ts";
import type { Backend } from "../backend.ts";
import { check, etcdFailure, Failure } from "../failure.ts";
import { type Keys, keysOf, keyValueOf, revisionOf } from "../keys.ts";
import type { RangeRequest } from "../messages.ts";
import { needsAll, select } from "./selection.ts";

/** What is needed of a range. */
export interface Query {
	readonly keys: Keys;
	readonly parts: "count" | "keys" | "pairs";
	/** 0 for all. */
	readonly limit: number;
}

export interface Found {
	readonly pairs: readonly Pair[];
	/** Number of keys in the range, also those that the limit left out. */
	readonly count: number;
}

type Read = Found & { readonly answer: Answer };

export class HistoryTooShort extends Failure {
	constructor() {
		super(
			status.UNAVAILABLE,
			"HISTORY_TOO_SHORT: others write so fast that the history does not last for the whole range; try again, or read less at once",
		);
	}
}

/** @throws Failure if the request names no key */
export function requireKey(key: Uint8Array): void {
	if (key.length === 0) throw etcdFailure(status.INVALID_ARGUMENT, "key is not provided");
}

export function queryOf(request: RangeRequest): Query {
	const keys = keysOf(request);
	if (request.count_only) return { keys, parts: "count", limit: 0 };
	const parts = request.keys_only && request.sort_target !== "VALUE" ? "keys" : "pairs";
	return { keys, parts, limit: needsAll(request) ? 0 : Math.max(0, request.limit) };
}

/** Reads a range at one revision. @param revision 0 for the latest, which the answer then names */
export async function readAt(client: BalsaClient, query: Query, revision: number, timeoutMs: number): Promise<Read> {
	const { from, isOne, to } = query.keys;
	if (isOne) {
		const answer = await client.getAt(from, revision, timeoutMs);
		if (answer.reason === KEY_NOT_FOUND) return { answer, pairs: [], count: 0 };
		return { answer, pairs: [{ ...check(answer), key: from }], count: 1 };
	}
	if (query.parts === "count") {
		const answer = await client.count(from, to, revision, timeoutMs);
		if (revision === 0 && answer.reason === COMPACTED) throw new HistoryTooShort();
		return { answer, pairs: [], count: check(answer).count };
	}
	const options = { revision, limit: query.limit, keysOnly: query.parts === "keys" };
	const answer = check(await client.range(from, to, options, timeoutMs));
	if (!answer.isOneState) throw new HistoryTooShort();
	const { more, pairs } = answer;
	if (!more) return { answer, pairs, count: pairs.length };
	const counted = await client.count(from, to, answer.revision, timeoutMs);
	if (revision === 0 && counted.reason === COMPACTED) throw new HistoryTooShort();
	return { answer, pairs, count: check(counted).count };
}

/** As `readAt`, but the answer always names the latest revision, as etcd's headers do. */
export async function readWithLatest(
	client: BalsaClient,
	query: Query,
	revision: number,
	timeoutMs: number,
): Promise<Read> {
	const read = await readAt(client, query, revisionOf(revision), timeoutMs);
	if (revision <= 0 || query.keys.isOne) return read;
	const latest = await client.get(query.keys.from, timeoutMs);
	return { ...read, answer: latest.reason === KEY_NOT_FOUND ? latest : check(latest) };
}

/** Answers a Range request. */
export async function range(backend: Backend, request: RangeRequest, timeoutMs: number): Promise<object> {
	const read = await readWithLatest(backend.client, queryOf(request), request.revision, timeoutMs);
	return { header: backend.header(read.answer), ...selected(read, request) };
}

/** @returns the part of a response that depends on the pairs */
export function selected({ count, pairs }: Found, request: RangeRequest): object {
	if (request.count_only) return { count };
	const { more, wanted } = select(pairs, request);
	const kvs = wanted.map((pair) => keyValueOf(request.keys_only ? { ...pair, value: new Uint8Array(0) } : pair));
	return { kvs, more: more || count > pairs.length, count };
}
