/** Turns the bytes of a serial line into lines of text, with echo and backspace for the person at the terminal. */

import { decode, isContinuation } from "../text.ts";
import { CHECKED } from "./checked-line.ts";

/** Most bytes of a line. A list of 15 members with ports and MAC addresses fits. */
export const LINE_BYTES_MAX = 768;
/** Most words of a line. Beside a running node, XS has no memory for the 384 that would fit. */
const WORDS_MAX = 20;

const BACKSPACE = 8;
const TAB = 9;
const LINE_FEED = 10;
const CARRIAGE_RETURN = 13;
const SPACE = 32;
const DELETE = 127;

/** What has commands of its own: an application. */
export interface OwnCommands {
	/** @returns a line of `help` for each, which begins with its name */
	ownHelp?(): string[];
}

/**
 * A mistyped `key` or `wifi` has a secret too, so the echo shows only what is known to be none.
 * @param line as far as it is typed
 * @returns true if its last character may be shown
 */
function isPublic(line: string, own: OwnCommands): boolean {
	const text = line.trimStart();
	if (/^(@|key\s*|(?!key)[a-z]*\s*)$/i.test(text)) return true;
	if (/^(help|show|ip|spare|syslog|format|join|bind|recover|wipe|restart)\s/i.test(text)) return true;
	if (/^wifi\s+("[^"]*"?|[^\s"]*)\s?$/i.test(text)) return true;
	const start = text.slice(0, text.indexOf(" ") + 1 || text.length);
	return own.ownHelp?.().some((help) => help.startsWith(start)) === true;
}

export class LineReader {
	/** One character for each byte. */
	private text = "";
	/** Why the line is refused, or "". The reader never passes on a line with a byte left out. */
	private problem = "";
	private lastByte = 0;
	private readonly onLine: (line: string) => void;
	private readonly echo: (text: string) => void;
	private readonly own: OwnCommands;

	/** @param onLine takes a line with one character for each byte, as `words` reads it */
	constructor(onLine: (line: string) => void, echo: (text: string) => void, own: OwnCommands = {}) {
		this.onLine = onLine;
		this.echo = echo;
		this.own = own;
	}

	/** Takes a byte. A line ends with CR, LF or both. */
	push(byte: number): void {
		const last = this.lastByte;
		this.lastByte = byte;
		if (byte === LINE_FEED && last === CARRIAGE_RETURN) return;
		if (byte === LINE_FEED || byte === CARRIAGE_RETURN) this.end();
		else if (byte === BACKSPACE || byte === DELETE) this.takeBack();
		else if (byte < SPACE && byte !== TAB) this.problem = "the line has a cursor or control key; only backspace edits";
		else if (this.text.length === LINE_BYTES_MAX) this.problem = "the line is too long";
		else this.add(byte);
	}

	/** Forgets the line so far. */
	discard(): void {
		if (this.text !== "") this.echo("\r\n");
		this.text = this.problem = "";
	}

	private add(byte: number): void {
		const character = String.fromCharCode(byte);
		// One column for each character, so that backspace takes back the right one. A program needs no echo.
		if (!isContinuation(byte) && !this.text.startsWith(CHECKED))
			this.echo(!isPublic(this.text + character, this.own) ? "*" : byte > DELETE ? "?" : character);
		this.text += character;
	}

	private takeBack(): void {
		let end = this.text.length - 1;
		if (end < 0) return;
		while (end > 0 && isContinuation(this.text.charCodeAt(end))) end--;
		this.text = this.text.slice(0, end);
		this.echo("\b \b");
	}

	private end(): void {
		const { problem, text } = this;
		this.text = this.problem = "";
		this.echo("\r\n");
		if (problem !== "") this.echo(`refused: ${problem}\r\n`);
		else if (/[^ \t]/.test(text)) this.onLine(text);
	}
}

/**
 * Splits a line into words. "Double quotes" around a word keep its spaces. \" is a quote, \\ a backslash, and \xHH a byte.
 * @param line one character for each byte of UTF-8
 * @throws Error if a byte would be lost or guessed
 */
export function words(line: string): string[] {
	const found: string[] = [];
	let isBetween = true;
	let isQuoted = false;
	for (let at = 0; at < line.length; at++) {
		const character = line[at];
		const begins = isBetween;
		isBetween = !isQuoted && (character === " " || character === "\t");
		if (isBetween) continue;
		if (begins && found.push("") > WORDS_MAX) throw new Error(`a line has at most ${WORDS_MAX} words`);
		const last = found.length - 1;
		if (character === '"') {
			const isAtEdge = isQuoted ? " \t".includes(line.charAt(at + 1)) : begins;
			if (!isAtEdge) throw new Error('write a quote inside a word as \\"');
			isQuoted = !isQuoted;
		} else if (character === "\\") {
			const [escaped] = /^(["\\]|x(?!00)[0-9a-fA-F]{2})/.exec(line.slice(at + 1, at + 4)) ?? [];
			if (escaped === undefined) throw new Error('a backslash begins \\\\, \\" or \\x01 to \\xff');
			found[last] += escaped.length === 1 ? escaped : String.fromCharCode(Number.parseInt(escaped.slice(1), 16));
			at += escaped.length;
		} else found[last] += character;
	}
	if (isQuoted) throw new Error("a quote is not closed");
	return found.map(decode);
}

/**
 * A name or a password may have any character, so nothing else notices that a word was quoted or divided in another way.
 * @param line as for `words`
 * @throws Error if a word without "quotes" may not be meant as it stands. The message has nothing of the line
 */
export function checkLiteral(line: string): void {
	const bare = decode(line)
		.replace(/\\./g, "_")
		.replace(/"[^"]*"/g, "_");
	if (/\s['`\xb4\xab\xbb\u2018-\u201f\u2039\u203a].*['`\xb4\xab\xbb\u2018-\u201f\u2039\u203a](\s|$)/.test(bare))
		throw new Error('only straight "double quotes" quote; put them around other quotes that belong to a word');
	if (/[\xa0\xad\u2000-\u200b\u200e\u200f\u202a-\u202f\u2060\u3000\ufeff]/.test(bare))
		throw new Error('the line has an invisible character or a special space; type it again, or use "quotes"');
	if (/\s(ssid|password)=/i.test(bare)) throw new Error('leave out ssid= and password=, or use "quotes"');
}
