/** A queue item while this board holds it. The claim is attached to the board's lease, so it ends if the board dies. */
import { CLAIM, NOTE, type Note, noteText } from "../../core/client/keys.ts";
import { bytesOf, keyOf, nextKey } from "../../core/client/recipes/names.ts";
import { TARGET_LEASE, TARGET_MOD_REVISION, TARGET_VALUE } from "../../core/program.ts";
import { NO_SPACE } from "../../core/reasons.ts";
import type { Entry } from "../access/view.ts";
import { Draft } from "../calls/transaction.ts";
import { ignoring, Wait } from "../calls/waiting.ts";
import type { Lease } from "../job/lease.ts";
import { type CallOptions, checkCall, checkOptions, type Data, keyFrom, valueFrom } from "../runtime/data.ts";
import { Attempt } from "./attempt.ts";
import { afterFailure, boundsDeliveries, letterOf, type Patience } from "./backoff.ts";
import type { Receipts } from "./receipts.ts";
import { adding, planUpdate } from "./values.ts";

/**
 * Changes that `Item.finish` makes in the same transaction in which it removes the item.
 *
 * There is room for four operations in memory profile A, and for twelve in M, F and L. A put takes one operation, and
 * a counter takes two.
 */
export interface ItemChanges {
	/** Counters to change: for each key, the whole number to add. */
	readonly add?: Readonly<Record<string, number>>;
	/** The keys to set, with their values. */
	readonly put?: Readonly<Record<string, Data>>;
}

/**
 * An item that this board has taken from a `Queue`. Always call `finish` or `release`. Otherwise the board keeps the
 * item for as long as its lease lives.
 */
export interface Item<Value = string> {
	/** The value that was given to `push`. */
	readonly value: Value;
	/** How often a board has taken the item, including this time. The count outlasts crashes. */
	readonly deliveries: number;
	/**
	 * False once this board has finished or released the item, or cannot rely on its lease. Another board may then get
	 * the item, so check this during long work. Once you have read false, it stays false and the item returns to the queue.
	 * A board whose program hangs restarts before another board gets its item.
	 */
	readonly isHeld: boolean;
	/**
	 * Removes the item from the queue and makes the given changes, atomically. During an outage it waits.
	 * @returns true if the item is finished, and false if it had already returned to the queue, in which case nothing has
	 * changed
	 */
	finish(changes?: ItemChanges, options?: CallOptions): Promise<boolean>;
	/**
	 * Returns the item to its old position in the queue, so that any board can take it. If the item came from
	 * `Queue.work`, that counts as a failed try. If it came from `take`, it counts only within a second of taking it.
	 * @param options with `failed: true`, the try has failed however long it took
	 */
	release(options?: CallOptions & { readonly failed?: boolean }): Promise<void>;
}

/** A queue item that no board has claimed, as this board has read it from the store. */
export interface Offer {
	readonly item: Entry;
	readonly note: Note;
	/** The modification revision of the key that counts the item's tries; 0 if that key does not exist. */
	readonly noteRevision: number;
	/**
	 * When the queue item's retry delay after a failure ends. It is set if this board has waited before locking the item,
	 * and keeps the board from waiting a second time afterwards.
	 */
	readonly dueMs?: number;
}

/** The settings with which `Queue.take` or `Queue.work` takes items from a queue. */
export interface Terms extends Patience {
	readonly lease: Lease;
	readonly asBytes: boolean;
	/**
	 * If the board has held an item for this long, a release does not count as a failure, and the item's earlier failures
	 * are forgotten.
	 */
	readonly usedMs: number;
	/**
	 * The highest count of `Cluster.close` calls at which a taken queue item can still be finished or released. A further
	 * call of `close` cancels those requests.
	 */
	readonly closings: number;
}

/** @returns the id of the board that has taken a queue item, parsed from `mark`, the value of the item's lock key */
export function boardOf(mark: string): number {
	return Number(mark.split(" ")[1]);
}

function removing(draft: Draft, { key, modRevision }: Entry): Draft {
	return draft.expect(key, TARGET_MOD_REVISION, modRevision).remove(key);
}

export class Claim<Value> implements Item<Value> {
	readonly value: Value;
	readonly #receipts: Receipts;
	readonly #offer: Offer;
	readonly #terms: Terms;
	/** The id of the lease under which this board has locked the queue item; 0 once the item is finished or given up. */
	#leaseId: number;
	/**
	 * The value of the key that locks the queue item for this board: the board's id and a random token. The token
	 * distinguishes this lock from a later lock on the same item.
	 */
	readonly #mark: Uint8Array;
	/**
	 * The queue item's counts of tries and failures, including this try, if the store was too full to save them. They are
	 * then written when the item returns to the queue.
	 */
	#unstored: Note | undefined;
	#attempt: Attempt | undefined;

	constructor(receipts: Receipts, offer: Offer, value: Value, terms: Terms) {
		const { entropy, id } = receipts.runtime.host;
		this.value = value;
		this.#receipts = receipts;
		this.#offer = offer;
		this.#terms = terms;
		this.#leaseId = terms.lease.id;
		this.#mark = bytesOf(`board ${id} ${entropy.random32().toString(36)}`);
	}

	get deliveries(): number {
		return this.#offer.note.takes + 1;
	}

	/** True once the item is finished or given up, or the lease has ended. */
	get isOver(): boolean {
		return this.#leaseId === 0 || this.#leaseId !== this.#terms.lease.id;
	}

	get isHeld(): boolean {
		if (!this.isOver && this.#terms.lease.isAlive) return true;
		// The program stops its work once `isHeld` is false, so return the item to the queue even if the lease survives.
		this.abandon();
		return false;
	}

	/**
	 * Writes the key that marks the queue item as taken by this board. If the answer is lost, that key's value shows
	 * whether the write has happened.
	 * @returns false if another board was faster
	 */
	async acquire(wait: Wait): Promise<boolean> {
		// Without a lease, the key that marks the item as taken would never be deleted.
		if (this.isOver) return false;
		const { runtime } = this.#receipts;
		const note = afterFailure(this.#offer.note, letterOf(runtime.host.id));
		let holds = await this.#send(wait, note).catch(ignoring("NO_SPACE"));
		if (holds === undefined) {
			// The store is too full to mark the queue item as taken and count this try, so delete an idempotency record to
			// make room. If that is not enough, count the try in RAM until the item is released.
			const spare = await this.#receipts.spare(wait);
			if (spare) holds = await this.#send(wait, note, spare).catch(ignoring("NO_SPACE"));
			// If `tries` is a strict limit, fail instead, because a crash or a cluster outage would lose a count in RAM.
			if (holds === undefined && boundsDeliveries(this.#terms)) throw wait.error(NO_SPACE);
			if (holds === undefined) this.#unstored = note;
			holds ??= await this.#send(wait, { ...note, takes: 0 }, spare);
		}
		const isOwn = holds || (wait.isInDoubt === true && this.#isOwn(await wait.read(this.#key(CLAIM))));
		wait.isInDoubt = false;
		if (!isOwn) return false;
		// Taking a queue item counts as a failed try in advance, and `Attempt` undoes that if a cluster outage interrupts
		// the work. With the option `countOutages` the failure must stay counted.
		const noteKey = this.#terms.countsOutages ? undefined : this.#key(NOTE);
		this.#attempt = runtime.begin(new Attempt(this.#receipts, this.#terms.lease, this.#leaseId, noteKey));
		// The program may get the item, and hang, before the next turn.
		this.#attempt.turn(runtime.nowMs);
		return true;
	}

	#send(wait: Wait, note: Note, spare?: Entry): Promise<boolean> {
		const { item, noteRevision } = this.#offer;
		const draft = this.#draft();
		draft.expect(item.key, TARGET_MOD_REVISION, item.modRevision);
		draft.expect(this.#key(CLAIM), TARGET_MOD_REVISION, 0).expect(this.#key(NOTE), TARGET_MOD_REVISION, noteRevision);
		try {
			if (spare) removing(draft, spare);
			this.#noting(draft, note).set(this.#key(CLAIM), this.#mark, this.#leaseId);
		} catch (error) {
			if (!spare) throw error;
			ignoring("REQUEST_TOO_LARGE")(error);
			// Taking the queue item and deleting an idempotency record to make room for that do not fit into one request. So
			// delete the record first, at the risk that another writer uses the freed room.
			return this.#receipts.tidy(wait, removing(this.#draft(), spare)).then(() => this.#send(wait, note));
		}
		return this.#receipts.send(wait, draft);
	}

	finish(changes: ItemChanges = {}, options: CallOptions = {}): Promise<boolean> {
		return this.#receipts.runtime.watched(this.#finish(changes, options));
	}

	async #finish(changes: ItemChanges, options: CallOptions): Promise<boolean> {
		checkOptions(changes, { add: "object", put: "object" });
		const receipts = this.#receipts;
		const { limits } = receipts.runtime.host;
		const wait = this.#wait("finishing the item", options);
		const puts = Object.entries(changes.put ?? {}).map(([key, data]) => [
			keyFrom(key, limits),
			valueFrom(data, limits),
		]);
		const contested = Object.keys(changes.add ?? {}).map((key) => keyFrom(key, limits));
		const sums = Object.values(changes.add ?? {}).map(adding);
		let removesNote = true;
		const plan = async (draft: Draft) => {
			const claim = this.#key(CLAIM);
			const mark = this.#mark;
			if (!this.#isOwn(await wait.read(claim))) return undefined;
			draft.expect(claim, TARGET_VALUE, mark);
			draft.remove(claim, removesNote ? nextKey(this.#key(NOTE)) : undefined).remove(this.#offer.item.key);
			for (const [key, value] of puts) draft.set(key, value);
			for (let at = 0; at < sums.length; at++) await planUpdate(wait, draft, contested[at], sums[at]);
			return true;
		};
		const write = { contested, holdsOnce: true, plan };
		let isFinished: boolean | undefined;
		try {
			await receipts.enter(wait);
			isFinished = await receipts.write(wait, write);
		} catch (error) {
			// The changes passed to `finish` leave no room in the request to delete the key that counts the queue item's
			// tries. Retry without that deletion, which the next board that takes an item will make.
			ignoring("REQUEST_TOO_LARGE")(error);
			removesNote = false;
			isFinished = await receipts.write(wait, write);
		} finally {
			receipts.leave(wait);
		}
		this.#attempt?.end(!isFinished);
		this.#leaseId = 0;
		return isFinished === true;
	}

	release(options: CallOptions & { readonly failed?: boolean } = {}): Promise<void> {
		return this.#receipts.runtime.watched(this.#release(options));
	}

	async #release(options: CallOptions & { readonly failed?: boolean }): Promise<void> {
		const wait = this.#wait("releasing the item", options, { failed: "boolean" });
		const wasUsed = !options.failed && wait.runtime.nowMs >= (this.#attempt as Attempt).startMs + this.#terms.usedMs;
		const note = wasUsed ? { ...this.#offer.note, takes: this.deliveries, failures: 0, boards: "" } : this.#unstored;
		this.#attempt?.end();
		try {
			await this.#giveBack(wait, note);
			this.#leaseId = 0;
		} finally {
			this.abandon(note);
		}
	}

	/** Returns the item to the queue without counting a try. Call it only before the program has received the item. */
	withdraw(): void {
		this.abandon(this.#offer.note);
	}

	/**
	 * Returns the item to the queue in the background, as soon as the cluster answers.
	 * @param note the counts of tries and failures to store for the item. By default, this try is counted as failed
	 */
	abandon(note = this.#unstored): void {
		this.#attempt?.end();
		// Returning the item to the queue fails after `Cluster.close`. It then returns when this board's lease ends.
		if (!this.isOver) this.#giveBack(this.#wait("releasing the item", {}), note).catch(() => {});
		this.#leaseId = 0;
	}

	/** Moves the item to another key, such as a dead letter's. That works even if all the store's key slots are used. */
	async moveTo(wait: Wait, key: Uint8Array): Promise<void> {
		const { item } = this.#offer;
		const move = async (draft: Draft) => this.#receipts.tidy(wait, draft.remove(item.key).set(key, item.value));
		const fenced = this.#draft().expect(this.#key(CLAIM), TARGET_LEASE, this.#leaseId);
		// If the request is too large, retry without the check that this board still holds the queue item. The risk is
		// that, after an outage, an item that another board has finished becomes a dead letter.
		await move(fenced).catch((error) => ignoring("REQUEST_TOO_LARGE")(error) ?? move(this.#draft()));
		this.abandon({ ...this.#offer.note, takes: 0 });
	}

	#giveBack(wait: Wait, note: Note | undefined): Promise<boolean> {
		return this.#receipts.inTurn(wait, () => {
			const draft = this.#draft().expect(this.#key(CLAIM), TARGET_VALUE, this.#mark).remove(this.#key(CLAIM));
			return this.#receipts.send(wait, note ? this.#noting(draft, note) : draft);
		});
	}

	#isOwn(claim: Entry | undefined): boolean {
		return claim?.value.join() === this.#mark.join();
	}

	/** Adds to a transaction the write of the item's note (tries and expiry), or its deletion if the note is empty. */
	#noting(draft: Draft, note: Note): Draft {
		if (note.takes === 0 && note.clock === "") return draft.remove(this.#key(NOTE));
		return draft.set(this.#key(NOTE), bytesOf(noteText(note)));
	}

	#key(end: string): Uint8Array {
		return keyOf(this.#offer.item.key, end);
	}

	#draft(): Draft {
		return new Draft(this.#receipts.runtime.host.limits);
	}

	#wait(subject: string, options: CallOptions, types?: Record<string, string>): Wait {
		checkCall(options, types);
		return new Wait(this.#receipts.runtime, subject, options, this.#terms.closings);
	}
}
