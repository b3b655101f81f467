/** Texts and their bytes. A text of bytes has one character for each: XS would take 16 bytes for each number of an array. */

/** A character has at most four bytes, each written as %HH. */
const ESCAPED_LENGTH_MAX = 12;
const STACK_LINES_MAX = 7;

/** @returns true for a later byte of a character of UTF-8 */
export function isContinuation(byte: number): boolean {
	return (byte & 0xc0) === 0x80;
}

/** @param text one character for each byte */
export function bytesOf(text: string): Uint8Array {
	const bytes = new Uint8Array(text.length);
	for (let at = 0; at < bytes.length; at++) bytes[at] = text.charCodeAt(at);
	return bytes;
}

export function fromHex(digits: string): Uint8Array {
	const bytes = new Uint8Array(digits.length >> 1);
	for (let at = 0; at < bytes.length; at++) bytes[at] = Number.parseInt(digits.slice(2 * at, 2 * at + 2), 16);
	return bytes;
}

/** @param bytes one character for each byte of UTF-8 @returns the text that they stand for */
export function decode(bytes: string): string {
	let text = "";
	let escaped = "";
	try {
		// One character at a time: the escapes of a whole line would not fit beside a running node.
		for (let at = 0; at < bytes.length; at++) {
			escaped += `%${bytes.charCodeAt(at).toString(16).padStart(2, "0")}`;
			if (isContinuation(bytes.charCodeAt(at + 1)) && escaped.length < ESCAPED_LENGTH_MAX) continue;
			text += decodeURIComponent(escaped);
			escaped = "";
		}
		return text;
	} catch {
		throw new Error("the line is not UTF-8");
	}
}

/** @returns the bytes of a text in UTF-8 */
export function byteLength(text: string): number {
	const escaped = encodeURIComponent(text);
	let length = 0;
	for (let at = 0; at < escaped.length; at += escaped[at] === "%" ? 3 : 1) length++;
	return length;
}

/** @returns the text with \xHH for the bytes of characters that would act on a terminal, except tabs and line ends */
export function inert(text: string): string {
	// biome-ignore lint/suspicious/noControlCharactersInRegex: it looks for them
	return text.replace(/\r(?!\n)|[\0-\b\v\f\x0e-\x1f\x7f-\x9f\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069]/g, (found) =>
		encodeURIComponent(found).toLowerCase().split("%").join("\\x"),
	);
}

export function messageOf(error: unknown): string {
	try {
		return String(error instanceof Error ? error.message : error);
	} catch {
		return "an object";
	}
}

/** @returns the first lines of an error's stack trace that name a function or a file */
export function framesOf(error: unknown): string[] {
	const lines = error instanceof Error ? String(error.stack).split("\n", STACK_LINES_MAX) : [];
	// XS writes "()" for a place that it does not know.
	return lines.map((line) => line.replace(" ()", "").trim()).filter((line) => line.startsWith("at "));
}
