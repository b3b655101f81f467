/** The words of one line of `balsa txn` or `balsa batch`. */
import { usage } from "../../terminal/exit.ts";
import { bytesOf } from "../../terminal/parse.ts";
import { revision } from "./key-input.ts";

export const QUOTED = `"(?:[^"\\\\]|\\\\.)*"|'[^']*'`;
const EACH_QUOTED = new RegExp(QUOTED, "g");
const WORD = new RegExp(`\\s*(${QUOTED}|[^\\s"']+)(?=\\s|$)`, "y");
const ESCAPE = /\\(?:x([0-9a-fA-F]{2})|(.))/g;
const ESCAPED: { readonly [letter: string]: string } = Object.freeze({
	n: "\n",
	r: "\r",
	t: "\t",
	"\\": "\\",
	'"': '"',
});

/** What word processors and chats put in the place of quotes. A closing mark alone is an apostrophe, or means inches. */
const OTHER_QUOTES = /[«‘‚‛“„‟‹]|(?:^| )[`´»’”›＂].*[`´»’”›＂](?: |$)/;
/** What comes along unseen when text is copied from a page. Emoji and some scripts need the joiners, so those may stay. */
const INVISIBLE = /(?!\t)[\p{Cc}\u00ad\u200b\u2060\p{Bidi_Control}]/u;
const LONE_CR = "a CR stands without LF; end each line with LF or CR LF";
/** An error repeats so much of its line. */
const SHOWN_LENGTH_MAX = 200;

function isQuoted(word: string): boolean {
	return word.startsWith('"') || word.startsWith("'");
}

/** Errors name the line. */
export class Line {
	readonly text: string;
	/** From 1 on. */
	readonly number: number;
	private readonly isHex: boolean;

	constructor(text: string, number: number, isHex: boolean) {
		this.text = text.trim();
		this.number = number;
		this.isHex = isHex;
		if (this.text.includes("\r") && this.text.replace(EACH_QUOTED, "").includes("\r")) throw this.wrong(LONE_CR);
	}

	wrong(what: string): Error {
		const shown = this.text.length > SHOWN_LENGTH_MAX ? `${this.text.slice(0, SHOWN_LENGTH_MAX)}…` : this.text;
		return usage(`line ${this.number}: ${what}: ${shown.replaceAll("\r", "\\r")}`);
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

	/** Refuses words that become other bytes than a person sees, or means. */
	checkBare(words: readonly string[]): void {
		const bare = words.filter((word) => !isQuoted(word)).join(" ");
		if (OTHER_QUOTES.test(bare))
			throw this.wrong('typographic quotes do not quote; use straight "quotes", around them if they are data');
		const [invisible] = INVISIBLE.exec(bare) ?? [];
		if (invisible === undefined) return;
		const code = invisible.charCodeAt(0).toString(16).toUpperCase().padStart(4, "0");
		throw this.wrong(`a word has the invisible character U+${code}; remove it, or put the word in quotes`);
	}

	/** @param at where a comment may begin @returns true if the rest of the line is one */
	isComment(at = 0): boolean {
		const rest = this.text.slice(at).trimStart();
		if (!rest.startsWith("#")) return false;
		// It would hide the lines behind it.
		if (rest.includes("\r")) throw this.wrong(LONE_CR);
		return true;
	}

	/** @param mayEnd says whether a comment may follow these words. Elsewhere # is data, as in `put colour #ff0000` */
	words(mayEnd: (words: readonly string[]) => boolean): string[] {
		const words: string[] = [];
		for (let at = 0; at < this.text.length && !(this.isComment(at) && mayEnd(words));) {
			WORD.lastIndex = at;
			const match = WORD.exec(this.text);
			if (match === null) {
				this.checkBare([...words, this.text.slice(at).trim()]);
				throw this.wrong("a quote is not closed, or has no space around it");
			}
			words.push(match[1]);
			at += match[0].length;
		}
		this.checkBare(words);
		return words;
	}
}
