/** Converts between text and UTF-8, because not every engine has a TextEncoder. The C twin is platform/native/utf8.h. */
import { check } from "./ranges.ts";

const REPLACEMENT = 0xfffd;

/** A byte that belongs to no character becomes U+FFFD. */
export function textFrom(bytes: Uint8Array, offset: number, length: number): string {
	check(bytes, offset, length);
	let text = "";
	for (let at = offset, end = offset + length; at < end;) {
		const first = bytes[at++];
		const later = first < 0xc0 ? 0 : first < 0xe0 ? 1 : first < 0xf0 ? 2 : 3;
		let code = later === 0 ? first : first & (0x3f >> later);
		let taken = 0;
		for (; taken < later && at < end && bytes[at] >> 6 === 2; taken++) code = (code << 6) | (bytes[at++] & 0x3f);
		// A smaller code point would need fewer bytes.
		const least = later === 1 ? 0x80 : later === 2 ? 0x800 : 0x10000;
		const isWhole = first < 0x80 || (later > 0 && taken === later && first < 0xf8 && code >= least);
		text += String.fromCodePoint(isWhole && code <= 0x10ffff && code >> 11 !== 0x1b ? code : REPLACEMENT);
	}
	return text;
}

/**
 * Encodes a text in a new buffer.
 * @param allowsHalves true gives half of a surrogate pair three bytes, which `textFrom` reads as U+FFFD
 * @throws URIError for such a half otherwise
 */
export function utf8Of(text: string, allowsHalves: boolean): ArrayBuffer {
	const bytes: number[] = [];
	for (const character of text) {
		const code = character.codePointAt(0) as number;
		if (code >> 11 === 0x1b && !allowsHalves) throw new URIError("half of a surrogate pair");
		const later = code < 0x80 ? 0 : code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
		bytes.push(later === 0 ? code : ((0xf80 >> later) & 0xf0) | (code >> (6 * later)));
		for (let left = later - 1; left >= 0; left--) bytes.push(0x80 | ((code >> (6 * left)) & 0x3f));
	}
	return new Uint8Array(bytes).buffer;
}
