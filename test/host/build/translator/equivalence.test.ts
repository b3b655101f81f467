/** Translated code computes what the interpreter and V8 compute: each instruction with each kind of operand. */
import assert from "node:assert/strict";
import { pathToFileURL } from "node:url";
import { GUARDED, UNGUARDED } from "../../../../host/build/translator/instructions";
import { describeXs } from "../../../xs-tools";
import { allCases, moduleOf, NUMERIC_CASES } from "./cases";
import { type Cases, runCases } from "./operands";
import { assertLines, TestProgram, TRANSLATED } from "./programs";

const RANDOM_FUNCTIONS = 100;

describeXs("translated code", () => {
	let program: TestProgram;
	const expected: string[] = [];

	before(async () => {
		program = new TestProgram("cases", moduleOf(allCases(RANDOM_FUNCTIONS)), "runCases(subject, board.print)");
		runCases((await import(pathToFileURL(program.subject).href)) as Cases, (line) => expected.push(line));
	});

	const assertExpected = (lines: readonly string[]) => assertLines(lines, expected);

	it("agrees with V8 for each operator and operand, if it exits to the interpreter at random", async () =>
		assertExpected(await program.run("host", { ...TRANSLATED, exitSeed: 2 })));

	it("agrees without such exits, under the sanitizers", async () =>
		assertExpected(await program.run("host", { ...TRANSLATED, sanitize: true })));

	it("agrees on the emulated board, whose classes are frozen in flash", async () =>
		assertExpected(await program.run("board", TRANSLATED)));

	it("agrees with the interpreter, which has -0 for 0 × -1 and goes below -2^31 with --", async () =>
		assertExpected(await program.run("host")));

	it("is tested with every instruction that the translator knows", async () => {
		const names = await program.instructions();
		assert.deepEqual(
			Object.keys({ ...GUARDED, ...UNGUARDED }).filter((name) => !names.has(name)),
			[],
		);
	});

	it("computes with numbers by itself, and leaves strings to the interpreter", async () => {
		const main = `const cases = subject.cases(), before = board.counter(board.TRANSLATED_EXITS);
		for (const values of [[1, -0, 0.5, 2 ** 32, NaN], ["1"]]) {
			for (const [, run] of cases) for (const a of values) for (const b of values) run(a, b);
			board.print(String(board.counter(board.TRANSLATED_EXITS) - before));
		}`;
		const lines = await new TestProgram("exits", moduleOf(NUMERIC_CASES), main).run("host", TRANSLATED);
		// `===` and `!==` need no conversion.
		assert.deepEqual(lines, ["0", String(NUMERIC_CASES.length - 2)]);
	});
});
