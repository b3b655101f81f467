/** Converts between the problems of a member and the bytes of its report (core/wire/messages.cddl). */
import { type Finding, PROBLEM_CODES } from "../wire/problems";
import { textFrom } from "./utf8";

const NAME_BYTES_MAX = 64;
const TEXT_BYTES_MAX = 120;

/** @returns as many whole characters as fit, in UTF-8 after their length. Half of a surrogate pair does not throw */
function counted(text: string, bytesMax: number): string {
	let bytes = "";
	for (const character of text) {
		const code = character.codePointAt(0) as number;
		const later = code < 0x80 ? 0 : code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
		if (bytes.length + later >= bytesMax) break;
		bytes += String.fromCharCode(later === 0 ? code : ((0xf80 >> later) & 0xf0) | (code >> (6 * later)));
		for (let left = later - 1; left >= 0; left--) bytes += String.fromCharCode(0x80 | ((code >> (6 * left)) & 0x3f));
	}
	return String.fromCharCode(bytes.length) + bytes;
}

/** If the findings do not fit, their texts are shortened. If that is not enough, the last findings are left out. */
export function encodeReport(findings: readonly Finding[], bytesMax: number): Uint8Array {
	const heads = findings.map(
		({ code, name }) => String.fromCharCode(PROBLEM_CODES.indexOf(code)) + counted(name, NAME_BYTES_MAX),
	);
	let textRoom = heads.reduce((room, head) => room - head.length - 1, bytesMax);
	let bytes = "";
	for (let at = 0; at < heads.length && bytes.length + heads[at].length < bytesMax; at++) {
		const text = counted(findings[at].text, Math.min(Math.floor(textRoom / (heads.length - at)), TEXT_BYTES_MAX));
		textRoom -= text.length - 1;
		bytes += heads[at] + text;
	}
	const report = new Uint8Array(bytes.length);
	for (let at = 0; at < bytes.length; at++) report[at] = bytes.charCodeAt(at);
	return report;
}

/** The leader may have cut the report off anywhere. A finding counts if its name is whole. */
export function decodeReport(bytes: Uint8Array, offset: number, end: number): Finding[] {
	const findings: Finding[] = [];
	for (let at = offset; at + 2 <= end && at + 2 + bytes[at + 1] < end; ) {
		const textAt = at + 3 + bytes[at + 1];
		const textLength = Math.min(bytes[textAt - 1], end - textAt);
		const name = textFrom(bytes, at + 2, bytes[at + 1]);
		findings.push({ code: PROBLEM_CODES[bytes[at]] ?? "UNKNOWN", name, text: textFrom(bytes, textAt, textLength) });
		at = textAt + textLength;
	}
	return findings;
}
