/**
 * Writes of more than one key, and leases. As for the client's verbs, DONE means that an answer follows, and any other
 * reason that none does.
 */
import { COMPACT, DELETE_RANGE, GRANT, REVOKE, TRANSACTION } from "../command.ts";
import type { Client } from "./client.ts";
import type { TransactionBuilder } from "./transaction-builder.ts";

/**
 * Deletes the keys from `from` to `to` exclusive, in one revision. `prefixEnd` finds the `to` of a prefix. The answer
 * carries `count`, the number of deleted keys.
 * @param to as core/program.ts says: empty for the one key, a single zero byte for no end
 */
export function deleteRange(
	client: Client,
	call: number,
	from: Uint8Array,
	fromOffset: number,
	fromLength: number,
	to: Uint8Array,
	toOffset: number,
	toLength: number,
): number {
	return client.write(call, DELETE_RANGE, 0, from, fromOffset, fromLength, to, toOffset, toLength);
}

/**
 * Applies a transaction, as a whole or not at all. The answer's `holds` tells which list was applied. To read what the
 * transaction saw or made, read at the answer's `revision`; 0 means that the store has never had a key.
 * @param builder may be used for the next program at once
 */
export function transact(client: Client, call: number, builder: TransactionBuilder): number {
	builder.finish();
	const { bytes, length, offset } = builder;
	return client.write(call, TRANSACTION, 0, bytes, offset, length, bytes, 0, 0);
}

/** Forgets the history before a revision, which can still be read. */
export function compact(client: Client, call: number, revision: number): number {
	const nothing = client.datagram;
	return client.write(call, COMPACT, revision, nothing, 0, 0, nothing, 0, 0);
}

/** Begins a lease of `seconds`. The answer carries its id as `lease`. */
export function grant(client: Client, call: number, seconds: number): number {
	const nothing = client.datagram;
	return client.write(call, GRANT, seconds, nothing, 0, 0, nothing, 0, 0);
}

/** Ends a lease and deletes its keys. The answer carries `count`, the number of deleted keys. */
export function revoke(client: Client, call: number, lease: number): number {
	const nothing = client.datagram;
	return client.write(call, REVOKE, lease, nothing, 0, 0, nothing, 0, 0);
}

/**
 * Writes the key before which the keys with a prefix end: the prefix without its last bytes of 255, and with one more in
 * the byte before them. Without such a byte the end is a single zero byte, which means no end (core/program.ts).
 * @param target at least as long as the prefix, and not empty
 * @returns the length of the end
 */
export function prefixEnd(target: Uint8Array, prefix: Uint8Array, offset: number, length: number): number {
	let end = length;
	while (end > 0 && prefix[offset + end - 1] === 255) end--;
	if (end === 0) {
		target[0] = 0;
		return 1;
	}
	for (let at = 0; at < end; at++) target[at] = prefix[offset + at];
	target[end - 1]++;
	return end;
}
