/** Golden files stand for flash in a wall, which nobody can write again. So they never change. */
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join, sep } from "node:path";
import { Golden } from "../golden.ts";

const ROOT = join(import.meta.dirname, "../../..");
const LIST = "test/stored/SHA256SUMS";
const FOLDERS = [
	"test/host/cli/flash-images",
	"test/stored/backups",
	"test/stored/emulated",
	"test/stored/level-10",
	...Golden.all().map(({ name }) => `test/stored/${name}`),
];

function lineOf(path: string): string {
	const hash = createHash("sha256").update(readFileSync(join(ROOT, path)));
	return `${hash.digest("hex")}  ${path}`;
}

function filesIn(folder: string): string[] {
	return readdirSync(join(ROOT, folder), { recursive: true, encoding: "utf8" })
		.map((name) => `${folder}/${name.replaceAll(sep, "/")}`)
		.filter((path) => !path.includes("/.") && statSync(join(ROOT, path)).isFile());
}

describe("golden files", () => {
	const lines = readFileSync(join(ROOT, LIST), "utf8").trim().split("\n");
	const paths = lines.map((line) => line.split("  ")[1]);

	it("are never rewritten or deleted", () => {
		const changed = paths.filter((path, at) => !existsSync(join(ROOT, path)) || lineOf(path) !== lines[at]);
		assert.ok(
			changed.length === 0,
			`Restore these files from git, and keep their hashes. A new version adds new files beside them:\n${changed.join("\n")}`,
		);
	});

	it("each have a hash", () => {
		const added = FOLDERS.flatMap(filesIn).filter((path) => !paths.includes(path));
		assert.ok(added.length === 0, `Add these lines to ${LIST}:\n${added.map(lineOf).join("\n")}`);
	});
});
