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

export function listOf(commit: string, kind: Kind): string[] {
	return readFileSync(join(FOLDER, `${commit}.${kind}.txt`), "utf8")
		.trim()
		.split("\n");
}

/** @throws Error EEXIST if the release has that list already */
export function writeList(commit: string, kind: Kind, lines: readonly string[]): void {
	const file = `${commit}.${kind}.txt`;
	writeFileSync(join(FOLDER, file), `${lines.join("\n")}\n`, { flag: "wx" });
	appendFileSync(SUMS, `${sumLine(file)}\n`);
}
