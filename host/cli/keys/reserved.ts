/** Commands whose keys meet those that a cluster with a key reserves for its users (core/user-keys.ts). */
import { BAD_REQUEST, FORBIDDEN, KEY_NOT_FOUND, LEVEL_NOT_SPOKEN } from "../../../core/reasons.ts";
import { isUserKey, isUsersEnd, USERS_BEGIN, USERS_END } from "../../../core/user-keys.ts";
import type { Answer, BalsaClient } from "../../../platform/node/client/client.ts";
import { NO_END } from "../../../platform/node/client/data.ts";
import { isRecord, isUser } from "../../admin/backup/users.ts";
import { failureOf } from "../../terminal/exit.ts";

export const RESERVED =
	"a cluster with a key reserves the keys of four bytes that begin with 00 75 for its users. `balsa range --hex 0075 0075ffff00` prints what they hold (docs/security.md)";

const DELETES_USERS =
	"until the cluster's update is complete, this deletion would also delete the users, so nothing was deleted. The update completes by itself soon after you update and start all members (docs/update.md). Or let `balsa txn` delete two ranges: the keys before 00 75, and those from 00 76 on";

const BEGIN = Uint8Array.from(USERS_BEGIN);
const BEHIND = Uint8Array.of(USERS_BEGIN[0], USERS_BEGIN[1] + 1);

/** @throws CommandFailure if a call has failed because its key is reserved */
export function checkReserved(key: Uint8Array, { reason }: Answer): void {
	if (isUserKey(key, 0, key.length) && [KEY_NOT_FOUND, FORBIDDEN, BAD_REQUEST].includes(reason))
		throw failureOf(reason, RESERVED);
}

/** @throws CommandFailure if the leader has refused a deletion of a range because it cannot leave out the users */
export function checkSparesUsers({ reason }: Answer): void {
	if (reason === LEVEL_NOT_SPOKEN) throw failureOf(reason, DELETES_USERS);
}

function isBefore(key: Uint8Array, end: Uint8Array): boolean {
	return end.length === 0 || Buffer.compare(end, NO_END) === 0 || Buffer.compare(key, end) < 0;
}

function isWithin(key: Uint8Array, from: Uint8Array, to: Uint8Array): boolean {
	return Buffer.compare(key, from) >= 0 && isBefore(key, to);
}

function meetsReserved(from: Uint8Array, to: Uint8Array): boolean {
	return Buffer.compare(from, BEHIND) < 0 && isBefore(BEGIN, to);
}

/** @returns true if a read of this range leaves out values that a program stored before those keys were reserved */
export async function hidesValues(client: BalsaClient, from: Uint8Array, to: Uint8Array): Promise<boolean> {
	if (!meetsReserved(from, to) || isUsersEnd(to, 0, to.length)) return false;
	const { pairs } = await client.range(BEGIN, Uint8Array.from(USERS_END));
	return pairs.some((pair) => isUser(pair) && !isRecord(pair) && isWithin(pair.key, from, to));
}
