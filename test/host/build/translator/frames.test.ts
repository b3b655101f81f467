/** The frames of translated code: in stack traces, under exceptions, and at the end of both stacks. */
import assert from "node:assert/strict";
import { describeXs } from "../../../xs-tools";
import { TestProgram, TRANSLATED } from "./programs";

/** Each of `inner`'s callees fails in another way: an exit, a native, the interpreter, no function. */
const FAILING = `
export function reads(a) {
	return a.field;
}
export function throws() {
	throw new Error("thrown");
}
function inner(callee) {
	const result = callee(undefined);
	return result;
}
export function outer(callee) {
	const kept = inner;
	return kept(callee) + 1;
}`;

/** Functions with the smallest frames, so that as many as possible stand on the machine stack. */
const RECURSIONS = `
let depth;
const deeper = () => ++depth < 100;
export function direct() { if (deeper()) direct(); }
export function exiting() { if (typeof deeper === "function" && deeper()) translated(); }
function translated() { exiting(); }
export function exits() { if (deeper()) again(); }
function again() { if (typeof depth === "number") exits(); }
export const reset = () => { depth = 0; };
export function loop(times) { if (times === 0) return 5; return loop(times - 1); }
export function down(times) { return times > 0 ? down(times - 1) + 1 : 0; }
export function forever() { forever(); return 1; }`;

/** The compiler keeps the quotients in registers that a function must save for its caller. */
const REGISTERS = `
function fails(a) { const x = a / 3, y = a / 5; same(a); return same(x + y).missing.missing * x * y; }
function same(a) { const kept = a; return kept; }
function catches(a) { try { fails(a + 1); } catch {} }
export function keeps(a) { return a / 2 + (catches(a), a / 4) + a * a; }`;

/** `inner` exits after the collector has moved the chunks, and must still return to `outer`. */
const COMPACTING = `
function compacts() { for (let i = 0; i < 4; i++) new ArrayBuffer(100_000); }
function inner(a) { compacts(); return a + "!"; }
export function outer(a) { const result = inner(a); return inner(result); }`;

/** Of the board's 16 KiB (platform/qemu/board/link.ld); the rest is for natives and interrupts. */
const MACHINE_STACK_BYTES_MAX = 12 * 1024;

describeXs("a frame of translated code", () => {
	it("has the line of TypeScript in a stack trace that the interpreter's has", async () => {
		const main = `for (const callee of [subject.reads, Reflect.ownKeys, subject.throws, 1])
			try { subject.outer(callee); } catch (error) { board.print(error.stack); }`;
		const program = new TestProgram("traces", FAILING, main);
		const lines = await program.run("host", TRANSLATED);
		assert.equal(lines.filter((line) => /^ at outer \(.*subject.js:14\)$/.test(line)).length, 4, lines.join("\n"));
		assert.deepEqual(lines, await program.run("host"));
	});

	it("takes a bounded part of the machine stack, and ends by name at the end of the engine's", async () => {
		const main = `for (const recurse of [subject.direct, subject.exiting, subject.exits]) { subject.reset(); recurse(); }
			board.print(String(board.counter(board.NATIVE_STACK_PEAK)));
			board.print(String(subject.loop(2000) + subject.down(80)));
			subject.forever();`;
		const [peak, deep, ...rest] = await new TestProgram("recursions", RECURSIONS, main).run("board", TRANSLATED);
		assert.ok(Number(peak) <= MACHINE_STACK_BYTES_MAX, peak);
		assert.equal(deep, "85");
		assert.equal(rest[0], "engine: stack overflow");
		assert.match(rest.at(-2) ?? "", /^ at forever /);
	});

	it("is not taken for a native's, whose return address the collector moves like a chunk", async () => {
		const program = new TestProgram("compacting", COMPACTING, 'board.print(subject.outer("a"))');
		assert.deepEqual(await program.run("host", TRANSLATED), ["a!!"]);
	});

	it("sees the change of an object in flash, although the table has its property", async () => {
		const subject = `const box = { field: 1 };
			export function sum() { let total = 0; for (let i = 0; i < 100; i++) total += box.field; box.field++; return total; }`;
		const program = new TestProgram(
			"aliases",
			subject,
			"board.print([subject.sum(), subject.sum(), subject.sum()].join())",
		);
		assert.deepEqual(await program.run("board", TRANSLATED), ["100,200,300"]);
	});

	it("keeps its doubles when an exception leaves a callee, although the library's longjmp does not", async () => {
		const program = new TestProgram("registers", REGISTERS, "board.print(String(subject.keeps(8)))");
		assert.deepEqual(await program.run("board", TRANSLATED), ["70"]);
	});
});
