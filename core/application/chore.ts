/**
 * A chore is a request that Balsa repeats by itself, such as a lease renewal. After a refusal, a chore waits until the
 * store has changed, because each refused request is a log entry that wears the flash.
 */
import type { Call } from "../client/call";
import { TIMEOUT_MS } from "../client/timing";
import { DONE, KEY_NOT_FOUND, LEASE_NOT_FOUND, reasonName } from "../reasons";
import type { Store } from "../store/store";
import { Request } from "./calls";
import { isLasting } from "./errors";
import type { Runtime } from "./runtime";

const REFUSED_PAUSE_MS = 250;

export abstract class Chore extends Request {
	protected readonly runtime: Runtime;
	protected isUnderWay = false;
	protected dueMs = 0;
	/** The number of changes that the store had seen before the last request. */
	private changes = 0;
	/** Why the last request was refused; DONE if it was not. */
	private refusal = DONE;

	constructor(runtime: Runtime) {
		super();
		this.runtime = runtime;
	}

	override get isUrgent(): boolean {
		return true;
	}

	/** Names the chore in a message on the console. */
	protected abstract get subject(): string;

	/**
	 * Makes the request if it is due.
	 * @returns when it will be due, or Infinity if it waits for something other than time
	 */
	protected attempt(nowMs: number, store: Store | null, timeoutMs = TIMEOUT_MS): number {
		const { calls } = this.runtime;
		const changes = store === null ? this.changes : store.revision + store.leases.changes;
		if (this.isUnderWay || !calls.link.hasLeader) return Infinity;
		if (nowMs < this.dueMs) return this.dueMs;
		// Try again after a while even without a change, because sessions are evicted as the log grows, and `changes` does
		// not count that.
		if (this.refusal !== DONE && changes === this.changes && nowMs < this.dueMs + 6 * TIMEOUT_MS) return Infinity;
		this.changes = changes;
		this.isUnderWay = true;
		calls.add(this, nowMs + timeoutMs);
		return Infinity;
	}

	end(reason: number, call: Call | null): void {
		const refusal = isLasting(reason) && reason !== LEASE_NOT_FOUND && reason !== KEY_NOT_FOUND ? reason : DONE;
		if (refusal !== DONE && refusal !== this.refusal)
			this.runtime.host.print(`${this.subject} waits for room in the cluster: ${reasonName(reason)}`);
		this.refusal = refusal;
		this.isUnderWay = false;
		this.dueMs = isLasting(reason) ? this.runtime.nowMs + REFUSED_PAUSE_MS : 0;
		this.ended(reason, call);
	}

	protected abstract ended(reason: number, call: Call | null): void;
}
