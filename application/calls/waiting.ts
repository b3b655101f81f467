/**
 * A call of the program that takes several steps, such as `add` or `take`. All its steps go through one `Wait`, so they
 * end together at the call's deadline, and the call's error says whether a write may have happened.
 *
 * In the XS engine, each suspended async function and each `catch` of a promise holds dozens of a board's few memory
 * slots, so keep the chains of calls short. test/platform/qemu/call-memory.test.ts has the bounds.
 */
import type { Call } from "../../core/client/call.ts";
import type { Client } from "../../core/client/client.ts";
import type { Verb } from "../../core/client/recipes/driver.ts";
import { endOf, nextKey } from "../../core/client/recipes/names.ts";
import { COUNT_ONLY } from "../../core/range-flags.ts";
import { BUSY, CONFLICT, DONE, OUTCOME_UNKNOWN } from "../../core/reasons.ts";
import { PAGE_PAIR, PageReader } from "../../core/wire/page.ts";
import { type Entry, entryAt } from "../access/view.ts";
import { type CallOptions, timeoutFrom } from "../runtime/data.ts";
import { CANCELLED, CLOSED, ClusterError, isPassing, TIMEOUT } from "../runtime/errors.ts";
import type { Activity, Runtime } from "../runtime/runtime.ts";
import { CALLS_MAX, Promised } from "./promised.ts";

/** The pause before a call is repeated while the cluster is unavailable. */
const PAUSE_MS = 250;

/**
 * Pass this as `closings` to a `Wait`, so that closing the `Cluster` never cancels that multi-step call. It is for work
 * that must finish before a planned restart.
 */
export const OUTLASTING = 0x7fffffff;

export interface WaitOptions extends CallOptions {
	/**
	 * Cancels the call once its property `aborted` is true. It may be an `AbortSignal` or, on a board, a plain object.
	 * The call then rejects with `CANCELLED`.
	 */
	readonly signal?: { readonly aborted: boolean } | undefined;
}

export class Wait {
	readonly runtime: Runtime;
	/** True while it is unknown whether a write of this multi-step call was applied. */
	declare isInDoubt?: boolean;
	declare private readonly words?: string;
	declare private deadlineMs?: number;
	declare private readonly signal?: WaitOptions["signal"];
	private readonly closings: number;

	/**
	 * @param subject names this multi-step call in its error message; empty if a subclass supplies the name
	 * @param closings the call is cancelled once the `Cluster` has been closed more than this many times in total. By
	 * default, the next close cancels it
	 */
	constructor(runtime: Runtime, subject: string, options: WaitOptions = {}, closings = runtime.closings) {
		this.runtime = runtime;
		if (subject !== "") this.words = subject;
		this.endBy(runtime.nowMs + (timeoutFrom(options) ?? Infinity));
		if (options.signal) this.signal = options.signal;
		this.closings = closings;
	}

	/** Describes the call, for its error message. */
	get subject(): string {
		return this.words ?? "";
	}

	get endMs(): number {
		return this.deadlineMs ?? Infinity;
	}

	protected endBy(endMs: number): void {
		if (endMs < this.endMs) this.deadlineMs = endMs;
	}

	/** Why this multi-step call has ended early: CLOSED, CANCELLED or TIMEOUT. DONE while it may go on. */
	get reason(): number {
		if (this.runtime.closings > this.closings) return CLOSED;
		if (this.signal?.aborted) return CANCELLED;
		return this.runtime.nowMs >= this.endMs ? TIMEOUT : DONE;
	}

	/** The timeout for the next request. */
	get timeoutMs(): number {
		const { calls, nowMs } = this.runtime;
		return Math.max(1, Math.min(this.endMs - nowMs, calls.timeoutMs));
	}

	error(reason: number): ClusterError {
		return new ClusterError(this.isInDoubt ? OUTCOME_UNKNOWN : reason, this.subject);
	}

	/** @throws ClusterError if the wait has timed out, or was cancelled or closed */
	check(): void {
		if (this.reason !== DONE) throw this.error(this.reason);
	}

	/**
	 * Waits for a condition.
	 * @param holds tests the condition. It is called in each turn, so it should allocate nothing
	 * @param withinMs the promise resolves after this time even if the condition does not hold
	 */
	until(holds: () => boolean, withinMs = Infinity): Promise<void> {
		const { runtime } = this;
		const endMs = runtime.nowMs + withinMs;
		return new Promise((resolve, reject) => runtime.begin(new Waiter(this, holds, endMs, resolve, reject)));
	}

	pause(milliseconds: number): Promise<void> {
		return this.until(never, milliseconds);
	}

	/** Repeats a request until the cluster has answered it. */
	async insist<Result>(request: () => Promise<Result>): Promise<Result> {
		for (;;) {
			this.check();
			let pause: Promise<void>;
			try {
				return await request();
			} catch (error) {
				pause = this.recover(error);
			}
			await pause;
		}
	}

	/**
	 * Pauses before a failed request is repeated. Await the pause outside the `catch` block, because that block would
	 * keep the error in memory.
	 * @throws the error, unless its cause is temporary
	 */
	recover(error: unknown): Promise<void> {
		// Retry after CLOSED too: closing the `Cluster` cancels all requests, but some waits must go on after that.
		if (!(error instanceof ClusterError && (error.isPassing || error.code === "CLOSED"))) throw error;
		return this.pause(PAUSE_MS);
	}

	protected request<Result>(make: () => Step<Result>): Promise<Result> {
		return this.insist(() => make().once());
	}

	/** Sends a request to the cluster, and retries it after temporary failures. So the request must be idempotent. */
	call<Result>(verb: Verb, result: (call: Call) => Result): Promise<Result> {
		return this.request(() => new Asking(this, verb, result));
	}

	/** Reads a key linearizably. */
	read(key: Uint8Array): Promise<Entry | undefined> {
		return this.request(() => new Lookup(this, key));
	}

	/**
	 * Asks the leader for the store's latest revision.
	 * @param key any key that this client may read
	 */
	revision(key: Uint8Array): Promise<number> {
		return this.request(() => new Probe(this, key));
	}

	/**
	 * Sets a key unless the key has changed since `old` was read (compare-and-swap).
	 * @param refusal a further error code to treat like CONFLICT: the result is then undefined
	 * @returns undefined if the key has changed, perhaps through an unanswered attempt of this same call
	 */
	replace(key: Uint8Array, old: Entry | undefined, value: Uint8Array, refusal = CONFLICT): Promise<Entry | undefined> {
		return this.request(() => new Replacement(this, key, old?.modRevision ?? 0, value, refusal));
	}

	/** Asks the leader how many keys have a prefix. A store on flash counts a large range in parts. */
	async count(prefix: Uint8Array): Promise<number> {
		const reader = new PageReader();
		const to = endOf(prefix);
		let from = prefix;
		let total = 0;
		const verb: Verb = (client, call) => client.range(call, 0, from, 0, from.length, to, 0, to.length, 0, COUNT_ONLY);
		const readPart = ({ answer, answerLength, answerOffset, count, more }: Call) => {
			total += count;
			reader.begin(answerOffset, answerLength);
			if (!more || reader.next(answer) !== PAGE_PAIR) return false;
			from = entryAt(answer, reader).key;
			return true;
		};
		while (await this.call(verb, readPart));
		return total;
	}

	/**
	 * Visits the keys that begin with `prefix`. It reads this board's copy of the store if there is one, and otherwise
	 * asks the leader page by page.
	 * @param isDone returns true to end the listing early, at the latest after the current page
	 */
	async list(prefix: Uint8Array, visit: (entry: Entry) => void, isDone = never): Promise<void> {
		const copy = this.runtime.side.local();
		if (copy) {
			for (const entry of copy.scan(prefix)) {
				if (entry) visit(entry);
				else await this.until(() => this.runtime.isReady);
				if (isDone()) break;
			}
			return;
		}
		const reader = new PageReader();
		const to = endOf(prefix);
		let from = prefix;
		const readPage = ({ answer, answerLength, answerOffset, more }: Call) => {
			for (reader.begin(answerOffset, answerLength); reader.next(answer) === PAGE_PAIR;) {
				const entry = entryAt(answer, reader);
				from = nextKey(entry.key);
				visit(entry);
			}
			return more && answerLength > 0 && !isDone();
		};
		while (await this.call((client, call) => client.range(call, 0, from, 0, from.length, to, 0, to.length), readPage));
	}
}

/**
 * One request of a multi-step call (`Wait`). Its own `insist` retries with less RAM than `Wait.insist`, because one
 * object serves all attempts, and no attempt allocates an error or a promise.
 */
export abstract class Step<Result> extends Promised<Result> {
	protected readonly wait: Wait;
	/** When the next attempt is due; -1 during an attempt. */
	private dueMs = -1;
	declare private isOnce?: true;

	constructor(wait: Wait) {
		super(wait.runtime);
		this.wait = wait;
	}

	get subject(): string {
		return this.wait.subject;
	}

	private get isPaused(): boolean {
		return this.dueMs >= 0;
	}

	/** Makes one attempt, which fails with BUSY if too many calls wait. */
	once(): Promise<Result> {
		this.isOnce = true;
		return this.start(this.timeoutMs);
	}

	/** Makes attempts until the cluster has answered, or until the `Wait` has timed out or was cancelled or closed. */
	insist(): Promise<Result> {
		const result = new Promise<Result>((resolve) => (this.resolve = resolve));
		this.attempt();
		if (!this.isOver) this.runtime.begin(this);
		return this.runtime.traced(result);
	}

	override close(): void {
		if (!this.isPaused) super.close();
		else if (this.wait.reason !== DONE) this.turn(0);
	}

	override turn(nowMs: number): number {
		if (this.isOver) return Infinity;
		const dueMs = super.turn(nowMs);
		if (!this.isPaused) return dueMs;
		const { reason } = this.wait;
		if (reason !== DONE) this.reject(this.wait.error(reason));
		else if (nowMs < this.dueMs) return Math.min(this.dueMs, this.wait.endMs);
		else {
			this.dueMs = -1;
			void Promise.resolve().then(() => this.resume());
		}
		return Infinity;
	}

	override end(reason: number, call: Call | null): void {
		super.end(reason, call);
		// Schedule a turn for the retry. Use a microtask, because `wake` has no effect during a turn.
		if (this.isPaused) void Promise.resolve().then(() => this.runtime.host.wake());
	}

	/** Retries the request. It runs in a microtask after the turn, as code after an `await` would. */
	private resume(): void {
		this.attempt();
		this.runtime.host.wake();
	}

	/** How long the next attempt of this request may take. */
	protected get timeoutMs(): number {
		return this.wait.timeoutMs;
	}

	private attempt(): void {
		const { calls, nowMs } = this.runtime;
		const { reason } = this.wait;
		if (reason !== DONE) return this.reject(this.wait.error(reason));
		if (this.isClosed) this.isClosed = false;
		if (calls.count < CALLS_MAX) calls.add(this, nowMs + this.timeoutMs);
		else this.fail(BUSY);
	}

	/** A subclass calls this instead of `settle`, to send a further request before the promise resolves. */
	protected repeat(): void {
		this.answer = undefined;
		this.dueMs = 0;
	}

	protected override fail(reason: number): void {
		// Retry after CLOSED too: closing the `Cluster` cancels all requests, but some waits must go on after that.
		if (!this.isOnce && (isPassing(reason) || reason === CLOSED)) this.dueMs = this.runtime.nowMs + PAUSE_MS;
		else super.fail(reason);
	}
}

class Asking<Result> extends Step<Result> {
	readonly begin: Verb;
	protected readonly result: (call: Call) => Result;

	constructor(wait: Wait, verb: Verb, result: (call: Call) => Result) {
		super(wait);
		this.begin = verb;
		this.result = result;
	}
}

/** A request about one key. It reads the key, unless a subclass overrides `begin`. */
export abstract class KeyRequest<Result> extends Step<Result> {
	protected readonly key: Uint8Array;

	constructor(wait: Wait, key: Uint8Array) {
		super(wait);
		this.key = key;
	}

	begin(client: Client, call: number): number {
		return client.get(call, this.key, 0, this.key.length);
	}
}

class Lookup extends KeyRequest<Entry | undefined> {
	protected result(call: Call): Entry | undefined {
		return call.reason === DONE ? entryOf(call, this.key) : undefined;
	}
}

class Probe extends KeyRequest<number> {
	protected result(call: Call): number {
		return call.revision;
	}
}

class Replacement extends KeyRequest<Entry | undefined> {
	private readonly revision: number;
	private readonly value: Uint8Array;
	private readonly refusal: number;

	constructor(wait: Wait, key: Uint8Array, revision: number, value: Uint8Array, refusal: number) {
		super(wait, key);
		this.revision = revision;
		this.value = value;
		this.refusal = refusal;
	}

	override begin(client: Client, call: number): number {
		const { key, value } = this;
		return client.compareAndPut(call, this.revision, key, 0, key.length, value, 0, value.length);
	}

	protected result(call: Call): Entry {
		return { ...entryOf(call, this.key), modRevision: call.revision, value: this.value };
	}

	protected override fail(reason: number): void {
		if (reason === CONFLICT || reason === this.refusal) this.settle(undefined);
		else super.fail(reason);
	}
}

export type { Waiter };

class Waiter implements Activity {
	isOver = false;
	readonly wait: Wait;
	readonly holds: () => boolean;
	private readonly endMs: number;
	private readonly resolve: () => void;
	private readonly reject: (error: Error) => void;

	constructor(wait: Wait, holds: () => boolean, endMs: number, resolve: () => void, reject: (error: Error) => void) {
		this.wait = wait;
		this.holds = holds;
		this.endMs = endMs;
		this.resolve = resolve;
		this.reject = reject;
	}

	close(): void {
		if (this.wait.reason !== DONE) this.turn(0);
	}

	turn(nowMs: number): number {
		const { endMs, wait } = this;
		const { reason } = wait;
		if (reason !== DONE) this.reject(wait.error(reason));
		else if (nowMs >= endMs || this.holds()) this.resolve();
		else return Math.min(endMs, wait.endMs);
		this.isOver = true;
		return Infinity;
	}
}

function never(): boolean {
	return false;
}

function entryOf(call: Call, key: Uint8Array): Entry {
	const { answer, answerLength, answerOffset, createRevision, lease, modRevision, version } = call;
	const value = answer.slice(answerOffset, answerOffset + answerLength);
	return { key, value, createRevision, modRevision, version, lease };
}

/** @returns a handler for `catch` that turns a `ClusterError` with one of these codes into undefined */
export function ignoring(...codes: string[]): (error: unknown) => undefined {
	return (error) => {
		if (!(error instanceof ClusterError && codes.includes(error.code))) throw error;
	};
}
