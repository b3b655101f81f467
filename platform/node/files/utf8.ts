/** All text that Balsa reads is UTF-8, with or without a byte order mark. */
import { isUtf8 } from "node:buffer";
import { Refusal } from "../refusal.ts";

/** UTF-16 of plain letters is valid UTF-8, but no text has its zero bytes. */
export function isText(bytes: Uint8Array): boolean {
	return isUtf8(bytes) && !bytes.includes(0);
}

/** @param name of the file @returns the text without its byte order mark @throws Refusal NOT_UTF8 */
export function utf8Text(bytes: Uint8Array, name: string): string {
	if (!isText(bytes)) throw new Refusal("NOT_UTF8", `${name} is not text in UTF-8: save it with that encoding`);
	return new TextDecoder().decode(bytes);
}
