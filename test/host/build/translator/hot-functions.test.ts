import assert from "node:assert/strict";
import { checkHotFunctions, hotFunctions } from "../../../../host/build/translator/hot-functions";
import { readListing } from "../../../../host/build/translator/listing";
import { translateProgram } from "../../../../host/build/translator/program";

/** A function `plain`, and a constructor `Made`. */
const LISTING = `0 function 000100 plain
3 code_archive 0003
5 begin_strict 0000
7 end 00
8 pop 00
9 constructor_function 000200 Made
12 code_archive 0003
14 begin_strict_base 0000
16 end_base 00
17 pop 00
18 end 00`;

function check(...titles: string[]): void {
	const hot = new Set(titles);
	const program = readListing(LISTING, () => ({ file: "a.ts", line: 1 }));
	checkHotFunctions(hot, translateProgram(program, { chooses: (title) => hot.has(title) }));
}

describe("the list of hot functions", () => {
	it("names only functions that exist, although a program may lack them", () => check("a.ts plain", ...hotFunctions()));

	it("fails a build if a function was renamed", () =>
		assert.throws(
			() => check("core/entry.ts old"),
			/npm run hot-functions`\.\n {2}core\/entry\.ts old: it does not exist$/,
		));

	it("fails a build if a function cannot be translated", () =>
		assert.throws(() => check("a.ts Made"), /a\.ts Made: it is a constructor$/));
});
