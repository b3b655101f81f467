/**
 * A board's entry in the queue of boards that want to run a job. Each board has a key that is attached to its lease,
 * and the keys are ordered by create revision (core/client/keys.ts). A `Place` writes this board's key, watches the
 * keys ahead of it, and deletes its key again. Whether the job runs is decided in campaign.ts.
 */
import { compare } from "../../core/bytes.ts";
import type { Call } from "../../core/client/call.ts";
import type { Client } from "../../core/client/client.ts";
import { EXCLUDING, leaseIdBound, SHARING, waiterKey, waiterRange } from "../../core/client/keys.ts";
import { keyOf } from "../../core/client/recipes/names.ts";
import { DELETE } from "../../core/command.ts";
import { DONE, KEY_NOT_FOUND, LEASE_NOT_FOUND } from "../../core/reasons.ts";
import { type Entry, NO_STATE, type View } from "../access/view.ts";
import { drains } from "../member/roster.ts";
import { BackgroundRequest } from "../runtime/background-request.ts";
import { textOf } from "../runtime/data.ts";
import type { Activity, Runtime } from "../runtime/runtime.ts";
import { Drain } from "./drain.ts";
import { GRACE_MS, Lease } from "./lease.ts";
import { etcdWaiterAhead, isSimulated, waitersIn } from "./waiters.ts";

/*
 * The states of a board's entry in a job's queue. Its key stays while the job runs, and until `onStop` has ended:
 *
 *   WAITING ── hold ──▶ HELD ── release ──▶ WAITING
 *      │                 │ leave
 *      │ leave        RESIGNED
 *      │                 │ release
 *      └────────────▶ LEAVING ── withdraw ──▶ WAITING      unless `close` was called
 */
const WAITING = 0;
const HELD = 1;
const RESIGNED = 2;
const LEAVING = 3;

/*
 * Where the board stands in the queue. There are two kinds of waiters: exclusive ones and sharing ones. Any older
 * waiter of the other kind blocks this board, and no older waiter can appear later. So the board watches one kind at a
 * time. A view of both kinds would also have every key of the program that sorts between them, such as NAME/sample/1,
 * and a client would have to download those keys. The clients of etcd are a third kind, which blocks both others.
 */
const BEHIND_ETCD = 0;
const BEHIND_OTHER_KIND = 1;
const BEHIND_OWN_KIND = 2;
const FIRST = 3;

interface PlaceOptions {
	readonly label?: string;
	readonly seconds?: number;
	/** Extra seconds for which the cluster keeps the lease, so that the job's equipment can ramp down. */
	readonly followSeconds?: number;
}

/** What a process with simulated pins adds to each job that drives them (host/cli/node/simulated-jobs.ts). */
export interface Simulation {
	/** True while the job belongs to real boards. */
	readonly standsBack: boolean;
	/** True while the key in the queue lacks the mark. */
	readonly isOutdated: boolean;
	/** @returns the label with the mark that `isSimulated` finds */
	mark(label: string): string;
}

/** The queue entry of a board that wants the job exclusively. A subclass can describe a board that shares the job. */
export class Place extends BackgroundRequest {
	readonly name: Uint8Array;
	readonly lease: Lease;
	/** This board's key in the job's queue. Until the board has a lease, the field holds the job's name instead. */
	key: Uint8Array;
	/**
	 * The create revision of this board's key in the job's queue, which is both its queue position and the fencing token.
	 * 0 while the key must still be written.
	 */
	position = 0;
	isClosed = false;
	/** For how long the job may run on after the board has ceased to rely on its lease. */
	graceMs = 0;
	// Each turn reads these three. They exist from the start, because XS is slow to look up a missing property.
	/** True while the board leaves the job to others, although it is fit. */
	standsBack = false;
	simulation: Simulation | undefined = undefined;
	/** It exists only while the board drains. */
	private drain: Drain | undefined = undefined;
	private readonly options: PlaceOptions;
	private state = WAITING;
	private rank = BEHIND_ETCD;
	/**
	 * A view of the part of the job's queue that this board now watches: either the boards that want the job exclusively
	 * or those that would share it.
	 */
	private view: View;
	/** The id of the lease to which this board's key in the job's queue is attached. */
	private keyLease = 0;
	/** The store view's change counter when the job's queue was last checked; 0 forces another check. */
	private lookedAt = 0;

	constructor(runtime: Runtime, name: Uint8Array, seconds: number, options: PlaceOptions) {
		super(runtime);
		this.name = name;
		this.key = name;
		this.options = options;
		this.view = runtime.view(name);
		// Two entries in the same job's queue must not share a lease, because they would have the same key.
		const isRival = ({ place }: Activity & { place?: Place }, lease: Lease) =>
			place?.lease === lease && compare(place.name, 0, place.name.length, name, 0, name.length) === 0;
		const isTaken = (lease: Lease) => runtime.activities.some((one) => isRival(one, lease));
		this.lease = Lease.hold(runtime, seconds, isTaken, options.followSeconds);
		this.lease.isExact = true;
	}

	protected get subject(): string {
		return "lead";
	}

	override get details(): string {
		return `${this.subject}("${textOf(this.name)}")`;
	}

	/** The value that is stored under this board's key in the queue. */
	protected get label(): string {
		return this.options.label ?? this.runtime.side.label;
	}

	/** True if this board's key in the job's queue must be written again, because its value (`label`) has changed. */
	protected get isOutdated(): boolean {
		return false;
	}

	/** The letter in this board's queue key that says whether it wants the job exclusively or would share it. */
	protected get kind(): string {
		return EXCLUDING;
	}

	/**
	 * This board may run a shared job once the boards ahead of it in the job's queue together use at most this much of
	 * the job's capacity; 0 for an exclusive job.
	 */
	protected get room(): number {
		return 0;
	}

	/** @returns how much of a shared job's capacity another board in the job's queue asks for */
	protected amountOf(_waiter: Entry): number {
		return 1;
	}

	/** Until when this board's lease guarantees that it is first in the job's queue; 0 while a board ahead blocks it. */
	get firstUntilMs(): number {
		return this.rank === FIRST && this.lease.untilMs > 0 ? this.lease.untilMs + this.graceMs : 0;
	}

	/** Lets the job use most of the lease's margin. That is safe only if it has nothing to stop but outputs. */
	allowGrace(): void {
		this.graceMs = this.lease.graceMs = GRACE_MS;
	}

	/** True while it holds its lease for a job with only outputs and the default length. */
	get isHasty(): boolean {
		return this.graceMs > 0 && this.options.seconds === undefined && !this.isClosed;
	}

	/**
	 * True if this board's view of the job's queue has reached the revision of the lease's last renewal. An older view
	 * could still show this board's key after that key has been deleted.
	 */
	get isCurrent(): boolean {
		return this.position > 0 && this.view.reach(this.lease.revision);
	}

	/** True if the store may hold this board's key in the job's queue, and its lease is not about to be revoked. */
	get hasKey(): boolean {
		return this.keyLease !== 0 && this.keyLease === this.lease.id && !this.lease.isEnding;
	}

	get isWaiting(): boolean {
		return this.state === WAITING;
	}

	get isHeld(): boolean {
		return this.state === HELD;
	}

	get hasResigned(): boolean {
		return this.state >= RESIGNED;
	}

	/**
	 * True if another board in the queue would do the whole job in this board's place. It is undefined for a share, and
	 * while this board cannot tell.
	 */
	get hasStandby(): boolean | undefined {
		const view = this.runtime.view(this.name);
		if (this.kind !== EXCLUDING || !this.runtime.calls.link.hasLeader || view.revision === NO_STATE) return undefined;
		for (const waiter of waitersIn(view, this.name, EXCLUDING))
			if (waiter.lease !== this.lease.id && (this.simulation || !isSimulated(waiter))) return true;
		return false;
	}

	get isLeaving(): boolean {
		return this.state === LEAVING;
	}

	/** Marks the job as running here, so that this board stays in the job's queue until `release`, even after `leave`. */
	hold(): void {
		this.state = HELD;
	}

	release(): void {
		this.state = this.state === RESIGNED ? LEAVING : WAITING;
	}

	/** Leaves the queue, but not before the job has stopped on this board. */
	leave(): void {
		this.dueMs = 0;
		this.state = this.state === HELD || this.state === RESIGNED ? RESIGNED : LEAVING;
	}

	/** Releases the lease, and closes the view of the job's queue. After this, `withdraw` does not rejoin the queue. */
	close(): void {
		if (!this.isClosed) this.lease.release();
		this.isClosed = true;
		this.view.close?.();
	}

	/**
	 * Checks whether this board is now first in the job's queue, or has dropped out of it. Call it first in each turn.
	 */
	look(): void {
		if (this.keyLease !== this.lease.id) this.forget();
		this.moveUp();
		// A client caches the job's queue, and the cache advances on request. Ask for the last lease renewal's revision.
		if (this.position > 0) this.view.reach(this.lease.revision);
		this.view.listen?.(this.lookedAt !== 0 && this.rank !== FIRST);
		const isDraining = drains(this.runtime.host);
		if (isDraining || this.drain || this.simulation) this.considerOthers(isDraining);
	}

	/** A share stays during a drain, because it drives this board's own load, which no other board can take over. */
	private considerOthers(isDraining: boolean): void {
		this.drain = isDraining && this.kind === EXCLUDING ? (this.drain ?? new Drain(this.runtime)) : undefined;
		this.standsBack = this.drain?.standsBack(this) || this.simulation?.standsBack === true;
	}

	/**
	 * Joins the queue of boards that want the job by writing this board's key, or rewrites the key if it is outdated.
	 * @returns the time by which the next turn must come, or Infinity
	 */
	write(nowMs: number): number {
		const isDue = this.position === 0 || this.isOutdated || this.simulation?.isOutdated;
		if (isDue && nowMs < this.lease.untilMs && this.state <= HELD) return this.attempt(nowMs);
		return this.drain?.looksMs ?? Infinity;
	}

	/**
	 * Deletes this board's key from the job's queue, unless the end of the lease will delete it. Unless `close` was
	 * called, the board then joins the queue again.
	 * @param needsNoMajority true if the board must wait for the job again even if no majority can delete its key
	 * @returns the time by which the next turn must come, or Infinity
	 */
	withdraw(nowMs: number, needsNoMajority: boolean): number {
		const skipsKey = needsNoMajority && !this.isClosed && !this.lease.isAlive;
		if (this.hasKey && !skipsKey) return this.lease.isWanted ? this.attempt(nowMs) : Infinity;
		if (this.isClosed || this.isUnderWay) return Infinity;
		this.forget();
		this.state = WAITING;
		this.dueMs = nowMs;
		return this.dueMs;
	}

	/** As `withdraw`, but the board does not join the queue again. */
	stayOut(nowMs: number): number {
		return this.hasKey ? this.attempt(nowMs) : (this.drain?.looksMs ?? Infinity);
	}

	private get followedKind(): string {
		const otherKind = this.kind === SHARING ? EXCLUDING : SHARING;
		return this.rank === BEHIND_OTHER_KIND ? otherKind : this.kind;
	}

	private forget(): void {
		this.position = 0;
		this.lookedAt = 0;
		this.rank = BEHIND_ETCD;
	}

	private follow(rank: number): void {
		this.rank = rank;
		this.lookedAt = 0;
		// A member's view has all keys.
		if (this.isClosed || this.runtime.side.isMember) return;
		this.view.close?.();
		const range =
			rank === BEHIND_ETCD
				? [keyOf(this.name, "/1"), keyOf(this.name, "/g")]
				: waiterRange(this.name, this.followedKind, leaseIdBound(this.keyLease));
		this.view = this.runtime.view(range[0], range[1]);
		if (rank === BEHIND_ETCD) this.view.keepEtcdKeys?.(this.name);
	}

	/** Checks whether boards ahead in the job's queue still block this board, and that its own key is still there. */
	private moveUp(): void {
		const { position, view } = this;
		if (position === 0 || !view.reach(position) || view.changes === this.lookedAt) return;
		this.lookedAt = view.changes;
		if (this.rank < BEHIND_OWN_KIND) {
			if (this.rank === BEHIND_ETCD ? etcdWaiterAhead(view, this.name, position) : this.usedAhead() > 0) return;
			this.follow(this.rank + 1);
			return this.moveUp();
		}
		const own = view.find(this.key);
		if (own?.createRevision !== position || own.lease !== this.keyLease) return this.forget();
		if (this.rank !== FIRST && this.usedAhead() <= this.room) this.rank = FIRST;
	}

	/**
	 * @returns how much of the job's capacity the boards ahead of this one use, in the watched part of the job's queue;
	 * Infinity if the local copy of that part is incomplete, as shown by this board's key missing from it
	 */
	private usedAhead(): number {
		let used = 0;
		let isComplete = this.rank === BEHIND_OTHER_KIND;
		for (const waiter of waitersIn(this.view, this.name, this.followedKind)) {
			if (waiter.createRevision < this.position) used += this.amountOf(waiter);
			if (waiter.createRevision === this.position) isComplete = true;
		}
		return isComplete ? used : Infinity;
	}

	begin(client: Client, call: number): number {
		if (this.state === LEAVING && this.hasKey) return client.delete(call, this.key, 0, this.key.length);
		if (this.state === LEAVING || this.state === RESIGNED) return KEY_NOT_FOUND;
		if (this.keyLease !== this.lease.id) this.forget();
		this.keyLease = this.lease.id;
		// Write nothing without a lease, because the key would then stay forever.
		if (this.keyLease === 0) return LEASE_NOT_FOUND;
		const key = waiterKey(this.name, this.kind, this.keyLease);
		this.key = key;
		const label = keyOf(this.simulation?.mark(this.label) ?? this.label, "");
		return client.put(call, key, 0, key.length, label, 0, label.length, this.keyLease);
	}

	/**
	 * Handles the result of a put or delete of this board's key in the job's queue. A put with an unknown outcome is
	 * simply repeated, which keeps the key's create revision and so its queue position.
	 */
	protected ended(reason: number, call: Call | null): void {
		if (call === null || (reason !== DONE && reason !== KEY_NOT_FOUND)) return;
		if (call.command === DELETE) this.keyLease = 0;
		else if (call.createRevision !== this.position && this.keyLease === this.lease.id) {
			this.position = 0;
			this.follow(BEHIND_ETCD);
			// A key that is older than its lease was left by another writer. Its queue position could be ahead of the job's
			// holder, so this board leaves the queue instead. If this board runs the job, it stops the job first.
			if (call.createRevision > this.lease.grantRevision) this.position = call.createRevision;
			else if (this.state === WAITING) this.state = LEAVING;
		}
	}
}
