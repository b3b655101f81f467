/**
 * The store in its simplest form: a list of versions for each key, without regard to memory. It shares no code with
 * `core/store`, only the meaning. `npm run check -- oracle` compares it with a real etcd.
 */
import {
	BAD_REQUEST,
	COMPACTED,
	CONFLICT,
	DONE,
	FUTURE_REVISION,
	KEY_NOT_FOUND,
	LEASE_LIMIT,
	LEASE_NOT_FOUND,
	NO_SPACE,
	reasonName,
	TOO_MANY_OPERATIONS,
} from "../../core/reasons.ts";
import {
	type Answer,
	type Bounds,
	type Command,
	type Comparison,
	type Event,
	isEmpty,
	isWithin,
	type Operation,
	type Pair,
	type Range,
	type RangeAnswer,
	type Seen,
	type Subject,
	type Transaction,
	type Watch,
} from "./commands.ts";

/** Whose answers the model gives where Balsa and etcd differ (differences.ts). */
export type Dialect = "etcd" | "balsa";

/** The limits of a store. etcd has none that the oracle reaches. */
export interface Room {
	readonly keys: number;
	/** Bytes of all live keys and values, each as a CBOR byte string. */
	readonly bytes: number;
	readonly leases: number;
	/** Comparisons and operations of a transaction together. */
	readonly operations: number;
}

const UNLIMITED: Room = Object.freeze({
	keys: Number.POSITIVE_INFINITY,
	bytes: Number.POSITIVE_INFINITY,
	leases: Number.POSITIVE_INFINITY,
	operations: Number.POSITIVE_INFINITY,
});

type Put = Extract<Operation, { readonly kind: "put" }>;

/** The state of a key from a revision on: a pair, or null if it was deleted. */
interface Change {
	readonly revision: number;
	readonly key: string;
	readonly pair: Pair | null;
}

const NOTHING: Omit<Pair, "key"> = { value: "", create: 0, mod: 0, version: 0, lease: 0 };
const EVERY_KEY: Bounds = { key: "", end: "\0" };

export class StoreModel implements Subject {
	revision = 1;
	/** The oldest revision that can be read. A store whose history is full raises it without a command. */
	compacted = 0;
	/** All keys that ever were, in ascending order. */
	private readonly keys: string[] = [];
	private readonly changesOf = new Map<string, Change[]>();
	private changes: Change[] = [];
	readonly leases = new Set<number>();
	private watches: Watch[] = [];
	private readonly dialect: Dialect;
	private readonly room: Room;

	constructor(dialect: Dialect, room: Room = UNLIMITED) {
		this.dialect = dialect;
		this.room = room;
	}

	answer(command: Command): Answer {
		switch (command.kind) {
			case "put":
				return this.putOne(command);
			case "compareAndPut": {
				const { key, value, expected } = command;
				const pair = this.at(key);
				if ((pair?.mod ?? 0) !== expected) return { ...refusal(CONFLICT), pair };
				return this.putOne({ kind: "put", key, value, lease: 0 });
			}
			case "delete": {
				const pair = this.at(command.key);
				if (pair === null) return refusal(KEY_NOT_FOUND);
				this.change({ revision: ++this.revision, key: command.key, pair: null });
				return this.done({ pair });
			}
			case "deleteRange":
				return this.deleteAll(this.live(command));
			case "transaction":
				return this.transact(command);
			case "compact":
				if (command.revision <= this.compacted) return refusal(COMPACTED);
				if (command.revision > this.revision) return refusal(FUTURE_REVISION);
				this.compact(command.revision);
				return this.done({});
			case "grant":
				if (this.leases.size >= this.room.leases) return refusal(LEASE_LIMIT);
				this.leases.add(command.lease);
				return this.done({});
			case "revoke": {
				const pairs = this.attached(command.lease);
				if (!this.leases.delete(command.lease)) return refusal(LEASE_NOT_FOUND);
				return this.deleteAll(pairs);
			}
			case "range":
				if (command.revision > this.revision) return refusal(FUTURE_REVISION);
				if (command.revision !== 0 && command.revision < this.compacted) return refusal(COMPACTED);
				return this.done({ range: this.range(command) });
			case "leaseKeys":
				if (!this.leases.has(command.lease)) return refusal(LEASE_NOT_FOUND);
				return this.done({ keys: this.attached(command.lease).map(({ key }) => key) });
			case "leases":
				return this.done({ leases: [...this.leases].sort((x, y) => x - y) });
			case "watch":
				this.watches.push({ ...command, from: command.from === 0 ? this.revision + 1 : command.from });
				return this.done({});
			case "events": {
				const seen = this.watches.map((watch) => this.see(watch));
				this.watches = [];
				return this.done({ seen });
			}
		}
	}

	private done(answer: Omit<Answer, "reason" | "revision">): Answer {
		return { reason: reasonName(DONE), revision: this.revision, ...answer };
	}

	/** @returns what a key was at a revision; without one, what it is now */
	at(key: string, revision = Number.POSITIVE_INFINITY): Pair | null {
		const changes = this.changesOf.get(key) ?? [];
		return changes[lastUpTo(changes, revision)]?.pair ?? null;
	}

	private live(bounds: Bounds, revision?: number): Pair[] {
		return this.keys
			.filter((key) => isWithin(key, bounds))
			.map((key) => this.at(key, revision))
			.filter((pair) => pair !== null);
	}

	private change(change: Change): void {
		const changes = this.changesOf.get(change.key);
		if (changes === undefined) {
			this.changesOf.set(change.key, [change]);
			this.keys.push(change.key);
			this.keys.sort();
		} else changes.push(change);
		this.changes.push(change);
	}

	private putOne(put: Put): Answer {
		const reason = this.admit([put]);
		return reason === DONE ? this.done({ pair: this.put(++this.revision, put) }) : refusal(reason);
	}

	private put(revision: number, { key, value, lease }: Put): Pair {
		const before = this.at(key);
		const create = before?.create ?? revision;
		const pair = { key, value, create, mod: revision, version: (before?.version ?? 0) + 1, lease };
		this.change({ revision, key, pair });
		return pair;
	}

	/** Drops versions that no command can read any longer. Otherwise a long run would fill the memory. */
	private compact(revision: number): void {
		this.compacted = revision;
		this.changes = this.changes.filter((change) => change.revision >= revision);
		for (const [key, changes] of this.changesOf)
			this.changesOf.set(key, changes.slice(Math.max(0, lastUpTo(changes, revision))));
	}

	/** Deletes pairs in one revision. Without pairs, there is no new revision. */
	private deleteAll(pairs: readonly Pair[]): Answer {
		if (pairs.length > 0) this.revision += 1;
		for (const { key } of pairs) this.change({ revision: this.revision, key, pair: null });
		return this.done({ count: pairs.length });
	}

	/** @returns DONE if each lease exists, and each put finds room after the operations before it */
	private admit(operations: readonly Operation[]): number {
		const sizes = new Map(this.live(EVERY_KEY).map((pair) => [pair.key, bytesOf(pair)]));
		for (const operation of operations) {
			if (operation.kind === "delete") for (const { key } of this.live(operation)) sizes.delete(key);
			if (operation.kind !== "put") continue;
			if (operation.lease !== 0 && !this.leases.has(operation.lease)) return LEASE_NOT_FOUND;
			sizes.set(operation.key, bytesOf(operation));
			const bytes = [...sizes.values()].reduce((sum, size) => sum + size, 0);
			if (sizes.size > this.room.keys || bytes > this.room.bytes) return NO_SPACE;
		}
		return DONE;
	}

	private attached(lease: number): Pair[] {
		return this.live(EVERY_KEY).filter((pair) => pair.lease === lease);
	}

	private range(range: Range): RangeAnswer {
		const all = this.live(range, range.revision || undefined);
		if (range.countOnly) return { pairs: [], more: false, count: all.length };
		const wanted = all.filter(
			({ mod, create }) =>
				mod >= range.minMod &&
				mod <= (range.maxMod || mod) &&
				create >= range.minCreate &&
				create <= (range.maxCreate || create),
		);
		const pairs = range.limit === 0 ? wanted : wanted.slice(0, range.limit);
		return {
			pairs: range.keysOnly ? pairs.map((pair) => ({ ...pair, value: "" })) : pairs,
			more: pairs.length < wanted.length,
			count: all.length,
		};
	}

	private transact(transaction: Transaction): Answer {
		const { comparisons, thens, elses } = transaction;
		if (comparisons.length + thens.length + elses.length > this.room.operations) return refusal(TOO_MANY_OPERATIONS);
		if (isAmbiguous(thens) || isAmbiguous(elses)) return refusal(BAD_REQUEST);
		const succeeded = comparisons.every((comparison) => this.holds(comparison));
		const operations = succeeded ? thens : elses;
		const reason = this.admit(operations);
		if (reason !== DONE) return refusal(reason);
		const changesBefore = this.changes.length;
		const revision = this.revision + 1;
		for (const operation of operations) {
			if (operation.kind === "put") this.put(revision, operation);
			else for (const { key } of this.live(operation)) this.change({ revision, key, pair: null });
		}
		if (this.changes.length > changesBefore) this.revision = revision;
		return this.done({ succeeded });
	}

	private holds(comparison: Comparison): boolean {
		const { target, relation, key } = comparison;
		const pairs = this.live(comparison);
		// A missing key has only zeros, and so has a range without a key. Neither has a value to compare.
		if (pairs.length === 0 && target === "value") return false;
		return (pairs.length === 0 || target === "count" ? [{ ...NOTHING, key }] : pairs).every((pair) => {
			const found = target === "count" ? pairs.length : pair[target];
			const wanted = target === "value" ? comparison.value : comparison.number;
			if (relation === "=") return found === wanted;
			if (relation === "!=") return found !== wanted;
			return relation === "<" ? found < wanted : found > wanted;
		});
	}

	private see(watch: Watch): Seen {
		if (isEmpty(watch)) return { reason: reasonName(BAD_REQUEST), events: [] };
		// The history has the events after `compacted`. etcd also accepts a watch from `compacted` on, and sends what is left.
		const first = this.dialect === "etcd" ? this.compacted : this.compacted + 1;
		if (watch.from < first) return { reason: reasonName(COMPACTED), events: [] };
		const events: Event[] = [];
		const start = lastUpTo(this.changes, watch.from - 1) + 1;
		for (const change of this.changes.slice(start)) {
			const { key, pair, revision } = change;
			if (!isWithin(key, watch) || !(pair === null ? watch.deletions : watch.puts)) continue;
			const isLost = revision === this.compacted;
			if (isLost && pair === null) continue;
			const before = isLost ? null : this.at(key, revision - 1);
			const after = pair ?? { ...NOTHING, key, mod: revision };
			events.push({ kind: pair === null ? "delete" : "put", pair: after, before });
		}
		return { reason: reasonName(DONE), events };
	}
}

/** @returns the length of a key and its value as CBOR byte strings */
function bytesOf({ key, value }: { readonly key: string; readonly value: string }): number {
	const header = (length: number) => (length < 24 ? 1 : length < 256 ? 2 : 3);
	return header(key.length) + key.length + header(value.length) + value.length;
}

/** @returns the place of the last change up to a revision, or -1 */
function lastUpTo(changes: readonly Change[], revision: number): number {
	let last = changes.length - 1;
	while (last >= 0 && changes[last].revision > revision) last--;
	return last;
}

function boundsOf(operation: Operation): Bounds {
	return operation.kind === "put" ? { key: operation.key, end: "" } : operation;
}

/** @returns true if two of the operations may change the same key. One revision has only one state of a key. */
export function isAmbiguous(operations: readonly Operation[]): boolean {
	const changed = operations.map(boundsOf);
	return changed.some((one, place) => changed.slice(place + 1).some((other) => overlap(one, other)));
}

function overlap(one: Bounds, other: Bounds): boolean {
	const [, later] = [one.key, other.key].sort();
	return isWithin(later, one) && isWithin(later, other);
}

function refusal(reason: number): Answer {
	return { reason: reasonName(reason) };
}
