/**
 * One board's part in `Cluster.lead`. The boards that compete for a job form a queue of waiters. Each waiter is a key
 * that is attached to its board's lease, and the keys are ordered by create revision (core/client/keys.ts). A
 * board holds the job while both of these are true:
 *
 * 1. By the board's own clock, its lease is still alive (lease.ts).
 * 2. The board's view of the store has the board's key, and no older key of the queue.
 *
 * The view may be behind, but that is safe, because a new key can never get in front of an existing one. An older key
 * disappears in only two ways: its lease ends, in which case its board has already stopped by rule 1; or its board
 * deletes it after `onStop`.
 */
import { compare } from "../bytes";
import type { Call } from "../client/call";
import type { Client } from "../client/client";
import { EXCLUDING, isWaiter, SHARING, WAITER_BYTES } from "../client/keys";
import { endOf, keyOf, sortable } from "../client/recipes/names";
import { DELETE } from "../command";
import type { Limits } from "../limits";
import { DONE, KEY_NOT_FOUND, LEASE_NOT_FOUND } from "../reasons";
import { CALLBACK_START, CALLBACK_STOP } from "../text/thrown";
import { Chore, doubled } from "./chore";
import { checkRange, textOf } from "./data";
import { CLOSED, ClusterError, guarded } from "./errors";
import { LEASE_SECONDS, Lease, SECONDS_MAX, SECONDS_MIN } from "./lease";
import { type Output, Outputs } from "./output";
import type { Activity, Runtime } from "./runtime";
import type { Entry, View } from "./view";

/** After a failed `onStart`, the board stays out of the queue for a backoff that doubles with each further failure. */
const PAUSE_MS_MIN = 1000;
const PAUSE_MS_MAX = 60_000;

/** The options of `Cluster.lead`. */
export interface LeadOptions {
	/**
	 * The length of the lease, which is how long the other boards wait after the holder has died: 3 to 300, by default 5.
	 */
	readonly seconds?: number;
	/**
	 * With `true`, the other boards wait only for `seconds`. Otherwise they wait for at least 4.8 s, and so they do in a
	 * cluster below level 4. A shorter lease survives fewer faults of the network (docs/application.md).
	 */
	readonly exact?: boolean;
	/** What `balsa elect NAME` shows while this board holds the job. By default "board" and the board's id. */
	readonly label?: string;
	/** With `true`, the board keeps the job although `onStart` has thrown or rejected. The error is only reported. */
	readonly keepOnError?: boolean;
	/**
	 * Is called when this board gets the job. If it throws or its promise rejects, `onStop` runs and another board gets
	 * the job.
	 * @param token a fencing token, which is larger than that of every other board that has held the job before
	 */
	onStart(token: number): unknown;
	/**
	 * Is called when this board loses or gives up the job. Switch off here what `onStart` has switched on. If it returns
	 * a promise, a planned handover waits for that promise for up to `seconds`. A board that has lost its lease cannot
	 * make the others wait, and has only one second.
	 */
	onStop(): unknown;
}

/** This board's part in a job. */
export interface Leadership {
	/** The fencing token that `onStart` got, while this board holds the job. Otherwise 0. */
	readonly token: number;
	/**
	 * Stops competing for the job. If this board holds the job, `onStop` runs first, and then the next board starts
	 * without waiting for the lease to expire.
	 */
	close(): void;
}

/** A `Leadership` that can also drive pins. `Cluster.lead` returns it. */
export interface Job extends Leadership {
	/**
	 * Opens a pin that is on only while this board holds the job. A timer below the JavaScript engine switches it off
	 * before another board can get the job, even if the program hangs. In a planned handover, the pin stays on until
	 * `onStop` has settled.
	 * @param options with `activeLow`, the pin is low while it is on, and high otherwise
	 * @example
	 * const pump = cluster.lead("pump").output(4);
	 * pump.write(1); // The pin is high only while this board holds the job.
	 */
	output(pin: number, options?: { readonly activeLow?: boolean }): Output;
}

/**
 * Checks the arguments that `lead` and `share` have in common.
 * @returns the length of the lease in seconds
 */
export function checkCampaign(
	verb: string,
	name: Uint8Array,
	options: Partial<LeadOptions>,
	{ keyBytes }: Limits,
): number {
	if (name.length + WAITER_BYTES > keyBytes)
		throw new RangeError(`the name for ${verb} must have at most ${keyBytes - WAITER_BYTES} bytes`);
	if (options.onStart && !options.onStop)
		throw new TypeError(`${verb} needs the options onStart and onStop together, to switch off what it switches on`);
	const { seconds = LEASE_SECONDS } = options;
	checkRange(seconds, "seconds", SECONDS_MIN, SECONDS_MAX);
	return seconds;
}

export class Campaign extends Chore implements Activity, Job {
	token = 0;
	/** This board's key in the queue. Until the board has a lease, it is the name of the job. */
	key: Uint8Array;
	private readonly name: Uint8Array;
	private readonly options: Partial<LeadOptions>;
	private readonly lease: Lease;
	private readonly view: View;
	/** The id of the lease to which `key` is attached. */
	private keyLease = 0;
	/** The create revision of `key`, which is its queue position and the token. 0 while the key must still be written. */
	private position = 0;
	/** `View.changes` at the last `look`; 0 if the board must look again. */
	private lookedAt = 0;
	/** True if `look` has found that no older waiter is in the way. */
	private isFirst = false;
	private isClosed = false;
	/** True from `close` or a failed `onStart` until the key has left the queue. */
	private isLeaving = false;
	/** Until when the board waits for the promise of `onStop`; 0 while it does not. */
	private stopsByMs = 0;
	/** The backoff after the last `onStart`; 0 if that call succeeded. */
	private pauseMs = 0;
	/** Only a job with outputs pays for the field. */
	declare private outputs?: Outputs;

	constructor(runtime: Runtime, name: Uint8Array, seconds: number, options: Partial<LeadOptions>) {
		super(runtime);
		this.name = name;
		this.key = name;
		this.options = options;
		this.view = runtime.view(keyOf(name, `/${SHARING}0`), endOf(keyOf(name, `/${EXCLUDING}0`)));
		// Two campaigns with one name and one lease would have the same key.
		const isRival = (one: Activity, lease: Lease) =>
			one instanceof Campaign &&
			one.lease === lease &&
			compare(one.name, 0, one.name.length, name, 0, name.length) === 0;
		const isTaken = (lease: Lease) => runtime.activities.some((one) => isRival(one, lease));
		this.lease = Lease.hold(runtime, seconds, options.exact, isTaken);
	}

	get isOver(): boolean {
		return this.isClosed && !this.isStopping && !this.hasKey;
	}

	get isStopping(): boolean {
		return this.stopsByMs !== 0;
	}

	protected get subject(): string {
		return "lead";
	}

	protected override get details(): string {
		return `${this.subject}("${textOf(this.name)}")`;
	}

	/** The value of the key. */
	protected get label(): string {
		return this.options.label ?? this.runtime.side.label;
	}

	/** True if the key must be written again, because its label has changed. */
	protected get isOutdated(): boolean {
		return false;
	}

	/** The letter in the key that says whether this waiter excludes the others or shares with them. */
	protected get kind(): string {
		return EXCLUDING;
	}

	/** The total amount that older waiters may use while this board holds the job. */
	protected get room(): number {
		return 0;
	}

	/** @returns the amount that another waiter uses */
	protected amountOf(_waiter: Entry): number {
		return 1;
	}

	/** True if this board may have a key in the queue whose lease is not about to end. */
	private get hasKey(): boolean {
		return this.keyLease !== 0 && this.keyLease === this.lease.id && !this.lease.isEnding;
	}

	output(pin: number, options = {}): Output {
		const { activities, host } = this.runtime;
		if (this.isClosed && !this.outputs?.find(pin)) throw new ClusterError(CLOSED, "output");
		if (!this.outputs) {
			this.outputs = new Outputs(host.outputs);
			if (this.token !== 0) this.outputs.untilMs = this.lease.untilMs;
		}
		const owner = activities.find((one): one is Campaign => one instanceof Campaign && !!one.outputs?.find(pin));
		if (owner && owner !== this && !owner.isClosed)
			throw new Error(`pin ${pin} is an output of another job; close that job first, or choose another pin`);
		const output = this.outputs.open(pin, options);
		if (owner !== this) owner?.outputs?.forget(pin);
		return output;
	}

	close(): void {
		if (!this.isClosed) this.lease.release();
		this.isClosed = true;
		this.view.close?.();
		this.resign();
	}

	turn(nowMs: number): number {
		const { lease, view } = this;
		if (this.keyLease !== lease.id) this.leave();
		if (this.position > 0 && view.reach(this.position) && view.changes !== this.lookedAt) this.look();
		const isCurrent = this.position > 0 && view.reach(lease.revision);
		view.listen?.(this.lookedAt !== 0 && !this.isFirst);
		if (!this.isFirst || nowMs >= lease.untilMs || this.outputs?.extend(lease.untilMs) === false) {
			this.outputs?.cut();
			this.stop();
		}
		if (nowMs < this.stopsByMs) return this.stopsByMs;
		if (this.stopsByMs !== 0) this.endStop();
		if (this.isLeaving) return this.withdraw(nowMs);
		if (nowMs >= lease.untilMs) return Infinity;
		// After an outage the lease may have survived, and the key not.
		if (this.isFirst && this.token === 0 && isCurrent) this.start();
		const mustPut = !this.isLeaving && (this.position === 0 || this.isOutdated);
		return Math.min(mustPut ? this.attempt(nowMs) : Infinity, this.token === 0 ? Infinity : lease.untilMs);
	}

	private resign(): void {
		this.isLeaving = true;
		this.dueMs = 0;
		this.stop();
		this.runtime.host.wake();
	}

	/**
	 * Deletes the key, unless the end of the lease will do that. Unless the campaign is closed, it then joins the queue
	 * again after its backoff.
	 */
	private withdraw(nowMs: number): number {
		if (this.hasKey) return this.lease.isWanted ? this.attempt(nowMs) : Infinity;
		if (this.isClosed || this.isUnderWay) return Infinity;
		this.leave();
		this.isLeaving = false;
		this.dueMs = nowMs + this.pauseMs;
		return this.dueMs;
	}

	private leave(): void {
		this.position = 0;
		this.lookedAt = 0;
		this.isFirst = false;
	}

	/** Checks whether this board's key is the oldest in the queue, or the older waiters leave room for it. */
	private look(): void {
		const { view } = this;
		this.lookedAt = view.changes;
		const own = view.find(this.key);
		if (own?.createRevision !== this.position || own.lease !== this.keyLease) return this.leave();
		this.isFirst ||= this.usedAhead(EXCLUDING) + this.usedAhead(SHARING) <= this.room;
	}

	/** @returns the total amount of the older waiters of one kind */
	private usedAhead(kind: string): number {
		const { key, position, view } = this;
		let used = 0;
		for (const other of view.entries(keyOf(this.name, `/${kind}0`)))
			if (other.createRevision < position && other.key.length === key.length && isWaiter(other, view))
				used += this.amountOf(other);
		return used;
	}

	private start(): void {
		const { options, position, runtime } = this;
		this.token = position;
		this.lease.beginJob();
		if (this.outputs) {
			// The remembered levels apply only in the next turn, so that `onStart` and the watches can correct them first.
			this.outputs.untilMs = this.lease.untilMs;
			runtime.host.wake();
		}
		const onEnd = (hasSucceeded: boolean) => {
			if (this.token !== position || options.keepOnError) return;
			this.pauseMs = hasSucceeded ? 0 : doubled(this.pauseMs, PAUSE_MS_MIN, PAUSE_MS_MAX);
			if (!hasSucceeded) this.resign();
		};
		guarded(runtime, CALLBACK_START, "onStart", () => options.onStart?.(position), onEnd);
	}

	/** The work is in another function, because XS allocates the variables of a closure as soon as it enters their function. */
	private stop(): void {
		if (this.token !== 0) this.beginStop();
	}

	private beginStop(): void {
		const { options, runtime } = this;
		const byMs = runtime.nowMs + 1000 * this.lease.seconds;
		this.token = 0;
		this.stopsByMs = byMs;
		const onEnd = () => this.stopsByMs === byMs && this.endStop();
		guarded(runtime, CALLBACK_STOP, "onStop", () => options.onStop?.(), onEnd);
	}

	private endStop(): void {
		this.outputs?.cut();
		this.stopsByMs = 0;
		this.lease.endJob();
	}

	begin(client: Client, call: number): number {
		if (this.isLeaving) {
			const mayGo = this.hasKey && !this.isStopping;
			return mayGo ? client.delete(call, this.key, 0, this.key.length) : KEY_NOT_FOUND;
		}
		if (this.keyLease !== this.lease.id) this.leave();
		this.keyLease = this.lease.id;
		// Without a lease the key would stay forever.
		if (this.keyLease === 0) return LEASE_NOT_FOUND;
		const key = keyOf(this.name, `/${this.kind}${sortable(this.keyLease)}`);
		const label = keyOf(this.label, "");
		this.key = key;
		return client.put(call, key, 0, key.length, label, 0, label.length, this.keyLease);
	}

	/** An unknown outcome needs no care, because repeating the put keeps the key's create revision. */
	protected ended(reason: number, call: Call | null): void {
		if (call === null || (reason !== DONE && reason !== KEY_NOT_FOUND)) return;
		if (call.command === DELETE) this.keyLease = 0;
		else if (call.createRevision !== this.position && this.keyLease === this.lease.id) {
			this.leave();
			// A key that is older than its lease was somebody else's. Its create revision would overtake the holder.
			if (call.createRevision <= this.lease.grantRevision) this.isLeaving = true;
			else this.position = call.createRevision;
		}
	}
}
