/**
 * The results are kept only in docs/evidence.md, in the column "Last run". Each names its source, so that it stays true
 * when the code changes.
 */
import { readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { commitOf } from "../sim/evidence";
import type { Planned } from "./plan";

export const PAGE = "docs/evidence.md";

/** A check is stale if it has not run with the present source and command. */
export type State = "passed" | "failed" | "stale";

/** @returns the page before the check's third cell, the cell, and the page after it */
function around(name: string, root: string): string[] {
	const page = readFileSync(join(root, PAGE), "utf8");
	const row = new RegExp(`^(\\| \`${name}\` \\|[^|\\n]*\\|)([^|\\n]*)`, "m").exec(page);
	if (row === null) throw new Error(`${PAGE} has no row for the check "${name}". Add one.`);
	return [page.slice(0, row.index) + row[1], row[2], page.slice(row.index + row[0].length)];
}

function claim({ command, hash }: Planned, state: State): string {
	return ` \`${command}\` **${state}** with source ${hash}`;
}

export function stateOf(check: Planned, root: string): State {
	const [, cell] = around(check.name, root);
	return (["passed", "failed"] as const).find((state) => cell.startsWith(claim(check, state))) ?? "stale";
}

export function record(check: Planned, state: State, root: string): void {
	const [before, , after] = around(check.name, root);
	const path = join(root, PAGE);
	// An interruption must not leave half a page.
	writeFileSync(`${path}.tmp`, `${before}${claim(check, state)} (${commitOf(check.sources, root)}). ${after}`);
	renameSync(`${path}.tmp`, path);
}
