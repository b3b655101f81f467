/** Keeps the results in a data file, and the page in step with that file. */
import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { commitOf } from "../sim/evidence";
import type { Covered } from "./covered";
import { withResults } from "./page";
import type { Planned } from "./plan";
import { type Result, type Results, withPortion } from "./results";

export const PAGE = "docs/evidence.md";
/** It is in docs/ because that folder is part of no check's source. */
export const DATA = "docs/evidence.json";

export function readResults(root: string): Results {
	try {
		return JSON.parse(readFileSync(join(root, DATA), "utf8"));
	} catch (cause) {
		throw new Error(`${DATA} cannot be read. Repair it, or restore it from git.`, { cause });
	}
}

/** A check is stale if it has not run with the present source and command. */
export function stateOf({ command, hash, name, portions }: Planned, root: string): Result["state"] | "stale" {
	const { large, short } = readResults(root);
	const known = portions ? (large[name] ?? []).flatMap(({ results }) => results) : [short[name]];
	return known.filter((result) => result?.hash === hash && result.command === command).at(-1)?.state ?? "stale";
}

/** An interruption must not leave half a file. */
function replaceFile(path: string, text: string): void {
	writeFileSync(`${path}.tmp`, text);
	renameSync(`${path}.tmp`, path);
}

export function writePage(root: string): void {
	const path = join(root, PAGE);
	replaceFile(path, withResults(readFileSync(path, "utf8"), readResults(root)));
}

export function record(check: Planned, state: Result["state"], covered: Covered, root: string): void {
	const { command, hash, name, portions, sources } = check;
	const result = { command, state, hash, commit: commitOf(sources, root), covered };
	const results = readResults(root);
	if (portions) results.large[name] = withPortion(results.large[name] ?? [], portions, result);
	else results.short[name] = result;
	replaceFile(join(root, DATA), `${JSON.stringify(results, null, "\t")}\n`);
	writePage(root);
}
