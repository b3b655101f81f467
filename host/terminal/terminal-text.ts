/** Keys, values and names come from other people. A terminal must show them, and not obey them. */
import { textOf } from "./parse.ts";

/** Control characters, and those that break a line or turn the direction of its text. */
const ACTIVE = /[\p{Cc}\p{Bidi_Control}\p{Zl}\p{Zp}]/gu;

/** Escapes for bytes that are invisible or that would look like the end of a key or line. */
const ESCAPES: { readonly [character: string]: string } = Object.freeze({ "\t": "\\t", "\n": "\\n", "\r": "\\r" });

function hexEscapes(bytes: Uint8Array): string {
	return Buffer.from(bytes).toString("hex").replace(/../g, "\\x$&");
}

/** @returns text in which `show` has treated each run of ASCII, if the bytes are not UTF-8, or else all of it */
function shown(bytes: Uint8Array, show: (text: string) => string): string {
	const text = textOf(bytes);
	if (text !== undefined) return show(text);
	const latin = Buffer.from(bytes).toString("latin1");
	return latin.replace(/([\x80-\xff]+)|[^\x80-\xff]+/g, (run, high) =>
		high === undefined ? show(run) : hexEscapes(Buffer.from(run, "latin1")),
	);
}

/** @returns the bytes as one line of text that `balsa txn` reads back; backslashes, controls and invalid UTF-8 are escaped */
export function escaped(bytes: Uint8Array): string {
	return shown(bytes, (text) =>
		text.replaceAll("\\", "\\\\").replace(ACTIVE, (found) => ESCAPES[found] ?? hexEscapes(Buffer.from(found))),
	);
}

/** @returns the lines with escapes for all that acts on a terminal, except tabs and line ends. JSON keeps its meaning */
export function inert(data: string | Uint8Array): string {
	if (typeof data !== "string") return shown(data, inert);
	return data.replace(ACTIVE, (found, at: number) => {
		if (found === "\t" || found === "\n" || data.startsWith("\r\n", at)) return found;
		// JSON has these escaped already, and has no \x for the others.
		if (found < " ") return ESCAPES[found] ?? hexEscapes(Buffer.from(found));
		return `\\u${found.charCodeAt(0).toString(16).padStart(4, "0")}`;
	});
}
