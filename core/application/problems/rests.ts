/** Finds an output that never runs, because its job is interrupted again and again before the rest is over. */
import { EXCLUDING, waiterPrefix } from "../../client/keys";
import { ENDLESS_REST, type Finding } from "../../wire/problems";
import type { Campaign } from "../campaign";
import { textOf } from "../data";
import type { Outputs, RestingOutput } from "../job/output";
import { firstWaiter } from "../job/waiters";
import type { Runtime } from "../runtime";
import { NO_STATE } from "../view";

/** One takeover can cost two rests. It is a problem if the output has to wait for this much longer. */
const GRACE_MS = 60_000;
/** Power cuts interrupt a rest too, so a setting keeps the time of waiting, in steps of this size. */
const STEP_MS = 20_000;

/** Waiters keep watch too, because the job may move each time. */
class RestWatch {
	private readonly prefix: Uint8Array;
	private revision = NO_STATE;
	private front: number;
	/** `Campaign.startedMs` at the last look. */
	private startedMs = 0;
	/** When the job has last moved, started or stopped. */
	private changedMs: number;
	/** The last time at which the rest was over, or may have been over on the holder. The wait counts from then. */
	private freeMs: number;
	private savedSteps: number;

	constructor(name: Uint8Array, pin: number, { host, nowMs }: Runtime) {
		this.prefix = waiterPrefix(name, EXCLUDING);
		const saved = (host.memos?.read(`rest${pin}`) || "0 0 0").split(" ");
		this.savedSteps = +saved[0];
		// If only this board has restarted, the holder's rest has gone on.
		this.front = +saved[1];
		this.changedMs = nowMs - +saved[2];
		this.freeMs = nowMs - this.savedSteps * STEP_MS;
	}

	isEndless({ runtime }: Outputs, { name, startedMs }: Campaign, output: RestingOutput): boolean {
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

export function restProblem(job: Campaign, outputs: Outputs): Finding | undefined {
	let isEndless = false;
	for (let at = 0; at < outputs.all.length; at++) {
		// Only an output with a rest pays for the field.
		const output = outputs.all[at] as RestingOutput & { restWatch?: RestWatch };
		if (output.restMs === 0) continue;
		output.restWatch ??= new RestWatch(job.name, output.pin, outputs.runtime);
		if (output.restWatch.isEndless(outputs, job, output)) isEndless = true;
	}
	return isEndless ? { code: "JOB_FAILS", name: textOf(job.name), text: ENDLESS_REST } : undefined;
}
