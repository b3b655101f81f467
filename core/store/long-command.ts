/**
 * Applies a command that may touch many keys: a transaction, the deletion of a range, or the end of a lease. It takes
 * as many turns as the work needs. Each of these stages iterates over the command's items:
 *
 *   COUNTING    the keys in its ranges, if the cluster limits them       nothing has changed yet
 *   COMPARING   a transaction chooses its list                           nothing has changed yet
 *   ADMITTING   that list must find room                                 nothing has changed yet
 *   CHANGING    all keys change in one revision
 *   GROWING     the puts that had to wait for the room that later operations make
 *
 * Between two turns only counters and one key are kept. In each turn the caller decodes the command again, and it must
 * change nothing else in the store until the command is complete.
 */
import { stringHeaderBytes } from "../byte-string.ts";
import {
	ENDING_LEASE,
	ENDS_LEASE,
	has,
	KEY_LENGTH,
	KEY_OFFSET,
	NUMBER,
	OF_LEADER,
	TRANSACTION,
	VALUE_LENGTH,
	VALUE_OFFSET,
} from "../command.ts";
import type { Limits } from "../limits.ts";
import { TRANSACTION_PUT } from "../program.ts";
import { DONE, LEASE_NOT_FOUND, NO_SPACE, TOO_MANY_OPERATIONS } from "../reasons.ts";
import type { Reply } from "../reply.ts";
import { WORK_ITEM, WORK_LOOK } from "../work.ts";
import type { Contents } from "./contents.ts";
import { NO_LEASE } from "./leases.ts";
import { Bookmark } from "./range.ts";
import { KEY, KIND, LEASE_ID, type Transaction } from "./transaction.ts";

const COUNTING = 0;
const COMPARING = 1;
const ADMITTING = 2;
const CHANGING = 3;
const GROWING = 4;
const ENDED = 5;
/** More work than any transaction needs. */
const AMPLE_WORK = 1_000_000_000;

export class LongCommand {
	/** Result of `count`: the number of keys in the command's ranges. Counting stops once it exceeds `commandKeys`. */
	keys = 0;
	/** True if comparisons and deletions skip the records of users. Set it before `apply`. */
	sparesUsers = false;
	/**
	 * True if the operations would overfill the store when applied in their order, so that growing puts must wait for the
	 * GROWING stage. Below cluster level 3 the store refuses such a transaction instead.
	 */
	private defersGrowth = false;
	/** Log index of the entry that is being applied; 0 for none. */
	private index = 0;
	private stage = ENDED;
	/** The current item. A command other than a transaction has only one item. */
	private item = 0;
	/** The item after the last one of the current stage. */
	private end = 0;
	private reason = DONE;
	/** False once a comparison has failed. */
	private holds = true;
	/**
	 * A counter whose meaning depends on the stage:
	 * - COMPARING: the keys in the range of the current comparison
	 * - ADMITTING: the live keys that the store would have
	 * - CHANGING and GROWING: the keys that have changed
	 */
	private tally = 0;
	/** In ADMITTING: the bytes of keys and values that the store would have. */
	private used = 0;
	private readonly bookmark: Bookmark;
	private readonly store: Contents;
	/** The decoded command, in the columns of core/command.ts. */
	private readonly row: Float64Array;
	private readonly transaction: Transaction;

	constructor(store: Contents, row: Float64Array, transaction: Transaction, limits: Limits) {
		this.store = store;
		this.row = row;
		this.transaction = transaction;
		this.bookmark = new Bookmark(limits.keyBytes);
	}

	/** Forgets the command in progress. Call it when the state is replaced. */
	clear(): void {
		this.index = 0;
	}

	/**
	 * Counts `keys` before the entry `index` is applied. The parameters are as for `apply`.
	 * @returns false if it must be called again
	 */
	count(index: number, operation: number, bytes: Uint8Array): boolean {
		this.open(index, operation, bytes);
		while (this.stage === COUNTING) {
			this.step(operation, bytes, null);
			if (this.store.work.left <= 0) break;
		}
		return this.stage > COUNTING;
	}

	/**
	 * Applies the entry at the store's applied index. `bytes` holds the entry, and `row` its decoded command.
	 * @returns false if the turn's work budget ran out and it must be called again
	 */
	apply(reply: Reply, operation: number, bytes: Uint8Array): boolean {
		const { store } = this;
		this.open(store.appliedIndex, operation, bytes);
		while (this.stage < ENDED) {
			this.step(operation, bytes, reply);
			if (store.work.left <= 0 && this.stage < ENDED) return false;
		}
		const hasChanged = this.reason === DONE && this.tally > 0;
		if (hasChanged) store.revision++;
		reply.set(this.reason, store.revision);
		if (this.reason !== DONE) return true;
		if (operation === TRANSACTION) {
			reply.count = this.holds ? 1 : 0;
			if (hasChanged) reply.modRevision = store.revision;
			return true;
		}
		reply.count = this.tally;
		if (has(operation, ENDS_LEASE)) store.leases.end(this.leaseOf(operation));
		return true;
	}

	/**
	 * Tells how the transaction that was read last would end, by the stages that change nothing. It takes one turn, so
	 * call it seldom, and only while no entry waits to be applied.
	 * @returns true if it would add at most so many keys and bytes, or be refused
	 */
	addsAtMost(bytes: Uint8Array, keyCount: number, byteCount: number): boolean {
		const { keys, work } = this.store;
		work.left += AMPLE_WORK;
		this.open(-1, TRANSACTION, bytes);
		while (this.stage < ADMITTING) this.step(TRANSACTION, bytes, null);
		while (this.stage === ADMITTING && this.item < this.end) {
			this.admitPuts(bytes);
			if (this.stage === ADMITTING && this.item < this.end) this.passRange(TRANSACTION, bytes);
		}
		work.left -= AMPLE_WORK;
		this.clear();
		return this.stage === ENDED || (this.tally - keys.count <= keyCount && this.used - keys.used <= byteCount);
	}

	/** Decodes the command, and starts its first stage unless the command is already in progress. */
	private open(index: number, operation: number, bytes: Uint8Array): void {
		const { row, store, transaction } = this;
		const reason = operation === TRANSACTION ? transaction.read(bytes, row[KEY_OFFSET], row[KEY_LENGTH]) : DONE;
		if (index === this.index) return;
		this.index = index;
		this.keys = 0;
		this.holds = true;
		this.defersGrowth = false;
		this.reason = DONE;
		this.bookmark.isSet = false;
		if (reason !== DONE) this.refuse(reason);
		else if (!has(operation, ENDS_LEASE)) {
			const isCounted = store.commandKeys > 0 && (operation !== TRANSACTION || transaction.hasRanges);
			this.enter(COUNTING, 0, isCounted ? (operation === TRANSACTION ? transaction.items : 1) : 0);
		} else if (this.leaseOf(operation) === NO_LEASE) this.refuse(LEASE_NOT_FOUND);
		else {
			if (store.commandKeys > 0) this.keys = store.view.keysOfLease(this.leaseOf(operation));
			this.enter(CHANGING, 0, 1);
		}
	}

	/** @returns the slot of the lease that the command ends, or NO_LEASE */
	leaseOf(operation: number): number {
		return this.store.leases.find(this.row[has(operation, OF_LEADER) ? ENDING_LEASE : NUMBER]);
	}

	private enter(stage: number, item: number, end: number): void {
		const { keys } = this.store;
		this.stage = stage;
		this.item = item;
		this.end = end;
		if (stage !== GROWING) this.tally = stage === ADMITTING ? keys.count : 0;
		this.used = keys.used;
	}

	private refuse(reason: number): void {
		this.reason = reason;
		this.stage = ENDED;
	}

	/**
	 * Processes an item, or as much of it as the turn's work budget allows.
	 * @param reply a scratch reply for the puts, whose results are not used; null while counting
	 */
	private step(operation: number, bytes: Uint8Array, reply: Reply | null): void {
		const { item, stage } = this;
		// Puts are the most common operations, so they have loops of their own.
		if (operation === TRANSACTION && stage === ADMITTING) this.admitPuts(bytes);
		else if (operation === TRANSACTION && stage >= CHANGING && reply !== null) this.changePuts(bytes, reply);
		if (this.item === item && item < this.end && this.stage < ENDED) this.passRange(operation, bytes);
		if (this.item >= this.end && this.stage < ENDED) this.advance(operation);
	}

	private passRange(operation: number, bytes: Uint8Array): void {
		const { stage } = this;
		this.store.work.left -= WORK_ITEM;
		const isRange = this.locate(operation, bytes);
		// Members count keys before they know the command's session, so the count always includes the records of users.
		if (this.sparesUsers && stage !== COUNTING && !has(operation, ENDS_LEASE)) this.store.range.hideUsers();
		if (stage === COUNTING) this.countRange(isRange);
		else if (stage === COMPARING) this.compare();
		else if (stage === ADMITTING) this.admitDeletion();
		else if (stage === CHANGING) this.remove(operation);
		if (!this.bookmark.isSet) this.item++;
	}

	/** Goes to the next stage. */
	private advance(operation: number): void {
		const { comparisons, elses, thens } = this.transaction;
		const first = comparisons + (this.holds ? 0 : thens);
		if (this.stage === (this.defersGrowth ? GROWING : CHANGING)) this.stage = ENDED;
		else if (this.defersGrowth && this.stage === ADMITTING && this.lacksRoom()) this.refuse(NO_SPACE);
		else if (operation !== TRANSACTION) this.enter(CHANGING, 0, 1);
		else if (this.stage === COUNTING) this.enter(COMPARING, 0, comparisons);
		else this.enter(this.stage + 1, first, first + (this.holds ? thens : elses));
	}

	private lacksRoom(): boolean {
		const { capacity, countMax } = this.store.keys;
		return this.used > capacity || this.tally > countMax;
	}

	/**
	 * Sets the store's scratch range to the keys of the current item.
	 * @returns false if the item is a single key in a transaction
	 */
	private locate(operation: number, bytes: Uint8Array): boolean {
		const { row } = this;
		const { range } = this.store;
		if (operation === TRANSACTION) return this.transaction.locate(this.item, range);
		if (!has(operation, ENDS_LEASE))
			range.set(bytes, row[KEY_OFFSET], row[KEY_LENGTH], row[VALUE_OFFSET], row[VALUE_LENGTH]);
		else {
			range.set(bytes, 0, 0, 0, 0);
			range.setOpen();
		}
		return true;
	}

	private countRange(isRange: boolean): void {
		const { commandKeys, range, view } = this.store;
		if (!isRange) return;
		for (view.seek(range, 0, NO_LEASE, this.bookmark); this.keys <= commandKeys && view.next();) this.keys++;
		if (this.keys > commandKeys) this.refuse(TOO_MANY_OPERATIONS);
	}

	private compare(): void {
		const { bookmark, transaction } = this;
		const { keys, range, view } = this.store;
		view.seek(range, 0, NO_LEASE, bookmark);
		for (; this.holds && view.next(); this.tally++) this.holds = transaction.holdsFor(view.found, keys.bytes);
		if (bookmark.isSet) return;
		if (this.holds) this.holds = transaction.holdsForCount(this.tally);
		if (!this.holds) this.item = this.end;
		this.tally = 0;
	}

	private admitDeletion(): void {
		const { range, view } = this.store;
		for (view.seek(range, 0, NO_LEASE, this.bookmark); view.next(); this.tally--) this.used -= view.found.pairLength;
	}

	/** Adds up the room that the next puts need, and refuses the transaction if a lease does not exist. */
	private admitPuts(bytes: Uint8Array): void {
		const { end, transaction } = this;
		const { fields } = transaction;
		const { engine, keys, work } = this.store;
		const { capacity, countMax } = keys;
		while (this.item < end) {
			const after = transaction.load(this.item);
			if (fields[KIND] !== TRANSACTION_PUT) return;
			if (fields[LEASE_ID] !== 0 && !this.admitsLease(fields[LEASE_ID])) return;
			const key = fields[KEY];
			const keyLength = fields[KEY + 1];
			const before = engine.pairLengthOf(bytes, key, keyLength);
			this.used += after - key + stringHeaderBytes(keyLength) - before;
			if (before === 0) this.tally++;
			if (this.used > capacity || this.tally > countMax) {
				if (!this.store.hasOpenings) return this.refuse(NO_SPACE);
				this.defersGrowth = true;
			}
			this.item++;
			work.left -= WORK_LOOK;
			if (work.left <= 0) return;
		}
	}

	private admitsLease(id: number): boolean {
		const reason = this.store.checkLease(this.store.leases.find(id));
		if (reason !== DONE) this.refuse(reason);
		return reason === DONE;
	}

	private changePuts(bytes: Uint8Array, reply: Reply): void {
		const { end, transaction } = this;
		const { fields } = transaction;
		const { engine, leases, revision, work } = this.store;
		while (this.item < end) {
			const after = transaction.load(this.item);
			if (fields[KIND] !== TRANSACTION_PUT) return;
			const lease = fields[LEASE_ID] === 0 ? NO_LEASE : leases.find(fields[LEASE_ID]);
			const pair = fields[KEY] - stringHeaderBytes(fields[KEY + 1]);
			if (!this.defersGrowth || this.isDue(bytes, after - pair)) {
				engine.pairLengthOf(bytes, fields[KEY], fields[KEY + 1]);
				engine.put(revision + 1, lease, bytes, pair, after - pair, reply);
				this.tally++;
			}
			this.item++;
			work.left -= WORK_ITEM;
			if (work.left <= 0) return;
		}
	}

	/**
	 * Checks whether the current put, whose pair has `length` bytes, belongs to this stage: GROWING if the pair grows,
	 * else CHANGING. A put that was already applied does not grow its pair, so GROWING does not repeat it.
	 */
	private isDue(bytes: Uint8Array, length: number): boolean {
		const { fields } = this.transaction;
		const grows = length > this.store.engine.pairLengthOf(bytes, fields[KEY], fields[KEY + 1]);
		return grows === (this.stage === GROWING);
	}

	private remove(operation: number): void {
		const { engine, range, revision } = this.store;
		const lease = has(operation, ENDS_LEASE) ? this.leaseOf(operation) : NO_LEASE;
		this.tally += engine.removeRange(range, lease, revision + 1, this.bookmark);
	}
}
