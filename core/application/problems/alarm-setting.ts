/**
 * The setting in which a board keeps its alarms through a restart. It holds a problem report (../../text/problem-report.ts),
 * with one character for each byte.
 *
 * The beginning and the end of an alarm are saved at once, and a new text only along with another change. The end of an
 * alarm that chatters is saved once it has lasted, which spares the flash, and at worst brings an ended alarm back.
 */
import { decodeReport, encodeReport } from "../../text/problem-report";
import type { Finding } from "../../wire/problems";
import type { Host } from "../host";
import { ALARMS_SETTING } from "../problem-sources";
import { TokenBucket } from "../token-bucket";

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

interface Entry {
	finding: Finding;
	/** True if the alarm is in the setting, or will be after the next write. */
	isSaved: boolean;
	/** When the alarm last stood. */
	stoodMs: number;
	readonly ends: TokenBucket;
}

export class AlarmSetting {
	private readonly host: Host;
	private readonly entries: Entry[] = [];
	private readonly writes = new TokenBucket(WRITE_PAUSE_MS);
	private mustWrite = false;

	constructor(host: Host) {
		this.host = host;
	}

	/** Call it once, before `follow`. @returns the alarms that stood before the boot */
	read(): Finding[] {
		const text = this.host.memos?.read(ALARMS_SETTING) ?? "";
		const bytes = new Uint8Array(text.length);
		for (let at = 0; at < text.length; at++) bytes[at] = text.charCodeAt(at) % ZERO;
		const saved = decodeReport(bytes, 0, bytes.length);
		for (const finding of saved) this.keep(finding, 0);
		this.mustWrite = false;
		return saved;
	}

	has(name: string): boolean {
		return this.entries.some(({ finding, isSaved }) => isSaved && finding.name === name);
	}

	/** Saves what has changed. Call it once a second. It allocates nothing while no alarm stands and nothing changes. */
	follow(standing: readonly Finding[], nowMs: number): void {
		const { entries, writes } = this;
		for (let at = 0; at < standing.length; at++) this.keep(standing[at], nowMs);
		for (let at = 0; at < entries.length; at++) {
			const { ends, isSaved, stoodMs } = entries[at];
			if (stoodMs === nowMs) continue;
			const lastedMs = Math.max(stoodMs + LASTING_MS, writes.freeMs(WRITES_AT_ONCE / 2));
			if (isSaved && nowMs >= Math.min(ends.freeMs(ENDS_AT_ONCE), lastedMs)) this.drop(entries[at], nowMs);
			else if (!isSaved && (nowMs >= ends.paidMs || entries.length > NAMES_MAX)) entries.splice(at--, 1);
		}
		if (this.mustWrite && nowMs >= writes.freeMs(WRITES_AT_ONCE)) this.write(nowMs);
	}

	private keep(finding: Finding, nowMs: number): void {
		const { entries } = this;
		const entry =
			entries.find((one) => one.finding.name === finding.name) ??
			entries[entries.push({ finding, isSaved: false, stoodMs: 0, ends: new TokenBucket(END_PAUSE_MS) }) - 1];
		this.mustWrite ||= !entry.isSaved;
		entry.finding = finding;
		entry.isSaved = true;
		entry.stoodMs = nowMs;
	}

	private drop(entry: Entry, nowMs: number): void {
		entry.isSaved = false;
		entry.ends.spend(nowMs, 1, ENDS_AT_ONCE);
		this.mustWrite = true;
	}

	private write(nowMs: number): void {
		const { memos } = this.host;
		const saved = this.entries.filter(({ isSaved }) => isSaved).map(({ finding }) => finding);
		const bytes = encodeReport(saved, BYTES_MAX);
		let text = "";
		for (let at = 0; at < bytes.length; at++) text += String.fromCharCode(bytes[at] || ZERO);
		memos?.write(ALARMS_SETTING, text);
		// Settings that are full refuse a write without an error.
		this.mustWrite = (memos?.read(ALARMS_SETTING) ?? text) !== text;
		this.writes.spend(nowMs, 1 + bytes.length / TOKEN_BYTES);
	}
}
