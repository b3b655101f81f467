/** Keeps the last result of each long check. A result names its commit, so it stays true when the code changes. */
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Covered } from "./covered.ts";

export const DATA = "docs/evidence.json";

export interface Result {
	readonly command: string;
	readonly state: "passed" | "failed";
	/** The version in package.json, which is that of the coming release. */
	readonly version: string;
	/** In words, as `commitOf` gives it. */
	readonly commit: string;
	readonly covered: Covered;
	/** The seed of a failure, with which the check runs again until it passes. */
	readonly failedSeed?: number;
}

/** By the names of the checks. */
type Results = Readonly<Record<string, Result | undefined>>;

export function readResults(root: string): Results {
	try {
		return JSON.parse(readFileSync(join(root, DATA), "utf8"));
	} catch (cause) {
		throw new Error(`${DATA} cannot be read. Repair it, or restore it from git.`, { cause });
	}
}

export function record(name: string, result: Result, root: string): void {
	const path = join(root, DATA);
	// An interruption must not leave half a file.
	writeFileSync(`${path}.tmp`, `${JSON.stringify({ ...readResults(root), [name]: result }, null, "\t")}\n`);
	renameSync(`${path}.tmp`, path);
}

export function versionOf(root: string): string {
	return JSON.parse(readFileSync(join(root, "package.json"), "utf8")).version;
}

/**
 * @param since a commit in words, from the start of a check
 * @returns that commit or the present one in words, and whether anything but the docs differs from it
 */
export function commitOf(root: string, since?: string): string {
	if (!existsSync(join(root, ".git"))) return "outside git";
	if (since?.endsWith(" with changes")) return since;
	const git = (...words: string[]) => execFileSync("git", words, { cwd: root, encoding: "utf8" }).trim();
	const commit = since?.split(" ")[1] ?? git("rev-parse", "--short=8", "HEAD");
	const source = ["--", ":!docs", ":!*.md"];
	const changes = git("diff", "--name-only", commit, ...source) + git("status", "--porcelain", ...source);
	return `commit ${commit}${changes === "" ? "" : " with changes"}`;
}
