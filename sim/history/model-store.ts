/**
 * The simplest possible store: a table of keys and a counter. It is slow, is copied as a whole, and shares no code with
 * `core/store`; a test checks that both give the same answers.
 */
import { CONFLICT, DONE, FUTURE_REVISION, KEY_NOT_FOUND } from "../../core/reasons.ts";
import { isInRange } from "./effects.ts";
import { type Answer, NOTHING, type Operation, type Pair } from "./history.ts";

/** The store's answer to an operation. */
export interface Told {
	/** A number of `core/reasons`. */
	readonly reason: number;
	readonly answer: Answer;
}

/** The parts of an operation that the store reads. */
export type Asked = Pick<Operation, "operation" | "key" | "to" | "limit" | "value" | "expected">;

export class ModelStore {
	revision: number;
	private readonly pairs = new Map<string, Pair>();
	/** The pairs at each revision since `first`. */
	private readonly past: ReadonlyMap<string, Pair>[] = [new Map()];
	private readonly first: number;

	/** @param first revision of the empty store */
	constructor(first = 0) {
		this.first = first;
		this.revision = first;
	}

	copy(): ModelStore {
		const copy = new ModelStore(this.first);
		copy.revision = this.revision;
		for (const [key, pair] of this.pairs) copy.pairs.set(key, pair);
		for (let i = 1; i < this.past.length; i++) copy.past.push(this.past[i]);
		return copy;
	}

	/** Carries out an operation, and returns the client's answer. */
	apply(asked: Asked): Told {
		const told = this.answer(asked);
		if (this.revision - this.first === this.past.length) this.past.push(new Map(this.pairs));
		return told;
	}

	private answer(asked: Asked): Told {
		const isRead = asked.operation === "get" || asked.operation === "range";
		const at = isRead && asked.expected > 0 ? asked.expected : this.revision;
		const state = at === this.revision ? this.pairs : this.past[at - this.first];
		if (state === undefined) return { reason: FUTURE_REVISION, answer: this.describe(undefined, null) };
		const there = state.get(asked.key);
		switch (asked.operation) {
			case "put":
				return this.put(asked);
			case "compareAndPut":
				if ((there?.modRevision ?? 0) === asked.expected) return this.put(asked);
				return { reason: CONFLICT, answer: this.describe(there, null) };
			case "delete":
				if (there === undefined) return { reason: KEY_NOT_FOUND, answer: this.describe(there, null) };
				this.revision += 1;
				this.pairs.delete(asked.key);
				return { reason: DONE, answer: this.describe(there, null) };
			case "get":
				if (there === undefined) return { reason: KEY_NOT_FOUND, answer: this.describe(there, null) };
				return { reason: DONE, answer: this.describe(there, there.value) };
			case "range":
				return this.range(asked, state);
			case "deleteRange":
				return this.deleteRange(asked);
			case "transaction": {
				const found = (there?.modRevision ?? 0) === asked.expected;
				this.revision += 1;
				if (found) this.write(asked.key, asked);
				this.write(asked.to, asked);
				return { reason: DONE, answer: { ...NOTHING, revision: this.revision, found } };
			}
		}
	}

	private put(asked: Asked): Told {
		this.revision += 1;
		return { reason: DONE, answer: this.describe(this.write(asked.key, asked), null) };
	}

	/** Puts a key at the present revision. */
	private write(key: string, { value }: Asked): Pair {
		const there = this.pairs.get(key);
		const pair = {
			key,
			value: value ?? "",
			createRevision: there?.createRevision ?? this.revision,
			modRevision: this.revision,
			version: (there?.version ?? 0) + 1,
		};
		this.pairs.set(key, pair);
		return pair;
	}

	private deleteRange(asked: Asked): Told {
		const keys = keysOf(this.pairs, asked);
		if (keys.length > 0) this.revision += 1;
		for (let i = 0; i < keys.length; i++) this.pairs.delete(keys[i]);
		return { reason: DONE, answer: { ...NOTHING, revision: this.revision, version: keys.length } };
	}

	private describe(pair: Pair | undefined, value: string | null): Answer {
		if (pair === undefined) return { ...NOTHING, revision: this.revision };
		const { createRevision, modRevision, version } = pair;
		return { ...NOTHING, revision: this.revision, found: true, value, createRevision, modRevision, version };
	}

	private range(asked: Asked, state: ReadonlyMap<string, Pair>): Told {
		const keys = keysOf(state, asked);
		const most = asked.limit === 0 ? keys.length : Math.min(asked.limit, keys.length);
		const pairs = keys.slice(0, most).map((key) => state.get(key) as Pair);
		return { reason: DONE, answer: { ...NOTHING, revision: this.revision, pairs, more: most < keys.length } };
	}
}

/** @returns the keys of an operation's range, in ascending order */
function keysOf(state: ReadonlyMap<string, Pair>, asked: Asked): string[] {
	return [...state.keys()].filter((key) => isInRange(key, asked)).sort();
}
