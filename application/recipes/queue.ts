/**
 * A work queue in which an item stays in the store until a board has finished it. A board takes an item by writing a
 * claim that is attached to its lease, so the item returns to the queue if the board dies or is cut off.
 * core/client/keys.ts shows the keys.
 */
import { ASIDE, CLAIM, isAside, isItem, isNote, NOTE, noteOf, noteText, spellingOf } from "../../core/client/keys.ts";
import { bytesOf, keyOf, SORTABLE_BYTES, sortable } from "../../core/client/recipes/names.ts";
import { TARGET_MOD_REVISION } from "../../core/program.ts";
import { KEY_TOO_LARGE, NO_SPACE } from "../../core/reasons.ts";
import type { Entry } from "../access/view.ts";
import { TTL_SECONDS_MAX } from "../calls/expiry.ts";
import { rejecting } from "../calls/promised.ts";
import { Draft } from "../calls/transaction.ts";
import { OUTLASTING, Wait, type WaitOptions } from "../calls/waiting.ts";
import { Cluster } from "../cluster.ts";
import { LEASE_SECONDS, Lease, SECONDS_MAX, SECONDS_MIN } from "../job/lease.ts";
import { AsideItems } from "../problems/aside.ts";
import {
	type AsBytes,
	bytesOfKept,
	type CallOptions,
	checkCall,
	checkOptions,
	checkRange,
	type Data,
	type Kept,
	kept,
	keyFrom,
	type ReadOptions,
	valueFrom,
	withoutIndex,
} from "../runtime/data.ts";
import { indexOfSource, keepSource } from "../runtime/problem-sources.ts";
import type { Activity, Runtime } from "../runtime/runtime.ts";
import type { Item, Terms } from "./claim.ts";
import { expiringNote } from "./clocks.ts";
import { Queued, Receipts } from "./receipts.ts";
import { EXPIRED, Taker } from "./taker.ts";
import { Worker } from "./worker.ts";

/** How many bytes the longest key of a queue item adds to the queue's name. */
const OWN_BYTES = 1 + SORTABLE_BYTES + CLAIM.length;
const CAPACITY = 32;
/**
 * An upper bound for the storage overhead of each key that a queue item needs, beyond the queue's name and the item's
 * value. `push` uses it to estimate whether the store has room.
 */
const KEY_BYTES = 48;
/**
 * If the store has room for fewer items than this, simultaneous pushes could leave no room for the key that claims an
 * item. A push then gets a guard: the condition that no other item was pushed since it checked the free room.
 */
const TIGHT_ITEMS = 16;
/**
 * A queue item's key contains the store's revision at its push. In a nearly full store, a push detects concurrent
 * pushes by checking for new keys within this many revisions of its own. At three keys per item, that range stays below
 * the 256 keys that one command may compare in memory profile F.
 */
const GUARD_REVISIONS = 40;
/**
 * A push whose keys and values exceed this many bytes omits the check for concurrent pushes. With the check, it might
 * not fit into one request in memory profile A, assuming revisions of 48 bits.
 */
const GUARDED_BYTES_MAX = 397;
/** The most bytes that an item's expiry time adds to the request of a push, besides a copy of the item's key. */
const NOTE_BYTES = 56;
/** `take` delays an item by a backoff once the item has failed this many times in a row. */
const TAKE_BACKOFF_FROM = 4;
/**
 * After `take`, releasing an item does not count as a failure if the board has held it this long. It is just under a
 * second, because a timer may fire slightly early.
 */
const TAKE_USED_MS = 990;
const TRIES = 4;
const TRIES_MAX = 1000;

/** The options of `new Queue()`. */
export interface QueueOptions {
	/**
	 * How long it takes until the item of a dead board returns to the queue: 3 to 300, by default 5.
	 *
	 * Even with 3 or 4, the item may take 4.8 s to return.
	 */
	readonly seconds?: number;
	/**
	 * The number of items at which `push` rejects with `NO_SPACE`, by default 32. Items that are set aside count too.
	 *
	 * Boards that push at the same moment may each exceed it by one. Once the queue has this many keys, a client must
	 * download items in order to count them. An item with `ttlSeconds` has two keys, so to avoid that download, give a
	 * long queue of such items twice the capacity.
	 */
	readonly capacity?: number;
}

/** The options of `Queue.work`. */
export interface WorkOptions {
	/**
	 * After how many failed tries an item is set aside: 1 to 1,000, by default 4. Give 1 for work that must not be
	 * repeated, such as a dose. The worker then also sets aside the items from before a restore or a recovery, because
	 * their work may have been done since the backup.
	 */
	readonly tries?: number;
	/**
	 * With true, a try that an outage interrupts also counts as failed, so an item is delivered at most `tries` times.
	 * If the store has no room for the count, the worker waits. By default true if you give `tries`.
	 */
	readonly countOutages?: boolean;
	/**
	 * How long the work on one item may take, by default without a limit. After that time the try has failed, and the
	 * worker goes on, although your function may still run.
	 */
	readonly timeoutMs?: number;
}

/**
 * Keeps one lease for the calls of `take` until the `Cluster` is closed. A lease per item would cost two more writes.
 */
class LeaseHolder implements Activity {
	isOver = false;
	readonly lease: Lease;

	private constructor(lease: Lease) {
		this.lease = lease;
	}

	static of(runtime: Runtime, seconds: number): LeaseHolder {
		const fits = (one: Activity): one is LeaseHolder =>
			one instanceof LeaseHolder && !one.isOver && one.lease.seconds === seconds;
		return runtime.activities.find(fits) ?? runtime.begin(new LeaseHolder(Lease.hold(runtime, seconds)));
	}

	turn(): number {
		return Infinity;
	}

	close(): void {
		if (!this.isOver) this.lease.release();
		this.isOver = true;
	}
}

function counting(terms: Terms, { tries, countOutages = tries !== undefined }: Omit<WorkOptions, "timeoutMs">): Terms {
	return countOutages ? { ...terms, countsOutages: true } : terms;
}

type PushOptions = CallOptions & { readonly ttlSeconds?: number };

class Push extends Queued<void> {
	private readonly taker: Taker;
	private readonly capacity: number;
	private readonly value: Kept;
	declare private readonly expiresMs?: number;

	constructor(taker: Taker, capacity: number, value: Kept, options: PushOptions, closings: number) {
		const { runtime } = taker.receipts;
		const expiresMs = runtime.nowMs + 1000 * (options.ttlSeconds ?? Infinity);
		super(runtime, "", options, closings);
		this.endBy(expiresMs);
		this.taker = taker;
		this.capacity = capacity;
		this.value = value;
		if (expiresMs < Infinity) this.expiresMs = expiresMs;
	}

	override get subject(): string {
		return `the push to ${this.taker.name}`;
	}

	get contested(): Uint8Array[] {
		return [this.taker.prefix];
	}

	protected act(): Promise<unknown> {
		return this.receipts.write(this, this);
	}

	async plan(draft: Draft, hasReceipt: boolean): Promise<Draft> {
		const { prefix, receipts } = this.taker;
		const { clocks, runtime } = receipts;
		const { expiresMs = Infinity } = this;
		const expires = expiresMs < Infinity;
		// Count the new keys for which a push needs room: the item, the lock key of the board that will take it, its expiry
		// time if it has one, and this board's idempotency record if that does not exist yet.
		const keys = 2 + (expires ? 1 : 0) + (hasReceipt ? 0 : 1);
		const { length } = bytesOfKept(this.value);
		const size = length + keys * (prefix.length + KEY_BYTES);
		for (;;) {
			const { report, revision } = await clocks.ask(this, prefix);
			// The new item's key sorts after the keys of all earlier items.
			const key = keyOf(prefix, sortable(revision));
			if (key.length + CLAIM.length > report.keyBytes) throw this.error(KEY_TOO_LARGE);
			const room = Math.min(report.freeKeys / keys, report.freeBytes / size);
			// The queue cannot be full if the whole store has fewer keys in use than the queue may have items.
			const isSmall = report.freeKeys < Infinity && report.keys - report.freeKeys < this.capacity;
			if ((room < 1 || !isSmall) && !(await this.hasRoom(revision, room >= 1))) continue;
			if (expires) draft.set(keyOf(key, NOTE), bytesOf(noteText(expiringNote(report, expiresMs - runtime.nowMs))));
			const near = (distance: number) => keyOf(prefix, sortable(Math.max(0, revision + distance)));
			const isGuarded = room < TIGHT_ITEMS && this.fitsGuard(key.length, length);
			if (isGuarded) draft.expectNoNewKey(near(-GUARD_REVISIONS), near(GUARD_REVISIONS), revision);
			else draft.expect(key, TARGET_MOD_REVISION, 0);
			return draft.set(key, bytesOfKept(this.value));
		}
	}

	private fitsGuard(keyBytes: number, valueBytes: number): boolean {
		const noteBytes = this.expiresMs === undefined ? 0 : keyBytes + NOTE_BYTES;
		return 3 * keyBytes + valueBytes + noteBytes + 2 * this.receipts.key.length <= GUARDED_BYTES_MAX;
	}

	/**
	 * Checks that the queue is below its capacity. A client first asks only for the number of keys, because a listing
	 * would download them all.
	 * @param revision any revision that the store has had before this call
	 * @param fits true if the store has room for the new item
	 * @returns false if there was no room and an expired item was removed, so the caller must check again
	 * @throws ClusterError NO_SPACE
	 */
	private async hasRoom(revision: number, fits: boolean): Promise<boolean> {
		const { prefix, receipts } = this.taker;
		const { clocks } = receipts;
		// `itemsMax` is an upper bound for the number of items. It starts as the count of all the queue's keys, and the
		// listing below subtracts those that are not items.
		let itemsMax = fits && !this.runtime.side.isMember ? await this.count(prefix) : Infinity;
		const isBelow = () => itemsMax < this.capacity;
		let items = 0;
		let followsItem = false;
		let expired = undefined as Entry | undefined;
		const visit = (entry: Entry) => {
			// Look for an expired item that no board has taken. An item's keys sort as value, lock, note (tries and expiry),
			// so if the note directly follows the value, the item has no lock.
			if (followsItem && isNote(entry) && clocks.hasExpired(noteOf(entry.value), this.runtime.nowMs)) expired ??= entry;
			followsItem = isItem(entry.key, prefix);
			if (followsItem || isAside(entry.key, prefix)) items++;
			else if (entry.createRevision <= revision) itemsMax--;
		};
		if (!isBelow()) await this.list(prefix, visit, isBelow);
		if (fits && (isBelow() || items < this.capacity)) return true;
		if (!expired) throw this.error(NO_SPACE);
		await this.taker.drop(this, expired, EXPIRED);
		return false;
	}
}

class Retry extends Queued<number> {
	private readonly taker: Taker;

	constructor(taker: Taker, options: CallOptions, closings: number) {
		super(taker.receipts.runtime, `the retry of ${taker.name}`, options, closings);
		this.taker = taker;
	}

	protected async act(): Promise<void> {
		const { prefix } = this.taker;
		const keys: string[] = [];
		await this.revision(prefix);
		await this.list(
			keyOf(prefix, ASIDE),
			({ key }) => isAside(key, prefix) && keys.push(spellingOf(key.slice(prefix.length))),
		);
		for (const key of keys) await this.restore(keyOf(prefix, key));
		this.result = keys.length;
	}

	private async restore(aside: Uint8Array): Promise<void> {
		const { prefix, receipts } = this.taker;
		for (let item = await this.read(aside); item; item = await this.read(aside)) {
			const key = keyOf(prefix, sortable(await this.revision(prefix)));
			const draft = new Draft(this.runtime.host.limits).expect(aside, TARGET_MOD_REVISION, item.modRevision);
			// From here on an item may have been moved, so a timeout must report an unknown outcome.
			this.isInDoubt = true;
			await receipts.tidy(this, draft.expect(key, TARGET_MOD_REVISION, 0).remove(aside).set(key, item.value));
		}
	}
}

/**
 * A work queue that all boards share. If a board dies while it works on an item, the item returns to the queue and
 * another board takes it. So the work may be started more than once, but each item is finished exactly once.
 * @example
 * import { Queue } from "balsa/recipes";
 *
 * const jobs = new Queue(cluster, "jobs");
 * await jobs.push("water bed 3");
 *
 * const item = await jobs.take();
 * trace(item.value, "\n"); // water bed 3
 * await item.finish({ add: { "jobs-done": 1 } });
 * trace(cluster.get("jobs-done"), " done\n"); // 1 done
 */
export class Queue {
	readonly #cluster: Cluster;
	readonly #taker: Taker;
	readonly #closings: number;
	readonly #seconds: number;
	readonly #capacity: number;

	/**
	 * Opens a queue. All boards that give the same name share it.
	 * @param name the keys of the queue begin with this name and a slash
	 */
	constructor(cluster: Cluster, name: Data, options: QueueOptions = {}) {
		const receipts = Receipts.of(cluster, "Queue");
		const { limits } = receipts.runtime.host;
		const bytes = keyFrom(name, limits);
		if (bytes.length + OWN_BYTES > limits.keyBytes)
			throw new RangeError(`the name of a queue must have at most ${limits.keyBytes - OWN_BYTES} bytes`);
		checkOptions(options, { seconds: "number", capacity: "number" });
		this.#cluster = cluster;
		this.#taker = new Taker(receipts, keyOf(bytes, "/"));
		this.#closings = receipts.runtime.closings;
		this.#seconds = options.seconds ?? LEASE_SECONDS;
		this.#capacity = options.capacity ?? Math.min(CAPACITY, limits.keys);
		checkRange(this.#seconds, "seconds", SECONDS_MIN, SECONDS_MAX);
		checkRange(this.#capacity, "capacity", 1, limits.keys);
		const { runtime } = receipts;
		const aside = new AsideItems(runtime, this.#taker.name, this.#taker.prefix);
		if (indexOfSource(runtime, aside.code, aside.name) < 0) keepSource(runtime, aside);
	}

	/**
	 * Adds an item at the end of the queue, exactly once. During an outage it waits.
	 *
	 * In profile A, an item of 200 bytes with `ttlSeconds` fits if the queue's name has up to 20 bytes. A push that does
	 * not fit rejects with `REQUEST_TOO_LARGE`. An item with `ttlSeconds` is never set aside: it is removed when it
	 * expires, or after its last try.
	 * @param options with `ttlSeconds`, the item is never delivered later than that time after the call, and the call
	 * waits no longer either
	 * @throws `ClusterError` with the code `NO_SPACE` if the queue is full, or the store has no room for the item and a claim
	 * @example
	 * import { Queue } from "balsa/recipes";
	 *
	 * const jobs = new Queue(cluster, "jobs", { capacity: 1 });
	 * await jobs.push("bed 3");
	 * await jobs.push("bed 4").catch((error) => {
	 * 	trace(error.code, "\n"); // NO_SPACE
	 * });
	 */
	push(value: Data, options: CallOptions & { readonly ttlSeconds?: number } = {}): Promise<void> {
		return rejecting(() => {
			const bytes = valueFrom(value, this.#taker.receipts.runtime.host.limits);
			checkCall(withoutIndex(options), { ttlSeconds: "number" });
			if (options.ttlSeconds !== undefined) checkRange(options.ttlSeconds, "ttlSeconds", 1, TTL_SECONDS_MAX);
			return new Push(this.#taker, this.#capacity, kept(value, bytes), options, this.#closings).submit();
		});
	}

	/**
	 * Works on the items, one at a time, until you call `close()`. When your function has returned and its promise has
	 * resolved, the item is finished. Call `item.finish` yourself to change keys in the same transaction.
	 *
	 * If the function throws or the board crashes, the item is delivered again after a backoff, preferably to another
	 * board. After its last try, it is set aside under the key `NAME/aside/…`. No error and no outage ends the worker.
	 *
	 * A try also fails if the function blocks the board until its lease ends. The backoff begins at a second, and
	 * doubles. Meanwhile one board waits for the item, and the others go on. A board that has not failed the item waits
	 * at most 4 s. Once half of the tries are spent, the item waits up to an hour for a busy board that has not failed
	 * it, so one broken board cannot spend all tries. If the board of the last try is gone, another board sets the item
	 * aside after 30 s.
	 *
	 * A planned restart waits up to 10 s for the present item.
	 * @returns an object whose `close()` ends the worker after its present item
	 * @example
	 * import { Queue } from "balsa/recipes";
	 *
	 * const jobs = new Queue(cluster, "jobs");
	 * jobs.work(async (item) => {
	 * 	trace("watering ", item.value, "\n"); // watering bed 3
	 * 	await item.finish({ add: { "beds-watered": 1 } });
	 * });
	 * await jobs.push("bed 3");
	 */
	work(handle: (item: Item) => unknown, options?: WorkOptions & { readonly bytes?: false }): { close(): void };
	work(handle: (item: Item<Uint8Array>) => unknown, options: WorkOptions & AsBytes): { close(): void };
	work(handle: (item: never) => unknown, options: WorkOptions & ReadOptions = {}): { close(): void } {
		const runtime = Cluster.runtimeOf(this.#cluster, "work");
		if (typeof handle !== "function") throw new TypeError("work needs a function as its first argument");
		const timeoutMs = checkCall(options, { tries: "number", countOutages: "boolean", bytes: "boolean" }) ?? Infinity;
		const { bytes = false, tries = TRIES } = options;
		checkRange(tries, "tries", 1, TRIES_MAX);
		const lease = Lease.hold(runtime, this.#seconds);
		const terms = { lease, asBytes: bytes, backoffFrom: 1, tries, usedMs: Infinity, closings: OUTLASTING };
		return runtime.begin(new Worker(this.#taker, counting(terms, options), handle, timeoutMs));
	}

	/**
	 * Moves the items that are set aside to the end of the queue, where each gets all its tries again.
	 *
	 * In profile A, an item of 256 bytes causes `REQUEST_TOO_LARGE` if the queue's name has more than about 24 bytes.
	 * @returns how many items were set aside
	 * @example
	 * import { Queue } from "balsa/recipes";
	 *
	 * trace(await new Queue(cluster, "jobs").retry(), " items\n"); // 0 items
	 */
	retry(options: CallOptions = {}): Promise<number> {
		return rejecting(() => {
			checkCall(options);
			return new Retry(this.#taker, options, this.#closings).submit();
		});
	}

	/**
	 * Takes the oldest item that no board holds. It waits until there is such an item, or until its timeout or its signal
	 * ends the wait. A try fails if the item is released at once or crashes its board. After four such failures in a row,
	 * the boards that have failed the item get it only after a backoff. Prefer `work`, which handles errors.
	 *
	 * `take` never sets an item aside. Each item has its own backoff, which grows to about five minutes, and is reset by
	 * a release that does not count as a failure.
	 * @param options with `countOutages: true`, losing the item in an outage is a failure too
	 * @example
	 * import { Queue } from "balsa/recipes";
	 *
	 * const jobs = new Queue(cluster, "jobs");
	 * await jobs.push("bed 3");
	 * const item = await jobs.take();
	 * await item.release(); // This board cannot do the work after all.
	 * trace((await jobs.take()).value, "\n"); // bed 3
	 */
	take(options?: WaitOptions & { readonly bytes?: false; readonly countOutages?: boolean }): Promise<Item>;
	take(options: AsBytes & WaitOptions & { readonly countOutages?: boolean }): Promise<Item<Uint8Array>>;
	take(
		options: ReadOptions & WaitOptions & { readonly countOutages?: boolean } = {},
	): Promise<Item<string | Uint8Array>> {
		return rejecting(() => {
			checkCall(options, { bytes: "boolean", countOutages: "boolean", signal: "object" });
			const runtime = Cluster.runtimeOf(this.#cluster, "take");
			const wait = new Wait(runtime, "take", options, this.#closings);
			wait.check();
			const { lease } = LeaseHolder.of(runtime, this.#seconds);
			const terms = {
				lease,
				asBytes: options.bytes === true,
				backoffFrom: TAKE_BACKOFF_FROM,
				tries: Infinity,
				usedMs: TAKE_USED_MS,
				closings: this.#closings,
			};
			return runtime.watched(this.#taker.take(wait, counting(terms, options)));
		});
	}
}
