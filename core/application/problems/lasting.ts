/**
 * Faults that a look finds, and that are problems only if they last. Until then they are pending: no list shows them, but
 * no board takes them for cleared either. So a restart, which begins the wait again, does not pass for their end.
 */
import type { Finding, ProblemCode } from "../../wire/problems";
import { LOOK_MS, type Runtime } from "../runtime";
import { indexOfSource, keepSource, type ProblemSource, sourcesOf } from "./sources";

/** A fault that a look has not found for so long is over. */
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

/** @param afterMs Infinity while the board cannot judge, which begins the wait again */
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

/** A report tells of a pending fault as SITE_CLEARED with this name, which release 0.6.0 reads and ignores. */
export function pendingName(code: string): string {
	return `\t${code}`;
}
