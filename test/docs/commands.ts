/** Lets a test take its commands from a page, so that the page cannot go out of date. */
import assert from "node:assert/strict";
import { blocksOf } from "../boards/blocks.ts";

/** A URL, an address or a serial port. A test must never use those of a page. */
const FOREIGN = /:\/\/|\d+\.\d+\.\d+\.\d+|^\/dev\//;

/**
 * Reads the `balsa` commands of a page's first block that has a text, without comments and redirections.
 * @param own what the test types in place of a word of the page, such as a path or its own server's URL
 * @returns the arguments of each command
 */
export function commandsIn(page: string, text: string, own: Record<string, string | string[]> = {}): string[][] {
	const block = blocksOf(page)(text).join("\n").replaceAll("\\\n", "");
	const commands = Array.from(block.matchAll(/^[ $]*(?:npx |\.\/)?balsa ([^#>\n]*)/gm), ([, line]) =>
		Array.from(line.matchAll(/"(.*?)"|\S+/g), ([word, quoted]) => quoted ?? word),
	);
	assert.ok(commands.length > 0, `${page} has no command of balsa beside "${text}"`);
	const words = commands.flat();
	for (const word of Object.keys(own)) assert.ok(words.includes(word), `${page} no longer says ${word}`);
	for (const word of words) assert.ok(word in own || !FOREIGN.test(word), `replace ${word} of ${page} in the test`);
	return commands.map((command) => command.flatMap((word) => own[word] ?? word));
}
