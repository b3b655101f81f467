/** A private member that only its class uses costs no name, and works as before. */
import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { translateToNatives } from "../../../../host/build/natives/natives.ts";
import { type Bundle, bundle } from "../../../../host/build/toolchain/bundle.ts";
import { BUILD } from "../../../../host/paths.ts";
import { describeXs } from "../../../xs-tools.ts";
import { TestProgram } from "./programs.ts";

const KEPT = ["open", "ofArrow", "ofOther", "asValue", "byText", "foreign"];
const SOURCE = `
class A {
	field = 1;
	private hidden(a = 2, b = 3) { return this.field++ * a + b; }
	private again(n) { return n === 0 ? this.hidden() : this.hidden(this.again(n - 1), this.field); }
	${KEPT.map((name) => `${name === "open" ? "" : "private"} ${name}() { return this.field; }`).join("\n")}
	later() { return () => this.ofArrow(); }
	sum(other) {
		return this.again(2) + this.open() + other.ofOther() + this.asValue.call(this) + this["byText"]() + this.foreign();
	}
}
class Derived extends A { field = 2; }
class Base {
	private readonly lower = 1;
	private twice = 0;
	private all = 0;
	base(other) { return this.lower + other.twice + this.all; }
}
class B extends Base {
	private upper = 6;
	private get concealed() { return this.upper; }
	private hidden() { return this.concealed.valueOf() + this.base(this); }
	sum() { return this.hidden(); }
}
export const sums = () => [new A(), new Derived(), new B()].map((each) => each.sum(each)).join();`;
const SUMS = "59,125,7";

function writeSource(): string {
	const folder = join(BUILD, "translator-tests/private");
	mkdirSync(folder, { recursive: true });
	writeFileSync(join(folder, "classes.ts"), SOURCE);
	return join(folder, "classes.ts");
}

describe("a private member", () => {
	let bundled: Bundle;
	const translate = (isPreloaded = true) => translateToNatives(bundled, () => true, isPreloaded, ["foreign"]);

	before(async () => {
		bundled = await bundle(writeSource(), true);
	});

	it("loses its native and its name only if nothing but compact code of its class uses it", () => {
		const { c, declarations, install, withFewerNames } = translate();
		assert.doesNotMatch(c + declarations + install + withFewerNames().code, /hidden|again|concealed/);
		for (const name of KEPT) assert.ok(install.includes(`A.prototype, "${name}"`), name);
	});

	it("is numbered if it is a field, unless another object or a built-in may have its name", () => {
		for (const text of Object.values(translate().withFewerNames())) {
			assert.doesNotMatch(text, /lower|upper/);
			for (const name of ["_field0", "_field3", "field", "twice", "all"])
				assert.match(text, RegExp(`(xsID_|\\.)${name}\\b`));
		}
	});

	it("stays in a class that is not frozen", () => assert.match(translate(false).install, /"hidden"/));

	it("works before the natives are installed", () => {
		for (const code of [bundled.code, translate().withFewerNames().code])
			assert.equal(new Function(code.replace(/export \{[^}]*\}/, "return sums()"))(), SUMS);
	});
});

describe("a method that only inner files call", () => {
	const kept = ["twice", "ofLiteral", "optional", "ofOuter", "subarray", "foreign"];
	const code = `
		class A { n = 1; only(a) { return this.n + a; } ${kept.map((name) => `${name}() { return this.n; }`).join(" ")} }
		class B { a = new A(); b = { ofLiteral: () => 10 }; twice() { return this.a.only(this.a.only(2)); } }
		function inner(b) { return b.twice() + b.b.ofLiteral() + (b.optional?.() ?? 0); }
		function outer(a = new A()) { return inner(new B()) + a.ofOuter(); }`;
	const origin = (line: number) => ({ file: line < 5 ? "inner.ts" : "outer.ts", line });
	const isInner = (file: string) => file === "inner.ts";
	const translate = () => translateToNatives({ code, natives: [], origin }, () => true, true, ["foreign"], isInner);

	it("loses its name, unless the name may mean something else", () => {
		const { c, install, withFewerNames } = translate();
		assert.doesNotMatch(c + install + withFewerNames().code, /only/);
		for (const name of kept) assert.ok(install.includes(`A.prototype, "${name}"`), name);
	});

	it("works before the natives are installed", () =>
		assert.equal(new Function(`${translate().withFewerNames().code}; return outer();`)(), 15));
});

describe("a field that only inner files name", () => {
	const kept = ["ofLiteral", "ofOuter", "byText", "foreign", "done"];
	const code = `
		class A { only = 1; spread = 2; ${kept.map((name) => `${name} = 4;`).join(" ")} }
		function inner(a) { const { only, spread = 0 } = a; return only + spread + a.only + a.ofLiteral + a.foreign + a.done; }
		function more(a) { return a["byText"] + { ofLiteral: 10 }.ofLiteral + Number([].values().next().done); }
		function outer(a = new A()) { return inner(a) + more(a) + a.ofOuter; }
		class B {} class C {} class D {} class E {} class F {} class G {}`;
	const origin = (line: number) => ({ file: line < 5 ? "inner.ts" : "outer.ts", line });
	const isInner = (file: string) => file === "inner.ts";
	const translate = () =>
		translateToNatives({ code, natives: [], origin }, () => true, true, ["foreign"], isInner).withFewerNames();

	it("borrows a name that the image has anyway, unless its own may mean something else", () => {
		const { c, code } = translate();
		assert.doesNotMatch(c + code, /(xsID_|\.)(only|spread)\b/);
		for (const name of kept) assert.ok(code.includes(` ${name} = 4;`), name);
	});

	it("works as before", () => assert.equal(new Function(`${translate().code}; return outer();`)(), 35));
});

describe("a function of the top level", () => {
	const code = `
		function inner(n) { return n + 1; }
		function outer(n) { return n * 2; }
		function interpreted(n) { return [inner(n), outer(n), new Made().n, [...counted()], new Empty()].length; }
		function Made() { this.n = 1; }
		function Empty() {}
		function* counted() { yield 1; }`;
	const origin = (line: number) => ({ file: line < 3 ? "inner.ts" : "outer.ts", line });
	const isInner = (file: string) => file === "inner.ts";
	const translate = () => translateToNatives({ code, natives: [], origin }, () => true, true, [], isInner);

	it("gets an object for its native only if it is not of an inner file", () =>
		assert.deepEqual(translate().install.match(/^(inner|outer) = [$\w]+/gm), ["inner = $natives", "outer = Object"]));

	it("loses its prototype only if the interpreter runs it, and nothing can use that prototype", () => {
		const prototypes = "[interpreted, Made, Empty, counted].map(({ prototype }) => prototype !== undefined)";
		const found = new Function(`${translate().withFewerNames().code}; return [interpreted(1), ${prototypes}];`)();
		assert.deepEqual(found, [5, [false, true, true, true]]);
	});
});

describeXs("a private method in compact code", () => {
	it("gets its object and its arguments", async () => {
		writeSource();
		const program = new TestProgram("private", 'export * from "./classes";', "board.print(subject.sums())");
		assert.deepEqual(await program.run("board", { chooses: (title) => title.includes("/classes.ts ") }), [SUMS]);
	});
});
