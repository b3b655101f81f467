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
 *
 * A subclass may also run the job without these conditions, and then without a token (lone-campaign.ts).
 */
import { compare } from "../bytes";
import type { Call } from "../client/call";
import type { Client } from "../client/client";
import { EXCLUDING, isWaiter, SHARING, WAITER_BYTES } from "../client/keys";
import { keyOf, sortable } from "../client/recipes/names";
import { DELETE } from "../command";
import type { Limits } from "../limits";
import { DONE, KEY_NOT_FOUND, LEASE_NOT_FOUND } from "../reasons";
import { CALLBACK_START, CALLBACK_STOP } from "../text/thrown";
import { Chore, doubled } from "./chore";
import { checkRange, textOf } from "./data";
import { CLOSED, ClusterError, guarded } from "./errors";
import { EXACT_SECONDS_MIN, LEASE_SECONDS, Lease, SECONDS_MAX, SECONDS_MIN } from "./lease";
import { type Output, type OutputOptions, Outputs } from "./output";
import type { Activity, Runtime } from "./runtime";
import type { Entry, View } from "./view";

/** After a failed `onStart`, the board stays out of the queue for a backoff that doubles with each further failure. */
const PAUSE_MS_MIN = 1000;
const PAUSE_MS_MAX = 60_000;

/*
 * What the board does:
 *
 *   COMPETING ──▶ HOLDING ──▶ STOPPING ──▶ COMPETING      the board has lost its lease or its key
 *       │            │           │
 *       │            └──────▶ RESIGNING                   `close`, or `onStart` has failed
 *       │                        │
 *       └───────────────────▶ LEAVING ───▶ COMPETING      after a backoff, unless the campaign is closed
 */
const COMPETING = 0;
const HOLDING = 1;
/** The board waits for the promise of `onStop`, and keeps its place in the queue. */
const STOPPING = 2;
/** The board waits for the promise of `onStop`, and will then leave the queue. */
const RESIGNING = 3;
/** The board takes its key out of the queue. */
const LEAVING = 4;

/*
 * Where the board stands in the queue. Any older waiter of the other kind is in its way, and no older waiter can appear
 * later. So the board follows one kind at a time. A view of both kinds would also have every key of the program that
 * sorts between them, such as NAME/sample/1, and a client would have to download those.
 */
const BEHIND_OTHER_KIND = 0;
const BEHIND_OWN_KIND = 1;
const FIRST = 2;

/** The options of `Cluster.lead`. */
export interface LeadOptions {
	/**
	 * The length of the lease, which is how long the other boards wait after the holder has died: 3 to 300, by default 5.
	 * With `exact` it may also be 2.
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
	 * **Gives up the promise that only one board runs the job.** A board that has had no majority for this many
	 * milliseconds runs the job by itself, also after a boot, and its token is 0. Use it where on is the safe state, as for
	 * a sump pump.
	 */
	readonly allowManyHoldersAfterMs?: number;
	/**
	 * Is called when this board gets the job. If it throws or its promise rejects, `onStop` runs and another board gets
	 * the job.
	 * @param token a fencing token, which is larger than that of every other board that has held the job before. It is 0
	 * if the board runs the job without a majority
	 */
	onStart(token: number): unknown;
	/**
	 * Is called when this board loses or gives up the job. Switch off here what `onStart` has switched on. If it returns
	 * a promise, a planned handover waits for that promise for up to `seconds`. A board that has lost its lease cannot
	 * make the others wait, and has only one second.
	 */
	onStop(): unknown;
}

/** The type of each option, for `checkOptions`. `share` inherits most of these options, and so it does this table. */
export const LEAD_OPTIONS: Readonly<Record<keyof LeadOptions, string>> = Object.freeze({
	seconds: "number",
	exact: "boolean",
	label: "string",
	keepOnError: "boolean",
	allowManyHoldersAfterMs: "number",
	onStart: "function",
	onStop: "function",
});

/** This board's part in a job. */
export interface Leadership {
	/** The fencing token, while this board holds the job. Otherwise it is 0, also while the job runs without a majority. */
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
	 * @example
	 * const pump = cluster.lead("pump").output(4);
	 * pump.write(1); // The pin is high only while this board holds the job.
	 */
	output(pin: number, options?: OutputOptions): Output;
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
	if (seconds === EXACT_SECONDS_MIN && !options.exact)
		throw new RangeError("the option seconds must be a whole number from 3 to 300, or 2 together with exact: true");
	checkRange(seconds, "seconds", options.exact ? EXACT_SECONDS_MIN : SECONDS_MIN, SECONDS_MAX);
	return seconds;
}

/** How a job has failed since it last started well. */
export interface Failure {
	readonly count: number;
	/** What the program has thrown last. */
	readonly error: unknown;
	readonly atMs: number;
}

export class Campaign extends Chore implements Activity, Job {
	token = 0;
	/** This board's key in the queue. Until the board has a lease, it is the name of the job. */
	key: Uint8Array;
	/** When the job began to run on this board; 0 while it does not run. */
	startedMs = 0;
	/** Only a job that has failed pays for the field. */
	declare failure?: Failure | undefined;
	readonly name: Uint8Array;
	readonly options: Partial<LeadOptions>;
	protected readonly lease: Lease;
	private state = COMPETING;
	private place = BEHIND_OTHER_KIND;
	/** Shows the waiters of the kind that `place` names. */
	private view: View;
	/** The id of the lease to which `key` is attached. */
	private keyLease = 0;
	/** The create revision of `key`, which is its queue position and the token. 0 while the key must still be written. */
	protected position = 0;
	/** `View.changes` at the last `look`; 0 if the board must look again. */
	private lookedAt = 0;
	protected isClosed = false;
	/** Until when the board may run the job, as of the last turn; 0 if it may not. */
	private untilMs = 0;
	/** Until when the board waits for the promise of `onStop`; 0 while it does not. */
	private stopsByMs = 0;
	/** The backoff after the last failure; 0 if the job has started well since. */
	private pauseMs = 0;
	/** Only a job with outputs pays for the field. */
	declare private outputs?: Outputs;

	/** @param followSeconds as for `Lease.hold` */
	constructor(runtime: Runtime, name: Uint8Array, seconds: number, options: Partial<LeadOptions>, followSeconds = 0) {
		super(runtime);
		this.name = name;
		this.key = name;
		this.options = options;
		this.view = runtime.view(this.waitersPrefix);
		// Two campaigns with one name and one lease would have the same key.
		const isRival = (one: Activity, lease: Lease) =>
			one instanceof Campaign &&
			one.lease === lease &&
			compare(one.name, 0, one.name.length, name, 0, name.length) === 0;
		const isTaken = (lease: Lease) => runtime.activities.some((one) => isRival(one, lease));
		this.lease = Lease.hold(runtime, seconds, options.exact, isTaken, followSeconds);
	}

	get isOver(): boolean {
		return this.isClosed && !this.isStopping && !this.hasKey;
	}

	/** False once the program has called `close`. */
	get isOpen(): boolean {
		return !this.isClosed;
	}

	get isStopping(): boolean {
		return this.state === STOPPING || this.state === RESIGNING;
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

	/** True if the job may start although this board does not hold it by its lease and its place in the queue. */
	protected get needsNoToken(): boolean {
		return false;
	}

	/**
	 * Is asked once in each turn.
	 * @param isFirst true if the board's lease is alive, and no older waiter is in its way
	 * @param _hasToken true if the board holds the job by these conditions, or may start it now
	 * @returns until when the job may run; 0 if it must stop
	 */
	protected allowedUntilMs(_nowMs: number, isFirst: boolean, _hasToken: boolean): number {
		return isFirst ? this.lease.untilMs : 0;
	}

	/** @returns false while the board stops, leaves the queue, or backs off after a failure */
	protected isWilling(nowMs: number): boolean {
		return this.state === HOLDING || (this.state === COMPETING && (this.pauseMs === 0 || nowMs >= this.dueMs));
	}

	/** Begins the keys that the view shows. The id of a lease is short enough to begin with two zeros. */
	private get waitersPrefix(): Uint8Array {
		const otherKind = this.kind === SHARING ? EXCLUDING : SHARING;
		return keyOf(this.name, `/${this.place === BEHIND_OTHER_KIND ? otherKind : this.kind}00`);
	}

	/** True if this board may have a key in the queue whose lease is not about to end. */
	private get hasKey(): boolean {
		return this.keyLease !== 0 && this.keyLease === this.lease.id && !this.lease.isEnding;
	}

	output(pin: number, options = {}): Output {
		const { activities } = this.runtime;
		if (!this.isOpen && !this.outputs?.find(pin)) throw new ClusterError(CLOSED, "output");
		if (!this.outputs) {
			this.outputs = new Outputs(this.runtime);
			if (this.state === HOLDING) this.outputs.untilMs = this.untilMs;
		}
		const user = activities.find((one) => one !== this && one.usesPin?.(pin));
		if (user instanceof Campaign)
			throw new Error(`pin ${pin} is an output of another job; close that job first, or choose another pin`);
		if (user) throw new Error(`pin ${pin} is a fault contact; choose another pin`);
		const owner = activities.find((one): one is Campaign => one instanceof Campaign && !!one.outputs?.find(pin));
		const output = this.outputs.open(pin, options);
		if (owner !== this) owner?.outputs?.forget(pin);
		return output;
	}

	usesPin(pin: number): boolean {
		return this.isOpen && this.outputs?.find(pin) !== undefined;
	}

	close(): void {
		if (!this.isClosed) this.lease.release();
		this.isClosed = true;
		this.view.close?.();
		this.resign();
	}

	turn(nowMs: number): number {
		const { lease } = this;
		if (this.keyLease !== lease.id) this.forgetPlace();
		this.look();
		// After an outage the lease may have survived, and the key not.
		const isCurrent = this.position > 0 && this.view.reach(lease.revision);
		this.view.listen?.(this.lookedAt !== 0 && this.place !== FIRST);
		const isFirst = this.place === FIRST && nowMs < lease.untilMs;
		this.untilMs = this.allowedUntilMs(nowMs, isFirst, isFirst && (isCurrent || this.token > 0));
		if (nowMs >= this.untilMs || this.outputs?.extend(this.untilMs) === false) this.lose();
		if (nowMs < this.stopsByMs) return this.stopsByMs;
		if (this.stopsByMs !== 0) this.endStop();
		if (this.state === LEAVING) return this.withdraw(nowMs);
		const token = isFirst && (isCurrent || this.token > 0) ? this.position : 0;
		const mayStart = token > 0 || (this.needsNoToken && this.isWilling(nowMs));
		if (this.state === HOLDING) this.setToken(token);
		else if (this.state === COMPETING && nowMs < this.untilMs && mayStart) this.start(token, nowMs);
		const mustPut = nowMs < lease.untilMs && this.state <= HOLDING && (this.position === 0 || this.isOutdated);
		const dueMs = this.state === HOLDING ? Math.min(this.untilMs, this.outputs?.restedMs ?? Infinity) : Infinity;
		return Math.min(mustPut ? this.attempt(nowMs) : Infinity, dueMs);
	}

	/** The lease counts the job while it has a token, and while it stops. */
	private setToken(token: number): void {
		if (this.token === 0 && token > 0) this.lease.beginJob();
		if (this.token > 0 && token === 0) this.lease.endJob();
		this.token = token;
	}

	/** Notes a failure of the program. Unless the job has `keepOnError`, the board leaves the queue for a backoff. */
	protected fail(error: unknown): void {
		this.failure = { count: (this.failure?.count ?? 0) + 1, error, atMs: this.runtime.nowMs };
		if (this.options.keepOnError) return;
		this.pauseMs = doubled(this.pauseMs, PAUSE_MS_MIN, PAUSE_MS_MAX);
		this.resign();
	}

	protected succeed(): void {
		if (this.failure) this.failure = undefined;
		this.pauseMs = 0;
	}

	private lose(): void {
		this.outputs?.cut();
		if (this.state === HOLDING) this.stop(STOPPING);
	}

	private resign(): void {
		this.dueMs = 0;
		if (this.state === HOLDING) this.stop(RESIGNING);
		else this.state = this.isStopping ? RESIGNING : LEAVING;
		this.runtime.host.wake();
	}

	/**
	 * Deletes the key, unless the end of the lease will do that. Unless the campaign is closed, it then joins the queue
	 * again after its backoff.
	 */
	private withdraw(nowMs: number): number {
		// A job that needs no majority must not wait for one here.
		const skipsKey = this.needsNoToken && !this.isClosed && !this.lease.isAlive;
		if (this.hasKey && !skipsKey) return this.lease.isWanted ? this.attempt(nowMs) : Infinity;
		if (this.isClosed || this.isUnderWay) return Infinity;
		this.forgetPlace();
		this.state = COMPETING;
		this.dueMs = nowMs + this.pauseMs;
		return this.dueMs;
	}

	private forgetPlace(): void {
		this.position = 0;
		this.follow(BEHIND_OTHER_KIND);
	}

	private follow(place: typeof BEHIND_OTHER_KIND | typeof BEHIND_OWN_KIND): void {
		const isSameView = place === this.place;
		this.place = place;
		this.lookedAt = 0;
		if (isSameView || this.isClosed) return;
		this.view.close?.();
		this.view = this.runtime.view(this.waitersPrefix);
	}

	/** Moves up in the queue as far as the view allows, and checks that this board's key is still there. */
	private look(): void {
		const { position, view } = this;
		if (position === 0 || !view.reach(position) || view.changes === this.lookedAt) return;
		this.lookedAt = view.changes;
		if (this.place === BEHIND_OTHER_KIND) {
			if (this.usedAhead() > 0) return;
			this.follow(BEHIND_OWN_KIND);
			return this.look();
		}
		const own = view.find(this.key);
		if (own?.createRevision !== position || own.lease !== this.keyLease) return this.forgetPlace();
		if (this.place !== FIRST && this.usedAhead() <= this.room) this.place = FIRST;
	}

	/** @returns the total amount of the older waiters in the view */
	private usedAhead(): number {
		const { key, position, view } = this;
		let used = 0;
		for (const other of view.entries(this.waitersPrefix))
			if (other.createRevision < position && other.key.length === key.length && isWaiter(other, view))
				used += this.amountOf(other);
		return used;
	}

	private start(token: number, nowMs: number): void {
		this.state = HOLDING;
		this.startedMs = Math.max(1, nowMs);
		this.setToken(token);
		if (this.outputs) {
			// The remembered levels apply only in the next turn, so that `onStart` and the watches can correct them first.
			this.outputs.begin(this.untilMs, token > 0);
			this.runtime.host.wake();
		}
		this.announce(token);
	}

	/** Calls `onStart`. Its outcome counts unless the job has stopped, or has got another token, in the meantime. */
	protected announce(token: number): void {
		const onEnd = (hasSucceeded: boolean, error?: unknown) => {
			if (this.state !== HOLDING || (this.token !== token && this.token > 0 && token > 0)) return;
			if (hasSucceeded) this.succeed();
			else this.fail(error);
		};
		guarded(this.runtime, CALLBACK_START, "onStart", () => this.options.onStart?.(token), onEnd);
	}

	private stop(state: typeof STOPPING | typeof RESIGNING): void {
		const { options, runtime } = this;
		const byMs = runtime.nowMs + 1000 * this.lease.seconds;
		this.state = state;
		if (this.token === 0) this.lease.beginJob();
		this.token = this.startedMs = 0;
		this.stopsByMs = byMs;
		const onEnd = () => this.stopsByMs === byMs && this.endStop();
		guarded(runtime, CALLBACK_STOP, "onStop", () => options.onStop?.(), onEnd);
	}

	private endStop(): void {
		this.outputs?.cut();
		this.state = this.state === RESIGNING ? LEAVING : COMPETING;
		this.stopsByMs = 0;
		this.lease.endJob();
	}

	begin(client: Client, call: number): number {
		if (this.state === LEAVING && this.hasKey) return client.delete(call, this.key, 0, this.key.length);
		if (this.state === LEAVING || this.state === RESIGNING) return KEY_NOT_FOUND;
		if (this.keyLease !== this.lease.id) this.forgetPlace();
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
			this.forgetPlace();
			// A key that is older than its lease was somebody else's. Its create revision would overtake the holder.
			// A board that still holds the job stops first, and then gets the same answer again.
			if (call.createRevision > this.lease.grantRevision) this.position = call.createRevision;
			else if (this.state === COMPETING) this.state = LEAVING;
		}
	}
}
