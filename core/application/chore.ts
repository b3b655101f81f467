/** A request that its owner makes again and again. After a refusal it waits for a change, because each one wears the flash. */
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
	/** How often the store had changed before the last request, and why that was refused; else DONE. */
	private changes = 0;
	private refusal = DONE;

	constructor(runtime: Runtime) {
		super();
		this.runtime = runtime;
	}

	override get isUrgent(): boolean {
		return true;
	}

	/** What waits, for the operator. */
	protected abstract get subject(): string;

	/** Makes the request if it is due. @returns when it will be, or Infinity if time alone does not make it due */
	protected attempt(nowMs: number, store: Store | null, timeoutMs = TIMEOUT_MS): number {
		const { calls } = this.runtime;
		const changes = store === null ? this.changes : store.revision + store.leases.changes;
		if (this.isUnderWay || !calls.link.hasLeader) return Infinity;
		if (nowMs < this.dueMs) return this.dueMs;
		// Sessions make room as the log grows, which `changes` does not show.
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
