/** Objects and programs of the build are those of the sources as they are now. */
import assert from "node:assert/strict";
import { mkdirSync, mkdtempDisposableSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { HOST_COMPILER } from "../../../../host/build/toolchain/engine.ts";
import { compileObjects, linkTool } from "../../../../host/build/toolchain/objects.ts";
import { BUILD } from "../../../../host/paths.ts";
import { run } from "../../../../host/system/process.ts";
import { describeXs } from "../../../xs-tools.ts";

describeXs("a program of the build", () => {
	const made = new Set<string>();

	after(() => {
		for (const path of made) rmSync(path);
	});

	it("follows its source back to an earlier state", async () => {
		mkdirSync(BUILD, { recursive: true });
		using folder = mkdtempDisposableSync(join(BUILD, "tool-"));
		const source = join(folder.path, "tool.c");
		const codes: (number | null)[] = [];
		for (const code of [3, 4, 3]) {
			writeFileSync(source, `int main(void) { return ${code}; }\n`);
			const sources = [{ path: source, flags: [], includes: [] }];
			const work = { title: "a tool", compiler: HOST_COMPILER, sources, report: () => {} };
			const objects = await compileObjects(work);
			const tool = await linkTool("test-tool", HOST_COMPILER, objects);
			for (const path of [...objects, tool]) made.add(path);
			codes.push((await run(tool, [])).code);
		}
		assert.deepEqual(codes, [3, 4, 3]);
	});
});
