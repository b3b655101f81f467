/**
 * The order that the store's own answers claim: every answer has the revision at which it was given, and every write
 * that took effect has its own revision. So the position of an answered operation is known, except among reads of one
 * revision, whose order does not matter. Only for writes with an unknown outcome is it open whether and where they took
 * effect.
 */
import type { Answered, Operation } from "./history.ts";
import { describe } from "./words.ts";

/** Why a history is not linearizable. */
export interface Violation {
	readonly message: string;
	/** The key concerned; null if there is no single one. */
	readonly key: string | null;
	/** Ids of the operations that contradict each other. */
	readonly operations: readonly number[];
}

export function isAnswered(operation: Operation): operation is Answered {
	if (operation.outcome !== "done") return false;
	if (operation.answer === null || operation.returned === null)
		throw new Error(`${describe(operation)} is done without an answer`);
	return true;
}

export function isWrite(operation: Operation): boolean {
	return operation.operation !== "get" && operation.operation !== "range";
}

/** @returns true if the write changed something, according to the store */
function tookEffect(operation: Answered): boolean {
	if (operation.operation === "deleteRange" && operation.answer.version === 0) return false;
	return isWrite(operation) && operation.reason === "DONE";
}

/** @returns the revision of the state that an answer describes. A read may ask for an earlier one than the present */
export function seenAt({ answer, expected, operation }: Answered): number {
	return (operation === "get" || operation === "range") && expected > 0 ? expected : answer.revision;
}

export class Timeline {
	/** The revision of the empty store; slots in the arrays count from it. */
	readonly first: number;
	/** The slot of the highest revision that was answered. */
	last = 0;
	/** By slot: the write whose answer has this revision; null if there is none. */
	readonly writers: (Answered | null)[] = [];
	/** By slot: the operations that saw the store at this revision. */
	readonly observers: Answered[][] = [];
	/** By slot: an operation whose answer names this revision; null if there is none. */
	readonly witnesses: (Answered | null)[] = [];
	/** Writes with an unknown outcome, in the order of the calls. */
	readonly unknown: Operation[] = [];
	/** By position in `unknown`: the highest slot that had been answered when the write was called. */
	readonly after: number[] = [];

	constructor(first: number) {
		this.first = first;
	}

	/** Fills the timeline from the operations. @returns the reason if that is impossible, or null */
	build(operations: readonly Operation[]): Violation | null {
		const answered = operations.filter(isAnswered);
		const writes = operations.filter((operation) => isWrite(operation) && operation.outcome !== "refused").length;
		for (let i = 0; i < answered.length; i++) {
			const operation = answered[i];
			const slot = operation.answer.revision - this.first;
			const isOne = Number.isInteger(slot) && slot >= (tookEffect(operation) ? 1 : 0);
			if (!isOne) return violation(operation, "is told a revision from before the beginning", []);
			if (slot > writes)
				return violation(operation, `is told a revision that takes more than the ${writes} writes`, []);
			this.last = Math.max(this.last, slot);
		}
		for (let slot = 0; slot <= this.last; slot++) {
			this.writers.push(null);
			this.observers.push([]);
			this.witnesses.push(null);
		}
		for (let i = 0; i < answered.length; i++) {
			const problem = this.add(answered[i]);
			if (problem !== null) return problem;
		}
		return this.compareWithTime(operations, answered);
	}

	private add(operation: Answered): Violation | null {
		const slot = seenAt(operation) - this.first;
		if (slot < 0 || seenAt(operation) > operation.answer.revision)
			return violation(operation, "reads a revision that the store does not have", []);
		this.witnesses[operation.answer.revision - this.first] ??= operation;
		if (!tookEffect(operation)) {
			this.observers[slot].push(operation);
			return null;
		}
		const other = this.writers[slot];
		if (other !== null) return violation(operation, "and another write are told the same revision:", [other]);
		this.writers[slot] = operation;
		return null;
	}

	/**
	 * An operation that returned before another was called must come before it: revisions never go back in real time.
	 */
	private compareWithTime(operations: readonly Operation[], answered: Answered[]): Violation | null {
		const calls = operations.filter((operation) => operation.outcome !== "refused").sort((a, b) => a.called - b.called);
		const returns = answered.slice().sort((a, b) => a.returned - b.returned);
		let latest: Answered | null = null;
		let at = 0;
		for (let i = 0; i < calls.length; i++) {
			const operation = calls[i];
			for (; at < returns.length && returns[at].returned < operation.called; at++)
				if (latest === null || returns[at].answer.revision > latest.answer.revision) latest = returns[at];
			const slot = latest === null ? 0 : latest.answer.revision - this.first;
			if (!isAnswered(operation)) {
				if (!isWrite(operation)) continue;
				this.unknown.push(operation);
				this.after.push(slot);
				continue;
			}
			const least = tookEffect(operation) ? slot + 1 : slot;
			if (latest !== null && operation.answer.revision - this.first < least)
				return violation(operation, "is stale: an older revision than was told before it was called, to", [latest]);
		}
		return null;
	}
}

/** @returns a violation in the words "<operation> <what> <others>" */
export function violation(operation: Operation, what: string, others: readonly Operation[]): Violation {
	const message = `${describe(operation)} ${what}${others.map((other) => ` ${describe(other)}`).join(",")}`;
	const operations = [operation, ...others].map(({ id }) => id);
	const isRange = operation.operation === "range" || operation.operation === "deleteRange";
	return { message, key: isRange ? null : operation.key, operations };
}
