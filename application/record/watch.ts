/**
 * Works out since when a job's output pin has certainly been off on all boards, for its minimum off time. It watches
 * the key that records the pin's on/off state, and the queue of boards for the job (rules 4 to 6 of record.ts).
 */
import { compare } from "../../core/bytes.ts";
import { EXCLUDING, isInQueueOf, SHARING, spelledLease } from "../../core/client/keys.ts";
import { type Entry, type Listener, NO_STATE, type View } from "../access/view.ts";
import { waitersIn } from "../job/waiters.ts";
import { textOf } from "../runtime/data.ts";
import { isOff, leaseOf, type RecordValue, recordOf } from "./value.ts";

export class RecordWatch implements Listener {
	readonly key: Uint8Array;
	/** The prefix of the store keys to watch: the name of the job and a slash. */
	readonly prefix: Uint8Array;
	/** The output pin's on/off state and counters, parsed from the store; undefined if the key is missing or invalid. */
	value: RecordValue | undefined = undefined;
	/** If an output without a job has written the state, the lease of its board; otherwise 0. */
	lease = 0;
	/** The store revision of the last write to the key with the output pin's on/off state; 0 if the key is missing. */
	modRevision = 0;
	/** For each board that holds or waits for the job, the store revision at which it joined the queue; oldest first. */
	queue: number[] = [];
	/** Since when the output is certainly off, by this board's clock; Infinity if it may be on. */
	offSinceMs = Infinity;
	/** The store revision up to which the output pin's stored state and the job's queue of boards have been checked. */
	revision = NO_STATE;
	leaseIdMax = 0;
	private leaseChanges = 0;
	private isOutdated = false;

	constructor(key: Uint8Array, prefix: Uint8Array) {
		this.key = key;
		this.prefix = prefix;
	}

	/** The name of the job that drives the output. */
	get name(): Uint8Array {
		return this.prefix.subarray(0, -1);
	}

	/** The store revision at which the job's holder, the first board in its queue, joined the queue; 0 if it is empty. */
	get front(): number {
		return this.queue.length > 0 ? this.queue[0] : 0;
	}

	/**
	 * Processes the store's changes since the last call.
	 * @returns true if the output pin's stored on/off state, or the queue of boards for its job, may have changed
	 */
	look(view: View, nowMs: number): boolean {
		const { changes, revision } = view;
		if (revision === NO_STATE) return false;
		this.leaseIdMax = view.leaseIdMax;
		// Read the job's queue of boards again when leases change, because a board leaves the queue when its lease ends. If
		// an overwrite has detached the board's queue key from the lease, no delete event reports the departure.
		this.isOutdated = changes - revision !== this.leaseChanges;
		if (revision !== this.revision && !view.replay(this.prefix, this.revision, this)) {
			this.offSinceMs = Infinity;
			this.isOutdated = true;
		}
		this.revision = revision;
		this.leaseChanges = changes - revision;
		if (!this.isOutdated) return false;
		this.readQueue(view);
		this.readRecord(view.get(this.key));
		if (isOff(this.value?.state)) this.offSinceMs = Math.min(this.offSinceMs, nowMs);
		return true;
	}

	/**
	 * Handles one change of a key. This catches what `look` would miss in the current state alone: an output that was
	 * briefly on, or a board that was briefly in the job's queue.
	 */
	onEvent(key: Uint8Array, entry: Entry | undefined): void {
		const isRecord = compare(key, 0, key.length, this.key, 0, this.key.length) === 0;
		if (!isRecord && !this.isWaiterKey(key)) return;
		this.isOutdated = true;
		if (!isRecord && entry) this.queue.push(entry.createRevision);
		if (isRecord && !isOff(entry && recordOf(textOf(entry.value))?.state)) this.offSinceMs = Infinity;
	}

	private isWaiterKey(key: Uint8Array): boolean {
		const id = spelledLease(key);
		return id !== 0 && id <= this.leaseIdMax && isInQueueOf(this.name, key);
	}

	/**
	 * Reads the queue of boards for the job. The output pin's off time restarts if a board may have held the job without
	 * having enrolled, that is, promised to record each switch-on in the store. Call this method before `readRecord`,
	 * which overwrites `enrolled`, the queue position of the last enrolled board.
	 */
	private readQueue(view: View): void {
		const before = this.queue;
		this.queue = [];
		for (const kind of [EXCLUDING, SHARING])
			for (const waiter of waitersIn(view, this.name, kind)) this.queue.push(waiter.createRevision);
		this.queue.sort((a, b) => a - b);
		const enrolled = this.value?.enrolled ?? 0;
		const front = this.front || Infinity;
		if (before.some((position) => position > enrolled && position < front)) this.offSinceMs = Infinity;
	}

	private readRecord(entry: Entry | undefined): void {
		this.value = entry && recordOf(textOf(entry.value));
		this.modRevision = entry?.modRevision ?? 0;
		this.lease = leaseOf(this.value);
		// The pin's stored state names boards by the store revision at which they joined the job's queue. These revisions
		// must be older than the value itself, unless it was copied from another cluster. In that case ignore them, because
		// they could match boards that join the queue later.
		if (this.value && this.value.enrolled >= this.modRevision) this.value = { ...this.value, holder: 0, enrolled: 0 };
	}
}
