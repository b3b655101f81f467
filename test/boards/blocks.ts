/** For tests that type the commands of a page. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../../host/paths.ts";

/** @returns a function that gives the lines of the page's first block of code with a text */
export function blocksOf(page: string): (text: string) => string[] {
	const blocks = readFileSync(join(ROOT, page), "utf8")
		.split(/^ *```\w*\n/m)
		.filter((_, at) => at % 2 === 1);
	return (text) => {
		const block = blocks.find((each) => each.includes(text));
		assert.ok(block, `${page} has no commands with "${text}"`);
		return block.trim().split("\n");
	};
}

/** @param output of a launcher without a terminal @returns the ids of the boards that drive the pump now */
export function pumpsIn(output: string): string[] {
	const levels = new Map(Array.from(output.matchAll(/board (\d): pin 4 is (\d)/g), ([, id, level]) => [id, level]));
	return [...levels].flatMap(([id, level]) => (level === "1" ? [id] : []));
}
