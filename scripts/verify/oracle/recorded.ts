/** The file of commands and etcd's answers that the tests repeat. */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import type { Answer, Command } from "../../../sim/store/commands.ts";

const FILE = join(import.meta.dirname, "../../../test/sim/store/etcd.jsonl.gz");

/** Writes a JSON line for each command with its answer. @returns the file's length in bytes */
export function writeRecorded(recorded: readonly (readonly [Command, Answer])[]): number {
	const bytes = gzipSync(recorded.map((line) => `${JSON.stringify(line)}\n`).join(""), { level: 9 });
	mkdirSync(dirname(FILE), { recursive: true });
	writeFileSync(FILE, bytes);
	return bytes.length;
}
