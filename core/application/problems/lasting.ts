/** Faults that a look finds, and that are problems only if they last. */
import type { Finding } from "../../wire/problems";
import { LOOK_MS, type Runtime } from "../runtime";
import { indexOfSource, keepSource, type ProblemSource, sourcesOf } from "./sources";

/** A fault that a look has not found for so long is over. */
const GAP_MS = 5 * LOOK_MS;

/** A fault that is a problem once the looks have kept finding it for a while. */
class Lasting implements ProblemSource, Finding {
	readonly code: Finding["code"];
	readonly name: string;
	readonly text: string;
	untilMs = 0;
	private readonly fromMs: number;

	constructor(code: Finding["code"], name: string, text: string, fromMs: number) {
		this.code = code;
		this.name = name;
		this.text = text;
		this.fromMs = fromMs;
	}

	problem(): Finding | undefined {
		return this.untilMs - GAP_MS >= this.fromMs ? this : undefined;
	}
}

export function noteLasting(
	runtime: Runtime,
	code: Finding["code"],
	name: string,
	text: string,
	afterMs: number,
): void {
	const { nowMs } = runtime;
	if (indexOfSource(runtime, code, name) < 0) keepSource(runtime, new Lasting(code, name, text, nowMs + afterMs));
	(sourcesOf(runtime)[indexOfSource(runtime, code, name)] as Lasting).untilMs = nowMs + GAP_MS;
}
