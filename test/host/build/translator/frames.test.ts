/** Compact code between interpreted functions: in stack traces, and under exceptions. */
import assert from "node:assert/strict";
import { describeXs } from "../../../xs-tools.ts";
import { TestProgram, TRANSLATED } from "./programs.ts";

const CALLING = `
function inner(callback) { return callback(undefined) + 1; }
export function outer(callback) { return inner(callback) + 1; }`;

/** The compiler keeps the quotients in registers that a function must save for its caller. */
const REGISTERS = `
function fails(a) { const x = a / 3, y = a / 5; same(a); return same(x + y).missing.missing * x * y; }
function same(a) { const kept = a; return kept; }
function catches(a) { try { fails(a + 1); } catch {} }
export function keeps(a) { return a / 2 + (catches(a), a / 4) + a * a; }`;

describeXs("a frame of compact code", () => {
	it("stands in a stack trace between the interpreter's frames, which keep their names and lines", async () => {
		const main = `function reads(a) {
				return a.field;
			}
			try { subject.outer(reads); } catch (error) { board.print(error.stack); }`;
		const [, ...frames] = await new TestProgram("traces", CALLING, main).run("board", TRANSLATED);
		assert.match(frames.join("\n"), /^ at reads \(.*entry.ts:6\)\n at outer \(\)\n at main \(.*entry.ts:8\)$/);
	});

	it("keeps its doubles when an exception leaves a callee, although the library's longjmp does not", async () => {
		const program = new TestProgram("registers", REGISTERS, "board.print(String(subject.keeps(8)))");
		assert.deepEqual(await program.run("board", TRANSLATED), ["70"]);
	});
});
