/**
 * Implements `alarm`. It never throws for a bad name or too many alarms, because an exception would stop the equipment
 * that the program controls.
 *
 * An alarm outlasts a restart of its board. Just after a boot, a program often lacks its readings, so it ends such an alarm
 * only by clearing it, and then not raising it for END_MS.
 */
import { crc32c, textFrom } from "../../bytes";
import { countedBytes, cutShort } from "../../text/problem-report";
import { ALARM_BYTES_MAX, type Finding } from "../../wire/problems";
import { ResetKey } from "../job/reset-key";
import { hasStore } from "../member/roster";
import { indexOfSource, type ProblemSource, SOURCES_MAX, sourcesOf, TimedProblem } from "../problem-sources";
import type { Runtime } from "../runtime";
import { AlarmSetting } from "./alarm-setting";
import { isDelayBehind } from "./delays-behind";
import type { ProblemList } from "./list";
import { Reporter } from "./reporter";
import { END_MS, type SiteAlarms } from "./site-alarms";
import { followList } from "./site-list";

export const NAME_BYTES_MAX = ALARM_BYTES_MAX;
/** The length of the suffix of a shortened name: a tilde and eight hexadecimal digits. */
const CHECKSUM_BYTES = 9;
const TEXT_LENGTH_MAX = 120;
/** The most cached alarm names, and also the most alarms that wait for room in the list of problems. It bounds RAM. */
const KEPT_MAX = 48;
/** The store usually takes an alarm of the site within this time. Otherwise the board saves the alarm itself. */
const STORING_MS = 3000;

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

class PlainAlarm extends TimedProblem {
	/** True if the alarm is from before the boot, and the program has not raised it since. */
	isRestored = false;
	/** When the alarm ends, unless the program raises it again. */
	endMs = Infinity;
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
	/** The plain alarms that stand, the oldest first. The first SOURCES_MAX are also among the board's problem sources. */
	private readonly plain: PlainAlarm[] = [];
	declare private list?: ProblemList | undefined;
	/** To save RAM, it is created at the first alarm. */
	declare private setting?: AlarmSetting;
	/** It exists while a plain alarm stands, so that a request never ends a later alarm. */
	declare private resetKey?: ResetKey;

	private constructor(runtime: Runtime) {
		this.runtime = runtime;
	}

	static of(runtime: Runtime): Alarms {
		const sources = sourcesOf(runtime);
		const at = indexOfSource(runtime, "ALARM", "");
		if (at >= 0) return sources[at] as Alarms;
		const alarms = new Alarms(runtime);
		sources.push(alarms);
		alarms.restore();
		return alarms;
	}

	private get site(): SiteAlarms | undefined {
		this.list ??= followList(this.runtime);
		return this.list?.siteAlarms;
	}

	private restore(): void {
		const { host } = this.runtime;
		const setting = new AlarmSetting(host);
		for (const { code, name, text } of setting.read()) {
			this.setting = setting;
			if (code === "SITE_HELD" && this.site) this.site.hold(name, text);
			else this.add(name, text).isRestored = true;
		}
		// The board may have looked already, and must not report that it has no alarm.
		if (this.setting) host.lookForProblems?.();
	}

	/** The board calls this before it asks the listed alarms, so each alarm is saved before anybody hears of it. */
	problem(): Finding | undefined {
		const { plain, runtime } = this;
		if (plain.length > 0) this.endDue(runtime.nowMs);
		const site = this.list?.site;
		const standing = site?.count ? this.withUnstored(site, runtime.nowMs) : plain;
		if (standing.length > 0) this.setting ??= new AlarmSetting(runtime.host);
		this.setting?.follow(standing, runtime.nowMs);
		const further = plain.length - SOURCES_MAX;
		if (further <= 0) return undefined;
		const text = `${further < KEPT_MAX ? "" : "at least "}${further}, such as ${plain[plain.length - 1].name}`;
		return { code: "ALARM", name: "more alarms", text };
	}

	/** @returns the plain alarms, and this board's alarms of the site that the store lacks */
	private withUnstored({ alarms }: SiteAlarms, nowMs: number): Finding[] {
		const all: Finding[] = this.plain.slice();
		for (const { isCleared, isOwn, isUnstored, name, raisedMs, text } of alarms)
			if (isUnstored && !isCleared && ((isOwn && nowMs >= raisedMs + STORING_MS) || this.setting?.has(name)))
				all.push({ code: "SITE_HELD", name, text });
		return all;
	}

	/** Ends the alarms that have not been raised again since a person has reset them, or the program has cleared them. */
	private endDue(nowMs: number): void {
		const { runtime } = this;
		this.resetKey ??= new ResetKey();
		const reset = this.resetKey.poll(runtime);
		// Until the store is loaded, the program reads undefined for every key.
		const mayMisjudge = isDelayBehind(runtime) || (!runtime.isReady && hasStore(runtime.host));
		for (const alarm of this.plain.slice()) {
			const isReset = reset === "" || (reset !== undefined && shortName(reset) === alarm.name);
			if (isReset) alarm.isRestored = false;
			if (isReset || (mayMisjudge && alarm.isRestored && alarm.endMs < Infinity)) alarm.endMs = nowMs + END_MS;
			if (nowMs >= alarm.endMs) this.remove(alarm);
		}
	}

	set(given: string, whole: string | null | undefined, isSiteWide: boolean): void {
		const name = this.shorten(given);
		const text = whole && whole.length > TEXT_LENGTH_MAX ? cutShort(whole.slice(0, TEXT_LENGTH_MAX - 1)) : whole;
		// If there is no room for another alarm of the site, it becomes an alarm of this board.
		if ((isSiteWide && this.site?.say(name, text)) || text === undefined) this.clear(this.find(name));
		else if (text !== null) this.raise(name, text);
		else this.holdBack(this.find(name));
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

	private find(name: string): PlainAlarm | undefined {
		const { plain } = this;
		for (let at = 0; at < plain.length; at++) if (plain[at].name === name) return plain[at];
		return undefined;
	}

	private raise(name: string, text: string): void {
		const alarm = this.find(name);
		if (alarm) {
			alarm.text = text;
			alarm.isRestored = false;
			alarm.endMs = Infinity;
		} else if (this.plain.length < SOURCES_MAX + KEPT_MAX) this.add(name, text);
	}

	private clear(alarm: PlainAlarm | undefined): void {
		if (alarm?.isRestored) alarm.endMs = Math.min(alarm.endMs, this.runtime.nowMs + END_MS);
		else if (alarm) this.remove(alarm);
	}

	/** Takes back the clearing of a restored alarm, because the program has found that it cannot judge. */
	private holdBack(alarm: PlainAlarm | undefined): void {
		if (alarm?.isRestored) alarm.endMs = Infinity;
	}

	private add(name: string, text: string): PlainAlarm {
		const alarm = new PlainAlarm("ALARM", name, text);
		if (this.plain.push(alarm) <= SOURCES_MAX) sourcesOf(this.runtime).push(alarm);
		// Start the reporter, so that the board checks for problems each second even while the cluster is idle.
		Reporter.of(this.runtime);
		return alarm;
	}

	/** The oldest alarm that has waited for room in the list of problems takes the place. */
	private remove(alarm: PlainAlarm): void {
		const { plain } = this;
		const sources = sourcesOf(this.runtime);
		const at = plain.indexOf(alarm);
		plain.splice(at, 1);
		if (plain.length === 0) delete this.resetKey;
		if (at >= SOURCES_MAX) return;
		sources.splice(sources.indexOf(alarm), 1);
		if (plain.length >= SOURCES_MAX) sources.push(plain[SOURCES_MAX - 1]);
	}
}

export function nameNote(short: string): string {
	return `the name of an alarm should have 1 to ${NAME_BYTES_MAX} bytes, so one is shown as "${short}"`;
}
