/**
 * The setting in which a board keeps its alarms through a restart. It holds a problem report (../../core/text/problem-report.ts),
 * with one character for each byte.
 *
 * The beginning and the end of an alarm are saved at once, and a new text only along with another change. The end of an
 * alarm that chatters is saved once it has lasted, which spares the flash, and at worst brings an ended alarm back.
 */
import { decodeReport, encodeReport } from "../../core/text/problem-report.ts";
import type { Finding } from "../../core/wire/problems.ts";
import type { Host } from "../access/host.ts";
import { NONE } from "../runtime/findings.ts";
import { ALARMS_SETTING } from "../runtime/problem-sources.ts";
import { TokenBucket } from "../runtime/token-bucket.ts";

/** All settings share 16 KB. This is enough for 22 names of the greatest length, and texts are shortened to fit. */
const BYTES_MAX = 800;
/** Stands for the byte 0, which would end a string in NVS. A report never has this byte. */
const ZERO = 255;
/** An alarm chatters if it ends more often than this in a burst, and then once in END_PAUSE_MS. */
const ENDS_AT_ONCE = 8;
const END_PAUSE_MS = 7_200_000;
const LASTING_MS = 600_000;
/**
 * Bounds the wear whatever the program does, for example with names that never repeat. A write costs one token, and one more
 * for each TOKEN_BYTES. Chatter gets only half of the burst, so that it does not delay the saving of another alarm.
 */
const WRITES_AT_ONCE = 96;
const WRITE_PAUSE_MS = 180_000;
const TOKEN_BYTES = 200;
/** Beyond so many names, those of ended alarms are forgotten early, to bound the RAM. */
const NAMES_MAX = 16;

/** The limit of an alarm that has ended lately. */
interface Ends {
	readonly name: string;
	readonly bucket: TokenBucket;
	/** When the alarm has ended, while that is not saved; otherwise Infinity. */
	endedMs: number;
}

/** @returns the length of the list if nothing in it has this name */
export function indexOfName(list: readonly { readonly name: string }[], name: string): number {
	let at = 0;
	while (at < list.length && list[at].name !== name) at++;
	return at;
}

/** It is the bucket of its own writes, and keeps no host, because each object and field takes RAM. */
export class AlarmSetting extends TokenBucket {
	/** The alarms that are in the setting, or will be after the next write. */
	private saved: readonly Finding[] = NONE;
	declare private mustWrite?: true;
	/** To save RAM, it is created at the first end. */
	declare private ends?: Ends[];

	constructor() {
		super(WRITE_PAUSE_MS);
	}

	/** Call it once, before `follow`. @returns the alarms that stood before the boot */
	read({ memos }: Host): readonly Finding[] {
		const text = memos?.read(ALARMS_SETTING) ?? "";
		const bytes = new Uint8Array(text.length);
		for (let at = 0; at < text.length; at++) bytes[at] = text.charCodeAt(at) % ZERO;
		this.saved = decodeReport(bytes, 0, bytes.length);
		return this.saved;
	}

	has(name: string): boolean {
		return indexOfName(this.saved, name) < this.saved.length;
	}

	/**
	 * Saves what has changed. Call it once a second. It allocates nothing while nothing changes.
	 * @param standing must not be changed afterwards, because the setting keeps this array to save RAM
	 */
	follow(host: Host, standing: readonly Finding[], nowMs: number): void {
		if (this.ends) this.reviewEnds(this.ends, standing, nowMs);
		if (standing !== this.saved) this.take(standing, nowMs);
		if (this.mustWrite && nowMs >= this.freeMs(WRITES_AT_ONCE)) this.write(host, nowMs);
	}

	private take(standing: readonly Finding[], nowMs: number): void {
		const ended = this.saved.filter(({ name }) => indexOfName(standing, name) === standing.length);
		const kept = ended.filter(({ name }) => !this.takeEnd(name, nowMs));
		if (kept.length < ended.length || standing.some(({ name }) => !this.has(name))) this.mustWrite = true;
		this.saved = kept.length === 0 ? standing : standing.concat(kept);
	}

	/** Notes which alarms have returned, and forgets the limits that are no longer needed. */
	private reviewEnds(ends: Ends[], standing: readonly Finding[], nowMs: number): void {
		for (let at = 0; at < ends.length; at++) {
			const one = ends[at];
			if (indexOfName(standing, one.name) < standing.length) one.endedMs = Infinity;
			else if (one.endedMs === Infinity && (nowMs >= one.bucket.paidMs || ends.length > NAMES_MAX))
				ends.splice(at--, 1);
		}
	}

	/** @returns true if the end of this alarm may be saved now, which then counts against its limit */
	private takeEnd(name: string, nowMs: number): boolean {
		this.ends ??= [];
		const at = indexOfName(this.ends, name);
		this.ends[at] ??= { name, bucket: new TokenBucket(END_PAUSE_MS), endedMs: nowMs };
		const one = this.ends[at];
		one.endedMs = Math.min(one.endedMs, nowMs);
		const lastedMs = Math.max(one.endedMs + LASTING_MS, this.freeMs(WRITES_AT_ONCE / 2));
		if (nowMs < Math.min(one.bucket.freeMs(ENDS_AT_ONCE), lastedMs)) return false;
		one.bucket.spend(nowMs, 1, ENDS_AT_ONCE);
		one.endedMs = Infinity;
		return true;
	}

	private write({ memos }: Host, nowMs: number): void {
		const bytes = encodeReport(this.saved, BYTES_MAX);
		let text = "";
		for (let at = 0; at < bytes.length; at++) text += String.fromCharCode(bytes[at] || ZERO);
		memos?.write(ALARMS_SETTING, text);
		// Settings that are full refuse a write without an error.
		if (!memos || memos.read(ALARMS_SETTING) === text) delete this.mustWrite;
		this.spend(nowMs, 1 + bytes.length / TOKEN_BYTES);
	}
}
