import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { balsa } from "./processes.ts";

const FOLDER = join(import.meta.dirname, "../../../build/balsa");

describe("the balsa command in one file", () => {
	let text: string;

	before(async () => {
		assert.equal((await balsa(["--help"])).code, 0);
		text = readFileSync(join(FOLDER, "command.cjs"), "utf8");
	});

	it("looks for the local cluster in the folder of its sources, not beside the bundle", () => {
		// The bundler breaks long lines, also within a string.
		const places = [...text.replaceAll("\\\n", "").matchAll(/__dirname\}([^`]*)/g)].map(([, path]) =>
			join(FOLDER, path),
		);
		assert.ok(places.includes(join(import.meta.dirname, "../../../host")));
		assert.doesNotMatch(text, /import[._]meta/);
	});

	it("runs in strict mode, as its sources do", () => {
		assert.ok(text.startsWith('"use strict";'));
	});
});
