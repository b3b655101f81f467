/**
 * One board's part in `Cluster.lead`. It has a key in the line of core/client/recipes/line.ts, and leads while all of this holds:
 *
 * 1. Its own clock says that its lease is alive (lease.ts).
 * 2. Its own store has its key, and no older key of the line.
 *
 * The store may be behind, and still proves enough: no key can get in front of one that exists. An older key goes only
 * with its lease, and its board has stopped before that by rule 1; or its board deletes it after `onStop`.
 */
import { compare } from "../bytes";
import type { Call } from "../client/call";
import type { Client } from "../client/client";
import { EXCLUDING, isPlace, PLACE_BYTES } from "../client/recipes/line";
import { keyOf, sortable } from "../client/recipes/names";
import { DELETE } from "../command";
import type { Limits } from "../limits";
import { DONE, KEY_NOT_FOUND, LEASE_NOT_FOUND } from "../reasons";
import { NO_LEASE } from "../store/leases";
import type { Store } from "../store/store";
import { CALLBACK_START, CALLBACK_STOP } from "../text/thrown";
import { Chore } from "./chore";
import { rangeOf } from "./copy";
import { checkRange } from "./data";
import { guarded } from "./errors";
import { LEASE_SECONDS, Lease, SECONDS_MAX, SECONDS_MIN } from "./lease";
import type { Activity, Runtime } from "./runtime";

/** After a failed `onStart` the board stays out of the line for a pause, which each further failure doubles. */
const PAUSE_MS_MIN = 1000;
const PAUSE_MS_MAX = 60_000;

export interface LeadOptions {
	/** How long the others wait after the leading board has died: 3 to 300, by default 5. */
	readonly seconds?: number;
	/** What `balsa elect NAME` shows while this board leads. By default "board" and the id of its node. */
	readonly label?: string;
	/**
	 * This board leads from now on. If this throws, or its promise rejects, `onStop` runs and another board gets the job.
	 * @param token is larger than that of every other board that has led before
	 */
	onStart(token: number): unknown;
	/**
	 * This board no longer leads. Switch off what `onStart` has switched on. A planned handover waits up to `seconds` for a
	 * promise, but a board that has lost its lease has only one second.
	 */
	onStop(): unknown;
}

/** What `Cluster.lead` returns. */
export interface Leadership {
	/** The token of `onStart` while this board leads, else 0. */
	readonly token: number;
	/** Ends the campaign. If this board leads, `onStop` runs first, and the next board starts at once. */
	close(): void;
}

/** Checks what `lead` and `share` have in common. @returns the seconds of the lease */
export function checkCampaign(verb: string, name: Uint8Array, options: LeadOptions, { keyBytes }: Limits): number {
	if (name.length + PLACE_BYTES > keyBytes)
		throw new RangeError(`the name for ${verb} must have at most ${keyBytes - PLACE_BYTES} bytes`);
	if (!options.onStart || !options.onStop) throw new TypeError(`${verb} needs the options onStart and onStop`);
	const { seconds = LEASE_SECONDS } = options;
	checkRange(seconds, "seconds", SECONDS_MIN, SECONDS_MAX);
	return seconds;
}

export class Campaign extends Chore implements Activity, Leadership {
	token = 0;
	/** The key in the line; before the first lease, the name. */
	key: Uint8Array;
	private readonly name: Uint8Array;
	private readonly options: LeadOptions;
	private readonly lease: Lease;
	/** The lease of `key`, and its create revision; 0 while the key must be put. */
	private keyLease = 0;
	private place = 0;
	/** The revision at which the store was asked last, and its answer. */
	private lookedAt = 0;
	private isFirst = false;
	private isClosed = false;
	/** True until the key is out of the line, after `close` or a failed `onStart`. */
	private isLeaving = false;
	/** Until when the board waits for the promise of `onStop`; 0 while it does not. */
	private stopsByMs = 0;
	/** The pause after the last failed `onStart`; 0 if that has succeeded. */
	private pauseMs = 0;

	constructor(runtime: Runtime, name: Uint8Array, seconds: number, options: LeadOptions) {
		super(runtime);
		this.name = name;
		this.key = name;
		this.options = options;
		// Two campaigns with one name and one lease would have the same key.
		const isRival = (one: Activity, lease: Lease) =>
			one instanceof Campaign &&
			one.lease === lease &&
			compare(one.name, 0, one.name.length, name, 0, name.length) === 0;
		this.lease = Lease.hold(runtime, seconds, (lease) => runtime.activities.some((one) => isRival(one, lease)));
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

	/** The kind of its place in the line. */
	protected get kind(): string {
		return EXCLUDING;
	}

	/** How much the older places may take together while this board leads. */
	protected get room(): number {
		return 0;
	}

	/** @returns how much the place takes that the store's view has found */
	protected amountOf(_store: Store): number {
		return 1;
	}

	/** True if a key may be in the line that does not end with its lease. */
	private get hasKey(): boolean {
		return this.keyLease !== 0 && this.keyLease === this.lease.id && !this.lease.isEnding;
	}

	close(): void {
		if (!this.isClosed) this.lease.holders--;
		this.isClosed = true;
		this.resign();
	}

	turn(nowMs: number, store: Store | null): number {
		const { lease } = this;
		if (this.keyLease !== lease.id) this.leave();
		if (store !== null && this.place > 0 && store.revision >= this.place && store.revision !== this.lookedAt)
			this.look(store);
		if (!this.isFirst || nowMs >= lease.untilMs) this.stop();
		if (nowMs < this.stopsByMs) return this.stopsByMs;
		if (this.stopsByMs !== 0) this.endStop();
		if (this.isLeaving) return this.withdraw(nowMs, store);
		if (nowMs >= lease.untilMs) return Infinity;
		// After an outage the lease may have survived, and the key not.
		if (this.isFirst && this.token === 0 && store !== null && store.revision >= lease.revision) this.start();
		if (this.token !== 0) return lease.untilMs;
		return this.place === 0 && !this.isLeaving ? this.attempt(nowMs, store) : Infinity;
	}

	private resign(): void {
		this.isLeaving = true;
		this.dueMs = 0;
		this.stop();
		this.runtime.host.wake();
	}

	/** Deletes the key, unless the end of the lease will. Then a campaign that is not closed stands again after its pause. */
	private withdraw(nowMs: number, store: Store | null): number {
		const { lease } = this;
		if (this.hasKey) return lease.holders > 0 || lease.jobs > 0 ? this.attempt(nowMs, store) : Infinity;
		if (this.isClosed || this.isUnderWay) return Infinity;
		this.leave();
		this.isLeaving = false;
		this.dueMs = nowMs + this.pauseMs;
		return this.dueMs;
	}

	private leave(): void {
		this.place = 0;
		this.lookedAt = 0;
		this.isFirst = false;
	}

	/** Looks whether the own key is the oldest of the line, or the older ones leave room for it. */
	private look(store: Store): void {
		const { keys, revision, view } = store;
		const { key, name, place } = this;
		this.lookedAt = revision;
		const { found } = view;
		const isOwn = view.get(key, 0, key.length, 0) && found.createRevision === place && found.lease === this.keyLease;
		if (!isOwn) return this.leave();
		if (this.isFirst) return;
		let { room } = this;
		for (view.seek(rangeOf(keyOf(name, "/")), 0, NO_LEASE); view.next(); ) {
			if (found.keyLength !== key.length || found.createRevision >= place) continue;
			// Its name decides. Somebody may have overwritten it without its lease, and its board then puts it again.
			if (isPlace(keys.bytes.subarray(found.keyOffset, found.keyOffset + key.length))) room -= this.amountOf(store);
			if (room < 0) return;
		}
		this.isFirst = true;
	}

	private start(): void {
		const { options, place, runtime } = this;
		this.token = place;
		this.lease.jobs++;
		const onEnd = (hasSucceeded: boolean) => {
			if (this.token !== place) return;
			this.pauseMs = hasSucceeded ? 0 : Math.min(Math.max(2 * this.pauseMs, PAUSE_MS_MIN), PAUSE_MS_MAX);
			if (!hasSucceeded) this.resign();
		};
		guarded(runtime, CALLBACK_START, "onStart", () => options.onStart(place), onEnd);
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
		guarded(runtime, CALLBACK_STOP, "onStop", () => options.onStop(), onEnd);
	}

	private endStop(): void {
		this.stopsByMs = 0;
		this.lease.jobs--;
		this.runtime.host.wake();
	}

	begin(client: Client, call: number): number {
		if (this.isLeaving) {
			const mayGo = this.hasKey && !this.isStopping;
			return mayGo ? client.delete(call, this.key, 0, this.key.length) : KEY_NOT_FOUND;
		}
		this.keyLease = this.lease.id;
		// Without a lease the key would stay forever.
		if (this.keyLease === 0) return LEASE_NOT_FOUND;
		const key = keyOf(this.name, `/${this.kind}${sortable(this.keyLease)}`);
		const label = keyOf(this.options.label ?? `board ${this.runtime.host.node?.frame.id}`, "");
		this.key = key;
		return client.put(call, key, 0, key.length, label, 0, label.length, this.keyLease);
	}

	/** If the outcome is unknown, the same put again keeps the create revision. */
	protected ended(reason: number, call: Call | null): void {
		if (call === null || (reason !== DONE && reason !== KEY_NOT_FOUND)) return;
		if (call.command === DELETE) this.keyLease = 0;
		else this.place = call.createRevision;
	}
}
