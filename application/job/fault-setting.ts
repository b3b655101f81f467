/**
 * The setting in which a board keeps its faults (saved-faults.ts). It is JSON, with a row for each fault:
 *
 *   [222,0,[[2175060653,0,4,"seal",0,"the seal leaks"]]]
 *
 * Earlier releases wrote lines, which are still read: the number of an image, a checksum of the job's name, and a text.
 * 0.8.0 wrote only those. 0.9.0 wrote them below the rows, and a row named its line by that image and the text's checksum:
 *
 *   [222,0,[[2175060653,0,4,"seal",111,53918]]]
 *   111 2175060653 the seal leaks
 */
import { crc32c, utf8Of } from "../../core/bytes.ts";
import { FIRMWARE_RUNNING } from "../../core/ports.ts";
import type { Host } from "../access/host.ts";
import { type Note, readNote } from "../runtime/note.ts";
import type { Runtime } from "../runtime/runtime.ts";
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
	/** The text in the setting; undefined if the fault is not there. */
	saved: string | undefined;
	/** The text that the fault had when the running image was installed; undefined if it has begun since. */
	inherited: string | undefined;
	/** True if the setting had only a line for the fault, which does not say whose load it is. */
	readonly isOfAnyLoad?: boolean;
}

interface Line {
	readonly image: number;
	readonly name: number;
	readonly text: string;
}

type Text = string | number | null;
/** `inherited` is left out where it equals `saved`. */
type Row = [name: number, slot: number, pin: number, cause: string, lineImage: number, saved: Text, inherited?: Text];
/** @param isTentative 1 if what has begun under this image ends unless the same image boots again, confirmed */
type Head = [image: number, isTentative: number, rows: Row[]];

function runningImage({ firmware }: Host): number {
	return firmware?.state(FIRMWARE_RUNNING) ?? 0;
}

export function checksumOf(name: Uint8Array): number {
	return crc32c(0, name, 0, name.length);
}

function markOf(text: string): number {
	return checksumOf(new Uint8Array(utf8Of(text, true))) & 0xffff;
}

/** @returns the setting's faults, without those that began under an image which was refused */
export function readFaults(host: Host, setting = readNote(host, SETTING)): SavedFault[] {
	const lines = setting.split("\n");
	const { 0: image, 1: isTentative, 2: rows }: Head = lines[0].startsWith("[") ? JSON.parse(lines[0]) : [0, 0, []];
	const isSameImage = image === runningImage(host);
	const isRefused = isTentative && (!isSameImage || isOnTrial(host));
	const unclaimed = lines.map(lineOf).filter((one) => one !== undefined);
	const faults = rows.map((row): SavedFault => {
		const { 0: name, 1: slot, 2: pin, 3: cause, 4: lineImage, 5: now, 6: before = now } = row;
		const isMeant = (one: Line) => one.name === name && one.image === lineImage;
		const at = unclaimed.findIndex((one) => isMeant(one) && [now, before].includes(markOf(one.text)));
		const line = at < 0 ? undefined : unclaimed.splice(at, 1)[0].text;
		const textOf = (text: Text) => (typeof text === "number" ? line : (text ?? undefined));
		const saved = textOf(isRefused ? before : now);
		// An image on trial has just been installed, even if it was the last one to write the setting.
		const inherited = isSameImage && !isOnTrial(host) ? textOf(before) : saved;
		return { name, slot, pin, cause, saved, inherited };
	});
	return faults.filter(({ saved }) => saved !== undefined).concat(unclaimed.map(faultOfLine));
}

function lineOf(line: string): Line | undefined {
	const { 0: image, 1: name } = line.split(" ", 2).map(Number);
	return image >= 0 && name >= 0 ? { image, name, text: line.slice(`${image} ${name} `.length) } : undefined;
}

/** The order of the lines does not tell which image ran last, because an update may have failed. So each line counts. */
function faultOfLine({ name, text }: Line): SavedFault {
	const cause = text === "" ? WATCHDOG : "";
	return { name, slot: 0, pin: NO_PIN, cause, saved: text, inherited: text, isOfAnyLoad: true };
}

function encode(image: number, isTentative: boolean, faults: readonly SavedFault[], lengthMax: number): string {
	const cut = (text: string | undefined) => text?.slice(0, lengthMax).split("\n").join(" ") ?? null;
	const rows = faults.map(({ cause, inherited, name, pin, saved, slot }): Row => {
		const isCut = lengthMax < TEXT_LENGTH_MAX && (saved as string).length > lengthMax;
		const row: Row = [name, slot, pin, cause || (isCut ? UNKNOWN_CAUSE : ""), 0, cut(saved)];
		if (cut(inherited) !== cut(saved)) row.push(cut(inherited));
		return row;
	});
	return rows.length === 0 ? "" : JSON.stringify([image, Number(isTentative), rows]);
}

/** @returns the program's faults for another board (fault-key.ts), with shorter texts or fewer rows if they do not fit */
export function copyOfFaults(faults: readonly SavedFault[], bytesMax: number): string {
	const rows = faults.filter(({ saved }) => saved).map((one) => ({ ...one, inherited: one.saved }));
	let text = encode(0, false, rows, TEXT_LENGTH_MAX);
	for (let count = rows.length; utf8Of(text, true).byteLength > bytesMax; count--)
		text = encode(0, false, rows.slice(0, count), SHORT_TEXT_LENGTH);
	return text;
}

/**
 * Replaces the setting, with shorter texts if the whole ones do not fit.
 * @returns false if the setting is as it was
 */
export function writeFaults(
	note: Note,
	{ host, nowMs }: Runtime,
	faults: readonly SavedFault[],
	isTentative: boolean,
): boolean {
	return [TEXT_LENGTH_MAX, SHORT_TEXT_LENGTH].some((lengthMax) => {
		const text = encode(runningImage(host), isTentative, faults, lengthMax);
		const fits = lengthMax < TEXT_LENGTH_MAX || utf8Of(text, true).byteLength <= BYTES_MAX;
		return fits && note.write(host, SETTING, text, nowMs);
	});
}
