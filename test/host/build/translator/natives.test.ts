/** Functions that are translated to natives, as for an ESP32, compute what V8 computes. So do their continuations. */
import assert from "node:assert/strict";
import { pathToFileURL } from "node:url";
import { findSdk } from "../../../../host/build/moddable/build";
import { STATEMENTS } from "../../../../host/build/natives/continuation";
import { describeXs } from "../../../xs-tools";
import { allCases, moduleOf, NUMERIC_CASES } from "./cases";
import { type Cases, runCases } from "./operands";
import { assertLines, TestProgram, TRANSLATED } from "./programs";

const RANDOM_FUNCTIONS = 40;
const NATIVES = { ...TRANSLATED, asNatives: true };
const SDK = findSdk();

/**
 * `spreads` leaves references to a buffer in slots that `waits` reserves for its parameters and never writes. The pool has no
 * room for two such buffers, so the collector must not find them there.
 */
const COLLECTED = `
function large() { return new ArrayBuffer(150_000); }
function same(a) { const kept = a; return kept; }
function spreads(x) { same(x, x, x, x, x, x, x, x, x, x, x, x); }
function waits(a, b, c, d, e, f, g, h, i, j, k, l, m, n) { large(); return a.field; }
export function keeps(kept) { spreads(large()); return waits(kept) + kept.field; }
export function forever() { forever(); return 1; }`;

const REFUSED = `
let changing = 1;
export function reads() { return changing; }
export function changes() { changing++; }
export function Made() { this.field = 3; }
export function guarded() { try { return 4; } finally { changing++; } }
class Base { size() { return 5; } }
export class Derived extends Base { size() { return super.size() + 1; } }`;

describeXs("a translated native", () => {
	let program: TestProgram;
	const expected: string[] = [];

	before(async () => {
		program = new TestProgram("natives", moduleOf(allCases(RANDOM_FUNCTIONS)), "runCases(subject, board.print)");
		runCases((await import(pathToFileURL(program.subject).href)) as Cases, (line) => expected.push(line));
	});

	it("agrees with V8 for each operator and operand, under the sanitizers", async () =>
		assertLines(await program.run("host", { ...NATIVES, sanitize: true }), expected));

	it("agrees if it exits to its continuation at random", async () =>
		assertLines(await program.run("host", { ...NATIVES, exitSeed: 1 }), expected));

	if (SDK !== undefined)
		it("agrees in the engine of the SDK that $MODDABLE names, frozen by its linker", async () => {
			const interpreted = await program.runInSdk(SDK, () => false);
			const lines = await program.runInSdk(SDK, NATIVES.translates);
			// A continuation has the interpreter's faults, such as 0 for 0 × -1.
			const isRight = (_: string, i: number) => interpreted[i] === expected[i];
			assert.ok(expected.filter(isRight).length > 0.9 * expected.length);
			assertLines(lines.filter(isRight), expected.filter(isRight));
		});

	it("is tested with every instruction that a continuation may have", async () => {
		const names = await program.instructions();
		assert.deepEqual(
			Object.keys(STATEMENTS).filter((name) => !names.has(name)),
			[],
		);
	});

	it("keeps integers, and needs its continuation only for other values than numbers", async () => {
		const main = `for (const values of [[1, -0, 0.5, 2 ** 32, NaN], ["1"]]) {
			let calls = 0;
			for (const [, run] of subject.cases()) {
				const [row, rest] = run.translation;
				run.translation = [row, function (...slots) { calls++; return rest(...slots); }];
				for (const a of values) for (const b of values) run(a, b);
			}
			board.print(String(calls));
		}`;
		const lines = await new TestProgram("continued", moduleOf(NUMERIC_CASES), main).run("host", NATIVES);
		// `===` and `!==` need no conversion.
		assert.deepEqual(lines, ["0", String(NUMERIC_CASES.length - 2)]);
	});

	it("survives the collector on the board's plain engine, and ends by name at the end of the stack", async () => {
		const main = `for (let i = 0; i < 20; i++) if (subject.keeps({ field: i }) !== 2 * i) board.print("wrong");
			subject.forever();`;
		const options = { ...NATIVES, interpreter: "plain-run" } as const;
		const [first] = await new TestProgram("collected", COLLECTED, main).run("board", options);
		assert.equal(first, "engine: stack overflow");
	});

	it("does not replace a constructor or a function with `super` or `try`, and sees a variable change", async () => {
		const main = `const { changes, Derived, guarded, Made, reads } = subject;
			changes();
			board.print([new Made().field, guarded(), new Derived().size(), reads()].join());
			board.print([reads, changes, Made, guarded, new Derived().size].map((run) => "translation" in run).join());`;
		const lines = await new TestProgram("refused", REFUSED, main).run("host", NATIVES);
		assert.deepEqual(lines, ["3,4,6,3", "true,true,false,false,false"]);
	});
});
