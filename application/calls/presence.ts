/** Restores this board's ephemeral keys (keys tied to its lease) whenever one is missing from its copy of the store. */
import { compare } from "../../core/bytes.ts";
import type { Call } from "../../core/client/call.ts";
import type { Client } from "../../core/client/client.ts";
import { COMMAND_OVERHEAD_BYTES } from "../../core/client/limits.ts";
import { nextKey } from "../../core/client/recipes/names.ts";
import { transact } from "../../core/client/store-calls.ts";
import { TransactionBuilder } from "../../core/client/transaction-builder.ts";
import { TRANSACTION } from "../../core/command.ts";
import { EQUAL, TARGET_MOD_REVISION } from "../../core/program.ts";
import { DONE, LEASE_NOT_FOUND } from "../../core/reasons.ts";
import type { View } from "../access/view.ts";
import { Lease } from "../job/lease.ts";
import { BackgroundRequest, doubled } from "../runtime/background-request.ts";
import type { Activity, Runtime } from "../runtime/runtime.ts";

const SECONDS = 10;
/**
 * An ephemeral key that is deleted again and again is rewritten after a pause that doubles, because each write wears
 * the flash.
 */
const PAUSE_MS_MIN = 250;
const PAUSE_MS_MAX = 60_000;

/** An ephemeral key that the program wants to exist, with the value and options of its `put`. */
export interface Wish {
	readonly key: Uint8Array;
	readonly value: Uint8Array;
	/** True to write a deleted key again while its lease is still alive; false to do so only with a new lease. */
	readonly restore: boolean;
	/**
	 * The latest revision that the board knew when the program called `put`. A value that another writer has put after
	 * this revision is not overwritten.
	 */
	readonly known: number;
}

interface Pair extends Wish {
	readonly view: View;
	/** The id of the lease in this ephemeral key's last successful put; 0 before the first. */
	lease: number;
	/**
	 * The store's revision after the last attempt to write this ephemeral key. An older copy of the store cannot show
	 * whether the key exists.
	 */
	revision: number;
	/** If this ephemeral key is deleted, it is not restored before this time. The backoff limits flash wear. */
	dueMs: number;
	pauseMs: number;
}

export class Presence extends BackgroundRequest implements Activity {
	isOver = false;
	readonly lease: Lease;
	private pairs: Pair[] = [];
	/** The ephemeral key that is being written again, with its value. */
	private sent: Pair | null = null;
	private sentLease = 0;

	constructor(runtime: Runtime) {
		super(runtime);
		this.lease = Lease.hold(runtime, SECONDS);
	}

	protected get subject(): string {
		return "an ephemeral key";
	}

	close(): void {
		if (!this.isOver) this.lease.release();
		this.isOver = true;
	}

	/** The latest revision of the store that this board has heard of. */
	get known(): number {
		return Math.max(this.runtime.side.applied, this.lease.revision);
	}

	/**
	 * Starts restoring an ephemeral key whenever it is missing.
	 * @param call the program's `put` of the key, if that has succeeded
	 */
	keep(wish: Wish, call?: Call): void {
		this.forget(wish.key);
		const view = this.runtime.view(wish.key, nextKey(wish.key));
		this.pairs.push({ ...wish, view, lease: call?.expected ?? 0, revision: call?.revision ?? 0, dueMs: 0, pauseMs: 0 });
	}

	forget(key: Uint8Array): void {
		this.pairs = this.pairs.filter((pair) => compare(pair.key, 0, pair.key.length, key, 0, key.length) !== 0);
	}

	private missing(): Pair | null {
		const { pairs } = this;
		if (this.isOver) return null;
		for (let at = 0; at < pairs.length; at++) if (this.isDue(pairs[at])) return pairs[at];
		return null;
	}

	private isDue(pair: Pair): boolean {
		const { id, revision } = this.lease;
		const { view } = pair;
		view.reach(revision);
		if (view.revision < pair.revision) return false;
		const found = view.find(pair.key);
		if (!found) return pair.lease !== id || (pair.restore && this.runtime.nowMs >= pair.dueMs);
		const known = Math.max(pair.known, this.runtime.side.bootRevision);
		if (pair.lease === 0 && (found.modRevision <= known || found.lease === id)) return true;
		// The ephemeral key exists and needs no write, so do not check it again until the store has changed.
		pair.revision = view.revision + 1;
		return false;
	}

	turn(nowMs: number): number {
		const mayPut = nowMs < this.lease.untilMs && !this.isUnderWay;
		return mayPut && this.missing() !== null ? this.attempt(nowMs) : Infinity;
	}

	begin(client: Client, call: number): number {
		const { host } = this.runtime;
		const { id } = this.lease;
		// Write nothing without a lease, because the key would then stay forever.
		this.sent = id === 0 ? null : this.missing();
		this.sentLease = id;
		if (this.sent === null) return LEASE_NOT_FOUND;
		const { key, value, view } = this.sent;
		const seen = view.find(key)?.modRevision ?? 0;
		// Make the put conditional, so that it does not overwrite a value that another writer has set meanwhile.
		const builder = new TransactionBuilder(host.limits.commandBytes - COMMAND_OVERHEAD_BYTES);
		builder.compare(TARGET_MOD_REVISION, EQUAL, seen, key, 0, key.length);
		const fits = builder.put(id, key, 0, key.length, value, 0, value.length) === DONE;
		// A conditional put contains the key twice. With the largest keys and values of the large memory profile (L) it
		// would not fit into a log entry, so those keys get a plain put.
		return fits ? transact(client, call, builder) : client.put(call, key, 0, key.length, value, 0, value.length, id);
	}

	protected ended(reason: number, call: Call | null): void {
		const pair = this.sent;
		if (reason !== DONE || call === null || pair === null) return;
		pair.revision = call.revision;
		if (call.command === TRANSACTION && !call.holds) return;
		const isAgain = pair.lease === this.sentLease && call.sentMs < pair.dueMs + PAUSE_MS_MAX;
		pair.pauseMs = isAgain ? doubled(pair.pauseMs, PAUSE_MS_MIN, PAUSE_MS_MAX) : 0;
		pair.dueMs = call.sentMs + pair.pauseMs;
		pair.lease = this.sentLease;
	}
}
