/**
 * Transactions whose gets read in order, as in etcd. A command of the cluster reads nothing, and changes each key at most
 * once. So a get sees the state after the command, except in its "past": the keys that a later operation changes.
 *
 * After the command, other writes may push that past out of the history, or the cluster may stop answering. So it is
 * read first, and the command applies only if it is still the same.
 */
import { COMPACTED, CONFLICT, DONE, REQUEST_TOO_LARGE, TOO_MANY_OPERATIONS } from "../../../../core/reasons.ts";
import { EMPTY_ANSWER, type Pair, type RangeAnswer, refusal } from "../answers.ts";
import type { Connection } from "../connection.ts";
import { type RangeOptions, readRange } from "../range.ts";
import { built, type Comparison, commit, type Operation, type TransactionAnswer } from "./command.ts";
import { contains, isOneKey, isSame, overlapOf, type Span, spanOf } from "./spans.ts";

/** The history of each profile holds what so many keys were before. */
const FEW_KEYS = 4;
const ATTEMPTS_MAX = 10;

type Outcome = Omit<TransactionAnswer, "reads">;
type Get = Extract<Operation, { kind: "get" }>;
/** What has been read before the command. */
type Past = ReadonlyMap<Span, RangeAnswer>;

interface Read {
	readonly get: Get;
	/** Its keys that later operations change. */
	readonly past: readonly Span[];
	/** What earlier operations change. Only a deletion can overlap the past. */
	readonly earlier: readonly Span[];
}

function changesOf(operations: readonly Operation[]): Span[] {
	return operations.filter(({ kind }) => kind !== "get").map(spanOf);
}

function readsOf(operations: readonly Operation[]): Read[] {
	return operations.flatMap((get, at) => {
		if (get.kind !== "get") return [];
		const past = changesOf(operations.slice(at)).flatMap((change) => overlapOf(spanOf(get), change) ?? []);
		return { get, past, earlier: changesOf(operations.slice(0, at)) };
	});
}

function hasPast(operations: readonly Operation[]): boolean {
	return readsOf(operations).some(({ past }) => past.length > 0);
}

function mayOutgrowHistory(operations: readonly Operation[]): boolean {
	const changes = changesOf(operations);
	return hasPast(operations) && (changes.length > FEW_KEYS || !changes.every(isOneKey));
}

/** @returns comparisons that hold until a key of the span changes, comes or goes */
function unchanged(span: Span, pairs: readonly Pair[], revision: number): Comparison[] {
	const { from: key, to } = span;
	if (isOneKey(span)) return [{ key, target: "modRevision", relation: "=", than: pairs[0]?.modRevision ?? 0 }];
	return [
		{ key, to, target: "modRevision", relation: "<", than: revision + 1 },
		{ key, to, target: "count", relation: "=", than: pairs.length },
	];
}

/** @returns what a get sees, from its keys after the command and from each part of its past */
function merged({ earlier, get, past }: Read, after: RangeAnswer, before: readonly RangeAnswer[]): RangeAnswer {
	const outside = (spans: readonly Span[], pairs: readonly Pair[]) =>
		pairs.filter(({ key }) => !spans.some((span) => contains(span, key)));
	const old = before.flatMap(({ pairs }, at) => outside([...earlier, ...past.slice(0, at)], pairs));
	const all = [...outside(past, after.pairs), ...old].sort((one, other) => Buffer.compare(one.key, other.key));
	const pairs = all
		.slice(0, get.limit || undefined)
		.map((pair) => (get.keysOnly ? { ...pair, value: new Uint8Array(0) } : pair));
	return { ...after, pairs, more: after.more || pairs.length < all.length };
}

export class Transaction {
	readonly #connection: Connection;
	readonly #timeoutMs: number | undefined;

	constructor(connection: Connection, timeoutMs: number | undefined) {
		this.#connection = connection;
		this.#timeoutMs = timeoutMs;
	}

	async run(
		comparisons: readonly Comparison[],
		thens: readonly Operation[],
		elses: readonly Operation[],
	): Promise<TransactionAnswer> {
		// The plain way also names a wrong argument.
		if ("reason" in built(comparisons, thens, elses) || ![thens, elses].some(hasPast))
			return this.#writeFirst(comparisons, thens, elses);
		for (let attempts = 0; attempts < ATTEMPTS_MAX; attempts++) {
			const answer = await this.#readFirst(comparisons, thens, elses);
			if (answer.reason !== CONFLICT && answer.reason !== COMPACTED) return answer;
		}
		if ([thens, elses].some(mayOutgrowHistory)) return { ...refusal(CONFLICT), holds: false, reads: [] };
		// A key that others write all the time must not starve the transaction.
		return this.#writeFirst(comparisons, thens, elses);
	}

	async #writeFirst(
		comparisons: readonly Comparison[],
		thens: readonly Operation[],
		elses: readonly Operation[],
	): Promise<TransactionAnswer> {
		const outcome = await this.#send(comparisons, thens, elses);
		return this.#withReads(outcome, outcome.reason === DONE ? readsOf(outcome.holds ? thens : elses) : []);
	}

	/** After CONFLICT or COMPACTED, nothing has changed. */
	async #readFirst(
		comparisons: readonly Comparison[],
		thens: readonly Operation[],
		elses: readonly Operation[],
	): Promise<TransactionAnswer> {
		const trial = await this.#send(comparisons, [], []);
		if (trial.reason !== DONE) return { ...trial, reads: [] };
		const { holds, revision } = trial;
		const operations = holds ? thens : elses;
		const reads = readsOf(operations);
		if (changesOf(operations).length === 0) return this.#withReads(trial, reads);
		// Comparisons that have failed do so again as long as their keys stay the same.
		const spans = [...reads.flatMap(({ past }) => past), ...(holds ? [] : comparisons.map(spanOf))];
		const found = await Promise.all(spans.map((span) => this.#read(span, { revision })));
		const failed = found.find(({ reason }) => reason !== DONE);
		if (failed !== undefined) return { ...refusal(failed.reason), holds: false, reads: [] };

		const past = new Map(spans.map((span, at) => [span, found[at]]));
		const guards = [...past].flatMap(([span, { pairs }]) => unchanged(span, pairs, revision));
		const outcome = await this.#send([...(holds ? comparisons : []), ...guards], operations, []);
		if (outcome.reason === TOO_MANY_OPERATIONS || outcome.reason === REQUEST_TOO_LARGE) {
			// The guards have no room. What was read still counts if nobody has written since.
			const plain = await this.#send(comparisons, thens, elses);
			if (plain.holds === holds && revisionBefore(plain) === revision) return this.#withReads(plain, reads, past);
			return this.#withReads(plain, readsOf(plain.holds ? thens : elses));
		}
		if (outcome.reason !== DONE) return { ...outcome, reads: [] };
		if (!outcome.holds) return { ...refusal(CONFLICT), holds: false, reads: [] };
		return this.#withReads({ ...outcome, holds }, reads, past);
	}

	async #send(
		comparisons: readonly Comparison[],
		thens: readonly Operation[],
		elses: readonly Operation[],
	): Promise<Outcome> {
		const command = built(comparisons, thens, elses);
		return "reason" in command ? { ...command, holds: false } : commit(this.#connection, command, this.#timeoutMs);
	}

	async #withReads(outcome: Outcome, reads: readonly Read[], past?: Past): Promise<TransactionAnswer> {
		if (outcome.reason !== DONE) return { ...outcome, reads: [] };
		return { ...outcome, reads: await Promise.all(reads.map((read) => this.#answer(read, outcome, past))) };
	}

	async #answer(read: Read, outcome: Outcome, known?: Past): Promise<RangeAnswer> {
		const { get, past } = read;
		const { revision } = outcome;
		// Each later put may take the place of one key in the limit.
		const limit = get.limit ? get.limit + past.length : 0;
		const isAllPast = past.some((span) => isSame(span, spanOf(get)));
		const [after, ...before] = await Promise.all([
			isAllPast ? nothingAt(revision) : this.#read(spanOf(get), { ...get, limit, revision }),
			...past.map((span) => known?.get(span) ?? this.#read(span, { revision: revisionBefore(outcome) })),
		]);
		return [after, ...before].find(({ reason }) => reason !== DONE) ?? merged(read, after, before);
	}

	/** As `readRange`, but revision 0 means the time before the first write, and not the latest revision. */
	async #read({ from, to }: Span, options: RangeOptions): Promise<RangeAnswer> {
		return options.revision === 0 ? nothingAt(0) : readRange(this.#connection, from, to, options, this.#timeoutMs);
	}
}

function nothingAt(revision: number): RangeAnswer {
	return { ...EMPTY_ANSWER, revision, pairs: [], more: false, isOneState: true };
}

/** @returns the revision that a command has found */
function revisionBefore({ modRevision, revision }: Outcome): number {
	return modRevision > 0 ? revision - 1 : revision;
}
