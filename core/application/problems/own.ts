/** Finds the problems that a member detects without asking other boards. While there are none, it allocates nothing. */
import { HIGHEST_LEVEL, SITE_LEVEL } from "../../level";
import { type Finding, PROBLEMS, RECENT_FAILURE_MS } from "../../wire/problems";
import { PROGRAM_ENDED, PROGRAM_ERROR } from "../../wire/records";
import type { Campaign } from "../job/campaign";
import type { LoneCampaign } from "../job/lone-campaign";
import { noteNodeFaults } from "../member/node-faults";
import { levelOf } from "../member/roster";
import type { Runtime } from "../runtime";
import { loneProblem, noteFailure } from "./jobs";
import { noteLasting, pendingName } from "./lasting";
import { restProblem } from "./rests";
import type { ProblemSource } from "./sources";

/** The supervisor's record of how the user's program failed, like `ProgramState` in core/replica/node-ports.ts. */
export interface ProgramFailure {
	readonly kind: number;
	readonly error: string;
	readonly atMs: number;
}

/** The problem code for each kind of program failure, in the order of the PROGRAM constants from PROGRAM_ERROR on. */
const PROGRAM_CODES = Object.freeze(["PROGRAM_ERROR", "PROGRAM_CRASHED", "PROGRAM_ENDED", "PROGRAM_LEFT_OUT"] as const);
export const NONE: readonly never[] = Object.freeze([]);

function programProblem({ atMs, error, kind }: ProgramFailure, nowMs: number): Finding | undefined {
	const isOver = kind < PROGRAM_ERROR || (kind < PROGRAM_ENDED && nowMs >= atMs + RECENT_FAILURE_MS);
	return isOver ? undefined : { code: PROGRAM_CODES[kind - PROGRAM_ERROR], name: "", text: error };
}

/** Adds a problem to a list, unless the list has one with the same code and name. Alarms come first. */
function plus(found: readonly Finding[], one: Finding | undefined): readonly Finding[] {
	if (one === undefined) return found;
	let alarms = 0;
	for (let at = 0; at < found.length; at++) {
		if (found[at].code === one.code && found[at].name === one.name) return found;
		if (found[at].code === "ALARM") alarms++;
	}
	const longer = found.slice();
	longer.splice(one.code === "ALARM" ? alarms : found.length, 0, one);
	return longer;
}

function upToLevel(found: readonly Finding[], level: number): Finding[] {
	return found.filter(({ code }) => PROBLEMS[code].level <= level);
}

/**
 * Adds a marker to the board's problems for each fault that is still being debounced, so that other boards do not
 * conclude that the fault has ended.
 */
export function withPending(runtime: Runtime, own: readonly Finding[]): readonly Finding[] {
	const sources = (runtime.problemSources ?? NONE) as readonly ProblemSource[];
	let found = own;
	for (let at = 0; at < sources.length; at++)
		if (sources[at].isPending && levelOf(runtime.host) >= PROBLEMS[sources[at].code].level)
			found = plus(found, { code: "SITE_CLEARED", name: pendingName(sources[at].code), text: "" });
	return found;
}

export function ownProblems(runtime: Runtime, failure: ProgramFailure | undefined): readonly Finding[] {
	const { activities, nowMs } = runtime;
	const level = levelOf(runtime.host);
	const hasSiteLevel = level >= SITE_LEVEL;
	if (hasSiteLevel) noteNodeFaults(runtime, noteLasting);
	let found = plus(NONE, failure && programProblem(failure, nowMs));
	for (let at = 0; at < activities.length; at++) {
		// Tell jobs from the other background tasks by their fields, because `instanceof` takes 2,000 instructions in XS.
		const job = activities[at] as LoneCampaign;
		if (job.startedMs !== undefined && job.failure) noteFailure(runtime, job as Campaign);
		if (hasSiteLevel && job.outputs) found = plus(found, restProblem(job, job.outputs));
		if (job.isAlone) found = plus(found, loneProblem(job));
		found = plus(found, activities[at].problem?.());
	}
	const sources = runtime.problemSources as ProblemSource[] | undefined;
	for (let at = 0; sources !== undefined && at < sources.length; at++) {
		if (nowMs < sources[at].untilMs) found = plus(found, sources[at].problem());
		else sources.splice(at--, 1);
	}
	return found.length === 0 || level >= HIGHEST_LEVEL ? found : upToLevel(found, level);
}
