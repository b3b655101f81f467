/**
 * At the leader, keeps writes out of the room that jobs need (core/store/headroom.ts). The store itself must not refuse
 * them, because a log has to give the same state on the members of every release.
 *
 * The entries that are not applied yet count with the most that they can add. A write that does not fit beside them
 * waits until they are applied, so a refusal is always exact.
 */
import {
	ADDS,
	COMPARE_AND_PUT,
	GRANT,
	has,
	KEY_LENGTH,
	KEY_OFFSET,
	NUMBER,
	PUT_LEASED,
	TRANSACTION,
	VALUE_LENGTH,
} from "../../command.ts";
import { TRANSACTION_PUT } from "../../program.ts";
import type { Raft } from "../../raft/raft.ts";
import { BUSY, DONE, NO_SPACE } from "../../reasons.ts";
import { pairBytes } from "../../store/capacity.ts";
import { freeBytes, freeKeys, isWaiterKey, returningWaiters } from "../../store/headroom.ts";
import { NO_LEASE } from "../../store/leases.ts";
import type { Store } from "../../store/store.ts";
import { KEY, KIND, LEASE_ID, SECOND } from "../../store/transaction.ts";
import { type ClientMessage, REQUEST_LIMIT, WRITE_BY_PERSON } from "../../wire/client-messages.ts";

/** The end of the key with which a board claims an item of a queue (core/client/keys.ts). */
const CLAIM = "/taken";

/** What the leader knows of the entries that are not applied yet. */
interface Backlog {
	/** No entry of this term among them has more puts. */
	putsMax: number;
	/** The last transaction that fits only because it also frees room. Until it is applied, any put may add a key. */
	exchangeIndex: number;
}

/**
 * @param bytes hold the request's command, which the store has just checked
 * @returns DONE if the command may enter the log; BUSY if earlier entries must be applied first; or NO_SPACE
 */
export function screenRoom(
	backlog: Backlog,
	raft: Raft,
	store: Store,
	bytes: Uint8Array,
	request: ClientMessage,
): number {
	const { keys, limits, reader, transaction } = store;
	const operation = reader.row[0];
	if (!has(operation, ADDS) || operation === GRANT) return DONE;
	const { appliedIndex, log } = raft;
	const entries = log.lastIndex - appliedIndex;
	const isInherited = appliedIndex < raft.termStartIndex;
	const putsMax = entries === 0 ? 1 : backlog.putsMax;
	const puts = operation === TRANSACTION ? transaction.operations : 1;
	backlog.putsMax = Math.max(puts, putsMax);
	const usesSpare =
		request.fields[REQUEST_LIMIT] === WRITE_BY_PERSON || (operation === TRANSACTION && comparesClaim(store, bytes));
	const returning = returningWaiters(keys, raft.configuration.count);
	const keysLeft = freeKeys(keys, returning, usesSpare) - entries * (isInherited ? limits.operations : putsMax);
	const bytesLeft = freeBytes(keys, returning, usesSpare) - backlogBytes(raft);
	if (puts <= keysLeft && request.length <= bytesLeft) return DONE;

	// That transaction may have been refused after this screen, and then its entry never comes.
	const isExchanging = appliedIndex < Math.min(backlog.exchangeIndex, log.lastIndex);
	if (isInherited || store.work.isMidway || isExchanging) return BUSY;
	if (putsFit(store, bytes, Math.max(keysLeft, 0), Math.max(bytesLeft, 0))) return DONE;
	if (entries > 0) return BUSY;
	if (operation !== TRANSACTION) return failsAnyway(store, bytes) ? DONE : NO_SPACE;
	if (!store.long.addsAtMost(bytes, Math.max(keysLeft, 0), Math.max(bytesLeft, 0))) return NO_SPACE;
	backlog.exchangeIndex = log.lastIndex + 1;
	return DONE;
}

function backlogBytes({ appliedIndex, limits, log }: Raft): number {
	const entries = log.lastIndex - appliedIndex;
	const isCached = entries > 0 && appliedIndex + 1 >= log.firstCached;
	return isCached ? log.rangeBytes(appliedIndex + 1, log.lastIndex) : entries * limits.commandBytes;
}

/** Recognizes the work on an item of a queue. It may take the spare room, or a full store could never be worked off. */
function comparesClaim({ range, transaction }: Store, bytes: Uint8Array): boolean {
	for (let item = 0; item < transaction.comparisons; item++) {
		transaction.locate(item, range);
		const start = range.offset + range.length - CLAIM.length;
		let at = 0;
		while (at < CLAIM.length && bytes[start + at] === CLAIM.charCodeAt(at)) at++;
		if (at === CLAIM.length) return true;
	}
	return false;
}

/** @returns true if all puts of the command together, except those of waiters, add at most so many keys and bytes */
function putsFit({ engine, reader, transaction }: Store, bytes: Uint8Array, keys: number, room: number): boolean {
	const { row } = reader;
	const { comparisons, fields, items } = transaction;
	const isList = row[0] === TRANSACTION;
	let keysLeft = keys;
	let bytesLeft = room;
	for (let item = isList ? comparisons : 0; item < (isList ? items : 1); item++) {
		if (isList) transaction.load(item);
		const key = isList ? fields[KEY] : row[KEY_OFFSET];
		const keyLength = isList ? fields[KEY + 1] : row[KEY_LENGTH];
		const lease = isList ? fields[LEASE_ID] : row[0] === PUT_LEASED ? row[NUMBER] : 0;
		if ((isList && fields[KIND] !== TRANSACTION_PUT) || isWaiterKey(bytes, key, keyLength, lease)) continue;
		const before = engine.pairLengthOf(bytes, key, keyLength);
		if (before === 0) keysLeft--;
		bytesLeft -= Math.max(pairBytes(keyLength, isList ? fields[SECOND + 1] : row[VALUE_LENGTH]) - before, 0);
	}
	return keysLeft >= 0 && bytesLeft >= 0;
}

/** @returns true if the store will refuse a put for another reason, which its caller must hear */
function failsAnyway({ engine, leases, reader }: Store, bytes: Uint8Array): boolean {
	const { row } = reader;
	if (row[0] === PUT_LEASED) return leases.find(row[NUMBER]) === NO_LEASE;
	const revision = engine.get(bytes, row[KEY_OFFSET], row[KEY_LENGTH]) ? engine.found.modRevision : 0;
	return row[0] === COMPARE_AND_PUT && revision !== row[NUMBER];
}
