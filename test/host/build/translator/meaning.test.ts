/** The translator to compact code refuses a function, or takes a slower way, wherever a program could notice it. */
import assert from "node:assert/strict";
import { pathToFileURL } from "node:url";
import { translateToNatives } from "../../../../host/build/natives/natives.ts";
import { describeXs } from "../../../xs-tools.ts";
import { TestProgram, TRANSLATED } from "./programs.ts";

/** Each `$` becomes the number of the case. The bundler would inline a function that only returns a formula. */
const F = "function f$(a, b = 1) { const one = 1; return one; }";
const A = "class A$ { m(a) { return 1; } get g() { return 1; } }";
const USE = "function use$(o) { return 10 * o.m() + o.g; }";

type Case = readonly [title: string, declarations: string, result: string, refused: string];

const CASES: readonly Case[] = [
	["a function's property", `${F} f$.limit = 7;`, "f$.limit", "f"],
	["a function in a table", `${F} const table$ = { f: f$ };`, "table$.f === f$", "f"],
	["a function that a call keeps", `${F} const get$ = () => f$; const kept$ = get$();`, "kept$ === get$()", "f"],
	["a function with `new`", F, "new f$() instanceof f$", "f"],
	["a function's prototype", F, "[f$].map((f) => typeof f.prototype)", "f"],
	["a function as a base", `${F} class B$ extends f$ {}`, "typeof new B$()", "f"],
	["a function that the top level only calls", `${F} const one$ = f$();`, "one$ + f$()", ""],
	[
		"a function that the top level reaches through another",
		`${F} function g$() { return f$(); } const one$ = g$();`,
		"one$",
		"",
	],
	["a replaced method", `${A} ${USE} A$.prototype.m = () => 2;`, "use$(new A$())", "m g"],
	["a kept method", `${A} class B$ extends A$ {} const { m: m$ } = new B$();`, "m$ === new A$().m", "m g"],
	[
		"a method that a static block replaces",
		"class A$ { m() { return 1; } static { this.prototype.m = () => 2; } }",
		"new A$().m()",
		"m",
	],
	[
		"a method that the top level hides on one object",
		`${A} ${USE} const make$ = () => Object.assign(new A$(), { m: () => 2 }); const o$ = make$();`,
		"use$(o$)",
		"m g",
	],
	[
		"members that are hidden later on one object",
		`class A$ { n() { return 1; } get h() { return 1; } } function use$(o) { return 10 * o.n() + o.h; }`,
		'use$(Object.defineProperties(Object.defineProperty(new A$(), "n", { value: () => 2 }), { h: { value: 3 } }))',
		"",
	],
	[
		"duplicate members",
		`class A$ { m() { return 1; } get g() { return 1; } m() { try { return 2; } finally {} } get "g"() { return 3; } } ${USE}`,
		"use$(new A$())",
		"m g m",
	],
	[
		"a computed member",
		`const key$ = ["m"][0]; class A$ { m() { return 1; } [key$]() { return 2; } }`,
		"new A$().m()",
		"m",
	],
	[
		"a setter beside a getter, and one that hides it",
		`class A$ { m() { this.g = 4; return 1; } get g() { return this.x; } set g(x) { this.x = x; } }
		class B$ extends A$ { set g(x) {} } ${USE}`,
		"[use$(new A$()), use$(new B$())]",
		"",
	],
	[
		"subclasses with quoted and with unknown members",
		`${A} ${USE} class B$ extends A$ { "m"() { return 2; } "g" = 3; }
		const derive$ = (Base) => class extends Base { m() { return 4; } };`,
		"[use$(new B$()), use$(new (derive$(A$))())]",
		"",
	],
	[
		"a typed array with its own length",
		"class A$ extends Uint8Array { get length() { return 2; } } function size$(a) { const { length } = a; return length; }",
		"[new A$(5), new Uint8Array(5), Object.defineProperty(new Uint8Array(5), 'length', { value: 3 })].map((a) => size$(a))",
		"",
	],
];

const numbered = (text: string, number: number) => text.replaceAll("$", String(number));

function translate(code: string) {
	return translateToNatives({ code, natives: [], origin: () => ({ file: "", line: 1 }) }, () => true, true);
}

/** @returns how often the program's code has the instruction, without the code that every program has */
function countIn(code: string, instruction: string): number {
	const [own, shared] = [code, ""].map((each) => translate(each).c.split(`OP_${instruction},`).length);
	return Math.max(0, own - shared);
}

describe("the translator to compact code, where a program could notice it,", () => {
	for (const [title, declarations, result, refused] of CASES)
		it(`refuses ${refused ? "the right functions" : "nothing"} for ${title}`, () => {
			const lines = translate(numbered(`${declarations} export const run = () => ${result};`, 0)).refused;
			assert.equal(lines.map((line) => /^ ([a-z]+)0?: \w/.exec(line)?.[1]).join(" "), refused);
		});

	it("searches for a method if any object may have its own", () => {
		const code = numbered(`${A} ${USE}`, 0) + USE.replace("use$", "again");
		assert.equal(countIn(code, "CALL_METHOD"), 2);
		const ways = [
			"const hide = (o, key) => Object.defineProperty(o, key, {});",
			"const hide = (o) => Object.setPrototypeOf(o, A0.prototype);",
			"const hide = () => ({ __proto__: A0.prototype, m: 1 });",
			"const hide = () => Object.create(A0.prototype, { m: {} });",
			"class B { constructor() { return new A0(); } } class C extends B { m = 1; }",
		];
		for (const way of ways) assert.equal(countIn(code + way, "CALL_METHOD"), 0, way);
	});

	it("has instructions only for a `Math` that nothing changes", () => {
		const code = "function least(a, b) { return Math.min(a, b); }";
		assert.equal(countIn(code, "MIN"), 1);
		const ways = ["Math.min = f;", "delete Math.min;", "Object.assign(Math, o);", "globalThis.Math = o;"];
		for (const way of [...ways, "Math = o;", "const Math = o;"]) assert.equal(countIn(code + way, "MIN"), 0, way);
	});

	it("refuses the functions of a namespace only if the top level reads it", () => {
		const code = `const ns = {}; __export(ns, { f: () => f0, A: () => A0 }); ${numbered(F + A, 0)}`;
		const uses = ["const later = () => ns;", "const entry_default = [{ ...ns }];", "const copy = { ...ns };"];
		assert.deepEqual(
			uses.map((use) => translate(code + use).refused.length),
			[0, 0, 3],
		);
	});

	it("keeps the JavaScript of a function only if the top level may call it", () => {
		const { remainder } = translate("function f() { return 71; }\nfunction g() {\nreturn 72; }\nconst one = f();");
		assert.deepEqual(remainder.match(/7\d/g), ["71"]);
		assert.equal(remainder.split("\n")[3], "const one = f();");
	});

	it("reads a variable of another module each time", () =>
		assert.match(translate('import { count } from "other"; function f() { return count; }').install, /\(\) => count/));
});

describeXs("a program that could notice its translation", () => {
	const declarations = CASES.map(([, text], i) => numbered(text, i));
	const rows = CASES.map(([title, , result], i) => `${JSON.stringify(`${title}: `)} + (${numbered(result, i)})`);
	const code = `${declarations.join("\n")}\nexport const lines = () => [${rows.join(",\n")}];`;

	for (const target of ["host", "board"] as const)
		it(`computes on the ${target} what V8 computes`, async () => {
			const program = new TestProgram("meaning", code, "for (const line of subject.lines()) board.print(line)");
			const { lines } = await import(pathToFileURL(program.subject).href);
			assert.deepEqual(await program.run(target, TRANSLATED), lines());
		});
});
