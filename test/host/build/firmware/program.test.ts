/** A user's program as a module of the emulated board. test/boards/update runs one there. */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { bundleProgram } from "../../../../host/build/emulated/program.ts";

describe("a program for the emulated board", () => {
	let folder: string;
	before(() => (folder = mkdtempSync(join(tmpdir(), "bp "))));
	after(() => rmSync(folder, { recursive: true }));

	function bundled(text: string) {
		writeFileSync(join(folder, "main.js"), text);
		return bundleProgram(join(folder, "main.js"));
	}

	it("runs its top level and its default export at each boot, with its own modules and the board's", async () => {
		writeFileSync(join(folder, "near.js"), 'export default "near";');
		writeFileSync(join(folder, "named.ts"), 'export const named: string = "named";');
		const { code, origin } = await bundled(`import Timer from "timer";
			import near from "./near";
			import { named } from "named";
			trace(await near);
			export default () => trace(named, Timer);`);
		const { default: program } = await import(`data:text/javascript,${encodeURIComponent(code)}`);
		const traced: string[] = [];
		for (const boot of ["1", "2"])
			await program({ timer: { default: boot } }, (...texts: string[]) => traced.push(...texts));
		assert.deepEqual(traced, ["near", "named", "1", "near", "named", "2"]);
		const line = code.split("\n").findIndex((text) => text.includes("trace(await")) + 1;
		assert.deepEqual(origin(line), { file: "./main.js", line: 4 });
	});

	it("is refused with the place of its mistake, and with what to do", async () => {
		await assert.rejects(bundled("\nlet a = ;"), /BAD_PROGRAM: .*main\.js:2:8.*Correct the program/s);
		await assert.rejects(bundled('import "wifi";'), /BAD_PROGRAM: .*"wifi".*has the modules balsa, .*timer/s);
		await assert.rejects(bundled('import { nope } from "balsa"; nope();'), /BAD_PROGRAM: .*"nope"/s);
		for (const path of [folder, join(folder, "none.js"), join(folder, "main.js", "below.js")])
			await assert.rejects(bundleProgram(path), /NO_PROGRAM: there is no file/);
	});
});
