/**
 * The requests and answers of a run's clients: the history that must be linearizable (Herlihy and Wing 1990). It is
 * written and read as JSON lines; docs/internals/history-format.md explains each field.
 */
import type { Call } from "../../core/client/call.ts";
import { CONFLICT, DONE, isRefusal, KEY_NOT_FOUND, reasonName } from "../../core/reasons.ts";
import { PAGE_END, PAGE_PAIR, PageReader } from "../../core/wire/page.ts";

/**
 * A transaction puts the value to the key `to`, and also to `key` if that is at the expected revision. A deleteRange
 * deletes all keys from `key` to `to`.
 */
export type OperationName = "put" | "get" | "delete" | "compareAndPut" | "range" | "deleteRange" | "transaction";
/**
 * `done`: the store answered, even if the key was missing or at another revision.
 * `refused`: it did not happen and never will. `unknown`: it may have happened, may still happen, or never will.
 */
export type Outcome = "done" | "refused" | "unknown";

/** A key as an answer describes it. Keys and values are lower-case hex, two digits a byte. */
export interface Pair {
	readonly key: string;
	readonly value: string;
	readonly createRevision: number;
	readonly modRevision: number;
	readonly version: number;
}

/** The store's answer. If the key was not found, the value is null and the numbers are 0. */
export interface Answer {
	/** The store's revision, after the operation. */
	readonly revision: number;
	/**
	 * put, compareAndPut done: true. get, delete, failed compareAndPut: whether the key was there. transaction: whether
	 * `key` was at the expected revision. Else false.
	 */
	readonly found: boolean;
	/** get: what was read. Else null. */
	readonly value: string | null;
	/** put, compareAndPut done: the key as it now is. get, delete, failed compareAndPut: as it was found. */
	readonly createRevision: number;
	readonly modRevision: number;
	/** deleteRange: the number of deleted keys. */
	readonly version: number;
	/** range: the pairs that were read, in ascending order of keys. Else empty. */
	readonly pairs: readonly Pair[];
	/** range: true if keys of the range were left out after the last pair. */
	readonly more: boolean;
}

export interface Operation {
	/** Position in the history, from 0. */
	readonly id: number;
	readonly client: number;
	readonly operation: OperationName;
	/** range, deleteRange: the first key, included; "" for the first of all. */
	readonly key: string;
	/** range, deleteRange: the end, not included; "" for no end. transaction: its second key. Else "". */
	readonly to: string;
	/** range: the largest number of pairs, 0 for as many as fit. Else 0. */
	readonly limit: number;
	/** put, compareAndPut, transaction: the value to write. Else null. */
	readonly value: string | null;
	/**
	 * compareAndPut, transaction: the modification revision that the key must have, 0 for none. get, range: the revision
	 * that is read, 0 for the latest. Else 0.
	 */
	readonly expected: number;
	/** Milliseconds of the run. */
	readonly call: number;
	/** Slot of the call among all calls and returns of the run: many share a millisecond. */
	readonly called: number;
	/** null while the call is open. A call with an unknown outcome returns too, when the client gives up. */
	return: number | null;
	returned: number | null;
	outcome: Outcome;
	/** A name of `core/reasons`; "" while the call is open. */
	reason: string;
	/** null unless the outcome is `done`. */
	answer: Answer | null;
}

/** An operation that the store answered. */
export interface Answered extends Operation {
	readonly answer: Answer;
	readonly returned: number;
}

/** A client's request, in the fields of `Operation`; omitted fields are "", 0 or null. */
export interface Question {
	readonly operation: OperationName;
	readonly key: string;
	readonly value?: string;
	readonly expected?: number;
	readonly to?: string;
	readonly limit?: number;
}

/** The answer for a missing key; the caller sets `revision`. */
export const NOTHING: Answer = Object.freeze({
	revision: 0,
	found: false,
	value: null,
	createRevision: 0,
	modRevision: 0,
	version: 0,
	pairs: Object.freeze([]),
	more: false,
});

export class History {
	readonly operations: Operation[] = [];
	/** Number of calls and returns so far. */
	private events = 0;

	/** Records a client's call. @returns the operation's id, for `end` or `answered` */
	begin(client: number, question: Question, nowMs: number): number {
		const id = this.operations.length;
		this.operations.push({
			id,
			client,
			operation: question.operation,
			key: question.key,
			to: question.to ?? "",
			limit: question.limit ?? 0,
			value: question.value ?? null,
			expected: question.expected ?? 0,
			call: nowMs,
			called: this.events++,
			return: null,
			returned: null,
			outcome: "unknown",
			reason: "",
			answer: null,
		});
		return id;
	}

	/**
	 * Records the return of a call to its client.
	 * @param reason a number of `core/reasons`, which decides the outcome
	 * @param answer the store's answer, if there is one; ignored if the reason is a refusal or an unknown outcome
	 * @throws Error if the call returned before, or if a required answer is missing
	 */
	end(id: number, reason: number, nowMs: number, answer: Answer | null): void {
		const operation = this.operations[id];
		if (operation === undefined || operation.returned !== null) throw new Error(`operation ${id} is not under way`);
		const outcome = outcomeOf(reason);
		if (outcome === "done" && answer === null) throw new Error(`operation ${id} is done without an answer`);
		operation.return = nowMs;
		operation.returned = this.events++;
		operation.outcome = outcome;
		operation.reason = reasonName(reason);
		operation.answer = outcome === "done" ? answer : null;
	}

	/**
	 * Records the return of a call with the answer of the core's client. @throws Error like `end`, or if a page is
	 * malformed
	 */
	answered(id: number, call: Call, nowMs: number): void {
		const isDone = outcomeOf(call.reason) === "done";
		this.end(id, call.reason, nowMs, isDone ? answerOf(this.operations[id].operation, call) : null);
	}

	/** @returns the whole history, one line for each operation in the order of the calls */
	toJsonLines(): string {
		return this.operations.map((operation) => `${toJsonLine(operation)}\n`).join("");
	}
}

/** CONFLICT and KEY_NOT_FOUND describe the key's state, so they are answers of the store. */
function outcomeOf(reason: number): Outcome {
	if (reason === DONE || reason === CONFLICT || reason === KEY_NOT_FOUND) return "done";
	return isRefusal(reason) ? "refused" : "unknown";
}

/** @returns the store's answer to a call that is done */
export function answerOf(operation: OperationName, call: Call): Answer {
	const found = operation === "transaction" ? call.holds : call.modRevision !== 0;
	const isNumbered = operation !== "transaction" && operation !== "range";
	const isRead = operation === "get" && found;
	return {
		revision: call.revision,
		found,
		value: isRead ? hexOf(call.answer, call.answerOffset, call.answerLength) : null,
		createRevision: call.createRevision,
		// A transaction tells here that it has changed a key, and these always do.
		modRevision: operation === "transaction" ? 0 : call.modRevision,
		version: isNumbered ? call.version : 0,
		pairs: operation === "range" ? pairsOf(call) : NOTHING.pairs,
		more: call.more,
	};
}

function pairsOf(call: Call): Pair[] {
	const pairs: Pair[] = [];
	const page = new PageReader();
	page.begin(call.answerOffset, call.answerLength);
	let result = page.next(call.answer);
	for (; result === PAGE_PAIR; result = page.next(call.answer)) {
		pairs.push({
			key: hexOf(call.answer, page.keyOffset, page.keyLength),
			value: hexOf(call.answer, page.valueOffset, page.valueLength),
			createRevision: page.createRevision,
			modRevision: page.modRevision,
			version: page.version,
		});
	}
	if (result !== PAGE_END) throw new Error("a page of a range is broken");
	return pairs;
}

/** @returns `bytes[offset, +length)` as lower-case hex, which sorts like the bytes */
export function hexOf(bytes: Uint8Array, offset: number, length: number): string {
	let text = "";
	for (let i = offset; i < offset + length; i++) text += (bytes[i] < 16 ? "0" : "") + bytes[i].toString(16);
	return text;
}

/** @returns one operation as a line of JSON, without the line's end */
export function toJsonLine(operation: Operation): string {
	return JSON.stringify(operation);
}
