/** Commands whose keys meet those that a cluster with a key reserves for its users (core/user-keys.ts). */
import { BAD_REQUEST, DONE, FORBIDDEN, KEY_NOT_FOUND, LEVEL_NOT_SPOKEN } from "../../../core/reasons";
import { isUserKey, isUsersEnd, USERS_BEGIN, USERS_END } from "../../../core/user-keys";
import type { Answer, BalsaClient, CountAnswer } from "../../../platform/node/client/client";
import { NO_END } from "../../../platform/node/client/data";
import type { Comparison, Operation, TransactionAnswer } from "../../../platform/node/client/transaction";
import { isRecord, isUser } from "../../admin/backup/users";
import { failureOf } from "../../terminal/exit";
import { check } from "../../terminal/key-output";

export const RESERVED =
	"a cluster with a key reserves the keys of four bytes that begin with 00 75 for its users. `balsa range --hex 0075 0075ffff00` prints what they hold (docs/security.md)";

const DELETES_USERS =
	"below level 3 this deletion would also delete the users, so nothing was deleted. Delete the keys before 00 75 and those from 00 76 on separately, or raise the level (docs/update.md)";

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

/** @returns true if a read of this range leaves out values that a program of 0.1.0 has stored */
export async function hidesValues(client: BalsaClient, from: Uint8Array, to: Uint8Array): Promise<boolean> {
	if (!meetsReserved(from, to) || isUsersEnd(to, 0, to.length)) return false;
	const { pairs } = await client.range(BEGIN, Uint8Array.from(USERS_END));
	return pairs.some((pair) => isUser(pair) && !isRecord(pair) && isWithin(pair.key, from, to));
}

/** @returns the operations, with each deletion of a range divided into parts that have no reserved key */
async function aroundReserved(client: BalsaClient, operations: readonly Operation[]): Promise<Operation[]> {
	const between = await client.range(BEGIN, BEHIND, { keysOnly: true });
	check(between);
	return operations.flatMap((operation): Operation[] => {
		if (operation.kind !== "delete" || operation.to === undefined) return [operation];
		const [from, to] = [Buffer.from(operation.key), Buffer.from(operation.to)];
		if (!meetsReserved(from, to)) return [operation];
		const parts = [
			...(isBefore(from, BEGIN) ? [{ key: from, to: BEGIN }] : []),
			...between.pairs.filter(({ key }) => isWithin(key, from, to)).map(({ key }) => ({ key })),
			...(isBefore(BEHIND, to) ? [{ key: BEHIND, to }] : []),
		];
		return parts.map((part) => ({ kind: "delete", ...part }));
	});
}

/** As `client.transact`. Below level 3, a leader cannot always keep the users out of a deletion, and then refuses it. */
export async function transact(
	client: BalsaClient,
	comparisons: readonly Comparison[],
	thens: readonly Operation[],
	elses: readonly Operation[],
): Promise<TransactionAnswer> {
	const answer = await client.transact(comparisons, thens, elses);
	if (answer.reason !== LEVEL_NOT_SPOKEN) return answer;
	return client.transact(comparisons, await aroundReserved(client, thens), await aroundReserved(client, elses));
}

/** As `transact`, for `client.deleteRange`. */
export async function deleteKeys(client: BalsaClient, from: Uint8Array, to: Uint8Array): Promise<CountAnswer> {
	const answer = await client.deleteRange(from, to);
	if (answer.reason !== LEVEL_NOT_SPOKEN) return answer;
	const parts = await aroundReserved(client, [{ kind: "delete", key: from, to }]);
	// A transaction does not tell how many keys it has deleted.
	const counted = await client.count(from, to);
	return counted.reason === DONE ? { ...(await client.transact([], parts)), count: counted.count } : counted;
}
