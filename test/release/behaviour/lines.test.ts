/** Releases 0.1.0 and 0.2.0 read some lines of `balsa txn` and `balsa batch` differently. Their own parsers say which. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { parseTransaction } from "../../../host/cli/keys/transaction-text";
import { checkOut, inHistory } from "../builds";
import { RELEASES } from "../released";

const WORDS = [
	"",
	"a",
	"!",
	"#",
	"#b",
	'"#b"',
	"«a»",
	"a#b",
	"--",
	"--prefix",
	"--limit=2",
	"-5",
	"a\u00a0b",
	"'a\rb'",
];
const KEYS = ["a", " a", "a ", "\ta", "a b", '"a"', ' "a" ', " «a» ", "#"];

/** @returns each text that has one choice from each list */
function joined(...lists: readonly string[][]): string[] {
	return lists.reduce((starts, ends) => starts.flatMap((start) => ends.map((end) => start + end)));
}

const TEXTS = [
	...joined(["\ndel ", "\nget ", "\nput "], WORDS, [" "], WORDS, [" "], WORDS),
	...joined(["value(", "mod ("], KEYS, [")=", ") = ", ")=="], ["1", "#1"], ["", " #b"]),
];

function unlessRefused(parse: () => unknown): unknown {
	try {
		return parse();
	} catch {
		return undefined;
	}
}

async function compareParsers(): Promise<void> {
	const first = await import(join(checkOut(RELEASES[0].commit), "scripts/cli/transaction-text.ts"));
	const second = await import(join(checkOut(RELEASES[1].commit), "host/cli/keys/transaction-text.ts"));
	const ambiguous: string[] = [];
	for (const text of TEXTS) {
		const bytes = Buffer.from(text);
		const one = unlessRefused(() => first.parseTransaction(text, false));
		const other = unlessRefused(() => second.parseTransaction(bytes, false));
		if (other === undefined) continue;
		const today = unlessRefused(() =>
			parseTransaction(bytes, false, (_, isAmbiguous) => isAmbiguous && ambiguous.push(text)),
		);
		if (one !== undefined) assert.deepEqual(today, one, text);
		if (today !== undefined) assert.equal(ambiguous.at(-1) === text, !isDeepStrictEqual(today, other), text);
		assert.deepEqual(parseTransaction(bytes, false, undefined, true), other, text);
	}
	assert.ok(ambiguous.includes("\ndel a #b ") && ambiguous.includes("value( a)=1"));
}

describe("a line that two releases read differently", () =>
	inHistory(RELEASES, () => it("has the first reading with a warning, and the second with --loose", compareParsers)));
