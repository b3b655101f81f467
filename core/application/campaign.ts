/**
 * One board's part in `Cluster.lead`. It has a key in the line of core/client/recipes/line.ts, and leads while all of this holds:
 *
 * 1. Its own clock says that its lease is alive (lease.ts).
 * 2. Its own store has its key, and no older key of the line.
 *
 * The store may be behind, and still proves enough: no key can get in front of one that exists. An older key goes only
 * with its lease, and its board has stopped before that by rule 1.
 */
import type { Call } from "../client/call";
import type { Client } from "../client/client";
import { EXCLUDING, isPlace } from "../client/recipes/line";
import { keyOf, SORTABLE_BYTES, sortable } from "../client/recipes/names";
import { TIMEOUT_MS } from "../client/timing";
import { DONE, LEASE_NOT_FOUND } from "../reasons";
import { NO_LEASE } from "../store/leases";
import type { Store } from "../store/store";
import { CALLBACK_START, CALLBACK_STOP } from "../text/thrown";
import { rangeOf } from "./copy";
import { guarded } from "./errors";
import { Chore, Lease } from "./lease";
import type { Activity, Runtime } from "./runtime";

/** Bytes that a key of the line has after its name: a slash, its kind, and the id of its lease. */
export const PLACE_BYTES = 2 + SORTABLE_BYTES;

export interface LeadOptions {
	/** How long the others wait after the leading board has died: 3 to 300, by default 5. */
	readonly seconds?: number;
	/** What `balsa elect NAME` shows while this board leads. By default "board" and the id of its node. */
	readonly label?: string;
	/** This board leads from now on. @param token is larger than that of every other board that has led before */
	onStart(token: number): unknown;
	/** This board no longer leads. Switch off what `onStart` has switched on, before you return. */
	onStop(): unknown;
}

/** What `Cluster.lead` returns. */
export interface Leadership {
	/** The token of `onStart` while this board leads, else 0. */
	readonly token: number;
	/** Ends the campaign. If this board leads, `onStop` runs first, and the next board starts at once. */
	close(): void;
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

	constructor(runtime: Runtime, name: Uint8Array, seconds: number, options: LeadOptions) {
		super(runtime, "lead");
		this.name = name;
		this.key = name;
		this.options = options;
		this.lease = new Lease(runtime, "lead", seconds);
	}

	get isOver(): boolean {
		return this.lease.isOver;
	}

	close(): void {
		this.isClosed = true;
		this.stop();
		this.lease.close();
	}

	turn(nowMs: number, store: Store | null): number {
		const { lease } = this;
		if (this.isClosed) return lease.turn(nowMs, store);
		if (this.keyLease !== lease.id) this.leave();
		if (store !== null && this.place > 0 && store.revision >= this.place && store.revision !== this.lookedAt)
			this.look(store);
		if (!this.isFirst || nowMs >= lease.untilMs) this.stop();
		// After an outage the lease may have survived, and the key not.
		else if (this.token === 0 && store !== null && store.revision >= lease.revision) this.start();
		const dueMs = lease.turn(nowMs, store);
		if (this.token !== 0) return Math.min(dueMs, lease.untilMs);
		const needsKey = this.place === 0 && nowMs < lease.untilMs && !this.isClosed;
		return needsKey ? Math.min(dueMs, this.attempt(nowMs, store, TIMEOUT_MS)) : dueMs;
	}

	private leave(): void {
		this.place = 0;
		this.lookedAt = 0;
		this.isFirst = false;
	}

	/** Looks whether the own key is the oldest of the line. */
	private look({ keys, revision, view }: Store): void {
		const { key, name, place } = this;
		this.lookedAt = revision;
		const { found } = view;
		const isOwn = view.get(key, 0, key.length, 0) && found.createRevision === place && found.lease === this.keyLease;
		if (!isOwn) return this.leave();
		if (this.isFirst) return;
		for (view.seek(rangeOf(keyOf(name, "/")), 0, NO_LEASE); view.next(); ) {
			if (found.keyLength !== key.length || found.createRevision >= place) continue;
			// Its name decides. Somebody may have overwritten it without its lease, and its board then puts it again.
			if (isPlace(keys.bytes.subarray(found.keyOffset, found.keyOffset + key.length))) return;
		}
		this.isFirst = true;
	}

	private start(): void {
		this.token = this.place;
		this.tell(true);
	}

	private stop(): void {
		if (this.token === 0) return;
		this.token = 0;
		this.tell(false);
	}

	/** A function of its own, because XS allocates the variables of a closure as soon as it enters their function. */
	private tell(isStart: boolean): void {
		const { options, runtime, token } = this;
		if (isStart) guarded(runtime, CALLBACK_START, "onStart", () => options.onStart(token));
		else guarded(runtime, CALLBACK_STOP, "onStop", () => options.onStop());
	}

	begin(client: Client, call: number): number {
		this.keyLease = this.lease.id;
		// Without a lease the key would stay forever.
		if (this.keyLease === 0) return LEASE_NOT_FOUND;
		const key = keyOf(this.name, `/${EXCLUDING}${sortable(this.keyLease)}`);
		const label = keyOf(this.options.label ?? `board ${this.runtime.host.node?.frame.id}`, "");
		this.key = key;
		return client.put(call, key, 0, key.length, label, 0, label.length, this.keyLease);
	}

	/** If the outcome is unknown, the same put again keeps the create revision. */
	protected ended(reason: number, call: Call | null): void {
		if (reason === DONE && call !== null) this.place = call.createRevision;
	}
}
