/** What a write does to the keys, if it takes effect in a given state. */
import type { Answered, Operation } from "./history.ts";
import type { KeyState } from "./key-state.ts";

export interface Effect {
	readonly key: string;
	readonly isPut: boolean;
}

/** @returns true if the range of an operation has the key */
export function isInRange(key: string, { key: from, to }: Pick<Operation, "key" | "to">): boolean {
	return key >= from && (to === "" || key < to);
}

/**
 * @param keys all keys that were ever written
 * @returns the changes; none if the write changes nothing in this state, and then it takes no revision
 */
export function effectsOf(write: Operation, keys: readonly string[], stateOf: (key: string) => KeyState): Effect[] {
	const { expected, key, to } = write;
	const put = { key, isPut: true };
	switch (write.operation) {
		case "put":
			return [put];
		case "compareAndPut":
			return stateOf(key).modRevision === expected ? [put] : [];
		case "transaction": {
			const other = { key: to, isPut: true };
			return stateOf(key).modRevision === expected ? [put, other] : [other];
		}
		case "delete":
			return stateOf(key).isThere ? [{ key, isPut: false }] : [];
		case "deleteRange":
			return keys
				.filter((each) => isInRange(each, write) && stateOf(each).isThere)
				.map((each) => ({ key: each, isPut: false }));
		default:
			return [];
	}
}

/** @returns true if the write may put this key in some state */
export function mayPut({ key, operation, to }: Operation, wanted: string): boolean {
	if (operation === "transaction") return wanted === key || wanted === to;
	return (operation === "put" || operation === "compareAndPut") && wanted === key;
}

/** @returns true if an answered write changed this one key; false for the keys of a range, which it does not name */
export function hasWritten(write: Answered, wanted: string): boolean {
	if (write.operation === "transaction") return wanted === write.to || (write.answer.found && wanted === write.key);
	return write.operation !== "deleteRange" && wanted === write.key;
}
