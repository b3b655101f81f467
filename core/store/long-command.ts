/**
 * Applies a command that reaches many keys: a transaction, the deletion of a range, or the end of a lease. It takes as
 * many turns as its work needs, and each stage passes over the command's items:
 *
 *   COUNTING    the keys in its ranges, if the cluster limits them       nothing has changed yet
 *   COMPARING   a transaction chooses its list                           nothing has changed yet
 *   ADMITTING   each operation of that list must find room               nothing has changed yet
 *   CHANGING    all keys change in one revision
 *
 * Between two turns it keeps only numbers and a key. The caller reads the command again, and changes nothing else.
 */
import { stringHeaderBytes } from "../byte-string";
import {
	DELETE_RANGE,
	KEY_LENGTH,
	KEY_OFFSET,
	NUMBER,
	REVOKE,
	SESSION,
	TRANSACTION,
	VALUE_LENGTH,
	VALUE_OFFSET,
} from "../command";
import type { Limits } from "../limits";
import { DONE, LEASE_NOT_FOUND, NO_SPACE, TOO_MANY_OPERATIONS } from "../reasons";
import type { Reply } from "../reply";
import { WORK_ITEM } from "../work";
import { Bookmark } from "./bookmark";
import { pairBytes } from "./capacity";
import type { Contents } from "./contents";
import { NO_LEASE } from "./leases";
import { KEY, LEASE_ID, SECOND, type Transaction } from "./transaction";

const COUNTING = 0;
const COMPARING = 1;
const ADMITTING = 2;
const CHANGING = 3;
const ENDED = 4;

export class LongCommand {
	/** After `count`: the keys in the command's ranges. It stops counting above the limit. */
	keys = 0;
	/** Index of the entry at hand; 0 for none. */
	private index = 0;
	private stage = ENDED;
	/** The item at hand, and the one after the stage's last. Any other command than a transaction is one item. */
	private item = 0;
	private end = 0;
	private reason = DONE;
	/** False once a comparison has failed. */
	private holds = true;
	/** COMPARING: keys of the item. ADMITTING: live keys, and their bytes. CHANGING: keys that have changed. */
	private tally = 0;
	private used = 0;
	private readonly bookmark: Bookmark;
	private readonly store: Contents;
	/** The command: columns of `core/command.ts`. */
	private readonly row: Float64Array;
	private readonly transaction: Transaction;

	constructor(store: Contents, row: Float64Array, transaction: Transaction, limits: Limits) {
		this.store = store;
		this.row = row;
		this.transaction = transaction;
		this.bookmark = new Bookmark(limits.keyBytes);
	}

	/** Forgets the command, because the state is replaced. */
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
	 * Applies the entry at the store's applied index, which stands in `bytes` and in `row`.
	 * @returns false if it must be called again; then the turn's work is spent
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
		if (operation !== DELETE_RANGE) store.leases.end(this.leaseOf(operation));
		return true;
	}

	/** Reads the command, and begins it unless it is the one at hand. */
	private open(index: number, operation: number, bytes: Uint8Array): void {
		const { row, store, transaction } = this;
		const reason = operation === TRANSACTION ? transaction.read(bytes, row[KEY_OFFSET], row[KEY_LENGTH]) : DONE;
		if (index === this.index) return;
		this.index = index;
		this.keys = 0;
		this.holds = true;
		this.reason = DONE;
		this.bookmark.isSet = false;
		if (reason !== DONE) this.refuse(reason);
		else if (operation === TRANSACTION || operation === DELETE_RANGE) {
			const items = operation === TRANSACTION ? transaction.items : 1;
			this.enter(COUNTING, 0, store.commandKeys > 0 ? items : 0);
		} else if (this.leaseOf(operation) === NO_LEASE) this.refuse(LEASE_NOT_FOUND);
		else {
			if (store.commandKeys > 0) this.keys = store.view.keysOfLease(this.leaseOf(operation));
			this.enter(CHANGING, 0, 1);
		}
	}

	/** @returns the place of the lease that a REVOKE or an EXPIRE ends, or NO_LEASE */
	private leaseOf(operation: number): number {
		return this.store.leases.find(this.row[operation === REVOKE ? NUMBER : SESSION]);
	}

	private enter(stage: number, item: number, end: number): void {
		const { keys } = this.store;
		this.stage = stage;
		this.item = item;
		this.end = end;
		this.tally = stage === ADMITTING ? keys.count : 0;
		this.used = keys.used;
	}

	private refuse(reason: number): void {
		this.reason = reason;
		this.stage = ENDED;
	}

	/** Does an item, or as much of it as the turn allows. @param reply takes what nobody reads; null while counting */
	private step(operation: number, bytes: Uint8Array, reply: Reply | null): void {
		if (this.item < this.end) {
			this.store.work.left -= WORK_ITEM;
			const isRange = this.locate(operation, bytes);
			if (this.stage === COUNTING) this.countRange(isRange);
			else if (this.stage === COMPARING) this.compare();
			else if (this.stage === ADMITTING) this.admit(bytes);
			else if (reply !== null) this.change(operation, bytes, reply);
			if (this.bookmark.isSet || this.stage === ENDED) return;
			this.item++;
		}
		if (this.item >= this.end) this.advance(operation);
	}

	/** Goes to the next stage. */
	private advance(operation: number): void {
		const { comparisons, elses, thens } = this.transaction;
		const first = comparisons + (this.holds ? 0 : thens);
		if (this.stage === CHANGING) this.stage = ENDED;
		else if (operation !== TRANSACTION) this.enter(CHANGING, 0, 1);
		else if (this.stage === COUNTING) this.enter(COMPARING, 0, comparisons);
		else this.enter(this.stage + 1, first, first + (this.holds ? thens : elses));
	}

	/** Sets the store's range to the keys of the item at hand. @returns false if it is a single key of a transaction */
	private locate(operation: number, bytes: Uint8Array): boolean {
		const { row } = this;
		const { range } = this.store;
		if (operation === TRANSACTION) return this.transaction.locate(this.item, range);
		if (operation === DELETE_RANGE)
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
		for (view.seek(range, 0, NO_LEASE, this.bookmark); this.keys <= commandKeys && view.next(); ) this.keys++;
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

	/** Refuses the transaction unless the operation finds room after those before it, and its lease exists. */
	private admit(bytes: Uint8Array): void {
		const { fields, isPut } = this.transaction;
		const { commandKeys, keys, leases, range, view } = this.store;
		if (!isPut) {
			for (view.seek(range, 0, NO_LEASE, this.bookmark); view.next(); this.tally--) this.used -= view.found.pairLength;
			return;
		}
		const lease = leases.find(fields[LEASE_ID]);
		if (fields[LEASE_ID] !== 0 && lease === NO_LEASE) return this.refuse(LEASE_NOT_FOUND);
		if (commandKeys > 0 && lease !== NO_LEASE && view.keysOfLease(lease) >= commandKeys) return this.refuse(NO_SPACE);
		const before = view.pairLengthOf(bytes, fields[KEY], fields[KEY + 1]);
		this.used += pairBytes(fields[KEY + 1], fields[SECOND + 1]) - before;
		if (before === 0) this.tally++;
		if (this.used > keys.capacity || this.tally > keys.countMax) this.refuse(NO_SPACE);
	}

	private change(operation: number, bytes: Uint8Array, reply: Reply): void {
		const { fields, isPut } = this.transaction;
		const { history, leases, range, revision } = this.store;
		if (operation === TRANSACTION && isPut) {
			const pair = fields[KEY] - stringHeaderBytes(fields[KEY + 1]);
			const length = fields[SECOND] + fields[SECOND + 1] - pair;
			history.put(revision + 1, leases.find(fields[LEASE_ID]), bytes, pair, length, reply);
			this.tally++;
			return;
		}
		const lease = operation === TRANSACTION || operation === DELETE_RANGE ? NO_LEASE : this.leaseOf(operation);
		this.tally += history.removeRange(range, lease, revision + 1, this.bookmark);
	}
}
