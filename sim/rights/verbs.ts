/** Calls of the production client, with texts in place of bytes. */
import { deleteRange, transact } from "../../core/client/store-calls.ts";
import { TransactionBuilder } from "../../core/client/transaction-builder.ts";
import { OPERATION_WATCH } from "../../core/wire/client-messages.ts";
import { bytesOf, recordKey, recordOf, type User, type Verb } from "./guest.ts";

/** As the first key and as the end of a range: all keys. */
export const ALL = "\0";

function string(text: string): [Uint8Array, number, number] {
	return [bytesOf(text), 0, text.length];
}

export function put(key: string, value: string, lease = 0): Verb {
	return (client, call) => client.put(call, ...string(key), ...string(value), lease);
}

export function remove(key: string): Verb {
	return (client, call) => client.delete(call, ...string(key));
}

export function removeRange(from: string, to: string): Verb {
	return (client, call) => deleteRange(client, call, ...string(from), ...string(to));
}

/** @param operations each a put of a value with a lease, or the deletion of a range */
export function change(...operations: ({ key: string; value: string; lease?: number } | [string, string])[]): Verb {
	const builder = new TransactionBuilder(256);
	for (const one of operations)
		if (Array.isArray(one)) builder.delete(...string(one[0]), ...string(one[1]));
		else builder.put(one.lease ?? 0, ...string(one.key), ...string(one.value));
	return (client, call) => transact(client, call, builder);
}

/** Any read of the member at a place. @param revision as the operation means it */
export function read(operation: number, place: number, from: string, to = "", revision = 0): Verb {
	const waitMs = operation === OPERATION_WATCH ? 1500 : 0;
	return (client, call) => client.read(call, operation, place, 0, ...string(from), ...string(to), waitMs, revision);
}

/** Writes a user's record as `balsa user` does. @param revision of the record before, 0 for none */
export function enter(user: User, revision = 0): Verb {
	return (client, call) => client.compareAndPut(call, revision, ...string(recordKey(user)), ...string(recordOf(user)));
}
