/**
 * Implements `alarm`. It never throws for a bad name or too many alarms, because an exception would stop the equipment
 * that the program controls.
 */
import { crc32c, textFrom } from "../../bytes";
import { countedBytes, cutShort } from "../../text/problem-report";
import { ALARM_BYTES_MAX, type Finding } from "../../wire/problems";
import { indexOfSource, type ProblemSource, SOURCES_MAX, sourcesOf, TimedProblem } from "../problem-sources";
import type { Runtime } from "../runtime";
import { ProblemList } from "./list";
import { Reporter } from "./reporter";

export const NAME_BYTES_MAX = ALARM_BYTES_MAX;
/** The length of the suffix of a shortened name: a tilde and eight hexadecimal digits. */
const CHECKSUM_BYTES = 9;
const TEXT_LENGTH_MAX = 120;
/** The most cached alarm names, and also the most alarms that wait for room in the list of problems. It bounds RAM. */
const KEPT_MAX = 48;

/**
 * @returns an alarm's name if it fits into NAME_BYTES_MAX, and otherwise its beginning with a checksum of the whole
 * name
 */
export function shortName(name: string): string {
	const whole = countedBytes(name, Infinity);
	if (name !== "" && whole.length - 1 <= NAME_BYTES_MAX && textFrom(whole, 1, whole.length - 1) === name) return name;
	const start = countedBytes(name, NAME_BYTES_MAX - CHECKSUM_BYTES);
	const checksum = (0x1_0000_0000 + crc32c(0, whole, 0, whole.length)).toString(16).slice(1);
	return `${textFrom(start, 1, start.length - 1)}~${checksum}`;
}

/**
 * Manages a board's alarms. The first 16 are listed singly, and this object reports the rest as one problem, "more
 * alarms".
 */
export class Alarms implements ProblemSource {
	readonly code = "ALARM";
	readonly name = "";
	readonly untilMs = Infinity;
	private readonly runtime: Runtime;
	/** The keys of a cache of shortened alarm names: the full names that the program has passed to `alarm`. */
	private readonly names: string[] = [];
	/** The cached result of shortening each alarm name in `names` to the length limit, at the same index. */
	private readonly shortNames: string[] = [];
	private readonly further: TimedProblem[] = [];
	private listed = 0;
	declare private list?: ProblemList;

	private constructor(runtime: Runtime) {
		this.runtime = runtime;
	}

	static of(runtime: Runtime): Alarms {
		const sources = sourcesOf(runtime);
		const at = indexOfSource(runtime, "ALARM", "");
		return sources[at < 0 ? sources.push(new Alarms(runtime)) - 1 : at] as Alarms;
	}

	problem(): Finding | undefined {
		const { length } = this.further;
		if (length === 0) return undefined;
		const text = `${length < KEPT_MAX ? "" : "at least "}${length}, such as ${this.further[length - 1].name}`;
		return { code: "ALARM", name: "more alarms", text };
	}

	set(given: string, whole: string | null | undefined, isSiteWide: boolean): void {
		const name = this.shorten(given);
		const text = whole && whole.length > TEXT_LENGTH_MAX ? cutShort(whole.slice(0, TEXT_LENGTH_MAX - 1)) : whole;
		if (isSiteWide) this.list ??= ProblemList.follow(this.runtime);
		// If there is no room for another alarm of the site, it becomes an alarm of this board.
		if ((isSiteWide && this.list?.siteAlarms.say(name, text)) || text === undefined) this.clear(name);
		else if (text !== null) this.raise(name, text);
	}

	private shorten(name: string): string {
		const at = this.names.indexOf(name);
		if (at >= 0) return this.shortNames[at];
		const short = shortName(name);
		if (this.names.length === KEPT_MAX) return short;
		this.names.push(name);
		this.shortNames.push(short);
		if (short !== name) this.runtime.host.print(`note: ${nameNote(short)}`);
		return short;
	}

	private raise(name: string, text: string): void {
		const { further, runtime } = this;
		const at = indexOfSource(runtime, "ALARM", name);
		const known = at < 0 ? further[this.indexOfFurther(name)] : (sourcesOf(runtime)[at] as TimedProblem);
		if (known) known.text = text;
		else if (further.length < KEPT_MAX) further.push(new TimedProblem("ALARM", name, text));
		this.fill();
	}

	private clear(name: string): void {
		const at = indexOfSource(this.runtime, "ALARM", name);
		if (at >= 0) this.listed -= sourcesOf(this.runtime).splice(at, 1).length;
		else if (this.indexOfFurther(name) < this.further.length) this.further.splice(this.indexOfFurther(name), 1);
		this.fill();
	}

	/**
	 * @returns the index of an alarm among those that wait for room in the list, or the count of waiting alarms if none
	 * has this name
	 */
	private indexOfFurther(name: string): number {
		let at = 0;
		while (at < this.further.length && this.further[at].name !== name) at++;
		return at;
	}

	/** Moves the oldest alarm that did not fit into the list of problems into that list, if there is room now. */
	private fill(): void {
		if (this.listed === SOURCES_MAX || this.further.length === 0) return;
		sourcesOf(this.runtime).push(this.further.shift() as TimedProblem);
		this.listed++;
		// Start the reporter, so that the board checks for problems each second even while the cluster is idle.
		Reporter.of(this.runtime);
	}
}

export function nameNote(short: string): string {
	return `the name of an alarm should have 1 to ${NAME_BYTES_MAX} bytes, so one is shown as "${short}"`;
}
