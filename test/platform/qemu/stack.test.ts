/** The engine's stack ends a program by name, however deep its operands pile up there. */
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { buildHost } from "../../../host/build/emulated/build";
import { BUILD } from "../../../host/paths";
import { run } from "../../../host/system/process";
import { describeXs } from "../../xs-tools";

/** An expression that has so many values on the stack before it adds them. */
const pile = (values: number): string => `${"x + (".repeat(values - 1)}x${")".repeat(values - 1)}`;

describeXs("the engine's stack", () => {
	let folder: string;

	before(() => {
		mkdirSync(BUILD, { recursive: true });
		folder = mkdtempSync(join(BUILD, "stack-"));
	});

	after(() => rmSync(folder, { recursive: true, force: true }));

	/** Runs a program on this machine, where the engine checks also the pushes that it does not test on a board. */
	async function outputOf(source: string): Promise<string> {
		const entry = join(folder, "entry.ts");
		writeFileSync(entry, source);
		const { path } = await buildHost({ entry, name: "test-stack" });
		const { output } = await run(path, [], { timeoutMs: 300_000 });
		return output.split("\n", 2).join("\n");
	}

	it("has room for the deepest operands, or ends the program", async () => {
		// Each argument takes a slot. So the calls at one level find each number of free slots, down to too few.
		const calls = Array.from({ length: 24 }, (_, count) => `sum(${Array(count + 1).fill("1")});`).join("\n");
		const output = await outputOf(`
			function sum(x) { return ${pile(40)}; }
			function recurse(depth) { ${calls} return recurse(depth + 1) + 1; }
			export default () => { recurse(1); };`);
		assert.match(output, /^engine: stack overflow\n at (sum|recurse) /);
	});

	it("ends a program that spreads more values than fit", async () => {
		const output = await outputOf(`
			function sum(x) { return ${pile(40)}; }
			export default () => { sum(...new Array(10_000).fill(1)); };`);
		assert.match(output, /^engine: stack overflow\n/);
	});

	it("refuses to build a program whose operands need too much of it", async () => {
		const source = `export default (x) => ${pile(300)};`;
		await assert.rejects(outputOf(source), /main: an expression needs more than 255 slots of the stack/);
	});
});
