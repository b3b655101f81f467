/** The lists of the previous release in released/: its public names, and its datagrams. */
import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { LAST_RELEASE } from "../stored/releases.ts";

const FOLDER = join(import.meta.dirname, "released");
const SUMS = "SHA256SUMS";
const KINDS = ["surface", "wire"] as const;

type Kind = (typeof KINDS)[number];

const read = (file: string) => readFileSync(join(FOLDER, file), "utf8");
const fileOf = (kind: Kind, commit = LAST_RELEASE.commit) => `${commit}.${kind}.txt`;

function sumsOf(commit?: string): string {
	const files = KINDS.map((kind) => fileOf(kind, commit));
	return files.map((file) => `${createHash("sha256").update(read(file)).digest("hex")}  ${file}\n`).join("");
}

export function listOf(kind: Kind): string[] {
	return read(fileOf(kind)).trim().split("\n");
}

export function isAsRecorded(): boolean {
	return sumsOf() === read(SUMS);
}

/** Puts the lists of a new release in the place of the previous ones. */
export function record(commit: string, lists: Record<Kind, readonly string[]>): void {
	rmSync(FOLDER, { recursive: true });
	mkdirSync(FOLDER);
	for (const kind of KINDS) writeFileSync(join(FOLDER, fileOf(kind, commit)), `${lists[kind].join("\n")}\n`);
	writeFileSync(join(FOLDER, SUMS), sumsOf(commit));
}
