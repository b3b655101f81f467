/** Decodes UTF-8, because not every engine has a TextDecoder. */
import { asciiOf } from "../bytes";

/** By number of continuation bytes: the smallest code point that needs them. A smaller one would be overlong. */
const LEAST_CODES: readonly number[] = Object.freeze([0, 0x80, 0x800, 0x10000]);
const REPLACEMENT = 0xfffd;

/** A byte that belongs to no character becomes U+FFFD. */
export function textFrom(bytes: Uint8Array, offset: number, length: number): string {
	return asciiOf(bytes, offset, length) ?? decoded(bytes, offset, length);
}

function decoded(bytes: Uint8Array, offset: number, length: number): string {
	let text = "";
	for (let at = offset, end = offset + length; at < end; ) {
		const first = bytes[at++];
		const later = first < 0xc0 ? 0 : first < 0xe0 ? 1 : first < 0xf0 ? 2 : 3;
		let code = later === 0 ? first : first & (0x3f >> later);
		let taken = 0;
		for (; taken < later && at < end && bytes[at] >> 6 === 2; taken++) code = (code << 6) | (bytes[at++] & 0x3f);
		const isWhole = first < 0x80 || (later > 0 && taken === later && first < 0xf8 && code >= LEAST_CODES[later]);
		text += String.fromCodePoint(isWhole && code <= 0x10ffff && code >> 11 !== 0x1b ? code : REPLACEMENT);
	}
	return text;
}
