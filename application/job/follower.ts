/** `Output.follow`: a timer that writes the result of a function. */
import { CALLBACK_WATCH } from "../../core/text/thrown.ts";
import { report } from "../runtime/errors.ts";
import type { Activity, Runtime } from "../runtime/runtime.ts";

/** The most keys whose values a follower keeps. */
const KEPT_MAX = 8;

/** What this file needs of `JobOutput`, which imports it. */
interface Followed {
	readonly pin: number;
	readonly isWanted: boolean;
	readonly isClosed: boolean;
	readonly follower?: OutputFollower;
	set(level: number | boolean): void;
}

export class OutputFollower implements Activity {
	private readonly runtime: Runtime;
	private readonly output: Followed;
	private readonly compute: () => unknown;
	private readonly everyMs: number;
	private dueMs = 0;
	/** Keys and their values in turns. They are kept until the store changes, because reading a key allocates. */
	private readonly kept: (string | undefined)[] = [];
	private changes = 0;
	private lapsedSeconds = 0;

	constructor(runtime: Runtime, output: Followed, compute: () => unknown, everyMs: number) {
		this.runtime = runtime;
		this.output = output;
		this.compute = compute;
		this.everyMs = everyMs;
	}

	get isOver(): boolean {
		return this.output.follower !== this || this.output.isClosed;
	}

	/** It ends with its output, which may stay on until `onStop` has settled. */
	close(): void {}

	/** Serves `Cluster.get` while the function runs. */
	get(key: string, cluster: { get(key: string, options: never): unknown }): string | undefined {
		const { kept } = this;
		const copy = this.runtime.side.local();
		if (!copy) kept.length = 0;
		else if (copy.changes !== this.changes || copy.lapsedSeconds !== this.lapsedSeconds) {
			this.changes = copy.changes;
			this.lapsedSeconds = copy.lapsedSeconds;
			kept.length = 0;
		}
		for (let at = 0; at < kept.length; at += 2) if (kept[at] === key) return kept[at + 1];
		const value = cluster.get(key, {} as never) as string | undefined;
		if (copy && kept.length < 2 * KEPT_MAX) kept.push(key, value);
		return value;
	}

	turn(nowMs: number): number {
		if (nowMs < this.dueMs || this.isOver) return this.dueMs;
		const { everyMs, compute, output, runtime } = this;
		const { isWanted } = output;
		// At multiples of the period, so that followers share their turns.
		this.dueMs = nowMs - (nowMs % everyMs) + everyMs;
		runtime.follower = this;
		try {
			const result = compute();
			if (typeof result === "object" && result instanceof Promise)
				throw new TypeError(`the function that pin ${output.pin} follows must not be async; await in a timer instead`);
			output.set(result as boolean);
		} catch (error) {
			output.set(false);
			report(runtime, CALLBACK_WATCH, `the function of pin ${output.pin}`, error);
		}
		runtime.follower = undefined;
		// The job and the record have had their turn, and must see a new level at once.
		return output.isWanted === isWanted ? this.dueMs : nowMs;
	}
}
