/**
 * Transactions as text, in the form of `etcdctl txn`: comparisons, the requests if all of them hold, and the requests if
 * not. An empty line ends each part.
 *
 *   mod("key1") > "0"
 *
 *   put key1 "overwritten"
 *
 *   put key1 "created"
 *   get --prefix key
 *
 * A word in double quotes has the escapes that `balsa range` prints, and one in single quotes has none.
 */
import { parseArgs } from "node:util";
import { withPrefix } from "../../platform/node/data";
import type { Comparison, Operation } from "../../platform/node/transaction";
import { usage } from "./exit";
import { positive, revision } from "./key-input";
import { bytesOf } from "./parse";

export interface TransactionText {
	readonly comparisons: readonly Comparison[];
	readonly thens: readonly Operation[];
	readonly elses: readonly Operation[];
}

const QUOTED = `"(?:[^"\\\\]|\\\\.)*"|'[^']*'`;
const COMPARISON = new RegExp(`^(\\w+)\\((${QUOTED}|[^()"']+)\\)\\s*(!=|=|<|>)\\s*(${QUOTED}|[^\\s"']+)$`);
const WORD = new RegExp(`\\s*(${QUOTED}|[^\\s"']+)(?=\\s|$)`, "y");
const ESCAPE = /\\(?:x([0-9a-fA-F]{2})|(.))/g;
const ESCAPED: { readonly [letter: string]: string } = Object.freeze({
	n: "\n",
	r: "\r",
	t: "\t",
	"\\": "\\",
	'"': '"',
});
const TARGETS = Object.freeze({
	c: "createRevision",
	create: "createRevision",
	m: "modRevision",
	mod: "modRevision",
	ver: "version",
	version: "version",
	lease: "lease",
	val: "value",
	value: "value",
});

/** Options of all requests. */
const OPTIONS = Object.freeze({
	prefix: { type: "boolean" },
	"from-key": { type: "boolean" },
	"keys-only": { type: "boolean" },
	limit: { type: "string" },
	lease: { type: "string" },
} as const);
const ALLOWED: { readonly [request: string]: readonly string[] } = Object.freeze({
	put: ["lease"],
	get: ["prefix", "from-key", "keys-only", "limit"],
	del: ["prefix", "from-key"],
	delete: ["prefix", "from-key"],
});

/** Reads the words of one line. Errors name the line. */
class Line {
	readonly text: string;
	private readonly number: number;
	private readonly isHex: boolean;

	constructor(text: string, number: number, isHex: boolean) {
		this.text = text;
		this.number = number;
		this.isHex = isHex;
	}

	wrong(what: string): Error {
		return usage(`line ${this.number}: ${what}: ${this.text}`);
	}

	/** Runs a parser of the command line, and names the line if it refuses. */
	try<Result>(parse: () => Result): Result {
		try {
			return parse();
		} catch (error) {
			throw this.wrong((error as Error).message.replace(/\.$/, ""));
		}
	}

	/** @returns the bytes of a word, as one character for each byte */
	private raw(word: string): string {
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
		if (!this.isHex) return Uint8Array.from(Buffer.from(raw, "latin1"));
		return this.try(() => bytesOf(raw, true, "word"));
	}

	number48(word: string, parse = revision): number {
		return this.try(() => parse(this.raw(word)));
	}

	words(): string[] {
		const words: string[] = [];
		for (WORD.lastIndex = 0; WORD.lastIndex < this.text.trimEnd().length; ) {
			const match = WORD.exec(this.text);
			if (match === null) throw this.wrong("a quote is not closed, or has no space around it");
			words.push(match[1]);
		}
		return words;
	}
}

function comparisonOf(line: Line): Comparison {
	const [, name, keyWord, relation, word] = COMPARISON.exec(line.text.trim()) ?? [];
	const target = TARGETS[name as keyof typeof TARGETS];
	if (target === undefined)
		throw line.wrong(
			'not a comparison, such as mod("key") = "7"; mod, create, version, lease and value can be compared',
		);
	const about = { key: line.data(keyWord), relation: relation as Comparison["relation"] };
	if (about.key.length === 0) throw line.wrong("a key has at least one byte");
	return target === "value"
		? { ...about, target, than: line.data(word) }
		: { ...about, target, than: line.number48(word) };
}

function operationOf(line: Line): Operation {
	const [kind, ...args] = line.words();
	const allowed = ALLOWED[kind];
	if (allowed === undefined) throw line.wrong("not a request: put KEY VALUE, get KEY or del KEY");
	const { positionals, values } = line.try(() => parseArgs({ args, options: OPTIONS, allowPositionals: true }));
	for (const name of Object.keys(values))
		if (!allowed.includes(name)) throw line.wrong(`${kind} has no option --${name}`);
	if (kind === "put") {
		if (positionals.length !== 2) throw line.wrong("put takes a key and a value; quote what has spaces");
		const [key, value] = positionals.map((word) => line.data(word));
		if (key.length === 0) throw line.wrong("a key has at least one byte");
		return { kind, key, value, lease: values.lease === undefined ? 0 : line.number48(values.lease, positive) };
	}
	const keys = keysOf(line, positionals, values);
	if (kind !== "get") return { kind: "delete", ...keys };
	const limit = values.limit === undefined ? 0 : line.number48(values.limit, positive);
	return { kind, ...keys, limit, keysOnly: values["keys-only"] === true };
}

/** @returns the key or the range that a get or del means */
function keysOf(
	line: Line,
	words: readonly string[],
	{ prefix, "from-key": isFrom }: { readonly prefix?: boolean; readonly "from-key"?: boolean },
): { key: Uint8Array; to?: Uint8Array } {
	const isOpen = prefix === true || isFrom === true;
	if (words.length < 1 || words.length > (isOpen ? 1 : 2) || (prefix && isFrom))
		throw line.wrong("give a key; or a key and an end, --prefix or --from-key");
	const [key, to] = words.map((word) => line.data(word));
	if (isFrom) return { key, to: new Uint8Array(0) };
	if (prefix) {
		const [from, end] = withPrefix(key);
		return { key: from, to: end };
	}
	if (key.length === 0) throw line.wrong("a key has at least one byte");
	return to === undefined ? { key } : { key, to };
}

/** @param isHex keys and values are hexadecimal digits @throws CommandFailure that names the wrong line */
export function parseTransaction(text: string, isHex: boolean): TransactionText {
	const comparisons: Comparison[] = [];
	const lists: [Operation[], Operation[]] = [[], []];
	let part = 0;
	for (const [at, content] of text.split(/\r?\n/).entries()) {
		const line = new Line(content, at + 1, isHex);
		if (content.trim() === "") part++;
		else if (part === 0) comparisons.push(comparisonOf(line));
		else if (part <= 2) lists[part - 1].push(operationOf(line));
		else throw line.wrong("a transaction has three parts, and an empty line ends each");
	}
	return { comparisons, thens: lists[0], elses: lists[1] };
}

export interface WriteLine {
	/** From 1 on. */
	readonly number: number;
	readonly write: Exclude<Operation, { kind: "get" }>;
}

/** Reads a put or del from each line that is not empty. @throws CommandFailure that names the wrong line */
export function parseWrites(text: string, isHex: boolean): WriteLine[] {
	return text.split(/\r?\n/).flatMap((content, at) => {
		if (content.trim() === "") return [];
		const line = new Line(content, at + 1, isHex);
		const write = operationOf(line);
		if (write.kind === "get") throw line.wrong("only put and del can stand here");
		return [{ number: at + 1, write }];
	});
}
