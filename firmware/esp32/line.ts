/** Turns the bytes of a serial line into lines of text, with echo and backspace for the person at the terminal. */
import { CHECKED } from "./checked-line";
import { decode, isContinuation } from "./text";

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

/** @returns true if what follows this beginning of a line is a key or a password */
function isSecret(text: string): boolean {
	return /^\s*(key|wifi\s+(".*"|[^\s"]\S*))\s/.test(text);
}

export class LineReader {
	/** One character for each byte. */
	private text = "";
	/** Why the line is refused, or "". The reader never passes on a line with a byte left out. */
	private problem = "";
	private lastByte = 0;
	private readonly onLine: (line: string) => void;
	private readonly echo: (text: string) => void;

	/** @param onLine takes a line with one character for each byte, as `words` reads it */
	constructor(onLine: (line: string) => void, echo: (text: string) => void) {
		this.onLine = onLine;
		this.echo = echo;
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
			this.echo(isSecret(this.text) ? "*" : byte > DELETE ? "?" : character);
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
