/**
 * Calls about leases. As with the methods of `Client`, DONE means that an answer follows; any other result is a
 * refusal.
 *
 * The holder of a lease may rely on it for `leaseSeconds`, counted from `Call.sentMs`, when it first sent the request.
 * Counting from the arrival of the answer is not safe, because the answer may have been delayed.
 */
import { BAD_REQUEST } from "../reasons.ts";
import { OPERATION_KEEP_ALIVE, OPERATION_LEASE, OPERATION_LEASES } from "../wire/client-messages.ts";
import type { Client } from "./client.ts";
import type { Question } from "./question.ts";

/**
 * Renews a lease for its full time. The answer carries `leaseSeconds`, or is LEASE_NOT_FOUND if the lease has ended.
 */
export function keepAlive(client: Client, call: number, lease: number): number {
	return askAbout(lease, client, call, client.question(OPERATION_KEEP_ALIVE));
}

/**
 * Asks how long a lease still lives and which keys it has. The answer carries `leaseSeconds`, `leaseRemainingMs`,
 * and a page of its keys without values (core/wire/page.ts).
 * @param key the page begins at `key[offset, +length)`. For the next page, pass the last key followed by a zero byte
 */
export function timeToLive(
	client: Client,
	call: number,
	lease: number,
	key: Uint8Array,
	offset: number,
	length: number,
): number {
	return askAbout(lease, client, call, client.question(OPERATION_LEASE).withFirst(key, offset, length));
}

/**
 * Asks for the leases. The answer has three integers for each: its id, its seconds, and the remaining milliseconds.
 * @param after the last id of the page before, or 0
 */
export function leases(client: Client, call: number, after: number): number {
	return client.ask(call, client.question(OPERATION_LEASES).at(after));
}

function askAbout(lease: number, client: Client, call: number, question: Question): number {
	return Number.isInteger(lease) && lease > 0 ? client.ask(call, question.at(lease)) : BAD_REQUEST;
}
