/** An interactive zsh, which is the shell of macOS, knows no comments: it passes `#` and the words after it as arguments. */
import assert from "node:assert/strict";
import { page } from "./references.ts";

describe("the commands that a newcomer pastes into a shell", () => {
	for (const path of ["../README.md", "tutorial.md"])
		it(`have no comments in ${path.replace("../", "")}`, () => {
			const blocks = Array.from(page(path).matchAll(/^ *```(\w*)\n(.*?)^ *```/gms));
			const lines = blocks.flatMap(([, language, text]) => (/^(|sh)$/.test(language) ? text.split("\n") : []));
			assert.ok(lines.some((line) => line.startsWith("npm ")));
			const commented = lines.filter((line) => /(^|\s)#/.test(line));
			assert.deepEqual(commented, []);
		});
});
