/** The lists that each release has left in released/, and their checksums. */
import { createHash } from "node:crypto";
import { appendFileSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const FOLDER = join(import.meta.dirname, "released");
const SUMS = join(FOLDER, "SHA256SUMS");

type Kind = "surface" | "wire";

/** @returns the names of the releases, which git knows as commits or tags */
export function releases(): string[] {
	return readFileSync(SUMS, "utf8").match(/\S+(?=\.surface\.txt$)/gm) ?? [];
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

export function listOf(release: string, kind: Kind): string[] {
	return readFileSync(join(FOLDER, `${release}.${kind}.txt`), "utf8")
		.trim()
		.split("\n");
}

/** @throws Error EEXIST if the release has that list already */
export function writeList(release: string, kind: Kind, lines: readonly string[]): void {
	const file = `${release}.${kind}.txt`;
	writeFileSync(join(FOLDER, file), `${lines.join("\n")}\n`, { flag: "wx" });
	appendFileSync(SUMS, `${sumLine(file)}\n`);
}
