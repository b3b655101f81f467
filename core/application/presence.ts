/** The ephemeral keys of this board. Whenever one is missing from the board's copy, the board writes it again. */
import { compare } from "../bytes";
import type { Call } from "../client/call";
import type { Client } from "../client/client";
import { COMMAND_OVERHEAD_BYTES } from "../client/limits";
import { transact } from "../client/store-calls";
import { TransactionBuilder } from "../client/transaction-builder";
import { EQUAL, TARGET_VERSION } from "../program";
import { DONE, LEASE_NOT_FOUND } from "../reasons";
import type { Store } from "../store/store";
import { Chore } from "./chore";
import { Lease } from "./lease";
import type { Activity, Runtime } from "./runtime";

const SECONDS = 10;
/** Used instead of a revision while the program's own put has not succeeded yet. */
export const UNWRITTEN = 0;

interface Pair {
	readonly key: Uint8Array;
	readonly value: Uint8Array;
	/** A revision at which the key existed. An older copy says nothing about it. */
	revision: number;
}

export class Presence extends Chore implements Activity {
	isOver = false;
	readonly lease: Lease;
	private pairs: Pair[] = [];
	/** The pair that is being put again. */
	private sent: Pair | null = null;
	/** The revision of the copy at which no key was missing; -1 if the pairs have changed since. */
	private completeAt = -1;

	constructor(runtime: Runtime) {
		super(runtime);
		this.lease = Lease.hold(runtime, SECONDS);
	}

	protected get subject(): string {
		return "an ephemeral key";
	}

	close(): void {
		if (!this.isOver) this.lease.holders--;
		this.isOver = true;
	}

	keep(key: Uint8Array, value: Uint8Array, revision: number): void {
		this.forget(key);
		this.pairs.push({ key, value, revision });
		this.completeAt = -1;
	}

	forget(key: Uint8Array): void {
		this.pairs = this.pairs.filter((pair) => compare(pair.key, 0, pair.key.length, key, 0, key.length) !== 0);
	}

	private missing(store: Store | null): Pair | null {
		const { pairs } = this;
		if (this.isOver || store === null || store.revision === this.completeAt) return null;
		for (let at = 0; at < pairs.length; at++) {
			const { key, revision } = pairs[at];
			if (revision === UNWRITTEN || (store.revision >= revision && !store.view.get(key, 0, key.length, 0)))
				return pairs[at];
		}
		this.completeAt = store.revision;
		return null;
	}

	turn(nowMs: number, store: Store | null): number {
		const mayPut = nowMs < this.lease.untilMs && !this.isUnderWay;
		return mayPut && this.missing(store) !== null ? this.attempt(nowMs, store) : Infinity;
	}

	begin(client: Client, call: number): number {
		const { copy, host } = this.runtime;
		const { id } = this.lease;
		// Without a lease the key would stay forever.
		this.sent = id === 0 ? null : this.missing(copy.look());
		if (this.sent === null) return LEASE_NOT_FOUND;
		const { key, revision, value } = this.sent;
		if (revision === UNWRITTEN) return client.put(call, key, 0, key.length, value, 0, value.length, id);
		// Another writer may have set the key meanwhile, and its value stays.
		const builder = new TransactionBuilder(host.limits.commandBytes - COMMAND_OVERHEAD_BYTES);
		builder.compare(TARGET_VERSION, EQUAL, 0, key, 0, key.length);
		const fits = builder.put(id, key, 0, key.length, value, 0, value.length) === DONE;
		// A transaction contains the key twice. The largest pairs of profile L do not fit then, so they are written without
		// the condition.
		return fits ? transact(client, call, builder) : client.put(call, key, 0, key.length, value, 0, value.length, id);
	}

	protected ended(reason: number, call: Call | null): void {
		if (reason === DONE && call !== null && this.sent !== null) this.sent.revision = call.revision;
	}
}
