/**
 * Alarms of the site. Each alarm is stored in a key, so it survives power cuts. Each board also states what it knows
 * about the alarm in its problem report, so an alarm can begin and end even while the store is full:
 *
 *   SITE_RAISED    my program's last call has raised it
 *   SITE_CLEARED   my program's last call has said that its cause is gone
 *   SITE_HELD      my program has done neither, but I have its key, or have seen it raised
 *
 * An alarm ends when for END_MS some board reports SITE_CLEARED, and none SITE_RAISED. A board that restarts or falls
 * silent only loses its report, which cannot end an alarm that nobody clears. A report that is truncated among its
 * SITE_RAISED entries and has no summary (summary.ts) may hide more such entries, so it keeps every alarm from ending.
 */
import { bytesOf, keyOf } from "../../core/client/recipes/names.ts";
import { MARK, relayed } from "../../core/text/problem-report.ts";
import { type Finding, type Problem, THE_SITE } from "../../core/wire/problems.ts";
import { NO_STATE, type View } from "../access/view.ts";
import { hasStore } from "../member/roster.ts";
import { textOf } from "../runtime/data.ts";
import type { Runtime } from "../runtime/runtime.ts";
import { TokenBucket } from "../runtime/token-bucket.ts";
import { isDelayBehind } from "./delays-behind.ts";
import { hashOf, isSummary } from "./summary.ts";
import { Writer } from "./writer.ts";

const PREFIX = "balsa/alerts/site/";
export const ALARMS_MAX = 16;
/** How long an alarm must stay cleared to end. In this time, a board can raise it again after a restart or an election. */
export const END_MS = 15_000;
/** A board stores one alarm a second, so this is enough for all of them. */
const TEXT_MS = 20_000;
/**
 * Limits flash wear when alarms flap: this many keys may be deleted in a burst, and then one per END_PAUSE_MS. Beyond
 * that, each name has a slower limit of its own, so that an alarm that flaps cannot keep another one from ending.
 */
const ENDS_AT_ONCE = 16;
const END_PAUSE_MS = 600_000;
const OWN_ENDS_AT_ONCE = 12;
const OWN_END_PAUSE_MS = 7_200_000;
/**
 * An alarm that has returned within this time must stay cleared for as long to use its own limit, so that quick chatter
 * stays one occurrence. With the alerts' wait for an end, that is still less than two minutes.
 */
const QUIET_MS = 75_000;

/** The limit of one name, and when that alarm has last ended. */
interface OwnEnds {
	readonly name: string;
	readonly ends: TokenBucket;
	lastMs: number;
}

class SiteAlarm {
	readonly name: string;
	text = "";
	/** What this board's program last did to this alarm: raised it, cleared it, or neither (undefined). */
	word: "SITE_RAISED" | "SITE_CLEARED" | undefined = undefined;
	/** When this board's program last called `alarm` for this alarm. It lets an old call that cleared it expire. */
	wordMs = 0;
	/** True if this board's program has raised it since the boot. */
	isOwn = false;
	/** True while the program may clear the alarm only because a `delay` begins false. Its word then does not count. */
	isMuted = false;
	/**
	 * What the other boards report of this alarm. SITE_RAISED overrides SITE_CLEARED, which overrides SITE_HELD (active,
	 * but neither raised nor cleared by that board).
	 */
	heard: string | undefined = undefined;
	/** The modification revision of the alarm's key; 0 if the alarm is not stored. */
	revision = 0;
	/** True while this alarm has been raised and has not ended, but its key is still missing from the store. */
	isUnstored = false;
	/** Since when some board has reported the alarm as cleared while none has raised it. */
	clearedMs = Infinity;
	/** When this board first saw some board raise it. */
	raisedMs = Infinity;

	constructor(name: string) {
		this.name = name;
	}

	get isHeld(): boolean {
		return this.isUnstored || this.revision > 0;
	}

	get isRaised(): boolean {
		return this.word === "SITE_RAISED" || this.heard === "SITE_RAISED";
	}

	get isCleared(): boolean {
		return !this.isRaised && ((this.word === "SITE_CLEARED" && !this.isMuted) || this.heard === "SITE_CLEARED");
	}

	/** @returns true while the board that raises the alarm may yet store the whole of a text that its report has cut */
	awaitsText(nowMs: number): boolean {
		const isCut = this.text === "" || this.text.endsWith(MARK);
		return (
			isCut &&
			this.isUnstored &&
			this.word !== "SITE_RAISED" &&
			this.heard === "SITE_RAISED" &&
			nowMs < this.raisedMs + TEXT_MS
		);
	}

	/**
	 * Updates `heard`: whether another board raises or clears this alarm. A board whose alarms do not all fit into its
	 * status message sends short hashes of them (summary.ts), and this method looks for this alarm's hashes.
	 */
	hear(hashes: string): void {
		for (const code of ["SITE_RAISED", "SITE_CLEARED"])
			if (this.heard !== "SITE_RAISED" && hashes.includes(hashOf(code, this.name))) this.heard = code;
	}
}

function isCutFrom(text: string, longer: string): boolean {
	return text.endsWith(MARK) && text.length <= longer.length && longer.startsWith(text.slice(0, -1));
}

export class SiteAlarms {
	private readonly runtime: Runtime;
	private readonly prefix = bytesOf(PREFIX);
	/**
	 * The known alarms. They are in an array, because a `Map` would add its code to the firmware of each program with an
	 * alarm.
	 */
	alarms: SiteAlarm[] = [];
	/** The names of the alarms that another board reports as active. */
	private standing: readonly string[] = [];
	private readonly ends = new TokenBucket(END_PAUSE_MS);
	/** The limits of the names that have ended lately. */
	private ownEnds: OwnEnds[] = [];
	private writer: Writer | undefined = undefined;
	/** The store's revision when the board last read the alarms' keys. */
	private revision = NO_STATE;

	constructor(runtime: Runtime) {
		this.runtime = runtime;
	}

	get count(): number {
		return this.alarms.length;
	}

	/**
	 * True once this board has read the stored alarms of the site. It is always true on a witness, a member without a
	 * store, which learns of alarms only from the other boards.
	 */
	get isKnown(): boolean {
		return this.revision !== NO_STATE || !hasStore(this.runtime.host);
	}

	/**
	 * Handles the program's call of `alarm` for an alarm of the site.
	 * @returns false if there is no room for the alarm
	 */
	say(name: string, text: string | null | undefined): boolean {
		const { isReady, nowMs, side } = this.runtime;
		if (this.revision === NO_STATE) this.readKeys(side.local());
		const alarm = typeof text === "string" ? this.alarmOf(name) : this.find(name);
		if (alarm === undefined) return false;
		alarm.wordMs = nowMs;
		if (typeof text === "string") {
			alarm.word = "SITE_RAISED";
			alarm.isOwn = true;
			alarm.raisedMs = Math.min(alarm.raisedMs, nowMs);
			alarm.text = text;
			alarm.isUnstored = alarm.revision === 0;
			alarm.clearedMs = Infinity;
		} else if (text === null) alarm.word = undefined;
		// Until the store is loaded, the program reads undefined for every key, and may wrongly conclude that the cause is
		// gone. So in that time, ignore a call that clears an alarm which this board has not raised.
		else if (isReady || alarm.word !== undefined) alarm.word = "SITE_CLEARED";
		return true;
	}

	/**
	 * Lets an alarm stand until a board clears it, although this board does not raise it.
	 * @returns false if there is no room for the alarm
	 */
	hold(name: string, text: string): boolean {
		const alarm = this.alarmOf(name);
		if (alarm === undefined) return false;
		alarm.text ||= text;
		alarm.isUnstored = alarm.revision === 0;
		return true;
	}

	/**
	 * Updates this board's list of alarms of the site with what the other boards say about them in their problem lists.
	 * @param crowded the ids of the boards whose lists were so full that an alarm's text may have been cut
	 */
	hear(reported: readonly Problem[], crowded: readonly number[]): void {
		for (const alarm of this.alarms) alarm.heard = undefined;
		this.standing = reported.filter(({ code }) => code !== "SITE_CLEARED").map(({ name }) => name);
		for (const one of reported) {
			const alarm = one.code === "SITE_CLEARED" ? this.find(one.name) : this.alarmOf(one.name, 2 * ALARMS_MAX);
			if (alarm === undefined || alarm.heard === "SITE_RAISED") continue;
			if (one.code !== "SITE_HELD" || !alarm.heard) alarm.heard = one.code;
			const isLost = (one.text === "" || one.text === MARK) && crowded.includes(one.board);
			const isNews = one.code === "SITE_RAISED" && alarm.word !== "SITE_RAISED" && !isLost;
			const lacksText = alarm.text === "" && alarm.word !== "SITE_RAISED";
			if ((isNews && !isCutFrom(one.text, alarm.text)) || lacksText || isCutFrom(alarm.text, one.text))
				alarm.text = one.text;
		}
		const hashes = reported
			.filter(isSummary)
			.map(({ name }) => name)
			.join("");
		if (hashes !== "") for (const alarm of this.alarms) alarm.hear(hashes);
	}

	/**
	 * Reads the stored alarms of the site, stores new ones, and ends those that have stayed cleared. Call it once a second.
	 * @param isSure true if the other boards' problem lists are recent, and no raised alarm can have been cut from them
	 * @returns the problem list for this board to send: `own`, plus its entries about alarms of the site
	 */
	look(own: readonly Finding[], isSure: boolean): readonly Finding[] {
		this.readKeys(this.runtime.view(this.prefix));
		return this.alarms.length === 0 ? own : this.lookAtEach(own, isSure);
	}

	/** @returns the alarms of the site, as entries for the list of problems */
	problems(): Problem[] {
		return this.alarms.map(({ name, text }) => Object.freeze({ code: "ALARM", board: THE_SITE, name, text }));
	}

	private lookAtEach(own: readonly Finding[], isSure: boolean): Finding[] {
		this.advance(isSure, this.runtime.nowMs);
		// A long report is truncated, so order it by importance: raised alarms, cleared alarms that are not stored, the
		// board's own problems, and the rest. A cleared alarm that is stored needs no report, because this board can end it
		// by deleting its key.
		const raised: Finding[] = [];
		const cleared: Finding[] = [];
		const rest: Finding[] = [];
		for (const alarm of this.alarms) {
			const { heard, isHeld, isMuted, name, revision, text } = alarm;
			const word = isMuted ? undefined : alarm.word;
			if (word === "SITE_RAISED") raised.unshift({ code: "SITE_RAISED", name, text });
			else if (word && heard !== "SITE_RAISED") (revision === 0 ? cleared : rest).unshift({ code: word, name, text });
			else if (word || isHeld) rest.push({ code: word ?? "SITE_HELD", name, text });
		}
		return raised.concat(cleared, own, rest);
	}

	private advance(isSure: boolean, nowMs: number): void {
		let toStore: SiteAlarm | undefined;
		for (const alarm of this.alarms) {
			this.judge(alarm, isSure, nowMs);
			if (nowMs >= alarm.clearedMs + END_MS) this.end(alarm, nowMs);
			// The others may have ended a cleared alarm while this board was cut off, and its key would begin it again.
			if (alarm.isUnstored && !alarm.isCleared && !alarm.awaitsText(nowMs)) toStore = alarm;
			if (!alarm.isHeld && !this.standing.includes(alarm.name)) this.forget(alarm);
		}
		// Store a new alarm only after the deletions, so that a write which a full store refuses does not block them.
		if (toStore) this.write(toStore, bytesOf(relayed(toStore).text));
	}

	private judge(alarm: SiteAlarm, isSure: boolean, nowMs: number): void {
		const { isRaised } = alarm;
		alarm.isMuted = !alarm.isOwn && isDelayBehind(this.runtime);
		if (isRaised) alarm.isUnstored = alarm.revision === 0;
		if (isRaised) alarm.raisedMs = Math.min(alarm.raisedMs, nowMs);
		// Forget that this board cleared the alarm, if that was long ago and another board still raises it. Otherwise the
		// alarm would end as soon as that board restarts and its report disappears.
		if (isRaised && isSure && alarm.word === "SITE_CLEARED" && nowMs >= alarm.wordMs + END_MS) alarm.word = undefined;
		alarm.clearedMs = alarm.isCleared && isSure ? Math.min(alarm.clearedMs, nowMs) : Infinity;
	}

	private end(alarm: SiteAlarm, nowMs: number): void {
		alarm.isUnstored = false;
		if (alarm.revision === 0) return;
		const own = this.ownEndsOf(alarm.name, nowMs);
		const waits = !own || (alarm.raisedMs < own.lastMs + QUIET_MS && nowMs < alarm.clearedMs + QUIET_MS);
		const ownMs = waits ? Infinity : own.ends.freeMs(OWN_ENDS_AT_ONCE);
		if (nowMs >= Math.min(ownMs, this.ends.freeMs(ENDS_AT_ONCE))) this.write(alarm, null);
	}

	/** @returns undefined if too many names have ended lately */
	private ownEndsOf(name: string, nowMs: number): OwnEnds | undefined {
		this.ownEnds = this.ownEnds.filter(({ ends }) => nowMs < ends.paidMs);
		const known = this.ownEnds.find((one) => one.name === name);
		if (known || this.ownEnds.length === ALARMS_MAX) return known;
		const own = { name, ends: new TokenBucket(OWN_END_PAUSE_MS), lastMs: -Infinity };
		this.ownEnds.push(own);
		return own;
	}

	private write({ name, revision }: SiteAlarm, value: Uint8Array | null): void {
		if (this.revision === NO_STATE) return;
		this.writer ??= new Writer(this.runtime);
		this.writer.offer(keyOf(this.prefix, name), revision, value);
	}

	private readKeys(view: View | undefined): void {
		const { prefix, revision, runtime } = this;
		if (view === undefined || view.revision === NO_STATE || view.revision === revision) return;
		this.revision = view.revision;
		if (revision !== NO_STATE && view.isUnchanged?.(prefix, revision)) return;
		const stored: SiteAlarm[] = [];
		for (const { key, modRevision, value } of view.entries(prefix)) {
			// Allow twice the usual number of alarms, because boards may have raised different alarms during a network
			// partition.
			const alarm = this.alarmOf(textOf(key.subarray(prefix.length)), 2 * ALARMS_MAX);
			if (alarm === undefined) break;
			if (alarm.revision === 0 && alarm.word !== "SITE_RAISED") alarm.text = textOf(value);
			alarm.revision = modRevision;
			alarm.isUnstored = false;
			stored.push(alarm);
		}
		for (const alarm of this.alarms) {
			if (alarm.revision === 0 || stored.includes(alarm)) continue;
			this.ends.spend(runtime.nowMs, 1, ENDS_AT_ONCE);
			alarm.revision = 0;
			const own = this.ownEndsOf(alarm.name, runtime.nowMs);
			if (!own) continue;
			own.ends.spend(runtime.nowMs, 1, OWN_ENDS_AT_ONCE);
			own.lastMs = runtime.nowMs;
		}
	}

	private alarmOf(name: string, countMax = ALARMS_MAX): SiteAlarm | undefined {
		const { alarms } = this;
		if (!this.find(name) && alarms.length < countMax) alarms.push(new SiteAlarm(name));
		return this.find(name);
	}

	find(name: string): SiteAlarm | undefined {
		for (let at = 0; at < this.alarms.length; at++) if (this.alarms[at].name === name) return this.alarms[at];
		return undefined;
	}

	/** Removes an alarm. It makes a new array, so it is safe to call within a loop over the alarms. */
	private forget(alarm: SiteAlarm): void {
		this.alarms = this.alarms.filter((other) => other !== alarm);
	}
}
