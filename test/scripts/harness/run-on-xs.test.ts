/** Tests inside XS must not pass if one of them fails or never ends. */
import assert from "node:assert/strict";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { BUILD, ROOT } from "../../../host/paths.ts";
import { runOnXs } from "../../../scripts/harness/run-on-xs.ts";
import { describeXs } from "../../xs-tools.ts";

describeXs("tests inside XS", () => {
	async function run(body: string, target: "host" | "board") {
		using folder = mkdtempDisposableSync(join(BUILD, "test-"));
		const path = join(folder.path, "sample.xs.ts");
		const harness = relative(folder.path, join(ROOT, "test/xs/harness"));
		writeFileSync(path, `import { describe, equal, it, throws } from ${JSON.stringify(harness)};\n${body}\n`);
		return await runOnXs({ tests: [path], target, name: "test-sample" });
	}

	for (const target of ["host", "board"] as const) {
		it(`pass on the ${target}`, async () => {
			const body =
				'it("adds", () => equal(1 + 1, 2)); it("throws", () => throws(() => { throw new Error("so"); }, /so/));';
			const { passed, output } = await run(body, target);
			assert(passed, output);
			assert.match(output, /^xs: 2 passing, 0 failing$/m);
		});

		it(`fail on the ${target}, with the line number`, async () => {
			const { passed, output } = await run('describe("sum", () => it("is wrong", () => equal(1 + 1, 3)));', target);
			assert(!passed);
			assert.match(
				output,
				/failing: sum › is wrong\nError: {2}expected 3, got 2\n at equal \(test\/xs\/harness\.ts:\d+\)/,
			);
		});

		it(`do not pass on the ${target} if they end too early, or if there are none`, async () => {
			assert(!(await run("const list: unknown[] = []; for (;;) list.push({});", target)).passed);
			assert(!(await run("export const none = [equal, it, throws, describe];", target)).passed);
		});
	}
});
