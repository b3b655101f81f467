/** Finds the problems that a member detects without asking other boards. While there are none, it allocates nothing. */
import { type Finding, RECENT_FAILURE_MS } from "../../core/wire/problems.ts";
import { PROGRAM_ENDED, PROGRAM_ERROR } from "../../core/wire/records.ts";
import { noteNodeFaults } from "../member/node-faults.ts";
import { NONE, plus } from "../runtime/findings.ts";
import type { ProblemSource } from "../runtime/problem-sources.ts";
import type { Runtime } from "../runtime/runtime.ts";
import { noteLasting, withMarker } from "./lasting.ts";

/** The supervisor's record of how the user's program failed, like `ProgramState` in core/replica/node-ports.ts. */
export interface ProgramFailure {
	readonly kind: number;
	readonly error: string;
	readonly atMs: number;
	readonly isWarning?: true;
}

/** The problem code for each kind of program failure, in the order of the PROGRAM constants from PROGRAM_ERROR on. */
const PROGRAM_CODES = Object.freeze(["PROGRAM_ERROR", "PROGRAM_CRASHED", "PROGRAM_ENDED", "PROGRAM_LEFT_OUT"] as const);

function programProblem({ atMs, error, isWarning, kind }: ProgramFailure, nowMs: number): Finding | undefined {
	const isOver = kind < PROGRAM_ERROR || (kind < PROGRAM_ENDED && nowMs >= atMs + RECENT_FAILURE_MS);
	if (isOver) return undefined;
	const problem = { code: PROGRAM_CODES[kind - PROGRAM_ERROR], name: "", text: error };
	return isWarning ? { ...problem, isWarning } : problem;
}

/**
 * Adds a marker to the board's problems for each fault that is still being debounced, or is listed only as a part of a
 * stopped job (stopped-jobs.ts), so that no board concludes that the fault has ended.
 */
export function withPending(runtime: Runtime, own: readonly Finding[]): readonly Finding[] {
	const sources = (runtime.problemSources ?? NONE) as readonly ProblemSource[];
	let found = own;
	for (let at = 0; at < sources.length; at++) if (sources[at].isPending) found = withMarker(found, sources[at]);
	for (let at = 0; at < own.length; at++) if (own[at].isStopped) found = withMarker(found, own[at]);
	return found;
}

export function ownProblems(runtime: Runtime, failure: ProgramFailure | undefined): readonly Finding[] {
	const { activities, nowMs } = runtime;
	noteNodeFaults(runtime, noteLasting);
	let found = plus(NONE, failure && programProblem(failure, nowMs));
	for (let at = 0; at < activities.length; at++) {
		const activity = activities[at];
		found = activity.addProblems ? activity.addProblems(found) : plus(found, activity.problem?.());
	}
	const sources = runtime.problemSources as ProblemSource[] | undefined;
	for (let at = 0; sources !== undefined && at < sources.length; at++) {
		if (nowMs < sources[at].untilMs) found = plus(found, sources[at].problem());
		else sources.splice(at--, 1);
	}
	return found;
}
