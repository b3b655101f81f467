/**
 * Implements `alarm`. It never throws for a bad name or too many alarms, because an exception would stop the equipment
 * that the program controls.
 *
 * An alarm outlasts a restart of its board. Just after a boot, a program often lacks its readings, so it ends such an alarm
 * only by clearing it, and then not raising it for END_MS.
 */
import { crc32c, textFrom } from "../../core/bytes.ts";
import { countedBytes, cutShort } from "../../core/text/problem-report.ts";
import { ALARM_BYTES_MAX, type Finding } from "../../core/wire/problems.ts";
import { ResetKey } from "../job/reset-key.ts";
import { hasStore } from "../member/roster.ts";
import { NONE } from "../runtime/findings.ts";
import { indexOfSource, type ProblemSource, SOURCES_MAX, sourcesOf } from "../runtime/problem-sources.ts";
import type { Runtime } from "../runtime/runtime.ts";
import { AlarmSetting, indexOfName } from "./alarm-setting.ts";
import { isDelayBehind } from "./delays-behind.ts";
import type { ProblemList } from "./list.ts";
import { Reporter } from "./reporter.ts";
import { END_MS, type SiteAlarms } from "./site-alarms.ts";
import { followList } from "./site-list.ts";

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

/** Its constants are getters, because each field takes RAM. */
abstract class AlarmSource {
	get code(): "ALARM" {
		return "ALARM";
	}

	get untilMs(): number {
		return Infinity;
	}
}

class PlainAlarm extends AlarmSource implements ProblemSource, Finding {
	readonly name: string;
	text: string;
	/** Set if the alarm is from before the boot, and the program has not raised it since. */
	declare isRestored?: true;
	/** When the alarm ends, unless the program raises it again. */
	declare endMs?: number;
	/** Set if it found no room in the site, and this board no longer judges it. Other boards cannot end a plain alarm. */
	declare awaitsSite?: true;

	constructor(name: string, text: string) {
		super();
		this.name = name;
		this.text = text;
	}

	problem(): Finding {
		return this;
	}
}

/**
 * Manages a board's alarms. The first 16 are listed singly, and this object reports the rest as one problem, "more
 * alarms".
 */
export class Alarms extends AlarmSource implements ProblemSource {
	private readonly runtime: Runtime;
	/** The names that `shortName` leaves as they are. It allocates, and a healthy program clears its alarms all the time. */
	declare private goodNames?: string[];
	/** The names that `shortName` changes. */
	declare private shortNames?: { readonly name: string; readonly short: string }[];
	/**
	 * The plain alarms that stand, the oldest first. The first SOURCES_MAX are also among the board's problem sources. Each
	 * change makes a new array.
	 */
	private plain: readonly PlainAlarm[] = NONE;
	declare private list?: ProblemList | undefined;
	/** To save RAM, it is created at the first alarm. */
	declare private setting?: AlarmSetting;
	/** It exists while a plain alarm stands, so that a request never ends a later alarm. */
	declare private resetKey?: ResetKey;

	private constructor(runtime: Runtime) {
		super();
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

	get name(): string {
		return "";
	}

	private get site(): SiteAlarms | undefined {
		this.list ??= followList(this.runtime);
		return this.list?.siteAlarms;
	}

	private restore(): void {
		const { host } = this.runtime;
		const setting = new AlarmSetting();
		for (const { code, name, text } of setting.read(host)) {
			this.setting = setting;
			if (code === "SITE_HELD" && this.site) this.site.hold(name, text);
			else this.add(name, text).isRestored = true;
		}
		// The board may have looked already, and must not report that it has no alarm.
		if (this.setting) host.lookForProblems?.();
	}

	/** The board calls this before it asks the listed alarms, so each alarm is saved before anybody hears of it. */
	problem(): Finding | undefined {
		if (this.plain.length > 0) this.endDue(this.runtime.nowMs);
		const { plain, runtime } = this;
		const site = this.list?.site;
		const standing = site?.count ? this.withUnstored(site, runtime.nowMs) : plain;
		if (standing.length > 0) this.setting ??= new AlarmSetting();
		this.setting?.follow(runtime.host, standing, runtime.nowMs);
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

	/**
	 * Ends the alarms that have not been raised again since a person has reset them, or the program has cleared them. Passes
	 * on those that wait for room in the site.
	 */
	private endDue(nowMs: number): void {
		const { runtime } = this;
		this.resetKey ??= new ResetKey();
		const reset = this.resetKey.poll(runtime);
		// Until the store is loaded, the program reads undefined for every key.
		const mayMisjudge = isDelayBehind(runtime) || (!runtime.isReady && hasStore(runtime.host));
		for (const alarm of this.plain) {
			const isReset = reset === "" || (reset !== undefined && shortName(reset) === alarm.name);
			if (isReset) delete alarm.isRestored;
			if (isReset || (mayMisjudge && alarm.isRestored && alarm.endMs)) alarm.endMs = nowMs + END_MS;
			const { awaitsSite, endMs, name, text } = alarm;
			if (endMs ? nowMs >= endMs : awaitsSite && this.site?.hold(name, text)) this.remove(alarm);
		}
	}

	set(given: string, whole: string | null | undefined, isSiteWide: boolean): void {
		const name = this.shorten(given, !whole);
		const text = whole && whole.length > TEXT_LENGTH_MAX ? cutShort(whole.slice(0, TEXT_LENGTH_MAX - 1)) : whole;
		// If there is no room for another alarm of the site, it becomes an alarm of this board.
		if ((isSiteWide && this.site?.say(name, text)) || text === undefined) this.clear(this.find(name));
		else if (text !== null) this.raise(name, text);
		else this.holdBack(this.find(name), isSiteWide);
	}

	private shorten(name: string, isCleared: boolean): string {
		const { goodNames = NONE as readonly string[], shortNames = NONE } = this;
		if (goodNames.includes(name) || this.find(name) || this.list?.site?.find(name)) return name;
		const at = indexOfName(shortNames, name);
		if (at < shortNames.length) return shortNames[at].short;
		const short = shortName(name);
		if (short === name && isCleared && goodNames.length < KEPT_MAX) this.goodNames = goodNames.concat(name);
		if (short === name || at === KEPT_MAX) return short;
		this.shortNames = [...shortNames, { name, short }];
		this.runtime.host.print(`note: ${nameNote(short)}`);
		return short;
	}

	private find(name: string): PlainAlarm | undefined {
		return this.plain[indexOfName(this.plain, name)];
	}

	private raise(name: string, text: string): void {
		const alarm = this.find(name);
		if (alarm) {
			alarm.text = text;
			delete alarm.isRestored;
			delete alarm.endMs;
			delete alarm.awaitsSite;
		} else if (this.plain.length < SOURCES_MAX + KEPT_MAX) this.add(name, text);
	}

	private clear(alarm: PlainAlarm | undefined): void {
		if (alarm?.isRestored) alarm.endMs ??= this.runtime.nowMs + END_MS;
		else if (alarm) this.remove(alarm);
	}

	/** The program has found that it cannot judge. That takes back the clearing of a restored alarm. */
	private holdBack(alarm: PlainAlarm | undefined, isSiteWide: boolean): void {
		if (alarm?.isRestored) delete alarm.endMs;
		if (alarm && isSiteWide) alarm.awaitsSite = true;
	}

	private add(name: string, text: string): PlainAlarm {
		const alarm = new PlainAlarm(name, text);
		this.plain = this.plain.concat(alarm);
		if (this.plain.length <= SOURCES_MAX) sourcesOf(this.runtime).push(alarm);
		// Start the reporter, so that the board checks for problems each second even while the cluster is idle.
		Reporter.of(this.runtime);
		return alarm;
	}

	/** The oldest alarm that has waited for room in the list of problems takes the place. */
	private remove(alarm: PlainAlarm): void {
		const sources = sourcesOf(this.runtime);
		const at = this.plain.indexOf(alarm);
		const plain = this.plain.filter((other) => other !== alarm);
		this.plain = plain;
		if (plain.length === 0) delete this.resetKey;
		if (at >= SOURCES_MAX) return;
		sources.splice(sources.indexOf(alarm), 1);
		if (plain.length >= SOURCES_MAX) sources.push(plain[SOURCES_MAX - 1]);
	}
}

export function nameNote(short: string): string {
	return `the name of an alarm should have 1 to ${NAME_BYTES_MAX} bytes, so one is shown as "${short}"`;
}
