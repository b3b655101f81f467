/** A call of a formula becomes its expression, unless that could compute something else. */
import assert from "node:assert/strict";
import { build } from "esbuild";
import { inlineFormulas } from "../../../../host/build/toolchain/formulas.ts";

const FORMULAS = `function square(a) { return a * a; }
function at(row, a) { return row[a +
	1].a; }
`;
const rewritten = (code: string) => inlineFormulas(`${FORMULAS}${code}`).slice(FORMULAS.length);

describe("formulas of a firmware image", () => {
	it("take the place of their calls, and lines keep their numbers", () => {
		assert.equal(rewritten("x = 1 / square(y);"), "x = 1 / ((y) * (y));");
		assert.equal(rewritten("x = at(this.rows,\ny - 1);"), "x = ((this.rows)[(y - 1) + 1].a)\n;");
	});

	it("stay calls if an argument has a side effect, is computed twice or is missing, or if the result is called", () => {
		for (const line of ["at(x, y++);", "at(x, f());", "square(x.y);", "square();", "square(...x);", "at(x, y)();"])
			assert.equal(rewritten(line), line);
	});

	it("are no functions with a side effect, `this`, `arguments` or a default, or whose name is assigned", () => {
		for (const text of [
			"(a) { return a++; }",
			"(a) { return this.a; }",
			"(a) { return arguments[0]; }",
			"(a = 1) { return a; }",
			"(a) { return a; } [f] = [];",
		])
			assert.equal(rewritten(`function f${text} f(x);`), `function f${text} f(x);`);
	});

	it("find their names at each call, because the bundler renames what shadows them", async () => {
		const contents = `const step = globalThis.Number(2); function next(a) { return a + step; }
			export function main(step) { const next2 = (next) => next; return next(step) * next2(10); }`;
		const { outputFiles } = await build({ stdin: { contents }, bundle: true, format: "esm", write: false });
		const { main } = await import(`data:text/javascript,${encodeURIComponent(inlineFormulas(outputFiles[0].text))}`);
		assert.equal(main(5), 70);
		assert.doesNotMatch(String(main), /\bnext\(/);
	});
});
