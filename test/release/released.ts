/** The releases, the lists that each has left in released/, and their checksums. */
import { createHash } from "node:crypto";
import { appendFileSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const FOLDER = join(import.meta.dirname, "released");
const PAGE = join(import.meta.dirname, "../../docs/compatibility.md");
const SUMS = join(FOLDER, "SHA256SUMS");

type Kind = "surface" | "wire";

export interface Release {
	readonly version: string;
	readonly commit: string;
	/** The highest that it speaks. */
	readonly level: number;
}

/** The table of docs/compatibility.md, from the oldest release on. */
export const RELEASES: readonly Release[] = Array.from(
	readFileSync(PAGE, "utf8").matchAll(/^\| (\d+\.\d+\.\d+) \| (\w+) \| (\d+) \|$/gm),
	([, version, commit, level]) => ({ version, commit, level: Number(level) }),
);
export const LAST_RELEASE = RELEASES[RELEASES.length - 1];

export function releaseOf(version: string): Release {
	const release = RELEASES.find((each) => each.version === version);
	if (release === undefined) throw new Error(`${version} is no release; docs/compatibility.md lists them`);
	return release;
}

export function isAtLeast(version: string, other: string): boolean {
	return version.localeCompare(other, "en", { numeric: true }) >= 0;
}

export function releasesSince(first: string): Release[] {
	return RELEASES.filter(({ version }) => isAtLeast(version, first));
}

function sumLine(file: string): string {
	return `${createHash("sha256")
		.update(readFileSync(join(FOLDER, file)))
		.digest("hex")}  ${file}`;
}

/** @returns the lines of SHA256SUMS as they are, and as the files would make them */
export function sums(): { readonly noted: string[]; readonly found: string[] } {
	const files = readdirSync(FOLDER).filter((name) => name.endsWith(".txt"));
	return { noted: readFileSync(SUMS, "utf8").trim().split("\n").sort(), found: files.map(sumLine).sort() };
}

/**
 * A file that begins with `since COMMIT` has only what differs from the list of that release: the new lines, and behind a
 * minus sign those that they replace, as when an argument takes one more type.
 * @returns the whole list
 */
export function listOf(commit: string, kind: Kind): string[] {
	const lines = readFileSync(join(FOLDER, `${commit}.${kind}.txt`), "utf8")
		.trim()
		.split("\n");
	const [, earlier] = /^since (\w+)$/.exec(lines[0]) ?? [];
	if (earlier === undefined) return lines;
	const own = new Set(lines);
	const kept = listOf(earlier, kind).filter((line) => !own.has(`- ${line}`));
	return [...kept, ...lines.slice(1).filter((line) => !line.startsWith("- "))];
}

/**
 * Records how a new release differs from the one before it.
 * @throws Error EEXIST if the release has that list already
 */
export function writeList(commit: string, kind: Kind, lines: readonly string[]): void {
	const file = `${commit}.${kind}.txt`;
	const [before] = RELEASES.filter((release) => release.commit !== commit).slice(-1);
	const known = listOf(before.commit, kind);
	const added = lines.filter((line) => !known.includes(line));
	const replaced = known.filter((line) => !lines.includes(line)).map((line) => `- ${line}`);
	const text = [`since ${before.commit}`, ...added, ...replaced].join("\n");
	writeFileSync(join(FOLDER, file), `${text}\n`, { flag: "wx" });
	appendFileSync(SUMS, `${sumLine(file)}\n`);
}
