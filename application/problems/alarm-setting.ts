/**
 * The setting in which a board keeps its alarms through a restart. It holds a problem report (../../core/text/problem-report.ts),
 * with one character for each byte.
 * A new text is saved only along with the beginning or the end of an alarm.
 */
import { decodeReport, encodeReport } from "../../core/text/problem-report.ts";
import type { Finding } from "../../core/wire/problems.ts";
import type { Host } from "../access/host.ts";
import { NONE } from "../runtime/findings.ts";
import { LASTING_MS, Note, readNote } from "../runtime/note.ts";
import { ALARMS_SETTING } from "../runtime/problem-sources.ts";

/** All settings share 16 KB. This is enough for 22 names of the greatest length, and texts are shortened to fit. */
const BYTES_MAX = 800;
/** Stands for the byte 0, which would end a string in NVS. A report never has this byte. */
const ZERO = 255;
/**
 * Bounds the wear whatever the program does, for example with names that never repeat. Chatter gets only half of this burst,
 * so that it does not delay the saving of another alarm.
 */
const WRITES_AT_ONCE = 96;
/** The most ends that wait to be saved, to bound the RAM. */
const ENDS_MAX = 16;

type Saved = Finding & { readonly endedMs?: number };

/** @returns the length of the list if nothing in it has this name */
export function indexOfName(list: readonly { readonly name: string }[], name: string): number {
	let at = 0;
	while (at < list.length && list[at].name !== name) at++;
	return at;
}

export class AlarmSetting extends Note {
	/** The alarms that are in the setting, or will be after the next write. */
	private saved: readonly Saved[] = NONE;
	declare private mustWrite?: true;

	/** Call it once, before `follow`. @returns the alarms that stood before the boot */
	read(host: Host): readonly Finding[] {
		const text = readNote(host, ALARMS_SETTING);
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
		if (standing !== this.saved) this.take(standing, nowMs);
		if (this.mustWrite && nowMs >= this.freeMs(WRITES_AT_ONCE)) this.save(host, nowMs);
	}

	private take(standing: readonly Finding[], nowMs: number): void {
		const ended = this.saved.filter(({ name }) => indexOfName(standing, name) === standing.length);
		const isFree = nowMs >= this.freeMs(WRITES_AT_ONCE / 2);
		const kept = ended
			.map(({ code, endedMs = nowMs, name, text }) => ({ code, name, text, endedMs }))
			.filter(({ endedMs, name }) => !((isFree && nowMs >= endedMs + LASTING_MS) || this.admits(name, nowMs)))
			.slice(0, ENDS_MAX);
		if (kept.length < ended.length || standing.some(({ name }) => !this.has(name))) this.mustWrite = true;
		this.saved = kept.length === 0 ? standing : standing.concat(kept);
	}

	private save(host: Host, nowMs: number): void {
		const bytes = encodeReport(this.saved, BYTES_MAX);
		let text = "";
		for (let at = 0; at < bytes.length; at++) text += String.fromCharCode(bytes[at] || ZERO);
		if (this.write(host, ALARMS_SETTING, text, nowMs)) delete this.mustWrite;
	}
}
