/** Recognizes the keys that Balsa stores for itself (core/client/keys.ts), so that a person does not overwrite them. */

import { LINKS_KEY } from "../../application/page/protocol.ts";
import { recordOf } from "../../application/record/value.ts";
import { isHidden, type Pair, spellingOf } from "../../core/client/keys.ts";

/**
 * The claim or the note of an item. The digits are a revision that the store has had. The item itself is the program's
 * data, and a program may use its spelling for other keys.
 */
const OF_A_QUEUE = /\/([0-9a-f]{12})\/take[ns]$/;
/** A value that fits each kind of receipt. */
const RECEIPT = Buffer.from("~");
const NO_LEASES = { hasLease: () => false };

/** @returns true for the keys that only `balsa page`, `balsa alerts` and the boards write, whatever their value */
export function isPageOrAlertsKey(key: Pair["key"]): boolean {
	const name = spellingOf(key);
	return name === LINKS_KEY || name.startsWith("balsa/alerts/");
}

/** The program chooses the key of an output's record below its job's name, so only the value can tell. */
export function mayBeRecord(key: Pair["key"]): boolean {
	return spellingOf(key).includes("/");
}

export function isRecord(key: Pair["key"], value: Pair["value"]): boolean {
	return mayBeRecord(key) && recordOf(Buffer.from(value).toString()) !== undefined;
}

/**
 * Waiters are not recognized here, because that takes a question about their lease.
 * @param value undefined if the key does not exist. Then its spelling decides
 * @param revision one that the store has had since the key was created
 */
export function isOwnKey(key: Pair["key"], value: Pair["value"] | undefined, revision: number): boolean {
	const digits = OF_A_QUEUE.exec(spellingOf(key))?.[1];
	if (digits !== undefined && Number.parseInt(digits, 16) <= revision) return true;
	return isHidden({ key, value: value ?? RECEIPT, lease: 0 }, NO_LEASES);
}
