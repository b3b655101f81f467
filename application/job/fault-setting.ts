/**
 * The setting in which a board keeps its faults (saved-faults.ts). Its first line is JSON with a row for each fault. The
 * other lines are those that release 0.8.0 reads and writes: the number of the reader's image, a checksum of the job's
 * name, and a text. So a board that returns to that release keeps its latches, and what it does there is seen afterwards.
 *
 *   [222,0,[[2175060653,0,4,"seal",111,40718]]]     a number in place of a text is the checksum of a line's text
 *   111 2175060653 the seal leaks
 */
import { crc32c, utf8Of } from "../../core/bytes.ts";
import { FIRMWARE_RUNNING } from "../../core/ports.ts";
import type { Host } from "../access/host.ts";
import { isOnTrial } from "./trial.ts";

export const SETTING = "faults";
/** A value must fit into the free part of one page of NVS, which has 4 KB and may still hold the old value. */
const BYTES_MAX = 1950;
const TEXT_LENGTH_MAX = 120;
const SHORT_TEXT_LENGTH = 16;
/** The cause under which an expired watchdog is saved. Its text is empty, which the text of no other fault is. */
export const WATCHDOG = "\t";
/** The cause of an unnamed fault whose text was cut. The program knows its latch by the text, and would clear it. */
const UNKNOWN_CAUSE = "?";
export const NO_PIN = -1;

export interface SavedFault {
	/** The checksum of the job's name. */
	readonly name: number;
	/** Tells a board's jobs of one name apart (`Campaign.slot`). */
	readonly slot: number;
	/** The job's first output. */
	pin: number;
	readonly cause: string;
	/** The image for which the fault has a line. */
	reader: number;
	/** The text in the setting; undefined if the fault is not there. */
	saved: string | undefined;
	/** The text that the fault had when the running image was installed; undefined if it has begun since. */
	inherited: string | undefined;
	/** True if the setting had only a line for the fault, which does not say whose load it is. */
	readonly isOfAnyLoad?: boolean;
}

type Text = string | number | null;
/** `inherited` is left out where it equals `saved`. */
type Row = [name: number, slot: number, pin: number, cause: string, reader: number, saved: Text, inherited?: Text];
/** @param isTentative 1 if what has begun under this image ends unless the same image boots again, confirmed */
type Head = [image: number, isTentative: number, rows: Row[]];

export function runningImage({ firmware }: Host): number {
	return firmware?.state(FIRMWARE_RUNNING) ?? 0;
}

export function checksumOf(name: Uint8Array): number {
	return crc32c(0, name, 0, name.length);
}

function markOf(text: string): number {
	return checksumOf(new Uint8Array(utf8Of(text, true))) & 0xffff;
}

/** @returns the setting's faults, without those that began under an image which was refused */
export function readFaults(host: Host): SavedFault[] {
	const lines = (host.memos?.read(SETTING) ?? "").split("\n");
	const { 0: image, 1: isTentative, 2: rows }: Head = lines[0].startsWith("[") ? JSON.parse(lines[0]) : [0, 0, []];
	const isSameImage = image === runningImage(host);
	const isRefused = isTentative && (!isSameImage || isOnTrial(host));
	const unclaimed = lines.map(faultOfLine).filter((one) => one !== undefined);
	const faults = rows.map((row): SavedFault => {
		const { 0: name, 1: slot, 2: pin, 3: cause, 4: reader, 5: now, 6: before = now } = row;
		const isMeant = (one: SavedFault) => one.name === name && one.reader === reader;
		const at = unclaimed.findIndex((one) => isMeant(one) && [now, before].includes(markOf(one.saved as string)));
		const line = at < 0 ? undefined : unclaimed.splice(at, 1)[0].saved;
		const textOf = (text: Text) => (typeof text === "number" ? line : (text ?? undefined));
		const saved = textOf(isRefused ? before : now);
		// An image on trial has just been installed, even if it has run here before a return to release 0.8.0.
		const inherited = isSameImage && !isOnTrial(host) ? textOf(before) : saved;
		return { name, slot, pin, cause, reader, saved, inherited };
	});
	return faults.filter(({ saved }) => saved !== undefined).concat(unclaimed);
}

/** The order of the lines does not tell which image ran last, because an update may have failed. So each line counts. */
function faultOfLine(line: string): SavedFault | undefined {
	const { 0: reader, 1: name } = line.split(" ", 2).map(Number);
	if (!(reader >= 0 && name >= 0)) return undefined;
	const saved = line.slice(`${reader} ${name} `.length);
	const cause = saved === "" ? WATCHDOG : "";
	return { name, slot: 0, pin: NO_PIN, cause, reader, saved, inherited: saved, isOfAnyLoad: true };
}

/** The engine's own encoder would take flash in each image. */
function jsonOf(value: unknown): string {
	if (Array.isArray(value)) return `[${value.map(jsonOf)}]`;
	const escaped = (character: string) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
	return typeof value === "string" ? `"${value.replace(/["\\]|[^ -\uffff]/g, escaped)}"` : `${value}`;
}

function encode(image: number, isTentative: boolean, faults: readonly SavedFault[], lengthMax: number): string {
	const cut = (text: string | undefined) => text?.slice(0, lengthMax).split("\n").join(" ");
	const lines: string[] = [];
	const rows = faults.map((fault): Row => {
		const saved = cut(fault.saved);
		const inherited = cut(fault.inherited);
		const head = `${fault.reader} ${fault.name} `;
		const lasting = isTentative ? inherited : saved;
		const hasLine = lasting !== undefined && !lines.some((line) => line.startsWith(head));
		if (hasLine) lines.push(head + lasting);
		const field = (text: string | undefined) => (hasLine && text === lasting ? markOf(lasting) : (text ?? null));
		const isCut = lengthMax < TEXT_LENGTH_MAX && (fault.saved as string).length > lengthMax;
		const cause = fault.cause || (isCut ? UNKNOWN_CAUSE : "");
		const row: Row = [fault.name, fault.slot, fault.pin, cause, fault.reader, field(saved)];
		if (inherited !== saved) row.push(field(inherited));
		return row;
	});
	return rows.length === 0 ? "" : [jsonOf([image, Number(isTentative), rows]), ...lines].join("\n");
}

/**
 * Replaces the setting, with shorter texts if the whole ones do not fit.
 * @param faults of one job's faults, only the first gets a line
 * @returns false if the setting is as it was
 */
export function writeFaults(host: Host, faults: readonly SavedFault[], isTentative: boolean): boolean {
	const { memos } = host;
	if (!memos) return true;
	return [TEXT_LENGTH_MAX, SHORT_TEXT_LENGTH].some((lengthMax) => {
		const text = encode(runningImage(host), isTentative, faults, lengthMax);
		if (lengthMax === TEXT_LENGTH_MAX && utf8Of(text, true).byteLength > BYTES_MAX) return false;
		memos.write(SETTING, text);
		return memos.read(SETTING) === text;
	});
}
