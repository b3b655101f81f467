/** Names a version of the source by its contents, so that a clone and an archive agree. */
import { createHash } from "node:crypto";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../../host/paths.ts";

/** The folders that decide what a run of the simulator does. */
export const SIMULATOR = ["core", "application", "sim"];
/** The same for a program on the boards of `balsa/testing`. */
export const SIMULATED_BOARDS = [...SIMULATOR, "firmware", "platform", "host/testing", "examples/pump"];

/** Docs, and what editors, merges and tools leave anywhere. */
const IGNORED_NAME = /^[.#]|~$|\.(md|log|orig|rej|bak|tmp|sw.)$|^(node_modules|__pycache__)$/;
/** What running an example leaves, as in .gitignore. Elsewhere, these names are source. */
const IGNORED_PATH = /^examples\/[^/]+\/(build|cluster\.env|cluster\.key|links\.json)$/;
/** Leaves room for any sweep below 2^31, so that a seed is a small integer in each engine. */
const FIRST_SEED_MAX = 1_000_000_000;

function filesOf(path: string, root: string): string[] {
	if (!statSync(join(root, path)).isDirectory()) return [path];
	return readdirSync(join(root, path))
		.filter((name) => !IGNORED_NAME.test(name) && !IGNORED_PATH.test(join(path, name)))
		.flatMap((name) => filesOf(join(path, name), root));
}

/**
 * @param paths files or folders, from the root, in any order
 * @returns where a sweep of this source begins: each change tries new seeds, and a failure can be repeated
 * @throws Error if a path does not exist
 */
export function firstSeedOf(paths: readonly string[], root = ROOT): number {
	const hash = createHash("sha256");
	for (const file of [...new Set(paths.flatMap((path) => filesOf(path, root)))].sort()) {
		const bytes = readFileSync(join(root, file));
		hash.update(`${file}\0${bytes.length}\0`).update(bytes);
	}
	return 1 + (hash.digest().readUIntBE(0, 6) % FIRST_SEED_MAX);
}
