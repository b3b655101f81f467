/** Cases for the functions of core/bytes that convert text, as in bytes-cases.ts. */
import { textFrom, utf8Of } from "../../core/bytes.ts";
import { bytesOf, type Case, equal, hexOf, throwsRangeError } from "./bytes-cases.ts";

function encoded(text: string, allowsHalves = false): string {
	try {
		const bytes = new Uint8Array(utf8Of(text, allowsHalves));
		return hexOf(bytes, 0, bytes.length);
	} catch (error) {
		return (error as Error).name;
	}
}

/** The continuation bytes around the range must not be read. */
const decoded = (hex: string): string => textFrom(bytesOf(`80${hex}80`), 1, hex.length / 2);

function characters(): void {
	const codes = [0, 1, 0x7f, 0x80, 0x7ff, 0x800, 0xd7ff, 0xe000, 0xfeff, 0xffff, 0x10000, 0x10ffff];
	for (let code = 0xe001; code < 0x110000; code += 9973) codes.push(code);
	for (const code of codes) {
		const text = String.fromCodePoint(code, 0x20, code, code);
		const hex = encodeURIComponent(text).split("%").join("").toLowerCase();
		equal(encoded(text), hex, `the bytes of ${code}`);
		equal(decoded(hex), text, `the text of ${code}`);
	}
	equal(encoded("") + decoded(""), "", "the empty text");
	throwsRangeError(() => textFrom(new Uint8Array(2), 1, 2), "a text past the end");
}

function damage(): void {
	for (const hex of "80 bf c080 c1bf c3 e09fbf e282 eda080 edbfbf f08fbfbf f09f8c f4908080 f8888080 ff".split(" "))
		equal(decoded(`${hex}61${hex}`), "\ufffda\ufffd", hex);
}

function halves(): void {
	const [high, low] = [String.fromCharCode(0xd83c), String.fromCharCode(0xdf21)];
	for (const text of [high, low, `${high}a`, low + high, high + high]) equal(encoded(text), "URIError", "a half");
	equal(encoded(`${low}${high}a`, true), "edbca1eda0bc61", "halves that are allowed");
}

export const TEXT_CASES: readonly Case[] = [
	{ name: "converts characters of each length to UTF-8 and back", run: characters },
	{ name: "decodes what is no UTF-8 as U+FFFD", run: damage },
	{ name: "encodes half of a surrogate pair only on request", run: halves },
];
