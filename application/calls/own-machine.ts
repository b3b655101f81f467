/** The calls of `Cluster` for a state machine of one's own. */

import type { Call } from "../../core/client/call.ts";
import { propose } from "../../core/client/commands.ts";
import { copyOf } from "../../core/client/recipes/names.ts";
import { CALLBACK_WATCH } from "../../core/text/thrown.ts";
import { MachineCopy } from "../member/machine-copy.ts";
import { bytesFrom, type CallOptions, checkCall, type Data, withoutIndex } from "../runtime/data.ts";
import { report } from "../runtime/errors.ts";
import type { Activity, Runtime } from "../runtime/runtime.ts";
import { promise } from "./promised.ts";

export function revisionOf({ revision }: Call): number {
	return revision;
}

export function answerOf({ answer, answerLength, answerOffset }: Call): Uint8Array {
	// On Node.js, `slice` would give a view of the whole datagram.
	return copyOf(answer, answerOffset, answerLength);
}

export function sendCommand<Result>(
	runtime: Runtime,
	command: Data,
	options: CallOptions,
	result: (call: Call) => Result,
): Promise<Result> {
	const bytes = bytesFrom(command, "the command");
	return promise(runtime, {
		subject: "the command",
		timeoutMs: checkCall(withoutIndex(options)),
		verb: (client, call) => propose(client, call, bytes, 0, bytes.length),
		result,
	});
}

export function sendQuery(runtime: Runtime, question: Data, options: CallOptions): Promise<Uint8Array> {
	const bytes = bytesFrom(question, "the question");
	return promise(runtime, {
		subject: "the query",
		timeoutMs: checkCall(withoutIndex(options)),
		verb: (client, call) => client.get(call, bytes, 0, bytes.length),
		result: answerOf,
	});
}

/** @returns the activity that keeps a member's copy */
export function newCopy(runtime: Runtime): Activity {
	runtime.machineCopy = new MachineCopy(runtime.host, runtime.calls);
	return runtime.machineCopy;
}

/** The callback of `Cluster.watchState`. */
export type OnState = (state: DataView) => unknown;

/** @throws TypeError on a client */
export function machineCopyOf({ machineCopy }: Runtime, verb: string): MachineCopy {
	if (machineCopy) return machineCopy;
	throw new TypeError(`${verb} needs a copy of the state, which only a member has; use query`);
}

/** One `Cluster.watchState`. Its turn comes after that of the copy, which is the runtime's first activity. */
export class StateWatch implements Activity {
	isOver = false;
	/** `MachineCopy.changes` at the last call. */
	private changes = 0;
	private readonly runtime: Runtime;
	private readonly copy: MachineCopy;
	private readonly onState: OnState;

	constructor(runtime: Runtime, onState: OnState) {
		this.runtime = runtime;
		this.copy = machineCopyOf(runtime, "watchState");
		this.copy.watches++;
		this.onState = onState;
	}

	close(): void {
		if (!this.isOver) this.copy.watches--;
		this.isOver = true;
	}

	turn(): number {
		const { changes, isCurrent, state } = this.copy;
		if (this.isOver || !isCurrent || changes === this.changes) return Infinity;
		this.changes = changes;
		// The helper `guarded` would allocate two closures for each change.
		try {
			const result = this.onState(state as DataView);
			if (result && result instanceof Promise) result.then(undefined, this.fail.bind(this));
		} catch (error) {
			this.fail(error);
		}
		return Infinity;
	}

	private fail(error: unknown): void {
		report(this.runtime, CALLBACK_WATCH, "the watch of the state", error);
	}
}
