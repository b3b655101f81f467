/**
 * What answers tell about the past: "this value was written at revision 9". Each such statement identifies the write
 * that took revision 9, or at least its key. This finds most writes that took effect with an unknown outcome, so the
 * search need not look for them.
 */
import type { Answer, Answered, Operation, Pair } from "./history.ts";
import { isAnswered, isWrite, seenAt, type Timeline, type Violation, violation } from "./timeline.ts";
import { Versions } from "./versions.ts";

/** Facts about a key that one revision has written, although the answer to the write was lost. */
export class Trace {
	readonly key: string;
	/** The written value; null if unknown. */
	value: string | null = null;
	/** The operation whose answer says so. */
	readonly by: Answered;
	/** The highest slot at which `key` was still as this write had left it, and the operation that saw that. */
	until = 0;
	untilBy: Answered | null = null;

	constructor(key: string, by: Answered) {
		this.key = key;
		this.by = by;
	}
}

export class Statements {
	/** By slot in the timeline: the keys that it has written, as far as answers tell. Only a transaction has two. */
	readonly traces: Trace[][] = [];
	/** By id of a write: the slot that it must have, because its value was seen there. */
	readonly slots = new Map<number, number>();
	/** Keys and values that were seen. */
	readonly seen = new Set<string>();
	readonly versions: Versions;
	private readonly timeline: Timeline;
	/** Writes that did not fail, and those that were refused, by key and value. */
	private readonly writers = new Map<string, Operation[]>();
	private readonly refused = new Map<string, Operation[]>();

	constructor(timeline: Timeline) {
		this.timeline = timeline;
		this.versions = new Versions(timeline);
	}

	/** Collects the statements of all answers. @returns the contradiction between them, or null */
	collect(operations: readonly Operation[]): Violation | null {
		for (let slot = 0; slot <= this.timeline.last; slot++) this.traces.push([]);
		for (let i = 0; i < operations.length; i++) {
			const operation = operations[i];
			const isRefused = operation.outcome === "refused";
			const isOther = operation.operation === "transaction" && operation.answer?.found === false;
			this.addWriter(operation, operation.key, isRefused || isOther || operation.reason === "CONFLICT");
			if (operation.operation === "transaction") this.addWriter(operation, operation.to, isRefused);
		}
		for (let i = 0; i < operations.length; i++) {
			const operation = operations[i];
			const problem = isAnswered(operation) ? this.listen(operation) : null;
			if (problem !== null) return problem;
		}
		this.versions.close();
		return this.compareTraces();
	}

	/** @param isRefused the write did not put the key */
	private addWriter(write: Operation, key: string, isRefused: boolean): void {
		if (write.value === null) return;
		const table = isRefused ? this.refused : this.writers;
		const name = nameOf(key, write.value);
		const list = table.get(name);
		if (list === undefined) table.set(name, [write]);
		else list.push(write);
	}

	/** @returns what answers tell of a key that a slot has written */
	traceOf(slot: number, key: string): Trace | undefined {
		return this.traces[slot].find((trace) => trace.key === key);
	}

	/** @returns true if the write of a slot may have put several keys */
	private maybeMany(slot: number): boolean {
		const writer = this.timeline.writers[slot];
		if (writer !== null) return writer.operation === "transaction";
		return this.timeline.unknown.some(({ operation }) => operation === "transaction");
	}

	/** Checks that nobody reads a key as it was before a change that another client had already seen. */
	private compareTraces(): Violation | null {
		const latest = new Map<string, Trace>();
		for (let slot = 0; slot < this.traces.length; slot++) {
			for (const trace of this.traces[slot]) {
				const before = latest.get(trace.key);
				if (before !== undefined && before.untilBy !== null && before.until >= slot) {
					const what = `finds key ${trace.key} as it was before revision ${this.timeline.first + slot} wrote it, says`;
					return this.wrong(before.untilBy, trace.key, what, trace.by);
				}
				latest.set(trace.key, trace);
			}
		}
		return null;
	}

	/** Adds the statements of one answer about keys as it found them. */
	private listen(operation: Answered): Violation | null {
		const { answer, key } = operation;
		if (operation.operation === "range") {
			for (let i = 0; i < answer.pairs.length; i++) {
				const pair = answer.pairs[i];
				const problem = this.see(operation, pair.key, pair.value, pair, seenAt(operation));
				if (problem !== null) return problem;
			}
			return null;
		}
		if (!answer.found || operation.operation === "transaction") return null;
		// A delete found the key one revision earlier.
		if (operation.operation === "delete") return this.see(operation, key, null, answer, answer.revision - 1);
		const isPut = isWrite(operation) && operation.reason === "DONE";
		return this.see(operation, key, isPut ? operation.value : answer.value, answer, seenAt(operation));
	}

	/** Adds a statement about a key at `revision`. */
	private see(
		by: Answered,
		key: string,
		value: string | null,
		numbers: Answer | Pair,
		revision: number,
	): Violation | null {
		const { first } = this.timeline;
		const { createRevision, modRevision, version } = numbers;
		if (!(first < createRevision && createRevision <= modRevision && modRevision <= revision)) {
			const what = `is told that key ${key} was created at revision ${createRevision} and modified at ${modRevision}`;
			return this.wrong(by, key, `${what}, which cannot be`);
		}
		this.versions.note(key, createRevision, modRevision, version);
		const modified = modRevision - first;
		const problem =
			this.trace(by, modified, key, value) ??
			this.trace(by, createRevision - first, key, null) ??
			(value === null || by.value === value ? null : this.recognize(by, key, value, modified));
		const trace = this.traceOf(modified, key);
		if (trace !== undefined && (trace.untilBy === null || revision - first > trace.until)) {
			trace.until = revision - first;
			trace.untilBy = by;
		}
		return problem;
	}

	/** One revision is one write: of one value, and of one key unless it is a transaction. */
	private trace(by: Answered, slot: number, key: string, value: string | null): Violation | null {
		const traces = this.traces[slot];
		const revision = this.timeline.first + slot;
		let trace = this.traceOf(slot, key);
		if (trace === undefined) {
			if (traces.length > 0 && !this.maybeMany(slot))
				return this.wrong(by, key, `says that revision ${revision} wrote key ${key}, but another key by`, traces[0].by);
			trace = new Trace(key, by);
			traces.push(trace);
		}
		if (value !== null && trace.value !== null && trace.value !== value) {
			const what = `says that revision ${revision} wrote value ${value} to key ${key}, but another by`;
			return this.wrong(by, key, what, trace.by);
		}
		trace.value ??= value;
		return null;
	}

	/** Finds the write of a value that was read: each value is written once. */
	private recognize(by: Answered, key: string, value: string, slot: number): Violation | null {
		const name = nameOf(key, value);
		this.seen.add(name);
		const writers = this.writers.get(name);
		if (writers === undefined) {
			const refused = this.refused.get(name);
			if (refused === undefined) return this.wrong(by, key, `reads value ${value} of key ${key}, which nobody wrote`);
			return this.wrong(by, key, `reads value ${value} of key ${key}, whose write did not happen:`, ...refused);
		}
		// A value that was written twice does not identify its write.
		if (writers.length > 1) return null;
		const writer = writers[0];
		const own = isAnswered(writer) ? writer.answer.revision - this.timeline.first : this.slots.get(writer.id);
		if (own !== undefined && own !== slot) {
			const revision = this.timeline.first + slot;
			const elsewhere = this.timeline.first + own;
			const what = `reads value ${value} of key ${key} as written at revision ${revision}, but it was at ${elsewhere}, by`;
			return this.wrong(by, key, what, writer);
		}
		this.slots.set(writer.id, slot);
		return null;
	}

	private wrong(by: Answered, key: string, what: string, ...others: Operation[]): Violation {
		return { ...violation(by, what, others), key };
	}
}

/** @returns a name for a value of a key; the separator does not occur in hex */
export function nameOf(key: string, value: string): string {
	return `${key}=${value}`;
}
