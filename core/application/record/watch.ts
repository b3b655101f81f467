/** Follows an output's record and its job's queue, to know since when the output is certainly off (rules 4 to 6 of record.ts). */
import { compare } from "../../bytes";
import { EXCLUDING, isInQueueOf, SHARING, spelledLease } from "../../client/keys";
import { textOf } from "../data";
import { waitersIn } from "../job/waiters";
import { type Entry, type Listener, NO_STATE, type View } from "../view";
import { isOff, type RecordValue, recordOf } from "./value";

export class RecordWatch implements Listener {
	readonly key: Uint8Array;
	/** The name of the job and a slash. */
	readonly prefix: Uint8Array;
	/** The parsed record of the output; undefined if its key is missing, or has a value that is no record. */
	value: RecordValue | undefined = undefined;
	/** The modification revision of the record's key; 0 if the key is missing. */
	modRevision = 0;
	/** The queue positions of the job's waiters, the oldest first. */
	queue: number[] = [];
	/** Since when the output is certainly off, by this board's clock; Infinity if it may be on. */
	offSinceMs = Infinity;
	/** The store's revision at which the output's record and the job's queue were last checked. */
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

	/** The queue position of the job's holder; 0 if there is none. */
	get front(): number {
		return this.queue.length > 0 ? this.queue[0] : 0;
	}

	/** Catches up with the store. @returns true if the output's record or the job's queue may have changed */
	look(view: View, nowMs: number): boolean {
		const { changes, revision } = view;
		if (revision === NO_STATE) return false;
		this.leaseIdMax = view.leaseIdMax;
		// Read the job's queue again when leases change. A waiter leaves the queue when its lease ends. If an overwrite has
		// detached the waiter's key from the lease, no delete event reports the departure.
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
	 * Reads the queue of boards that wait for the job. Call it before `readRecord`, which overwrites `enrolled`.
	 * A board that has left the queue without enrolling (promising to keep the record) may have switched the output on.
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
		// Queue positions are store revisions, so a record can only name positions below its own revision. Any other record
		// was copied from another cluster. Ignore its positions, which could match future waiters for the job.
		if (this.value && this.value.enrolled >= this.modRevision) this.value = { ...this.value, holder: 0, enrolled: 0 };
	}
}
