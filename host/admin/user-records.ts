/** The records of clients with keys of their own, as `balsa user` and `balsa adopt --client` read and write them. */
import { MAY_ADMINISTER, PREFIX_AT, PREFIX_LENGTH_AT, SALT_AT, SALT_BYTES } from "../../core/replica/kv/users.ts";
import { USERS_BEGIN } from "../../core/user-keys.ts";
import type { BalsaClient } from "../../platform/node/client/client.ts";
import { refused } from "../terminal/exit.ts";
import { isRecord, readUsers } from "./backup/users.ts";

export interface User {
	readonly id: number;
	readonly name: string;
	readonly rights: number;
	readonly prefix: Buffer;
	readonly salt: Buffer;
	/** Modification revision of its key in the store. */
	readonly revision: number;
}

export const ID_MAX = 0xffff;
const PREFIX_MAX = 48;
const NAME_MAX = 48;

export function keyOf(id: number): Uint8Array {
	return Uint8Array.of(...USERS_BEGIN, id >>> 8, id);
}

export function encode({ name, prefix, rights, salt }: Omit<User, "id" | "revision">): Uint8Array {
	return Buffer.concat([Uint8Array.of(rights), salt, Uint8Array.of(prefix.length), prefix, Buffer.from(name)]);
}

export async function usersOf(client: BalsaClient, timeout: number): Promise<User[]> {
	return (await readUsers(client, timeout)).filter(isRecord).map(({ key, modRevision, value }) => {
		const bytes = Buffer.from(value);
		const end = PREFIX_AT + bytes[PREFIX_LENGTH_AT];
		return {
			id: key[2] * 256 + key[3],
			name: bytes.toString("utf8", end),
			rights: bytes[0],
			// An older version stored a prefix for an administrator, which never held.
			prefix: bytes.subarray(PREFIX_AT, (bytes[0] & MAY_ADMINISTER) === 0 ? end : PREFIX_AT),
			salt: bytes.subarray(SALT_AT, SALT_AT + SALT_BYTES),
			revision: modRevision,
		};
	});
}

export function checkLengths(name: string, prefix: Buffer): void {
	if (prefix.length > PREFIX_MAX || Buffer.byteLength(name) > NAME_MAX)
		throw refused(`TOO_LONG: name and prefix have at most ${NAME_MAX} bytes each; choose shorter ones`);
}

/**
 * @returns the wanted id, or else the lowest id that no client has
 * @throws CommandFailure if the wanted id, or every id, is in use
 */
export async function freeId(client: BalsaClient, timeout: number, wanted?: number): Promise<number> {
	const ids = new Set((await readUsers(client, timeout)).map(({ key }) => key[2] * 256 + key[3]));
	if (wanted !== undefined) {
		if (!ids.has(wanted)) return wanted;
		throw refused(`USER_EXISTS: another client has the id ${wanted}; \`balsa user list --json\` shows the ids`);
	}
	let id = 1;
	while (ids.has(id)) id++;
	if (id > ID_MAX)
		throw refused(
			"TOO_MANY: every id for a client key is in use; `balsa user list` shows the clients. Removing one that you no longer need frees its id, and its key stops working for good",
		);
	return id;
}
