/** Compact code tests itself before it runs the program's first function. Every other test of a board sees it pass. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describeXs } from "../../../xs-tools.ts";
import { TestProgram, TRANSLATED } from "./programs.ts";

const SUBJECT = "export function twice(a) { const sum = a + a; return sum; }";
const MAIN = 'try { board.print("runs " + subject.twice(2)); } catch { board.print("caught"); }';

/** In the place of a function of the C, as if an SDK had moved what that function reads. */
const FAULTS = {
	compactSetAt: "void __wrap_compactSetAt(void) {}",
	compactCallNative: `void __real_compactCallNative(void*, void*, void*, void*);
		void __wrap_compactCallNative(void* the, void* function, void* words, void* result)
		{ __real_compactCallNative(the, function, words, result); __builtin_memset(result, 0, 4 * sizeof the); }`,
};

describeXs("the self-test of compact code", () => {
	// The linker of macOS cannot wrap a function.
	for (const [name, text] of process.platform === "darwin" ? [] : Object.entries(FAULTS))
		it(`stops the program and says what to do if ${name} is wrong`, async () => {
			const program = new TestProgram("self-test", SUBJECT, MAIN);
			const fault = join(program.subject, "../fault.c");
			writeFileSync(fault, text);
			const output = (await program.run("host", { ...TRANSLATED, link: [fault, `-Wl,--wrap=${name}`] })).join("\n");
			assert.match(output, /SELF_TEST_FAILED: .* --interpreter, .* docs\/esp32\.md/);
			assert.doesNotMatch(output, /^(runs|caught)/m);
		});
});
