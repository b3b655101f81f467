/**
 * Detects an output that never runs, because its job keeps being interrupted before the output's minimum off time
 * (rest) has passed.
 */
import { EXCLUDING, waiterPrefix } from "../../core/client/keys.ts";
import { ENDLESS_REST, type Finding } from "../../core/wire/problems.ts";
import { NO_STATE } from "../access/view.ts";
import { textOf } from "../runtime/data.ts";
import type { Runtime } from "../runtime/runtime.ts";
import type { Outputs, RestingOutput } from "./output.ts";
import { firstWaiter } from "./waiters.ts";

/**
 * A failover restarts an output's minimum off time, so waiting twice that time is normal. An output that has waited
 * longer by this margin is reported as a problem.
 */
const GRACE_MS = 60_000;
/**
 * The time that an output has waited to switch on is saved to flash at this interval, so that it adds up across power
 * cuts.
 */
const STEP_MS = 20_000;

interface Job {
	readonly name: Uint8Array;
	readonly startedMs: number;
}

/**
 * Measures how long one output has waited to switch on. Standby boards measure too, because each interruption may move
 * the job to another board.
 */
class RestWatch {
	private readonly prefix: Uint8Array;
	private revision = NO_STATE;
	private front: number;
	/** When the output's job started on this board, as of the last check for problems; 0 if it was not running. */
	private startedMs = 0;
	/** When the job last moved to another board, or started or stopped on this board. */
	private changedMs: number;
	/**
	 * The last time at which the output may have been free to switch on, because its minimum off time had passed. If that
	 * is too long ago, the output is reported as stuck off.
	 */
	private freeMs: number;
	private savedSteps: number;

	constructor(name: Uint8Array, pin: number, { host, nowMs }: Runtime) {
		this.prefix = waiterPrefix(name, EXCLUDING);
		const saved = (host.memos?.read(`rest${pin}`) || "0 0 0").split(" ");
		this.savedSteps = +saved[0];
		// Also restore which board holds the job and since when. Otherwise a restart of this standby board would look like
		// a change of holder, which restarts the minimum off time.
		this.front = +saved[1];
		this.changedMs = nowMs - +saved[2];
		this.freeMs = nowMs - this.savedSteps * STEP_MS;
	}

	isEndless({ runtime }: Outputs, { name, startedMs }: Job, output: RestingOutput): boolean {
		const { nowMs } = runtime;
		const view = runtime.view(this.prefix);
		const isSame = view.revision === NO_STATE || view.isUnchanged?.(this.prefix, this.revision);
		const front = isSame ? this.front : (firstWaiter(view, name)?.createRevision ?? 0);
		if (front !== this.front || startedMs !== this.startedMs) this.changedMs = nowMs;
		this.front = front;
		this.startedMs = startedMs;
		this.revision = Math.max(this.revision, view.revision);
		const state = output.record?.state;
		const hasRested = state === "on" || state === "off" || (startedMs > 0 && !output.isResting);
		if (hasRested || nowMs >= output.restEndMs(this.changedMs)) this.freeMs = nowMs;
		const limitMs = output.restEndMs(output.restEndMs(this.freeMs)) + GRACE_MS;
		const steps = Math.floor((Math.min(nowMs, limitMs + STEP_MS) - this.freeMs) / STEP_MS);
		if (steps !== this.savedSteps)
			runtime.host.memos?.write(`rest${output.pin}`, `${steps} ${front} ${nowMs - this.changedMs}`);
		this.savedSteps = steps;
		return output.isWanted && nowMs > limitMs;
	}
}

export function restProblem(job: Job, outputs: Outputs): Finding | undefined {
	let isEndless = false;
	for (let at = 0; at < outputs.all.length; at++) {
		// To save RAM, the field `restWatch` is added only to outputs with a minimum off time.
		const output = outputs.all[at] as RestingOutput & { restWatch?: RestWatch };
		if (output.restMs === 0) continue;
		output.restWatch ??= new RestWatch(job.name, output.pin, outputs.runtime);
		if (output.restWatch.isEndless(outputs, job, output)) isEndless = true;
	}
	return isEndless ? { code: "JOB_FAILS", name: textOf(job.name), text: ENDLESS_REST } : undefined;
}
