/** Reads ranges of any length, page by page at one revision. */

import { COUNT_ONLY, KEYS_ONLY } from "../../../core/range-flags.ts";
import { COMPACTED, DONE } from "../../../core/reasons.ts";
import { checkType, wholeOf } from "../arguments.ts";
import { badRequest, type CountAnswer, countOf, type Pair, pairsOf, type RangeAnswer } from "./answers.ts";
import type { Connection } from "./connection.ts";
import { nextKey } from "./data.ts";

export interface RangeOptions {
	/** The largest number of pairs to return. By default all, or for one page as many as a datagram holds. */
	readonly limit?: number;
	/** The revision at which to read, by default the latest. */
	readonly revision?: number;
	/** Read no values. */
	readonly keysOnly?: boolean;
}

/**
 * Accepts both forms of the options.
 * @param options a number is the limit, 0 for none
 * @throws TypeError
 */
export function rangeOptions(options: RangeOptions | number): RangeOptions {
	if (typeof options === "number") return { limit: options };
	checkType(options, "options", "object");
	return options;
}

/**
 * Checks the numbers among the options.
 * @param owner the prefix for their names in an error
 * @throws BadNumber
 */
export function checkedRange({ keysOnly = false, limit, revision }: RangeOptions, owner = ""): RangeOptions {
	return {
		keysOnly,
		limit: wholeOf(limit ?? 0, `${owner}limit`, 0, Infinity),
		revision: wholeOf(revision ?? 0, `${owner}revision`),
	};
}

/** Most pairs of one page. A datagram holds fewer, unless they are tiny. */
const PAGE_PAIRS_MAX = 0xffff;
/** How often to begin again when the history does not last for all pages. */
const RESTARTS_MAX = 2;

export async function readPage(
	connection: Connection,
	from: Uint8Array,
	to: Uint8Array,
	{ keysOnly, limit, revision }: RangeOptions,
	timeoutMs?: number,
): Promise<RangeAnswer> {
	const flags = keysOnly ? KEYS_ONLY : 0;
	return connection.call(
		timeoutMs,
		(client, call) => {
			const [most, at] = [wholeOf(limit ?? 0, "limit", 0, PAGE_PAIRS_MAX), wholeOf(revision ?? 0, "revision")];
			return client.range(call, most, from, 0, from.length, to, 0, to.length, at, flags);
		},
		(call) => ({
			pairs: call === undefined ? [] : pairsOf(call),
			more: call?.more ?? false,
			isOneState: true,
			version: 0,
		}),
	);
}

/**
 * Reads a range at the revision of its first page, and begins again if that revision is compacted meanwhile. After some
 * attempts, it reads each page at the latest revision.
 */
export async function readRange(
	connection: Connection,
	from: Uint8Array,
	to: Uint8Array,
	given: RangeOptions,
	timeoutMs?: number,
): Promise<RangeAnswer> {
	let options: RangeOptions;
	try {
		options = checkedRange(given);
	} catch (error) {
		return { ...badRequest(error), pairs: [], more: false, isOneState: true };
	}
	for (let restarts = 0; restarts <= RESTARTS_MAX; restarts++) {
		const answer = await readPages(connection, from, to, options, true, timeoutMs);
		if (answer.reason !== COMPACTED || options.revision) return answer;
	}
	return readPages(connection, from, to, options, false, timeoutMs);
}

/**
 * Reads all pages.
 * @param isPinned true to read them at the revision of the first page; false to read each at the latest
 */
async function readPages(
	connection: Connection,
	from: Uint8Array,
	to: Uint8Array,
	options: RangeOptions,
	isPinned: boolean,
	timeoutMs?: number,
): Promise<RangeAnswer> {
	const { limit = 0 } = options;
	const pairs: Pair[] = [];
	let { revision = 0 } = options;
	let start = from;
	for (;;) {
		const wanted = limit === 0 ? 0 : Math.min(limit - pairs.length, PAGE_PAIRS_MAX);
		const page = await readPage(connection, start, to, { ...options, limit: wanted, revision }, timeoutMs);
		if (page.reason !== DONE) return page;
		pairs.push(...page.pairs);
		if (isPinned && revision === 0) revision = page.revision;
		const isCut = page.more && page.pairs.length > 0;
		if (!isCut || (limit !== 0 && pairs.length >= limit))
			return { ...page, pairs, revision: revision || page.revision, isOneState: isPinned };
		start = nextKey(page.pairs[page.pairs.length - 1].key);
	}
}

/**
 * Counts the keys of a range. A cluster with its keys on flash counts a large range in parts. All parts are of the
 * revision of the first one, and the count begins again if that is compacted meanwhile.
 * @param revision 0 for the latest
 */
export async function countRange(
	connection: Connection,
	from: Uint8Array,
	to: Uint8Array,
	revision: number,
	timeoutMs?: number,
): Promise<CountAnswer> {
	const countPart = (start: Uint8Array, at: number) =>
		connection.call(
			timeoutMs,
			(client, call) =>
				client.range(call, 0, start, 0, start.length, to, 0, to.length, wholeOf(at, "revision"), COUNT_ONLY),
			(call) => ({ ...countOf(call), next: call?.reason === DONE && call.more ? pairsOf(call)[0].key : undefined }),
		);
	for (let restarts = 0; ; restarts++) {
		let { next, ...answer } = await countPart(from, revision);
		while (next !== undefined) {
			const part = await countPart(next, revision || answer.revision);
			answer = { ...answer, reason: part.reason, count: part.reason === DONE ? answer.count + part.count : 0 };
			next = part.next;
		}
		if (answer.reason !== COMPACTED || revision !== 0 || restarts === RESTARTS_MAX) return answer;
	}
}
