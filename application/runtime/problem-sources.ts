/**
 * Keeps the problems that belong to no running job or recipe, such as alarms. They remain after the `Cluster` is
 * closed.
 */
import type { Finding } from "../../core/wire/problems.ts";
import type { Runtime } from "./runtime.ts";

/** Something that can report a problem and is not a running job or recipe, such as an alarm. */
export interface ProblemSource {
	readonly code: Finding["code"];
	readonly name: string;
	/** When this problem source expires, and the board stops asking it for a problem. */
	readonly untilMs: number;
	/** True while a fault is being debounced: it has not lasted long enough to be listed as a problem (lasting.ts). */
	readonly isPending?: boolean;
	/** @returns the present problem, if any. It is called once a second, and must not allocate while there is none */
	problem(): Finding | undefined;
}

/** The most `ProblemSource` objects, such as alarms, that a board keeps for one problem code. */
export const SOURCES_MAX = 16;
/** The setting with the alarms that outlast a restart (problems/alarm-setting.ts). */
export const ALARMS_SETTING = "alarms";

/** @returns the board's problem sources, the oldest first */
export function sourcesOf(runtime: Runtime): ProblemSource[] {
	runtime.problemSources ??= [];
	return runtime.problemSources as ProblemSource[];
}

/** @returns the index of the problem source with this code and name; -1 if the board has none */
export function indexOfSource(runtime: Runtime, code: ProblemSource["code"], name: string): number {
	const sources = sourcesOf(runtime);
	for (let at = 0; at < sources.length; at++) if (sources[at].code === code && sources[at].name === name) return at;
	return -1;
}

/**
 * Adds a problem source, or replaces the source with the same code and name. If that code then has more than
 * SOURCES_MAX sources, the oldest of them is dropped.
 */
export function keepSource(runtime: Runtime, source: ProblemSource): void {
	// Only cluster members report problems, so a mere client of the cluster need not keep their sources.
	if (!runtime.side.isMember) return;
	const sources = sourcesOf(runtime);
	const at = indexOfSource(runtime, source.code, source.name);
	sources[at < 0 ? sources.length : at] = source;
	const alike = sources.filter(({ code }) => code === source.code);
	if (alike.length > SOURCES_MAX) sources.splice(sources.indexOf(alike[0]), 1);
}

/**
 * A problem with a given text, such as an alarm. It ends at `untilMs`, unless `keepSource` replaces it by a new one.
 */
export class TimedProblem implements ProblemSource, Finding {
	readonly code: Finding["code"];
	readonly name: string;
	readonly untilMs: number;
	text: string;

	constructor(code: Finding["code"], name: string, text: string, untilMs = Infinity) {
		this.code = code;
		this.name = name;
		this.text = text;
		this.untilMs = untilMs;
	}

	problem(): Finding {
		return this;
	}
}
