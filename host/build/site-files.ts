/** The files that site.mjs builds. */
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../paths.ts";

export const SITE_FOLDER = join(ROOT, "build", "site");
/** The compressed page of the boards, as an array in C. manifest-page.json names it too. */
export const BOARD_PAGE_C = join(SITE_FOLDER, "board-page.c");

let isBuilt = false;

/** An installed package has the files ready, without their sources. */
export function buildSite(): void {
	const builder = join(ROOT, "host/build/site.mjs");
	if (!isBuilt && existsSync(builder)) execFileSync(process.execPath, [builder]);
	isBuilt = true;
}

/** Builds the files. @returns the HTML that a board serves */
export function boardPage(): string {
	buildSite();
	return readFileSync(join(SITE_FOLDER, "board.html"), "utf8");
}
