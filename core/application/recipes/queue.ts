/**
 * A work queue in which an item stays in the store until a board has finished it. A board takes an item by writing a
 * claim that is attached to its lease, so the item returns to the queue if the board dies or is cut off:
 *
 *   jobs/00000000002a         pushed when the store had revision 42, so the keys sort by age
 *   jobs/00000000002a/taken   its claim, which names the board
 *   jobs/00000000002f         the next item that `take` gives
 */
import { bytesOf, endsSortable, keyOf, SORTABLE_BYTES, sortable } from "../../client/recipes/names";
import { TARGET_MOD_REVISION, TARGET_VALUE } from "../../program";
import { NO_SPACE } from "../../reasons";
import type { Store } from "../../store/store";
import type { AsBytes, Cluster } from "../cluster";
import { checkOptions, checkRange, type Data, keyFrom, textFrom, valueAt, valueFrom } from "../data";
import { CLOSED, ClusterError } from "../errors";
import { LEASE_SECONDS, type Lease, SECONDS_MAX, SECONDS_MIN } from "../lease";
import { keysWith } from "../member/copy";
import type { Draft } from "../transaction";
import { until } from "../waiting";
import { Receipts } from "./receipts";
import { adding, planUpdate } from "./values";

const CLAIM = "/taken";
/** Bytes that the key of a claim has after the name of its queue. */
const OWN_BYTES = 1 + SORTABLE_BYTES + CLAIM.length;
const CAPACITY = 32;
/** The pause after a failed claim. */
const PAUSE_MS = 500;
/** The pause after the store had no room for a claim. It is longer, because each such refusal wears the flash. */
const FULL_PAUSE_MS = 10_000;

/** The options of `new Queue()`. */
export interface QueueOptions {
	/** How long it takes until the item of a dead board returns to the queue: 3 to 300, by default 5. */
	readonly seconds?: number;
	/**
	 * The number of items at which `push` rejects with `NO_SPACE`, by default 32. Leave room in the store, because taking
	 * an item needs one more key.
	 */
	readonly capacity?: number;
}

/** Changes that `Item.finish` makes in the same transaction in which it removes the item. */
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
	/**
	 * False once this board has finished or released the item, or cannot rely on its lease. Another board may then get
	 * the item, so check this during long work.
	 */
	readonly isHeld: boolean;
	/**
	 * Removes the item from the queue and makes the given changes, atomically. During an outage it waits.
	 * @returns true if the item is finished, and false if it had already returned to the queue, in which case nothing has
	 * changed
	 */
	finish(changes?: ItemChanges): Promise<boolean>;
	/** Returns the item to its old position in the queue, so that any board can take it. */
	release(): Promise<void>;
}

class Claim<Value> implements Item<Value> {
	readonly value: Value;
	readonly #receipts: Receipts;
	readonly #key: Uint8Array;
	readonly #lease: Lease;
	/** 0 once the item is given up. */
	#leaseId: number;
	/** The value of the claim. It distinguishes this claim from a later claim of the same item. */
	readonly #mark: Uint8Array;

	/** Adds the claim to a draft. */
	constructor(receipts: Receipts, draft: Draft, key: Uint8Array, value: Value, lease: Lease) {
		const { entropy, id } = receipts.runtime.host;
		this.value = value;
		this.#receipts = receipts;
		this.#key = key;
		this.#lease = lease;
		this.#leaseId = lease.id;
		this.#mark = bytesOf(`board ${id} ${entropy.random32().toString(36)}`);
		draft.expect(keyOf(key, CLAIM), TARGET_MOD_REVISION, 0).set(keyOf(key, CLAIM), this.#mark, lease.id);
	}

	get isHeld(): boolean {
		const lease = this.#lease;
		return this.#leaseId !== 0 && lease.id === this.#leaseId && this.#receipts.runtime.nowMs < lease.untilMs;
	}

	async finish(changes: ItemChanges = {}): Promise<boolean> {
		checkOptions(changes, { add: "object", put: "object" });
		const { limits } = this.#receipts.runtime.host;
		const puts = Object.entries(changes.put ?? {}).map(([key, data]) => [
			keyFrom(key, limits),
			valueFrom(data, limits),
		]);
		const sums = Object.entries(changes.add ?? {}).map(
			([key, amount]) => [keyFrom(key, limits), adding(amount)] as const,
		);
		return this.#end("finishing the item", async (draft) => {
			draft.remove(this.#key);
			for (const [key, value] of puts) draft.set(key, value);
			for (const [key, change] of sums) await planUpdate(this.#receipts, draft, key, change);
		});
	}

	async release(): Promise<void> {
		await this.#end("releasing the item", async () => {});
	}

	/**
	 * Deletes the claim.
	 * @returns false if the claim was already gone
	 */
	async #end(subject: string, addChanges: (draft: Draft) => Promise<void>): Promise<boolean> {
		const claim = keyOf(this.#key, CLAIM);
		const isEnded = await this.#receipts.write(subject, async (draft) => {
			const { value } = await this.#receipts.read(claim);
			if (value?.join() !== this.#mark.join()) return undefined;
			await addChanges(draft.expect(claim, TARGET_VALUE, this.#mark).remove(claim));
			return true;
		});
		this.#leaseId = 0;
		return isEnded === true;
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
	readonly #receipts: Receipts;
	readonly #prefix: Uint8Array;
	readonly #seconds: number;
	readonly #capacity: number;

	/**
	 * Opens a queue. All boards that give the same name share it.
	 * @param name the keys of the queue begin with this name and a slash
	 */
	constructor(cluster: Cluster, name: Data, options: QueueOptions = {}) {
		this.#receipts = Receipts.of(cluster, "Queue", true);
		const { limits } = this.#receipts.runtime.host;
		const bytes = keyFrom(name, limits);
		if (bytes.length + OWN_BYTES > limits.keyBytes)
			throw new RangeError(`the name of a queue must have at most ${limits.keyBytes - OWN_BYTES} bytes`);
		checkOptions(options, { seconds: "number", capacity: "number" });
		this.#prefix = keyOf(bytes, "/");
		this.#seconds = options.seconds ?? LEASE_SECONDS;
		this.#capacity = options.capacity ?? CAPACITY;
		checkRange(this.#seconds, "seconds", SECONDS_MIN, SECONDS_MAX);
		checkRange(this.#capacity, "capacity", 1, limits.keys);
	}

	/**
	 * Adds an item at the end of the queue, exactly once. During an outage it waits.
	 * @throws `ClusterError` with the code `NO_SPACE` if the queue or the store is full
	 * @example
	 * import { Queue } from "balsa/recipes";
	 *
	 * const jobs = new Queue(cluster, "jobs", { capacity: 1 });
	 * await jobs.push("bed 3");
	 * await jobs.push("bed 4").catch((error) => {
	 * 	trace(error.code, "\n"); // NO_SPACE
	 * });
	 */
	async push(value: Data): Promise<void> {
		const receipts = this.#receipts;
		const bytes = valueFrom(value, receipts.runtime.host.limits);
		const subject = `the push to ${textFrom(this.#prefix, 0, this.#prefix.length - 1)}`;
		receipts.checkRoom(subject);
		await receipts.write(subject, async (draft) => {
			const key = keyOf(this.#prefix, sortable((await receipts.read(this.#prefix)).revision));
			let count = 0;
			for (const _ of this.#items(receipts.runtime.copy.finish())) count++;
			if (count >= this.#capacity) throw new ClusterError(NO_SPACE, subject);
			draft.expect(key, TARGET_MOD_REVISION, 0).set(key, bytes);
			return true;
		});
	}

	/**
	 * Takes the oldest item that no board holds. It waits until there is such an item, however long that takes.
	 * @example
	 * import { Queue } from "balsa/recipes";
	 *
	 * const jobs = new Queue(cluster, "jobs");
	 * await jobs.push("bed 3");
	 * const item = await jobs.take();
	 * await item.release(); // This board cannot do the work after all.
	 * trace((await jobs.take()).value, "\n"); // bed 3
	 */
	take(): Promise<Item>;
	take(options: AsBytes): Promise<Item<Uint8Array>>;
	async take(options: { readonly bytes?: boolean } = {}): Promise<Item<string | Uint8Array>> {
		checkOptions(options, { bytes: "boolean" });
		const receipts = this.#receipts;
		for (let hasWarned = false; ; ) {
			if (receipts.isOver) throw new ClusterError(CLOSED, "take");
			const lease = await this.#untilFree();
			try {
				const item = await receipts.write("take", (draft) => this.#claim(draft, lease, options.bytes === true));
				// There may have been an outage between the claim and its answer. The next renewal shows whether the lease has
				// survived.
				await until(receipts.runtime, "take", () => receipts.runtime.nowMs < lease.untilMs);
				if (item?.isHeld) return item;
			} catch (error) {
				if (!(error instanceof ClusterError) || receipts.isOver) throw error;
				const isFull = error.code === "NO_SPACE";
				if (isFull && !hasWarned) receipts.runtime.host.print("take waits for room in the cluster: NO_SPACE");
				hasWarned ||= isFull;
				await receipts.pause(isFull ? FULL_PAUSE_MS : PAUSE_MS);
			}
		}
	}

	/** Waits until the board has its lease, and its copy has an item without a claim. */
	async #untilFree(): Promise<Lease> {
		const { runtime } = this.#receipts;
		const lease = this.#receipts.lease(this.#seconds);
		let emptyAt = -1;
		await until(runtime, "take", (store) => {
			if (store === null || store.revision === emptyAt || runtime.nowMs >= lease.untilMs) return false;
			emptyAt = store.revision;
			return this.#oldestFree(store) !== undefined;
		});
		return lease;
	}

	async #claim(draft: Draft, lease: Lease, asBytes: boolean): Promise<Item<string | Uint8Array> | undefined> {
		const receipts = this.#receipts;
		const store = receipts.runtime.copy.finish();
		const key = this.#oldestFree(store);
		// Without a lease the claim would stay forever.
		if (store === null || key === undefined || receipts.runtime.nowMs >= lease.untilMs) return undefined;
		store.view.get(key, 0, key.length, 0);
		const { modRevision, valueLength, valueOffset } = store.view.found;
		const value = valueAt(store.keys.bytes, valueOffset, valueLength, asBytes);
		return new Claim(receipts, draft.expect(key, TARGET_MOD_REVISION, modRevision), key, value, lease);
	}

	#oldestFree(store: Store | null): Uint8Array | undefined {
		for (const key of this.#items(store)) {
			const claim = keyOf(key, CLAIM);
			if (!store?.view.get(claim, 0, claim.length, 0)) return key;
		}
		return undefined;
	}

	/** @returns the keys of the items, oldest first. It skips other keys that begin with the queue's name */
	*#items(store: Store | null): Iterable<Uint8Array> {
		for (const { keys, view } of keysWith(this.#prefix, () => store)) {
			const key = keys.bytes.slice(view.found.keyOffset, view.found.keyOffset + view.found.keyLength);
			if (key.length === this.#prefix.length + SORTABLE_BYTES && endsSortable(key)) yield key;
		}
	}
}
