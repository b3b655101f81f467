/** Reads the pages of `docs`, for the tests that compare them with the code. */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";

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

/** @returns each match of a Perl pattern in the tracked text files that the pathspecs select */
export function matchesIn(pattern: string, ...pathspecs: string[]): { file: string; text: string }[] {
	const words = ["grep", "-IoP", "--null", "-e", pattern, "--", ...pathspecs];
	const { status, stderr, stdout } = spawnSync("git", words, { cwd: ROOT, encoding: "utf8" });
	if (status !== 0 && status !== 1) throw new Error(`git grep failed: ${stderr}`);
	return Array.from(stdout.matchAll(/^(.*)\0(.*)$/gm), ([, file, text]) => ({ file, text }));
}

/** @returns the blocks of JavaScript on a page that match a pattern */
export function blocksOf(path: string, pattern = /^/): string[] {
	const blocks = readFileSync(join(ROOT, path), "utf8").matchAll(/^```js\n(.*?)^```/gms);
	return Array.from(blocks, ([, code]) => code).filter((code) => pattern.test(code));
}
