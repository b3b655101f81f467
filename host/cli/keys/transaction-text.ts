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
import { withPrefix } from "../../../platform/node/client/data.ts";
import type { Comparison, Operation } from "../../../platform/node/client/transaction/command.ts";
import { positive } from "./key-input.ts";
import { linesOf } from "./text-lines.ts";
import { type Line, QUOTED } from "./transaction-line.ts";

export interface TransactionText {
	readonly comparisons: readonly Comparison[];
	readonly thens: readonly Operation[];
	readonly elses: readonly Operation[];
}

const COMPARISON = new RegExp(
	`^(\\w+)\\s*\\((\\s*(?:${QUOTED})\\s*|[^()"']+)\\)\\s*(!=|=|<|>)\\s*(${QUOTED}|[^\\s"']+)(?=\\s|$)`,
);
// A user's word looks things up in these tables. An object would also find `constructor`.
const TARGETS: ReadonlyMap<string, Comparison["target"]> = new Map([
	["c", "createRevision"],
	["create", "createRevision"],
	["m", "modRevision"],
	["mod", "modRevision"],
	["ver", "version"],
	["version", "version"],
	["lease", "lease"],
	["val", "value"],
	["value", "value"],
]);
/** The options of each request. */
const ALLOWED: ReadonlyMap<string, readonly string[]> = new Map([
	["put", ["lease"]],
	["get", ["prefix", "from-key", "keys-only", "limit"]],
	["del", ["prefix", "from-key"]],
	["delete", ["prefix", "from-key"]],
]);
/** An option behind any dashes: a word processor makes one long dash of two. */
const KNOWN_OPTION = /^[-‐-―−]+(prefix|from-key|keys-only|limit|lease)(=|$)/;
const TAKES_NUMBER = /^--(limit|lease)$/;

function comparisonOf(line: Line): Comparison {
	const [all = "", name = "", inner = "", relation, word = ""] = COMPARISON.exec(line.text) ?? [];
	const target = TARGETS.get(name.toLowerCase());
	if (target === undefined || (all.length < line.text.length && !line.isComment(all.length))) {
		line.checkBare(line.text.split(/[\s()]+/));
		throw line.wrong(
			'not a comparison, such as mod("key") = "7"; mod, create, version, lease and value can be compared by =, !=, < and >',
		);
	}
	line.checkBare([inner.trim(), word]);
	if (line.text.startsWith(`${name}(`) && !/["']/.test(inner) && inner !== inner.trim())
		throw line.wrong("the key has spaces around it; remove them, or put the key in quotes");
	if (/^[=<>]/.test(word))
		throw line.wrong(`${relation}${word[0]} is no relation; use =, !=, < or >, and put such a value in quotes`);
	const about = { key: line.data(inner.trim()), relation: relation as Comparison["relation"] };
	if (about.key.length === 0) throw line.wrong("a key has at least one byte");
	return target === "value"
		? { ...about, target, than: line.data(word) }
		: { ...about, target, than: line.number48(word) };
}

interface Request {
	readonly kind: string;
	/** The words that are no options. */
	readonly data: readonly string[];
	/** By name: the number as it was written, or "". */
	readonly options: ReadonlyMap<string, string>;
}

/** A put may have any word with one dash, such as -5 or -inf. Elsewhere a mistyped option would become a range's end. */
function isOption(word: string, kind: string): boolean {
	return KNOWN_OPTION.test(word) || (kind === "put" ? /^--[a-z]/i : /^--?[a-z]/i).test(word);
}

function requestOf(line: Line, [first = "", ...rest]: readonly string[]): Request {
	const kind = first.toLowerCase();
	const allowed = ALLOWED.get(kind);
	if (allowed === undefined) throw line.wrong("not a request: put KEY VALUE, get KEY or del KEY");
	const data: string[] = [];
	const options = new Map<string, string>();
	for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
		if (word === "--") data.push(...rest.splice(0));
		else if (isOption(word, kind)) {
			const [, name, equals] = KNOWN_OPTION.exec(word) ?? [];
			if (name === undefined || !word.startsWith(`--${name}`) || (equals && !TAKES_NUMBER.test(`--${name}`)))
				throw line.wrong(`Unknown option '${word}'; options begin with two hyphens, and such data needs quotes`);
			if (!allowed.includes(name)) throw line.wrong(`${kind} has no option --${name}`);
			options.set(name, TAKES_NUMBER.test(word) ? (rest.shift() ?? "") : word.slice(`--${name}=`.length));
		} else data.push(word);
	}
	return { kind, data, options };
}

/** A comment may follow a whole request. But `del #a #z` is a range, and so is each whose end sorts behind its key. */
function isWhole(line: Line, words: readonly string[]): boolean {
	const { data, kind, options } = requestOf(line, words);
	if (kind === "put" || data.length !== 1) return data.length >= 2;
	return options.has("prefix") || options.has("from-key") || line.raw(data[0]) >= "$";
}

/** @returns true if the line would be a range without a comment, as `del a #b` would */
function mayBeRange(line: Line): boolean {
	try {
		const words = line.words(() => false);
		return requestOf(line, words).data.length === 2;
	} catch {
		return false;
	}
}

function requestIn(line: Line): Request {
	const words = line.words((before) => isWhole(line, before));
	const request = requestOf(line, words);
	const { data, kind, options } = request;
	const mayGoOn = kind !== "put" && data.length === 1 && !options.has("prefix") && !options.has("from-key");
	if (
		(kind !== "put" && data.length === 2 && data.includes("#")) ||
		(mayGoOn && line.text.includes("#") && mayBeRange(line))
	)
		throw line.wrong(
			"# may begin a comment or a bound of a range; write a comment as `KEY # text`, or put the bound in quotes",
		);
	return request;
}

function operationOf(line: Line): Operation {
	const { data, kind, options } = requestIn(line);
	const numberOf = (name: string) => (options.has(name) ? line.number48(options.get(name) ?? "", positive) : 0);
	if (kind === "put") {
		if (data.length !== 2) throw line.wrong("put takes a key and a value; quote what has spaces");
		const [key, value] = data.map((word) => line.data(word));
		if (key.length === 0) throw line.wrong("a key has at least one byte");
		return { kind, key, value, lease: numberOf("lease") };
	}
	const keys = keysOf(line, data, options.has("prefix"), options.has("from-key"));
	if (kind !== "get") return { kind: "delete", ...keys };
	return { kind, ...keys, limit: numberOf("limit"), keysOnly: options.has("keys-only") };
}

/** @returns the key or the range that a get or del means */
function keysOf(
	line: Line,
	words: readonly string[],
	isPrefix: boolean,
	isFrom: boolean,
): { key: Uint8Array; to?: Uint8Array } {
	const isOpen = isPrefix || isFrom;
	if (words.length < 1 || words.length > (isOpen ? 1 : 2) || (isPrefix && isFrom))
		throw line.wrong("give a key; or a key and an end, --prefix or --from-key");
	const [key, to] = words.map((word) => line.data(word));
	if (isFrom) return { key, to: new Uint8Array(0) };
	if (isPrefix) {
		const [from, end] = withPrefix(key);
		return { key: from, to: end };
	}
	if (key.length === 0) throw line.wrong("a key has at least one byte");
	return to === undefined ? { key } : { key, to };
}

/** @param isHex keys and values are hexadecimal digits @throws CommandFailure that names the wrong line */
export function parseTransaction(text: Uint8Array, isHex: boolean): TransactionText {
	const comparisons: Comparison[] = [];
	const lists: [Operation[], Operation[]] = [[], []];
	let part = 0;
	let isBegun = false;
	for (const line of linesOf(text, isHex)) {
		if (line.text === "") part++;
		if (line.text === "" || line.isComment()) continue;
		// Empty lines before the first comparison, as below a heading, end no part.
		if (!isBegun && TARGETS.has(line.text.split("(", 1)[0].trim().toLowerCase())) part = 0;
		isBegun = true;
		if (part === 0) comparisons.push(comparisonOf(line));
		else if (part > 2) throw line.wrong("a transaction has three parts, and an empty line ends each");
		else if (part === 2 && comparisons.length === 0)
			throw line.wrong("without a comparison, the third part never runs; remove the empty line before it");
		else lists[part - 1].push(operationOf(line));
	}
	return { comparisons, thens: lists[0], elses: lists[1] };
}

export interface WriteLine {
	/** From 1 on. */
	readonly number: number;
	readonly write: Exclude<Operation, { kind: "get" }>;
}

/** Reads a put or del from each line that is not empty or a comment. @throws CommandFailure that names the wrong line */
export function* parseWrites(text: Uint8Array, isHex: boolean): Generator<WriteLine> {
	for (const line of linesOf(text, isHex)) {
		if (line.text === "" || line.isComment()) continue;
		const write = operationOf(line);
		if (write.kind === "get") throw line.wrong("only put and del can stand here");
		yield { number: line.number, write };
	}
}
