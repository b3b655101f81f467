/** The keys that end with this board. They share one lease. If an outage has ended it, the board puts them again. */
import { compare } from "../bytes";
import type { Client } from "../client/client";
import { TIMEOUT_MS } from "../client/timing";
import { DONE, LEASE_NOT_FOUND } from "../reasons";
import type { Store } from "../store/store";
import { Chore, Lease } from "./lease";
import type { Activity, Runtime } from "./runtime";

const SECONDS = 10;
const SUBJECT = "an ephemeral key";

interface Pair {
	readonly key: Uint8Array;
	readonly value: Uint8Array;
	/** The lease with which it was put last. */
	lease: number;
}

export class Presence extends Chore implements Activity {
	readonly lease: Lease;
	private pairs: Pair[] = [];
	/** The pair that is being put again, and with which lease. */
	private sent: Pair | null = null;
	private sentLease = 0;

	constructor(runtime: Runtime) {
		super(runtime, SUBJECT);
		this.lease = new Lease(runtime, SUBJECT, SECONDS);
	}

	get isOver(): boolean {
		return this.lease.isOver;
	}

	close(): void {
		this.pairs = [];
		this.lease.close();
	}

	keep(key: Uint8Array, value: Uint8Array, lease: number): void {
		this.forget(key);
		this.pairs.push({ key, value, lease });
	}

	forget(key: Uint8Array): void {
		this.pairs = this.pairs.filter((pair) => compare(pair.key, 0, pair.key.length, key, 0, key.length) !== 0);
	}

	private missing(): Pair | null {
		const { lease, pairs } = this;
		for (let at = 0; at < pairs.length && lease.id !== 0; at++) if (pairs[at].lease !== lease.id) return pairs[at];
		return null;
	}

	turn(nowMs: number, store: Store | null): number {
		const dueMs = this.lease.turn(nowMs, store);
		return this.missing() === null ? dueMs : Math.min(dueMs, this.attempt(nowMs, store, TIMEOUT_MS));
	}

	begin(client: Client, call: number): number {
		this.sent = this.missing();
		this.sentLease = this.lease.id;
		if (this.sent === null) return LEASE_NOT_FOUND;
		const { key, value } = this.sent;
		return client.put(call, key, 0, key.length, value, 0, value.length, this.sentLease);
	}

	protected ended(reason: number): void {
		if (reason === DONE && this.sent !== null) this.sent.lease = this.sentLease;
	}
}
