/**
 * A call whose result the program gets as a promise. Calls pile up while the cluster is unreachable, and a board has
 * few of the XS engine's memory slots. So each of the frequent calls is a class, which saves slots in these ways:
 *
 *   - It has no closures, and a field marked `declare` takes no slot until it is set.
 *   - It holds no `Uint8Array` (see `kept` in data.ts).
 *   - It drops its promise's function `reject`, and fails by resolving with a rejected promise.
 */
import type { Call } from "../../core/client/call.ts";
import type { Client } from "../../core/client/client.ts";
import type { Verb } from "../../core/client/recipes/driver.ts";
import { TRANSACTION } from "../../core/command.ts";
import { BUSY, DONE, KEY_NOT_FOUND, LEASE_NOT_FOUND, OUTCOME_UNKNOWN } from "../../core/reasons.ts";
import { Request } from "../access/call-queue.ts";
import { bytesOfKept, type Kept, textOf, valueAs } from "../runtime/data.ts";
import { CLOSED, ClusterError, isPassing } from "../runtime/errors.ts";
import type { Activity, Runtime } from "../runtime/runtime.ts";
import { Presence, type Wish } from "./presence.ts";

/** The most requests to the cluster that the program may have pending at once. */
export const CALLS_MAX = 8;

interface Order<Result> {
	/** Describes the call, for its error message. */
	readonly subject: string;
	readonly timeoutMs?: number | undefined;
	readonly verb: Verb;
	/** Makes the call's result from the leader's answer. */
	result(call: Call): Result;
}

/** Sends a request to the cluster, and returns a promise of its result. */
export function promise<Result>(runtime: Runtime, order: Order<Result>): Promise<Result> {
	return new Ordered(runtime, order).start(order.timeoutMs);
}

/**
 * Calls `begin`, and turns an exception into a rejected promise. This uses less RAM than an `async` wrapper, which
 * would hold two more promises for as long as the result is pending.
 */
export function rejecting<Result>(begin: () => Promise<Result>): Promise<Result> {
	try {
		return begin();
	} catch (error) {
		return Promise.reject(error);
	}
}

export abstract class Promised<Result> extends Request implements Activity {
	declare isOver: boolean;
	protected readonly runtime: Runtime;
	/**
	 * Resolves the program's promise. A result is wrapped in a promise just as an error is, so that results and errors
	 * reach the program in the order in which the calls ended.
	 */
	protected resolve!: (outcome: Promise<Result>) => void;
	/**
	 * The leader's answer, kept until this board's copy of the store has reached its revision. Only then does the promise
	 * resolve, so that `get` shows what `put` has written.
	 */
	declare protected answer?: { readonly result: Result; readonly revision: number } | undefined;
	declare protected isClosed?: boolean;
	/** What `start` has returned, and when. */
	declare private promise?: Promise<Result>;
	declare private startMs: number;

	constructor(runtime: Runtime) {
		super();
		this.runtime = runtime;
	}

	/** Describes the call, for its error message. */
	abstract get subject(): string;
	/** Makes the result from an answer that is DONE or KEY_NOT_FOUND, before the answer's buffer is reused. */
	protected abstract result(call: Call): Result;
	/**
	 * Is called if this request to the cluster fails.
	 * @returns true if the board keeps retrying the request in the background
	 */
	protected failed?(reason: number): boolean;

	/** Queues this request to the cluster. It fails with BUSY if too many requests are pending. */
	start(timeoutMs = this.runtime.calls.timeoutMs): Promise<Result> {
		const { runtime } = this;
		if (runtime.calls.count >= CALLS_MAX) return runtime.refused(new ClusterError(BUSY, this.subject));
		this.promise = new Promise<Result>((resolve) => (this.resolve = resolve));
		this.startMs = runtime.nowMs;
		runtime.calls.add(this, this.startMs + timeoutMs);
		runtime.begin(this);
		return runtime.traced(this.promise);
	}

	/** Cancels this request unless it is already under way, in which case the program still learns its real outcome. */
	close(): void {
		this.isClosed = true;
		if (this.number === 0) this.deadlineMs = 0;
		this.runtime.host.wake();
	}

	end(reason: number, call: Call | null): void {
		// For a state machine of one's own, KEY_NOT_FOUND is a refusal like any other.
		if (call !== null && (reason === DONE || (reason === KEY_NOT_FOUND && !(this instanceof Ordered)))) {
			this.answer = { result: this.result(call), revision: call.revision };
			return;
		}
		this.fail(this.isClosed && call === null ? CLOSED : reason);
	}

	protected fail(reason: number): void {
		this.reject(new ClusterError(reason, this.subject, !this.isClosed && this.failed?.(reason)));
	}

	protected reject(error: ClusterError): void {
		this.isOver = true;
		if (this.promise) this.runtime.supervisor?.onFailedCall(this.promise, this.startMs, error);
		this.resolve(Promise.reject(error));
	}

	turn(nowMs: number): number {
		const { answer, deadlineMs } = this;
		if (!answer) return Infinity;
		if (this.runtime.side.isBehind(answer.revision) && nowMs < deadlineMs) return deadlineMs;
		this.settle(answer.result);
		return Infinity;
	}

	protected settle(result: Result): void {
		this.isOver = true;
		this.resolve(Promise.resolve(result));
	}
}

class Ordered<Result> extends Promised<Result> {
	private readonly order: Order<Result>;

	constructor(runtime: Runtime, order: Order<Result>) {
		super(runtime);
		this.order = order;
	}

	get subject(): string {
		return this.order.subject;
	}

	begin(client: Client, call: number): number {
		return this.order.verb(client, call);
	}

	protected result(call: Call): Result {
		return this.order.result(call);
	}
}

abstract class KeyCall<Result> extends Promised<Result> {
	private readonly keptKey: Kept;

	constructor(runtime: Runtime, key: Kept) {
		super(runtime);
		this.keptKey = key;
	}

	protected get key(): Uint8Array {
		return bytesOfKept(this.keptKey);
	}
}

export class Read extends KeyCall<string | Uint8Array | undefined> {
	private readonly asBytes: boolean | undefined;

	constructor(runtime: Runtime, key: Kept, asBytes: boolean | undefined) {
		super(runtime, key);
		this.asBytes = asBytes;
	}

	get subject(): string {
		return `the read of ${textOf(this.key)}`;
	}

	begin(client: Client, call: number): number {
		const { key } = this;
		return client.get(call, key, 0, key.length);
	}

	protected result({ answer, answerLength, answerOffset, reason }: Call): string | Uint8Array | undefined {
		return reason === DONE ? valueAs(answer.slice(answerOffset, answerOffset + answerLength), this.asBytes) : undefined;
	}
}

/**
 * Cancels the automatic restore of these keys. The board rewrites its ephemeral keys after a lost lease, which would
 * undo a newer put or delete of them.
 */
function forget({ activities }: Runtime, keys: readonly Uint8Array[]): void {
	for (const one of activities) if (one instanceof Presence) for (const key of keys) one.forget(key);
}

export class Deletion extends KeyCall<boolean> {
	get subject(): string {
		return `the deletion of ${textOf(this.key)}`;
	}

	begin(client: Client, call: number): number {
		const { key } = this;
		return client.delete(call, key, 0, key.length);
	}

	protected result({ reason }: Call): boolean {
		forget(this.runtime, [this.key]);
		return reason === DONE;
	}

	protected override failed(reason: number): boolean {
		if (reason === OUTCOME_UNKNOWN) forget(this.runtime, [this.key]);
		return false;
	}
}

export class Put extends KeyCall<void> {
	protected readonly value: Kept;
	declare protected lease?: number;

	constructor(runtime: Runtime, key: Kept, value: Kept, lease = 0) {
		super(runtime, key);
		this.value = value;
		if (lease !== 0) this.lease = lease;
	}

	get subject(): string {
		return `the put of ${textOf(this.key)}`;
	}

	begin(client: Client, call: number): number {
		// If the client has no room for another request, return before encoding the value, because a waiting put is retried
		// in each turn.
		if (client.attempts.free(true) === null) return BUSY;
		const { key } = this;
		const value = bytesOfKept(this.value);
		return client.put(call, key, 0, key.length, value, 0, value.length, this.lease);
	}

	protected result(_call: Call): void {
		forget(this.runtime, [this.key]);
	}

	protected override failed(reason: number): boolean {
		if (reason === OUTCOME_UNKNOWN) forget(this.runtime, [this.key]);
		return false;
	}
}

export class EphemeralPut extends Put {
	private readonly presence: Presence;
	private readonly restore: boolean;
	private readonly known: number;

	constructor(runtime: Runtime, key: Kept, value: Kept, presence: Presence, restore: boolean) {
		super(runtime, key, value);
		this.presence = presence;
		this.restore = restore;
		this.known = presence.known;
	}

	private get wish(): Wish {
		return { key: this.key, value: bytesOfKept(this.value), restore: this.restore, known: this.known };
	}

	override get mayBegin(): boolean {
		return this.presence.lease.isAlive;
	}

	override begin(client: Client, call: number): number {
		this.lease = this.presence.lease.id;
		return super.begin(client, call);
	}

	protected override result(call: Call): void {
		this.presence.keep(this.wish, call);
	}

	protected override failed(reason: number): boolean {
		const goesOn = isPassing(reason) || reason === LEASE_NOT_FOUND;
		if (goesOn) this.presence.keep(this.wish);
		return goesOn;
	}
}

export class Commit extends Promised<boolean> {
	private readonly program: ArrayBufferLike;
	private readonly changed: readonly Uint8Array[];

	constructor(runtime: Runtime, program: ArrayBufferLike, changed: readonly Uint8Array[]) {
		super(runtime);
		this.program = program;
		this.changed = changed;
	}

	get subject(): string {
		return "the transaction";
	}

	begin(client: Client, call: number): number {
		const program = new Uint8Array(this.program);
		return client.write(call, TRANSACTION, 0, program, 0, program.length, program, 0, 0);
	}

	protected result({ holds }: Call): boolean {
		if (holds) forget(this.runtime, this.changed);
		return holds;
	}

	protected override failed(reason: number): boolean {
		if (reason === OUTCOME_UNKNOWN) forget(this.runtime, this.changed);
		return false;
	}
}
