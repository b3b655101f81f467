/**
 * The format of a user's record. A user is a client with its own client key and rights. The record is in the store
 * (core/user-keys.ts), so all members know it. It is not secret: the client key is derived from the record and the
 * secret cluster key (core/secure/keys.ts).
 *
 *   key     0 | "u" | id 2
 *   value   rights 1 | salt 8 | length of the prefix 1 | prefix | name
 *
 * Another salt gives another client key. So removing a user, or changing the salt, revokes the old key.
 */

/** Bits of the rights. An administrator has the first three. */
export const MAY_READ = 1;
export const MAY_WRITE = 2;
export const MAY_ADMINISTER = 4;
/**
 * Together with MAY_READ: a member serves local reads without asking the leader, even if it has missed the user's
 * removal.
 */
export const MAY_READ_LOCALLY = 8;

export const SALT_AT = 1;
export const SALT_BYTES = 8;
export const PREFIX_LENGTH_AT = SALT_AT + SALT_BYTES;
export const PREFIX_AT = PREFIX_LENGTH_AT + 1;

/**
 * Checks that a value is a complete record. An administrator must have no prefix, because an administrator could change it.
 */
export function isSoundRecord(bytes: Uint8Array, offset: number, length: number): boolean {
	const prefixLength = bytes[offset + PREFIX_LENGTH_AT];
	if (length < PREFIX_AT || length < PREFIX_AT + prefixLength) return false;
	return prefixLength === 0 || (bytes[offset] & MAY_ADMINISTER) === 0;
}
