/** A call whose result the program gets as a promise. */
import type { Call } from "../client/call";
import type { Client } from "../client/client";
import type { Verb } from "../client/recipes/driver";
import { BUSY, DONE, KEY_NOT_FOUND } from "../reasons";
import { Request } from "./calls";
import { CLOSED, ClusterError } from "./errors";
import type { Activity, Runtime } from "./runtime";

/** Calls that may wait at once. Each takes about a kilobyte of a board's memory. */
export const CALLS_MAX = 8;

export interface Order<Result> {
	/** The call in words, for its error. */
	readonly subject: string;
	readonly timeoutMs?: number | undefined;
	readonly verb: Verb;
	mayBegin?(): boolean;
	/** Makes the result from an answer that is DONE or KEY_NOT_FOUND, before the bytes of the answer are gone. */
	result(call: Call): Result;
	/**
	 * Is called if the call ends with any other reason.
	 * @returns true if the board keeps trying
	 */
	failed?(reason: number): boolean;
}

/**
 * Makes a call.
 * @throws ClusterError BUSY if too many calls wait
 */
export function promise<Result>(runtime: Runtime, order: Order<Result>): Promise<Result> {
	if (runtime.calls.count >= CALLS_MAX) throw new ClusterError(BUSY, order.subject);
	const request = new Promised(runtime, order);
	runtime.calls.add(request, runtime.nowMs + (order.timeoutMs ?? runtime.calls.timeoutMs));
	return runtime.traced(runtime.begin(request).promise);
}

/**
 * Turns an exception into a rejection, as `async` does. An async function that only returns a promise would hold two more
 * promises for as long as the call waits.
 */
export function rejecting<Result>(begin: () => Promise<Result>): Promise<Result> {
	try {
		return begin();
	} catch (error) {
		return Promise.reject(error);
	}
}

class Promised<Result> extends Request implements Activity {
	isOver = false;
	readonly promise: Promise<Result>;
	private readonly runtime: Runtime;
	private readonly order: Order<Result>;
	private resolve!: (result: Result) => void;
	private reject!: (error: Error) => void;
	/**
	 * The result and its revision. The promise resolves only when this board's copy has reached that revision, so that
	 * `get` shows what `put` has written.
	 */
	private answer: { readonly result: Result; readonly revision: number } | null = null;
	private isClosed = false;

	constructor(runtime: Runtime, order: Order<Result>) {
		super();
		this.runtime = runtime;
		this.order = order;
		this.promise = new Promise((resolve, reject) => {
			this.resolve = resolve;
			this.reject = reject;
		});
	}

	/** A call that the client has already started continues, so that the program learns its real outcome. */
	close(): void {
		this.isClosed = true;
		if (this.number === 0) this.deadlineMs = 0;
		this.runtime.host.wake();
	}

	override get mayBegin(): boolean {
		return this.order.mayBegin?.() ?? true;
	}

	begin(client: Client, call: number): number {
		return this.order.verb(client, call);
	}

	end(reason: number, call: Call | null): void {
		if (call !== null && (reason === DONE || reason === KEY_NOT_FOUND)) {
			this.answer = { result: this.order.result(call), revision: call.revision };
			return;
		}
		this.isOver = true;
		const goesOn = !this.isClosed && this.order.failed?.(reason);
		this.reject(new ClusterError(this.isClosed && call === null ? CLOSED : reason, this.order.subject, goesOn));
	}

	turn(nowMs: number): number {
		const { answer, deadlineMs } = this;
		if (answer === null) return Infinity;
		if (this.runtime.side.isBehind(answer.revision) && nowMs < deadlineMs) return deadlineMs;
		this.isOver = true;
		this.resolve(answer.result);
		return Infinity;
	}
}
