/** One key of the store between two writes, and the answer that an operation in this state must get. */
import type { Answer, Operation, Pair } from "./history.ts";

export class KeyState {
	/** The write that led to this state; null before the first write. */
	readonly writer: Operation | null;
	readonly isThere: boolean;
	/** All 0 if the key does not exist. */
	readonly createRevision: number;
	readonly modRevision: number;
	readonly version: number;

	constructor(
		writer: Operation | null,
		isThere: boolean,
		createRevision: number,
		modRevision: number,
		version: number,
	) {
		this.writer = writer;
		this.isThere = isThere;
		this.createRevision = createRevision;
		this.modRevision = modRevision;
		this.version = version;
	}

	/** @returns the key after a write that puts or deletes it */
	after(write: Operation, isPut: boolean, revision: number): KeyState {
		if (!isPut) return new KeyState(write, false, 0, 0, 0);
		if (!this.isThere) return new KeyState(write, true, revision, revision, 1);
		return new KeyState(write, true, this.createRevision, revision, this.version + 1);
	}

	/** The value and numbers that a read returns. */
	get value(): string | null {
		return this.isThere && this.writer !== null ? this.writer.value : null;
	}

	/** @returns true if the numbers of an answer or of a pair describe this state */
	isDescribedBy(numbers: Answer | Pair): boolean {
		return (
			numbers.createRevision === this.createRevision &&
			numbers.modRevision === this.modRevision &&
			numbers.version === this.version
		);
	}

	/** A name that two states share only if nothing distinguishes them. */
	get name(): string {
		return `${this.writer === null ? "" : this.writer.id}.${this.createRevision}.${this.modRevision}.${this.version}`;
	}
}

/** @returns true if the answer to the deletion of a range has this number of keys, and describes none */
export function isCounted(answer: Answer, keys: number): boolean {
	const describesKey = answer.found || answer.value !== null || answer.createRevision > 0 || answer.modRevision > 0;
	return !describesKey && answer.version === keys;
}

/** A key before its first write. */
export const NEVER_WRITTEN = new KeyState(null, false, 0, 0, 0);

/**
 * @param state state of the key for the operation: before a delete or transaction, after a put that took effect
 * @returns true if a get, or a write of one key or a transaction, got the right answer
 */
export function isTold(operation: Operation, answer: Answer, state: KeyState): boolean {
	if (operation.operation === "transaction")
		return isCounted({ ...answer, found: false }, 0) && answer.found === (state.modRevision === operation.expected);
	if (answer.found !== state.isThere || !state.isDescribedBy(answer)) return false;
	switch (operation.operation) {
		case "get":
			return operation.reason === (state.isThere ? "DONE" : "KEY_NOT_FOUND") && answer.value === state.value;
		case "delete":
			return operation.reason === (state.isThere ? "DONE" : "KEY_NOT_FOUND") && answer.value === null;
		case "compareAndPut":
			// A conflict with the revision that the operation expected is wrong.
			if (operation.reason !== "DONE" && operation.expected === state.modRevision) return false;
			return (operation.reason === "DONE" || operation.reason === "CONFLICT") && answer.value === null;
		default:
			return operation.reason === "DONE" && answer.value === null;
	}
}
