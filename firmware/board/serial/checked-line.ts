/**
 * The lines that a program and a board's console exchange: `@CHECKSUM WORD…`, with percent-encoded words. A serial line loses
 * bytes, and 192.168.1.11 without its last digit is still an address.
 */
import { crc32c } from "../../../core/bytes.ts";
import { bytesOf } from "../text.ts";

export const CHECKED = "@";
const HEAD_LENGTH = 10;
/** More than any request or response has. It bounds the memory that a line takes. */
const WORDS_MAX = 16;

function headOf(text: string): string {
	const bytes = bytesOf(text);
	return `${CHECKED}${crc32c(0, bytes, 0, bytes.length).toString(16).padStart(8, "0")} `;
}

/** @returns a line of ASCII, without its end */
export function checkedLine(words: readonly string[]): string {
	const text = words.map((word) => encodeURIComponent(word)).join(" ");
	return headOf(text) + text;
}

/** @returns the words of a line; none if it is damaged, or is no checked line */
export function checkedWords(line: string): string[] {
	const text = line.slice(HEAD_LENGTH);
	if (!line.startsWith(headOf(text))) return [];
	try {
		return text.split(" ", WORDS_MAX).map((word) => decodeURIComponent(word));
	} catch {
		return [];
	}
}
