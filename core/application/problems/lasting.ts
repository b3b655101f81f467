/**
 * Debounces faults, which become problems only if they last. Until then they are pending: they are not listed, but do
 * not count as cleared either. So a restart, which starts the delay again, is not mistaken for the end of a fault.
 */
import type { Finding, ProblemCode } from "../../wire/problems";
import { LOOK_MS, type Runtime } from "../runtime";
import { indexOfSource, keepSource, type ProblemSource, sourcesOf } from "./sources";

/** A fault counts as ended if `noteLasting` has not been called for it for this long. */
const GAP_MS = 5 * LOOK_MS;

class Lasting implements ProblemSource, Finding {
	readonly code: ProblemCode;
	readonly name: string;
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

/**
 * Notes that a fault is present now.
 * @param afterMs how long the fault must last to be a problem. Infinity means that the board cannot tell whether the
 * fault is present, and restarts the delay
 */
export function noteLasting(runtime: Runtime, code: ProblemCode, name: string, text: string, afterMs: number): void {
	const { nowMs } = runtime;
	if (indexOfSource(runtime, code, name) < 0) keepSource(runtime, new Lasting(code, name));
	const fault = sourcesOf(runtime)[indexOfSource(runtime, code, name)] as Lasting;
	if (text !== fault.text || afterMs === Infinity) fault.fromMs = Infinity;
	fault.fromMs = Math.min(fault.fromMs, nowMs + afterMs);
	fault.isPending &&= nowMs < fault.fromMs;
	fault.text = text;
	fault.untilMs = nowMs + GAP_MS;
}

/**
 * Returns the name under which a board tells other boards, in its list of problems, of a fault that is still being
 * debounced. That entry has the code SITE_CLEARED, so that boards on release 0.6.0 do not show it as a problem.
 */
export function pendingName(code: string): string {
	return `\t${code}`;
}

export function isPendingMarker({ code, name }: Finding): boolean {
	return code === "SITE_CLEARED" && name[0] === "\t";
}
