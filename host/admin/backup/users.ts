/** The records of clients with keys of their own (core/replica/kv/users.ts). A backup has them among its keys. */
import { DONE } from "../../../core/reasons.ts";
import { PREFIX_AT, PREFIX_LENGTH_AT } from "../../../core/replica/kv/users.ts";
import { isUserKey, USERS_BEGIN, USERS_END } from "../../../core/user-keys.ts";
import type { BalsaClient, Pair } from "../../../platform/node/client/client.ts";
import { failureOf } from "../../terminal/exit.ts";

export function isUser({ key }: Pair): boolean {
	return isUserKey(key, 0, key.length);
}

/** @returns false for a value that a program of 0.1.0 has stored under such a key, unless it looks like a record */
export function isRecord({ value }: Pair): boolean {
	return value.length >= PREFIX_AT && value.length >= PREFIX_AT + value[PREFIX_LENGTH_AT];
}

/** Other ranges and watches do not show them. */
export async function readUsers(client: BalsaClient, timeoutMs: number): Promise<readonly Pair[]> {
	const { pairs, reason } = await client.range(Uint8Array.from(USERS_BEGIN), Uint8Array.from(USERS_END), {}, timeoutMs);
	if (reason !== DONE) throw failureOf(reason);
	return pairs.filter(isUser);
}

/** @returns the pairs with these users in place of their own, in the order of their keys */
export function withUsers(pairs: readonly Pair[], users: readonly Pair[]): Pair[] {
	return [...pairs.filter((pair) => !isUser(pair)), ...users].sort((one, other) => Buffer.compare(one.key, other.key));
}
