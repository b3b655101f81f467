/**
 * Debounces faults, which become problems only if they last. Until then they are pending: they are not listed, but do
 * not count as cleared either. So a restart, which starts the delay again, is not mistaken for the end of a fault.
 */
import { MARK } from "../../core/text/problem-report.ts";
import { type Finding, METER_CODES, type Problem, type ProblemCode } from "../../core/wire/problems.ts";
import { type ProblemSource, sourcesOf } from "../runtime/problem-sources.ts";
import { LOOK_MS, type Runtime } from "../runtime/runtime.ts";

/** A fault counts as ended if `noteLasting` has not been called for it for this long. */
const GAP_MS = 5 * LOOK_MS;
/** A marker travels under a code that no list shows. Its name begins with a tab, unlike that of an alarm. */
const PENDING = "SITE_CLEARED";
const PENDING_NAME = "\t";

/** One of several parts of a board that can have a fault with the same code and name, such as the loads of a budget. */
interface Owner {
	readonly isOpen: boolean;
}

class Lasting implements ProblemSource, Finding {
	readonly code: ProblemCode;
	readonly name: string;
	owner: Owner | undefined = undefined;
	text = "";
	untilMs = 0;
	isPending = true;
	fromMs = Infinity;

	constructor(code: ProblemCode, name: string) {
		this.code = code;
		this.name = name;
	}

	problem(): Finding | undefined {
		return this.isPending ? undefined : this;
	}
}

/** An owner inherits the fault of one that has closed, so asking for a share again does not end a problem. */
export function findLasting(runtime: Runtime, code: ProblemCode, name: string, owner?: Owner): Lasting | undefined {
	const sources = sourcesOf(runtime) as Lasting[];
	let orphan: Lasting | undefined;
	for (let at = 0; at < sources.length; at++) {
		if (sources[at].code !== code || sources[at].name !== name) continue;
		if (sources[at].owner === owner) return sources[at];
		if (!sources[at].owner?.isOpen) orphan = sources[at];
	}
	return orphan;
}

/**
 * Notes that a fault is present now.
 * @param afterMs how long the fault must last to be a problem. Infinity means that the board cannot tell whether the
 * fault is present, and restarts the delay
 */
export function noteLasting(
	runtime: Runtime,
	code: ProblemCode,
	name: string,
	text: string,
	afterMs: number,
	owner?: Owner,
): void {
	const { nowMs } = runtime;
	const sources = sourcesOf(runtime) as Lasting[];
	const fault = findLasting(runtime, code, name, owner) ?? sources[sources.push(new Lasting(code, name)) - 1];
	if (text !== fault.text || afterMs === Infinity) fault.fromMs = Infinity;
	fault.fromMs = Math.min(fault.fromMs, nowMs + afterMs);
	fault.isPending &&= nowMs < fault.fromMs;
	fault.text = text;
	fault.owner = owner;
	fault.untilMs = nowMs + GAP_MS;
}

/**
 * Adds the marker by which a board tells the others of a pending fault. Its name is PENDING_NAME and the fault's code.
 * For a fault of a meter or a job, its text is the name of the budget or the job.
 */
export function withMarker(found: readonly Finding[], { code, name }: Omit<Finding, "text">): readonly Finding[] {
	const text = code === "JOB_FAULT" || METER_CODES.includes(code) ? name : "";
	const marker: Finding = { code: PENDING, name: PENDING_NAME + code, text };
	return found.some((one) => one.name === marker.name && one.text === marker.text) ? found : found.concat(marker);
}

export function isPendingMarker({ code, name }: Finding): boolean {
	return code === PENDING && name[0] === PENDING_NAME;
}

/** @returns true if an entry of a report is a marker that may concern this problem. Its text may be cut short */
export function marksPending(one: Omit<Problem, "board">, problem: Omit<Problem, "text">): boolean {
	if (one.code !== PENDING || one.name !== PENDING_NAME + problem.code) return false;
	const { text } = one;
	return text.endsWith(MARK) ? problem.name.startsWith(text.slice(0, -1)) : text === "" || text === problem.name;
}
