import assert from "node:assert/strict";
import { buildSync } from "esbuild";
import { FOR_NODE, withConstants } from "../../../host/build/for-node.mjs";
import { ROOT } from "../../../host/paths.ts";

describe("a bundle for Node.js", () => {
	for (const [how, imports] of [
		["at once", 'import { crc32c } from "./core/bytes";'],
		["on demand", 'const { crc32c } = await import("./core/bytes");'],
		[
			"on demand, beside newlines in strings",
			'await import("./application/events/recorder"); const { crc32c } = await import("./core/bytes");',
		],
	])
		it(`has constants in a module of core that is imported ${how}, and keeps the variables of others`, async () => {
			const contents = `${imports} export let sum = 1; sum = crc32c(0, Buffer.from("123456789"), 0, 9);`;
			const stdin = { contents, resolveDir: ROOT };
			const { outputFiles } = buildSync({ ...FOR_NODE, stdin, absWorkingDir: ROOT, write: false });
			const text = withConstants(outputFiles[0].text);
			assert.match(text, /^const CRC = /m);
			assert.match(text, /^const crcUpdate = /m);
			const { sum } = await import(`data:text/javascript,${encodeURIComponent(text)}`);
			assert.equal(sum, 0xe3069283);
		});
});
