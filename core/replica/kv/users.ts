/**
 * Clients with a key and rights of their own. The store has a record for each (core/user-keys.ts), so all members know
 * them. What it says is no secret: the client's key is derived from it and the cluster's secret key (core/secure/keys.ts).
 *
 *   key     0 | "u" | id 2
 *   value   rights 1 | salt 8 | length of the prefix 1 | prefix | name
 *
 * A client with another salt has another key. So removing a client, or changing its salt, ends its old key.
 */

/** Bits of the rights. An administrator has the first three. */
export const MAY_READ = 1;
export const MAY_WRITE = 2;
export const MAY_ADMINISTER = 4;
/** With the right to read: a member answers local reads without its leader, so also if it has missed the user's removal. */
export const MAY_READ_LOCALLY = 8;

export const SALT_AT = 1;
export const SALT_BYTES = 8;
export const PREFIX_LENGTH_AT = SALT_AT + SALT_BYTES;
export const PREFIX_AT = PREFIX_LENGTH_AT + 1;

/** @returns true if a value is a whole record. A prefix would not hold an administrator, who can change it */
export function isSoundRecord(bytes: Uint8Array, offset: number, length: number): boolean {
	const prefixLength = bytes[offset + PREFIX_LENGTH_AT];
	if (length < PREFIX_AT || length < PREFIX_AT + prefixLength) return false;
	return prefixLength === 0 || (bytes[offset] & MAY_ADMINISTER) === 0;
}
