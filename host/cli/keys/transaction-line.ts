/** The words of one line of `balsa txn` or `balsa batch`. */
import { usage } from "../../terminal/exit";
import { bytesOf } from "../../terminal/parse";
import { revision } from "./key-input";

export const QUOTED = `"(?:[^"\\\\]|\\\\.)*"|'[^']*'`;
const WORD = new RegExp(`\\s*(${QUOTED}|[^\\s"']+)(?=\\s|$)`, "y");
const ESCAPE = /\\(?:x([0-9a-fA-F]{2})|(.))/g;
const ESCAPED: { readonly [letter: string]: string } = Object.freeze({
	n: "\n",
	r: "\r",
	t: "\t",
	"\\": "\\",
	'"': '"',
});

/** What word processors and chats put in the place of quotes, around one word or several. */
const OTHER_QUOTES = /(?:^| )[`´«»‘-‟‹›＂].*[`´«»‘-‟‹›＂](?: |$)/;
/** What comes along unseen when text is copied from a page. Emoji and some scripts need the joiners, so those may stay. */
const INVISIBLE = /[\u00ad\u200b\u2060\p{Bidi_Control}]/u;
/** An error repeats so much of its line. */
const SHOWN_LENGTH_MAX = 200;

function isQuoted(word: string): boolean {
	return word.startsWith('"') || word.startsWith("'");
}

/**
 * Gets a message about a line that is valid, but may not mean what its author sees. It may throw.
 * @param isAmbiguous true if `--loose` would read the line in another way
 */
export type Warn = (message: string, isAmbiguous: boolean) => void;

/** Errors and warnings name the line. */
export class Line {
	readonly text: string;
	/** From 1 on. */
	readonly number: number;
	private readonly isHex: boolean;
	/** Why the line may not mean what its author sees; "" if there is no reason. */
	private doubt = "";
	private isAmbiguous = false;

	constructor(text: string, number: number, isHex: boolean) {
		this.text = text.trim();
		this.number = number;
		this.isHex = isHex;
	}

	/** A doubt is the likelier cause, so it comes first. */
	wrong(what: string): Error {
		return usage(this.about(this.doubt === "" ? what : `${this.doubt}; ${what}`));
	}

	private about(what: string): string {
		const shown = this.text.length > SHOWN_LENGTH_MAX ? `${this.text.slice(0, SHOWN_LENGTH_MAX)}…` : this.text;
		return `line ${this.number}: ${what}: ${shown}`;
	}

	/** Scripts may rely on such a line as it stands, so a doubt is no error. */
	suspect(doubt: string): void {
		this.doubt ||= doubt;
	}

	/** Notes that the line has two readings, which matters more than any other doubt. */
	noteAmbiguity(doubt: string): void {
		this.doubt = doubt;
		this.isAmbiguous = true;
	}

	/** @returns what the parser makes of the line, after a warning if it has a doubt */
	read<Result>(parse: () => Result, warn: Warn | undefined): Result {
		const result = parse();
		if (this.doubt !== "") warn?.(this.about(this.doubt), this.isAmbiguous);
		return result;
	}

	/** Runs a parser of the command line, and names the line if it refuses. */
	private try<Result>(parse: () => Result): Result {
		try {
			return parse();
		} catch (error) {
			throw this.wrong((error as Error).message.replace(/\.$/, ""));
		}
	}

	/** @returns the bytes of a word, as one character for each byte */
	raw(word: string): string {
		const latin = (text: string) => Buffer.from(text).toString("latin1");
		if (word.startsWith("'")) return latin(word.slice(1, -1));
		if (!word.startsWith('"')) return latin(word);
		return latin(word.slice(1, -1)).replace(ESCAPE, (all, hex: string | undefined, letter: string) => {
			const found = hex === undefined ? ESCAPED[letter] : String.fromCharCode(Number.parseInt(hex, 16));
			if (found === undefined) throw this.wrong(`${all} is no escape; a backslash is \\\\`);
			return found;
		});
	}

	/** @returns a key or value */
	data(word: string): Uint8Array {
		const raw = this.raw(word);
		if (!this.isHex) return new Uint8Array(Buffer.from(raw, "latin1"));
		return this.try(() => bytesOf(raw, true, "word"));
	}

	number48(word: string, parse = revision): number {
		const raw = this.raw(word);
		return this.try(() => parse(raw));
	}

	/** Suspects words that become other bytes than a person sees, or means. */
	checkBare(words: readonly string[]): void {
		const bare = words.filter((word) => !isQuoted(word)).join(" ");
		if (OTHER_QUOTES.test(bare))
			this.suspect('typographic quotes do not quote; use straight "quotes", around them if they are data');
		const [invisible] = INVISIBLE.exec(bare) ?? [];
		if (invisible === undefined) return;
		const code = invisible.charCodeAt(0).toString(16).toUpperCase().padStart(4, "0");
		this.suspect(`a word has the invisible character U+${code}; remove it, or put the word in quotes`);
	}

	/** @param at where a comment may begin @returns true if the rest of the line is one */
	isComment(at = 0): boolean {
		const rest = this.text.slice(at).trimStart();
		if (!rest.startsWith("#")) return false;
		// It would hide the lines behind it.
		if (/[\r\n]/.test(rest)) throw this.wrong("some lines end with CR and others with LF; use one kind of line end");
		return true;
	}

	/** @param mayEnd says whether a comment may follow these words. Elsewhere # is data, as in `put colour #ff0000` */
	words(mayEnd: (words: readonly string[]) => boolean): string[] {
		const words: string[] = [];
		for (let at = 0; at < this.text.length && !(this.isComment(at) && mayEnd(words)); ) {
			WORD.lastIndex = at;
			const match = WORD.exec(this.text);
			if (match === null) throw this.wrong("a quote is not closed, or has no space around it");
			words.push(match[1]);
			at += match[0].length;
		}
		this.checkBare(words);
		return words;
	}
}
