/**
 * Calls that a given member answers, and orders to the leader that are not writes. As with the methods of `Client`,
 * DONE means that an answer follows; any other result is a refusal.
 */
import { BAD_REQUEST } from "../reasons.ts";
import {
	OPERATION_DRAIN,
	OPERATION_FOLLOWER_GET,
	OPERATION_FOLLOWER_RANGE,
	OPERATION_KEYS,
	OPERATION_LOCAL_GET,
	OPERATION_LOCAL_RANGE,
	OPERATION_PEERS,
	OPERATION_TRANSFER,
	OPERATION_UPDATE,
} from "../wire/client-messages.ts";
import type { Client } from "./client.ts";
import { NO_ENDPOINT } from "./endpoints.ts";
import type { Question } from "./question.ts";

/** A way for a member to serve a read: linearizably, after it has caught up with the leader's commit index. */
export const LINEARIZABLE = 0;
/** A way for a member to serve a read: from the state that it has applied so far, which may be stale. */
export const LOCAL = 1;

/**
 * Reads a key from the member with that id. The answer carries the same fields as for `Client.get`, and `ageMs` and
 * `index` for a local read.
 * @param how LINEARIZABLE or LOCAL
 * @param notBefore revision that the member's store must have, 0 for any; the answer is REVISION_NOT_REACHED if it does
 * not reach it in time
 */
export function getFrom(
	client: Client,
	call: number,
	member: number,
	how: number,
	notBefore: number,
	key: Uint8Array,
	keyOffset: number,
	keyLength: number,
): number {
	const operation = how === LOCAL ? OPERATION_LOCAL_GET : OPERATION_FOLLOWER_GET;
	const question = client.question(operation).withFirst(key, keyOffset, keyLength);
	return askMember(client, call, member, question.waitingFor(notBefore));
}

/** Reads the keys from `from` to `to` exclusive from the member with that id; see `getFrom` and `Client.range`. */
export function rangeFrom(
	client: Client,
	call: number,
	member: number,
	how: number,
	notBefore: number,
	limit: number,
	from: Uint8Array,
	fromOffset: number,
	fromLength: number,
	to: Uint8Array,
	toOffset: number,
	toLength: number,
): number {
	const operation = how === LOCAL ? OPERATION_LOCAL_RANGE : OPERATION_FOLLOWER_RANGE;
	const question = client.question(operation, limit).withFirst(from, fromOffset, fromLength);
	return askMember(client, call, member, question.withSecond(to, toOffset, toLength).waitingFor(notBefore));
}

/**
 * Asks the leader to hand over leadership.
 * @param target id of the next leader, 0 for any
 */
export function transfer(client: Client, call: number, target: number): number {
	return client.ask(call, client.question(OPERATION_TRANSFER, target));
}

/**
 * Asks the member with that id to refuse leadership from now on, or to accept it again. The answer is CONFLICT if
 * another order came first.
 * @param order the result of `nextDrainOrder` (core/raft/hand-over.ts) for the order number in the member's status
 */
export function drain(client: Client, call: number, member: number, order: number): number {
	return askNode(client, call, member, OPERATION_DRAIN, order);
}

/**
 * Changes the cluster's keys on the member with that id (core/replica/admin/key-orders.ts).
 * @param step KEYS_ADD, KEYS_USE or KEYS_REMOVE
 * @param bytes the key's id, and for KEYS_ADD the key
 */
export function changeKeys(client: Client, call: number, member: number, step: number, bytes: Uint8Array): number {
	return askMember(client, call, member, client.question(OPERATION_KEYS, step).withFirst(bytes, 0, bytes.length));
}

/** Sends one step of a firmware update to the member with that id. OPERATION_UPDATE describes the other parameters. */
export function update(
	client: Client,
	call: number,
	member: number,
	step: number,
	head: Uint8Array,
	chunk: Uint8Array,
): number {
	const question = client.question(OPERATION_UPDATE, step).withFirst(head, 0, head.length);
	return askMember(client, call, member, question.withSecond(chunk, 0, chunk.length));
}

/** Asks the member with that id about its peers. The answer has rows of PEER_COLUMNS (core/wire/status.ts). */
export function peers(client: Client, call: number, member: number): number {
	return askNode(client, call, member, OPERATION_PEERS, 0);
}

/** Sends a request without strings to the member with that id. The meaning of `limit` depends on the operation. */
export function askNode(client: Client, call: number, member: number, operation: number, limit: number): number {
	return askMember(client, call, member, client.question(operation, limit));
}

function askMember(client: Client, call: number, member: number, question: Question): number {
	const memberIndex = client.members.placeOf(member);
	return memberIndex === NO_ENDPOINT ? BAD_REQUEST : client.ask(call, question, memberIndex);
}
