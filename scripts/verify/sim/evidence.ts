/**
 * The evidence: a file with one line of JSON for each range of seeds that ran, with its commit. A line counts only for
 * the sources with which it was made, and a range counts once.
 */
import { execFileSync } from "node:child_process";
import { appendFileSync, existsSync, mkdirSync, readFileSync } from "node:fs";
import { dirname } from "node:path";
import { ROOT } from "../../../host/paths.ts";
import { SIMULATOR } from "../source-hash.ts";
import type { Outcome } from "./sweep.ts";
import { addSums, NO_SUMS, type Sums } from "./totals.ts";

/** The version of the sources, as git names it. */
export interface Version {
	readonly commit: string;
	/** The git trees of core/ and sim/: equal for all commits that did not change them. */
	readonly sources: string;
	/** True if these folders have uncommitted changes. */
	readonly isDirty: boolean;
}

export interface EvidenceLine extends Sums {
	readonly from: number;
	/** Included. */
	readonly to: number;
	readonly commit: string;
	readonly sources: string;
	readonly dirty: boolean;
	readonly faults: { readonly [fault: string]: number };
	/** Hash over all runs that ended well, in order. */
	readonly traceHash: number;
	readonly failures: readonly { readonly seed: number; readonly property: string }[];
}

function git(...parameters: string[]): string {
	return execFileSync("git", parameters, { cwd: ROOT, encoding: "utf8" }).trim();
}

export function readVersion(): Version {
	const [commit, ...trees] = git("rev-parse", "HEAD", ...SIMULATOR.map((folder) => `HEAD:${folder}`)).split("\n");
	return {
		commit,
		sources: trees.map((tree) => tree.slice(0, 12)).join("+"),
		isDirty: git("status", "--porcelain", "--", ...SIMULATOR) !== "",
	};
}

/** @returns whether `commit` is `since` or a later commit */
function isSince(commit: string, since: string): boolean {
	try {
		git("merge-base", "--is-ancestor", since, commit);
		return true;
	} catch {
		return false;
	}
}

export function readEvidence(path: string): EvidenceLine[] {
	if (!existsSync(path)) return [];
	const lines = readFileSync(path, "utf8").split("\n");
	return lines.filter((line) => line !== "").map((line) => JSON.parse(line) as EvidenceLine);
}

export function appendEvidence(path: string, from: number, to: number, version: Version, outcome: Outcome): void {
	const { failures, totals } = outcome;
	const line: EvidenceLine = {
		from,
		to,
		commit: version.commit,
		sources: version.sources,
		dirty: version.isDirty,
		...totals.sums,
		faults: totals.faults(),
		traceHash: totals.traceHash(),
		failures: failures.map(({ property, seed }) => ({ seed, property })),
	};
	mkdirSync(dirname(path), { recursive: true });
	appendFileSync(path, `${JSON.stringify(line)}\n`);
}

/** First and last seed, both included. */
export interface Range {
	readonly from: number;
	readonly to: number;
}

/** @returns the seeds from `from` to `to` that are in none of the ranges, in pieces of at most `chunk` */
export function missing(from: number, to: number, done: readonly Range[], chunk: number): Range[] {
	const sorted = [...done].sort((a, b) => a.from - b.from);
	const left: Range[] = [];
	let next = from;
	const fill = (until: number) => {
		for (; next <= until; next = Math.min(next + chunk - 1, until) + 1)
			left.push({ from: next, to: Math.min(next + chunk - 1, until) });
	};
	for (const range of sorted) {
		if (range.to < next) continue;
		fill(Math.min(range.from - 1, to));
		next = Math.max(next, range.to + 1);
	}
	fill(to);
	return left;
}

/**
 * @returns the lines that are evidence for these sources, or, with `since`, for that commit and later ones. A range
 * with a failure must run again
 */
export function relevant(lines: readonly EvidenceLine[], version: Version, since: string | null): EvidenceLine[] {
	return lines.filter((line) => {
		if (line.dirty || line.failures.length > 0) return false;
		return line.sources === version.sources || (since !== null && isSince(line.commit, since));
	});
}

/** The sum of the evidence for one version of the sources. */
export interface EvidenceSum extends Pick<EvidenceLine, "sources" | "dirty" | "faults" | "failures"> {
	/** The first commit with these sources. */
	readonly commit: string;
	readonly sums: Sums;
}

/** @returns a sum for each version of the sources, in the order of the file; each seed counts once in each sum */
export function sumEvidence(lines: readonly EvidenceLine[]): EvidenceSum[] {
	const groups = new Map<string, EvidenceLine[]>();
	for (const line of lines) {
		const key = `${line.sources} ${line.dirty}`;
		const group = groups.get(key) ?? [];
		groups.set(key, group);
		// Ranges that were repeated or that overlap would count seeds twice.
		if (!group.some(({ from, to }) => line.from <= to && line.to >= from)) group.push(line);
	}
	return [...groups.values()].map((group) => {
		const sums = { ...NO_SUMS };
		const faults: { [fault: string]: number } = {};
		for (const line of group) {
			addSums(sums, line);
			for (const [fault, times] of Object.entries(line.faults)) faults[fault] = (faults[fault] ?? 0) + times;
		}
		const [{ commit, dirty, sources }] = group;
		return { sources, commit, dirty, sums, faults, failures: group.flatMap(({ failures }) => failures) };
	});
}
