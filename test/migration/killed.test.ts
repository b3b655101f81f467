/** A migration that is killed leaves a whole cluster or none, and the same command completes it. */
import assert from "node:assert/strict";
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { runCommand } from "../host/cli/in-process.ts";
import { golden } from "./old-clusters.ts";

/** By path: a file's bytes, or null for a folder. */
type Tree = Map<string, Buffer | null>;

const CHANGES = ["mkdirSync", "openSync", "writeSync", "ftruncateSync", "renameSync", "rmSync"] as const;
const PARTITION_BYTES = 1024 * 1024;

function treeOf(folder: string): Tree {
	const names = fs.existsSync(folder) ? fs.readdirSync(folder, { recursive: true, encoding: "utf8" }).sort() : [];
	const contentOf = (path: string) => (fs.statSync(path).isDirectory() ? null : fs.readFileSync(path));
	return new Map(names.map((name) => [name, contentOf(join(folder, name))]));
}

function plant(folder: string, tree: Tree): void {
	fs.rmSync(folder, { recursive: true, force: true });
	for (const [name, bytes] of tree) {
		fs.mkdirSync(bytes === null ? join(folder, name) : dirname(join(folder, name)), { recursive: true });
		if (bytes !== null) fs.writeFileSync(join(folder, name), bytes);
	}
}

/** @returns what a kill would leave in the folder after each change; of a file that grows, after its first write */
async function treesDuring(folder: string, task: () => Promise<unknown>): Promise<Tree[]> {
	const calls = fs as unknown as Record<string, (...words: unknown[]) => unknown>;
	const originals = CHANGES.map((name) => [name, calls[name]] as const);
	const trees: Tree[] = [];
	let last = "";
	let isLooking = false;
	for (const [name, call] of originals)
		calls[name] = (...words) => {
			const result = call(...words);
			const isReading = name === "openSync" && (Number(words[1]) & fs.constants.O_CREAT) === 0;
			if (isLooking || isReading || (name === "writeSync" && last === name)) return result;
			[isLooking, last] = [true, name];
			trees.push(treeOf(folder));
			isLooking = false;
			return result;
		};
	syncBuiltinESMExports();
	try {
		await task();
	} finally {
		for (const [name, call] of originals) calls[name] = call;
		syncBuiltinESMExports();
	}
	return trees;
}

describe("a migration that is killed", () => {
	const folder = fs.mkdtempSync(join(tmpdir(), "balsa-killed-"));
	after(() => fs.rmSync(folder, { recursive: true }));

	it("can be repeated after each of its changes to the disk", async () => {
		const old = [1, 3, 5].map((id) => {
			const path = join(folder, `${id}.bin`);
			fs.writeFileSync(path, golden(`boards/flash/${id}.flash`).subarray(0, PARTITION_BYTES));
			return path;
		});
		const parent = join(folder, "parent");
		const migrate = () => runCommand(["migrate", ...old, "--data", join(parent, "new")]);
		const trees = await treesDuring(parent, migrate);
		const whole = treeOf(parent);
		assert.equal(whole.size, 6);
		assert.ok(trees.length > 12, `${trees.length} points`);
		const finished = trees.filter((tree) => tree.has("new"));
		assert.deepEqual(finished, [whole]);
		for (const tree of trees) {
			plant(parent, tree);
			const { code, error, out } = await migrate();
			assert.equal(code, 0, error);
			assert.equal(out.includes("migrated already"), tree.has("new"));
			assert.deepEqual(treeOf(parent), whole);
		}
	});
});
