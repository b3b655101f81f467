/**
 * The reserved keys of the store under which a cluster with a cluster key keeps the records of its users
 * (core/replica/kv/users.ts). They are replicated in entries and snapshots like any other key, but ranges, watches and
 * deletions skip them (docs/internals/design.md#users).
 */

const USER_KEY_BYTES = 4;
const LETTER_U = 0x75;

/** The prefix of the reserved keys. The user's id follows in two bytes. */
export const USERS_BEGIN: readonly number[] = Object.freeze([0, LETTER_U]);
/** The key after the last record. A range with exactly this end includes the records. */
export const USERS_END: readonly number[] = Object.freeze([0, LETTER_U, 0xff, 0xff, 0]);

/**
 * A flag for reads and watches: leave out the users' records. The records are not secret. Leaving them out is not the
 * default on the wire, because an older client's backup expects to find them among all keys.
 */
export const WITHOUT_USERS = 16;

export function isUserKey(bytes: Uint8Array, offset: number, length: number): boolean {
	return length === USER_KEY_BYTES && bytes[offset] === 0 && bytes[offset + 1] === LETTER_U;
}

/** @returns false if a range with this first key begins after all users' records */
export function mayReachUsers(bytes: Uint8Array, offset: number, length: number): boolean {
	return length === 0 || (bytes[offset] === 0 && (length === 1 || bytes[offset + 1] <= LETTER_U));
}

export function isUsersEnd(bytes: Uint8Array, offset: number, length: number): boolean {
	let equal = 0;
	while (equal < length && bytes[offset + equal] === USERS_END[equal]) equal++;
	return equal === length && length === USERS_END.length;
}
