import type { History } from "../history/history.ts";
import type { World } from "../world/world.ts";
import type { RunTrace } from "./trace.ts";

/** The broken property, the time, and the events that led to it. */
export class Violation extends Error {
	override readonly name = "Violation";
	readonly seed: number;
	readonly atMs: number;
	/** Trace hash up to the failure. */
	readonly traceHash: number;
	/** The last steps as text. */
	readonly lines: readonly string[];
	readonly history: History;

	constructor(world: World, trace: RunTrace, history: History, cause: unknown) {
		super(cause instanceof Error ? cause.message : String(cause), { cause });
		this.seed = world.options.seed;
		this.atMs = world.nowMs;
		this.traceHash = trace.hash;
		this.lines = trace.lines();
		this.history = history;
	}
}
