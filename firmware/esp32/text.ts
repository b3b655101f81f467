/** Texts and their bytes. A text of bytes has one character for each: XS would take 16 bytes for each number of an array. */

/** @param text one character for each byte */
export function bytesOf(text: string): Uint8Array {
	const bytes = new Uint8Array(text.length);
	for (let at = 0; at < bytes.length; at++) bytes[at] = text.charCodeAt(at);
	return bytes;
}

/** @param bytes one character for each byte of UTF-8 @returns the text that they stand for */
export function decode(bytes: string): string {
	let escaped = "";
	for (let at = 0; at < bytes.length; at++) {
		const byte = bytes.charCodeAt(at);
		escaped += byte > 0x7f || bytes[at] === "%" ? `%${byte.toString(16)}` : bytes[at];
	}
	try {
		return decodeURIComponent(escaped);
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

export function messageOf(error: unknown): string {
	return error instanceof Error ? error.message : String(error);
}
