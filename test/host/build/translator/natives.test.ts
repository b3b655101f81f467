/** Functions that are translated to compact code, as for an ESP32, compute what V8 computes. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { translateToNatives } from "../../../../host/build/natives/natives.ts";
import { ROOT } from "../../../../host/paths.ts";
import { namedSdk } from "../../../sdk.ts";
import { describeXs } from "../../../xs-tools.ts";
import { allCases, FORMS, moduleOf, PICKS } from "./cases.ts";
import { operatorComparison } from "./comparisons.ts";
import { assertLines, TestProgram, TRANSLATED } from "./programs.ts";

const SDK = namedSdk();

/** Each class must get its own methods, although the build finds them without a search. */
const CLASSES = `
import { fill } from "../../../core/bytes";
class Base { count = 1; size() { return this.count; } get twice() { return 2 * this.size(); } }
class Heir extends Base {}
const Other = class Inner extends Base { size() { return this instanceof Inner ? 5 : 0; } };
class Hidden extends Base { size = () => 7; twice = 8; }
class Later extends Base { size() { try { return 9; } finally {} } }
const all = () => [new Base(), new Heir(), new Other(), new Hidden(), new Later(), { size: () => 3, twice: 4 }];
function both(object) { return 100 * object.size() + object.twice; }
function filled() { const bytes = new Uint8Array(3); fill(bytes, 1, 2, 6); return bytes[0] + bytes[2]; }
export const sizes = () => [...all().map((each) => both(each)), filled()].join();`;

/** The name of the parameter suggests one class, so its list has one row, and goes on in the list of all. */
const MANY = `
${[..."ABCDEF"].map((name, at) => `class ${name} { count = 1; size() { return this.count + ${at}; } }`).join("\n")}
function sizeOf(c) { return c.size(); }
const all = () => [new A(), new B(), new C(), new D(), new E(), new F(), { size: () => 9 }];
export const sizes = () => all().map((each) => sizeOf(each)).join();`;

/** The pool has no room for two large buffers, so the collector must not find the first in the registers of `waits`. */
const COLLECTED = `
function large() { return new ArrayBuffer(150_000); }
function spreads(a) { const b = a, c = a, d = a, e = a, f = a; }
function first() { spreads(large()); }
function waits(a, b, c, d, e, f, g, h, i, j, k, l, m, n) { large(); return a.field; }
export function keeps(kept) { first(); return waits(kept) + kept.field; }
export function forever() { forever(); return 1; }`;

const REFUSED = `
let changing = 1;
export function reads() { return changing; }
export function changes() { changing++; }
export function Made() { this.field = 3; }
export function guarded() { try { return 4; } finally { changing++; } }
class Base { size() { return 5; } }
export class Derived extends Base { size() { return super.size() + 1; } }`;

function translate(code: string) {
	const bundle = { code, natives: ["../../../core/bytes"], origin: () => ({ file: "", line: 1 }) };
	return translateToNatives(bundle, () => true, true);
}

describe("the translator to compact code", () => {
	it("is tested with every instruction", () => {
		const header = readFileSync(join(ROOT, "platform/moddable/translated/code.h"), "utf8");
		const used = [moduleOf([...allCases(0), ...FORMS]).replaceAll("export ", ""), CLASSES]
			.map((code) => translate(code).c.split("[] = {")[1])
			.join();
		// These only name the JavaScript for the branches.
		const unused = header.match(/(?<= X\(|\tX\()\w+(?=\))/g)?.filter((name) => !used.includes(`OP_${name},`));
		assert.deepEqual(unused, ["LESS", "LESS_EQUAL", "MORE", "MORE_EQUAL"]);
	});

	it("takes each of its own forms, and refuses what it would get wrong", () => {
		assert.deepEqual(
			translate(PICKS + FORMS.map((body, i) => `function f${i}(a, b) { ${body} }`).join("\n")).refused,
			[],
		);
		const bodies = [
			"return x; let x;",
			"const x = 1; x = 2;",
			"var x;",
			"return arguments;",
			"return eval(a);",
			"a(...a);",
			"a(() => 1);",
		];
		bodies.push("x: for (;;) break x;", "switch (a) { case 1: let x; }", "delete a.b;", "const [x] = a;");
		for (const body of bodies) assert.deepEqual(translate(`function f(a) { ${body} }`).translated, [], body);
	});

	it("makes an object only of a native that something other than compact code may call", () => {
		const methods = ["inner", "outer", "foreign", "toJSON"].map((name) => `${name}() { return this.field; }`);
		const code = `class A { ${methods.join(" ")} callback() { return 1; } get size() { return this.field; } }
			function deep(a) { return a.inner(); }
			function middle(a) { return deep(a); }
			function first(a) { return middle(a); }
			const ns = {}; __export(ns, { first: () => first });
			const run = (a) => a.outer();`;
		const { install } = translateToNatives({ code, natives: [], origin: () => undefined }, () => true, true, [
			"foreign",
		]);
		const namesOf = (pattern: RegExp) => install.match(pattern)?.filter((name) => !name.startsWith("sample"));
		assert.deepEqual(namesOf(/\w+(?=", \{ value: \$natives)/g), ["inner"]);
		assert.deepEqual(namesOf(/\w+(?=", \{ \w+: Object)/g), ["outer", "foreign", "toJSON", "callback", "size"]);
		// The JavaScript of `first` stays in the namespace's copy, and calls `middle`.
		assert.deepEqual(namesOf(/^\w+(?= = Object)/gm), ["middle", "first"]);
		const always = () => true;
		const hidden = translateToNatives({ code, natives: [], origin: () => undefined }, always, true, [], always).install;
		assert.match(hidden, /"outer", \{ value: \$natives/);
	});
});

describeXs("a translated native", () => {
	let program: TestProgram;
	let expected: readonly string[];

	before(async () => {
		({ expected, program } = await operatorComparison());
	});

	it("agrees with V8 for each operator and operand, under the sanitizers", async () =>
		assertLines(await program.run("host", { ...TRANSLATED, sanitize: true }), expected));

	if (SDK !== undefined)
		it("agrees in the engine of the SDK that $MODDABLE names, frozen by its linker", async () => {
			const interpreted = await program.runInSdk(SDK, () => false);
			const lines = await program.runInSdk(SDK, TRANSLATED.chooses);
			// An operator for strings and objects has the interpreter's faults, such as 0 for "" × -1.
			const isRight = (_: string, i: number) => interpreted[i] === expected[i];
			assert.ok(expected.filter(isRight).length > 0.9 * expected.length);
			assertLines(lines.filter(isRight), expected.filter(isRight));
		});

	it("finds the method and the getter of each frozen class, and calls a function in C", async () => {
		const classes = new TestProgram("classes", CLASSES, "board.print(subject.sizes())");
		assert.deepEqual(await classes.run("board", TRANSLATED), ["102,102,510,708,918,304,6"]);
	});

	it("finds the method of a class that the build has not guessed, in a shared list", async () => {
		assert.match(translate(MANY).c, /^NAME\(xsID_size\),(\d+,){5}255,/m);
		const many = new TestProgram("many-classes", MANY, "board.print(subject.sizes())");
		assert.deepEqual(await many.run("board", TRANSLATED), ["1,2,3,4,5,6,9"]);
	});

	it("survives the collector on the board's plain engine, and ends by name at the end of the stack", async () => {
		const main = `for (let i = 0; i < 20; i++) if (subject.keeps({ field: i }) !== 2 * i) board.print("wrong");
			subject.forever();`;
		const [first] = await new TestProgram("collected", COLLECTED, main).run("board", TRANSLATED);
		assert.equal(first, "engine: stack overflow");
	});

	it("does not replace a constructor or a function with `super` or `try`, and sees a variable change", async () => {
		const main = `const { changes, Derived, guarded, Made, reads } = subject;
			changes();
			board.print([new Made().field, guarded(), new Derived().size(), reads()].join());`;
		assert.deepEqual(await new TestProgram("refused", REFUSED, main).run("host", TRANSLATED), ["3,4,6,3"]);
		// The second is the method of `Base`.
		assert.deepEqual(translate(REFUSED.replaceAll("export ", "")).translated, [" reads", " size"]);
	});
});
