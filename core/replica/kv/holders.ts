/**
 * At the leader, refuses to delete a range that has a waiter for a job, a lock or an election (core/client/keys.ts). The
 * next waiter would begin before the holder has noticed. The store itself must not refuse, because a log has to give
 * the same state on the members of every release.
 */
import { compare } from "../../bytes.ts";
import {
	DELETE_RANGE,
	KEY_LENGTH,
	KEY_OFFSET,
	NUMBER,
	PUT_LEASED,
	TRANSACTION,
	VALUE_LENGTH,
	VALUE_OFFSET,
} from "../../command.ts";
import type { Raft } from "../../raft/raft.ts";
import { BUSY, DONE, KEY_HELD, TOO_MANY_OPERATIONS } from "../../reasons.ts";
import { isWaiterKey } from "../../store/headroom.ts";
import { NO_LEASE } from "../../store/leases.ts";
import type { Store } from "../../store/store.ts";
import { LEASE_ID } from "../../store/transaction.ts";

const SLASH = 0x2f;

interface Backlog {
	/** No later entry of this term puts a waiter's key. */
	waiterIndex: number;
}

/**
 * @param bytes hold a command, which the store has just checked
 * @returns DONE if the command may enter the log; BUSY if earlier entries must be applied first; or a refusal
 */
export function screenHolders(backlog: Backlog, raft: Raft, store: Store, bytes: Uint8Array): number {
	const { range, reader, transaction } = store;
	const { row } = reader;
	let reason = DONE;
	let putsWaiter = row[0] === PUT_LEASED && isWaiter(bytes, row[KEY_OFFSET], row[KEY_LENGTH], row[NUMBER]);
	if (row[0] === DELETE_RANGE) {
		range.set(bytes, row[KEY_OFFSET], row[KEY_LENGTH], row[VALUE_OFFSET], row[VALUE_LENGTH]);
		reason = screenRange(backlog, raft, store);
	} else if (row[0] === TRANSACTION && (store.leases.count > 0 || transaction.hasRanges)) {
		for (let item = transaction.comparisons; item < transaction.items && reason === DONE; item++) {
			if (transaction.locate(item, range)) reason = screenRange(backlog, raft, store);
			else if (isWaiter(bytes, range.offset, range.length, transaction.fields[LEASE_ID])) putsWaiter = true;
		}
	}
	if (putsWaiter && reason === DONE) backlog.waiterIndex = raft.log.lastIndex + 1;
	return reason;
}

/** Looks for a waiter in the store's `range`. */
function screenRange(backlog: Backlog, { appliedIndex, log, termStartIndex }: Raft, store: Store): number {
	const { commandKeys, keys, range, view } = store;
	const { bytes, endLength, endOffset, length } = range;
	// One key may be deleted by name, also as the range up to that name and a zero byte. So etcd's clients release a lock.
	const mayBeOne = length > 0 && bytes[endOffset + length] === 0;
	if (endLength === 0 || (mayBeOne && compare(bytes, range.offset, length, bytes, endOffset, endLength - 1) === 0))
		return DONE;
	if (appliedIndex < termStartIndex) return BUSY;
	if (store.leases.count === 0) return DONE;
	if (appliedIndex < Math.min(backlog.waiterIndex, log.lastIndex) || store.work.isMidway) return BUSY;
	const { found } = view;
	let count = 0;
	// Keys in RAM take one pass. Keys on flash take one for each lease, which skips all others, and the deleted ones.
	let lease = commandKeys > 0 ? store.limits.leases : NO_LEASE;
	do {
		for (view.seek(range, 0, lease); view.next();) {
			if (count++ === commandKeys && commandKeys > 0) return TOO_MANY_OPERATIONS;
			if (isWaiter(keys.bytes, found.keyOffset, found.keyLength, found.lease)) return KEY_HELD;
		}
	} while (--lease > NO_LEASE);
	return DONE;
}

/** @param lease the id of the lease to which the key is attached, or 0 */
function isWaiter(bytes: Uint8Array, key: number, keyLength: number, lease: number): boolean {
	// etcd's clients end the key with that id, in decimal or hexadecimal digits.
	for (let radix = 10; radix <= 16 && lease > 0; radix += 6) {
		let at = key + keyLength - 1;
		let rest = lease;
		for (; rest > 0 && at > key; at--) {
			const digit = rest % radix;
			if (bytes[at] !== digit + (digit < 10 ? 0x30 : 0x57)) break;
			rest = (rest - digit) / radix;
		}
		if (rest === 0 && bytes[at] === SLASH) return true;
	}
	return isWaiterKey(bytes, key, keyLength, lease);
}
