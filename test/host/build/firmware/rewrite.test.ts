/** A firmware image behaves the same after its bundle was rewritten. */
import assert from "node:assert/strict";
import { SourceMap, type SourceMapPayload } from "node:module";
import { build } from "esbuild";
import { inlineConstants, openCalls } from "../../../../host/build/toolchain/rewrite.ts";

const DECLARATION = "function assert2(condition, reason) {\n  if (!condition) throw new Error(reason);\n}\n";

/** Rewrites the assertions in a function `main` with this body. @returns the function */
function runMain(body: string): unknown {
	const text = `${DECLARATION}function main(value) {\n${body}\n}\n`;
	const code = openCalls(text);
	assert.equal(code.split("\n").length, text.split("\n").length, "lines keep their numbers");
	return new Function(`${code}return main;`)();
}

describe("assertions of a firmware image", () => {
	it("become calls that run only on failure, with their reason", () => {
		const code = openCalls(`${DECLARATION}assert2(a, "one (1), \\"two\\"");`);
		assert.match(code, /\n\(a\) \|\| assert2\(false, "one \(1\), \\"two\\""\);$/);
		const main = runMain('  assert2(\n  value > 0 && Math.max(value, 2) === 2,\n  "not, so"\n);') as (
			value: number,
		) => void;
		main(1);
		assert.throws(() => main(3), /^Error: not, so$/);
		assert.throws(() => main(-1), /^Error: not, so$/);
	});

	it("keep an else with its own if", () => {
		const body = '  if (value)\n    assert2(value > 1, "small");\n  else\n    return "else";\n  return "if";';
		const main = runMain(body) as (value: number) => string;
		assert.equal(main(0), "else");
		assert.equal(main(2), "if");
		assert.throws(() => main(1), /small/);
	});

	it("stay calls if their value is used or their reason is not constant", () => {
		for (const line of ['const b = assert2(a, "c");', 'assert2(b, b + "c");', 'other(a, "c");'])
			assert.equal(openCalls(`${DECLARATION}${line}`), `${DECLARATION}${line}`);
	});

	it("are not changed in a bundle without core/assert", () => {
		const code = 'function main() {\n  assert(a, "b");\n}\n';
		assert.equal(openCalls(code), code);
	});
});

describe("object patterns of a firmware image", () => {
	it("become one read per name, in order", () => {
		assert.equal(openCalls("const { a, b: c } = this;"), "const a = this.a, c = this.b;");
		assert.equal(openCalls("let { head } = node;\nhead++;"), "let head = node.head;\nhead++;");
		assert.equal(openCalls("const { raft } = this.member;"), "const raft = this.member.raft;");
	});

	it("stay where a rewrite would evaluate something twice or change the meaning", () => {
		for (const line of [
			"const { a, b } = this.member;",
			"const { a } = make();",
			"const { a } = list[0];",
			"const { a = 1 } = options;",
			"const { a, ...rest } = options;",
			"const { a: { b } } = options;",
			"const { node } = node;",
			"const [a, b] = pair;",
			"for (const { a } of list) a();",
		])
			assert.equal(openCalls(line), line);
	});

	it("read the same properties as before, in the same order", () => {
		const code = "const { first, second: renamed } = source;\nreturn [first, renamed];";
		const run = (text: string): [unknown, string[]] => {
			const order: string[] = [];
			const source = new Proxy({}, { get: (_target, name) => order.push(String(name)) });
			return [new Function("source", text)(source), order];
		};
		assert.notEqual(openCalls(code), code);
		assert.deepEqual(run(openCalls(code)), run(code));
		assert.throws(() => new Function("source", openCalls(code))(null), TypeError);
	});
});

interface Inlined {
	code: string;
	map: SourceMap;
	/** The default export, called. */
	value: unknown;
}

/** Bundles the text like the firmware's build, with constants replaced, and runs it. */
async function inline(text: string): Promise<Inlined> {
	const result = await build({
		stdin: { contents: text, sourcefile: "source.ts", loader: "ts" },
		bundle: true,
		format: "esm",
		target: "es2022",
		sourcemap: "external",
		write: false,
		outfile: "main.js",
	});
	const [map, code] = [".map", "main.js"].map(
		(suffix) => result.outputFiles.find(({ path }) => path.endsWith(suffix))?.text ?? "",
	);
	const inlined = await inlineConstants(code, map);
	const loaded = await import(`data:text/javascript;base64,${Buffer.from(inlined.code).toString("base64")}`);
	return {
		code: inlined.code,
		map: new SourceMap(JSON.parse(inlined.map) as SourceMapPayload),
		value: loaded.default(),
	};
}

describe("numeric constants of a firmware image", () => {
	it("are replaced by their values, including expressions and negative numbers", async () => {
		const { code, value } = await inline(`
			const SMALL = 7;
			const BITS = 1 << 20;
			const LEAST = -(SMALL + 1) * 2;
			const HEX = 0xff;
			const LARGE = 2 ** 48 - 1;
			export default () => [SMALL, BITS, LEAST, HEX, LARGE];`);
		assert.deepEqual(value, [7, 1048576, -16, 255, 281474976710655]);
		assert.doesNotMatch(code, /SMALL|BITS|LEAST|HEX|LARGE/);
	});

	it("do not affect local variables, properties and strings with the same name", async () => {
		const { value } = await inline(`
			const LIMIT = 7;
			function inner(LIMIT: number) { return LIMIT + 1; }
			const object = { LIMIT: 3 };
			export default () => [inner(1), object.LIMIT, "LIMIT", LIMIT, { LIMIT }.LIMIT];`);
		assert.deepEqual(value, [2, 3, "LIMIT", 7, 7]);
	});

	it("are not replaced if they are assigned to or are not numbers", async () => {
		const { code, value } = await inline(`
			let count = 1;
			let steps = 5;
			const TEXT = "1 + 1";
			const NOW = Math.floor(2.5);
			export default () => { count += 1; steps--; return [count, steps, TEXT, NOW]; };`);
		assert.deepEqual(value, [2, 4, "1 + 1", 2]);
		assert.match(code, /var count = 1/);
		assert.match(code, /var steps = 5/);
	});

	it("keep the line numbers of the source", async () => {
		const { code, map } = await inline(
			"const A = 1;\nconst B = 2;\n\nexport default function main() {\n\treturn A + B;\n}\n",
		);
		const line = code.split("\n").findIndex((text) => text.includes("return"));
		const entry = map.findEntry(line, code.split("\n")[line].search(/\S/));
		assert("originalLine" in entry);
		assert.equal(entry.originalLine, 4);
	});
});
