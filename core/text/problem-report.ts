/** Converts between the problems of a member and the bytes of its report (core/wire/messages.cddl). */

import { copy, textFrom, utf8Of } from "../bytes.ts";
import { type Finding, PROBLEM_CODES } from "../wire/problems.ts";

export const NAME_BYTES_MAX = 64;
const TEXT_BYTES_MAX = 120;
/** Is added to the index of a code for `Finding.isWarning`. */
const AS_WARNING = 128;
/** Comes before the text for `Finding.isStopped`. A flag in the code would hide the fault from the previous release. */
const AS_STOPPED = "\v";

/** Ends a text that was cut short. */
export const MARK = "…";
export const MARK_BYTES = 3;
/** What a cut may have left of a number, or of a character. */
const TORN = "0123456789.,:+-' \ufffd";

/** @returns the beginning of a longer text, with a mark. It never ends with a number, because 12 may have been 125 */
export function cutShort(start: string): string {
	let end = start.length;
	while (end > 0 && (TORN.includes(start[end - 1]) || start.charCodeAt(end - 1) >> 10 === 0x36)) end--;
	return start.slice(0, end) + MARK;
}

/** @returns as many whole characters as fit, in UTF-8 after their length. Half of a surrogate pair does not throw */
export function countedBytes(text: string, bytesMax: number): Uint8Array {
	const room = Math.max(0, bytesMax);
	const whole = new Uint8Array(utf8Of(text.slice(0, room), true));
	let length = Math.min(whole.length, room);
	while (length < whole.length && whole[length] >> 6 === 2) length--;
	const bytes = new Uint8Array(1 + length);
	bytes[0] = length;
	copy(bytes, 1, whole, 0, length);
	return bytes;
}

/** As `countedBytes`, but it marks a cut. */
function countedText(text: string, bytesMax: number): Uint8Array {
	// One more character shows whether the text goes on.
	const bytes = countedBytes(text, bytesMax + 4);
	if (bytes[0] <= bytesMax) return bytes;
	return countedBytes(cutShort(textFrom(bytes, 1, Math.max(0, bytesMax - MARK_BYTES))), bytesMax);
}

/** @returns a name and a text as the other boards get them: shortened, and without halves of surrogate pairs */
export function relayed(given: Pick<Finding, "name" | "text">): typeof given {
	const name = countedBytes(given.name, NAME_BYTES_MAX);
	const text = countedText(given.text, TEXT_BYTES_MAX);
	return { name: textFrom(name, 1, name[0]), text: textFrom(text, 1, text[0]) };
}

/**
 * Shortens the texts so that the report has at most `wantedBytes`. If the names alone exceed `bytesMax`, the last findings
 * are left out.
 */
export function encodeReport(findings: readonly Finding[], bytesMax: number, wantedBytes = bytesMax): Uint8Array {
	const names = findings.map(({ name }) => countedBytes(name, NAME_BYTES_MAX));
	let textRoom = names.reduce((room, name) => room - name.length - 2, wantedBytes);
	const report = new Uint8Array(names.length === 0 ? 0 : bytesMax);
	let end = 0;
	for (let at = 0; at < names.length && end + names[at].length + 2 <= bytesMax; at++) {
		const whole = findings[at].isStopped ? AS_STOPPED + findings[at].text : findings[at].text;
		const text = countedText(whole, Math.min(Math.floor(textRoom / (names.length - at)), TEXT_BYTES_MAX));
		textRoom -= text[0];
		report[end++] = PROBLEM_CODES.indexOf(findings[at].code) + (findings[at].isWarning ? AS_WARNING : 0);
		report.set(names[at], end);
		report.set(text, end + names[at].length);
		end += names[at].length + text.length;
	}
	return report.slice(0, end);
}

/** The leader may have cut the report off anywhere. A finding counts if its name is whole. */
export function decodeReport(bytes: Uint8Array, offset: number, end: number): Finding[] {
	const findings: Finding[] = [];
	for (let at = offset; at + 2 <= end && at + 2 + bytes[at + 1] < end;) {
		const textAt = at + 3 + bytes[at + 1];
		const textLength = Math.min(bytes[textAt - 1], end - textAt);
		const name = textFrom(bytes, at + 2, bytes[at + 1]);
		const start = textFrom(bytes, textAt, textLength);
		const text = textLength < bytes[textAt - 1] ? cutShort(start) : start;
		const warning = PROBLEM_CODES[bytes[at] - AS_WARNING];
		const code = PROBLEM_CODES[bytes[at]] ?? "UNKNOWN";
		if (warning) findings.push({ code: warning, name, text, isWarning: true });
		else if (code === "JOB_FAULT" && text[0] === AS_STOPPED)
			findings.push({ code, name, text: text.slice(1), isStopped: true });
		else findings.push({ code, name, text });
		at = textAt + textLength;
	}
	return findings;
}
