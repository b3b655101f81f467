/** Reads the pages of `docs`, for the tests that compare them with the code. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { projectFiles } from "../../scripts/verify/test/project-files.ts";

export const ROOT = join(import.meta.dirname, "../..");

export function page(name: string): string {
	return readFileSync(join(ROOT, "docs", name), "utf8");
}

/** @returns the cells of all table rows in a part of a page, without the table heads */
export function rowsOf(text: string): string[][] {
	const rows: string[][] = [];
	let isBody = false;
	for (const line of text.split("\n")) {
		if (!line.startsWith("|")) isBody = false;
		else if (/^\|[-|]+\|$/.test(line)) isBody = true;
		else if (isBody) {
			const cells = line.split("|").slice(1, -1);
			rows.push(cells.map((cell) => cell.trim()));
		}
	}
	return rows;
}

/** @returns each match of a pattern in the project's text files whose paths match all of `paths` */
export function matchesIn(pattern: RegExp, ...paths: RegExp[]): { file: string; text: string }[] {
	return projectFiles()
		.filter((file) => paths.every((path) => path.test(file)))
		.flatMap((file) => {
			const bytes = readFileSync(join(ROOT, file));
			return bytes.includes(0) ? [] : Array.from(String(bytes).matchAll(pattern), ([text]) => ({ file, text }));
		});
}

/** @returns the blocks of JavaScript on a page that match a pattern */
export function blocksOf(path: string, pattern = /^/): string[] {
	const blocks = readFileSync(join(ROOT, path), "utf8").matchAll(/^```js\n(.*?)^```/gms);
	return Array.from(blocks, ([, code]) => code).filter((code) => pattern.test(code));
}
