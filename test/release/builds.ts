/** The `balsa` command of today's code, and that of a release from the repository's history. */
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempDisposableSync, realpathSync, renameSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { build } from "esbuild";
import { beside, FOR_NODE } from "../../host/build/for-node.mjs";
import { setUpModules } from "../../host/build/setup/modules.mjs";
import type { main } from "../../host/cli/main.ts";
import { firstSeed } from "../cases.ts";
import { LAST_RELEASE, RELEASES, type Release } from "../stored/releases.ts";

const ROOT = join(import.meta.dirname, "../..");
const FOLDER = join(ROOT, "build", "releases");

/** The levels at which a cluster of the previous release is updated: its base level, and its highest. */
export const LEVELS = [...new Set(RELEASES.slice(-2).map(({ level }) => level))];

/** @returns a number that changes with today's code. Sweeps begin there */
export function todaysSeed(): number {
	return firstSeed(["core", "application", "firmware", "host", "platform", "sim"]);
}

export interface Build {
	/** The command, for a process of its own. */
	readonly path: string;
	/** The same command, in this process. */
	readonly main: typeof main;
}

/** @param root of the sources, which bundle themselves */
async function buildIn(root: string): Promise<Build> {
	const path = realpathSync(join(root, "balsa"));
	const { loadCommand } = await import(new URL("bundle.mjs", pathToFileURL(path)).href);
	return { path, main: (await loadCommand()).main };
}

export function todaysBuild(): Promise<Build> {
	return buildIn(ROOT);
}

/** Declares tests that need these releases, or one skipped test if git lacks one of them. */
export function inHistory(releases: readonly Release[], declare: () => void): void {
	const lacks = ({ commit }: Release) => spawnSync("git", ["cat-file", "-e", commit], { cwd: ROOT }).status !== 0;
	const missing = releases.find(lacks);
	if (missing === undefined) return declare();
	const reason = `${missing.commit} is not in this clone's history, so nothing ran with it: \`git fetch --unshallow\` gets it`;
	it(reason, function () {
		// Most reporters do not print the title of a skipped test.
		console.log(`\nskipped: ${reason}`);
		this.skip();
	});
}

/** @returns a folder in build/releases, with the files of the commit and the libraries that it pins */
export function checkOut(commit: string): string {
	const root = join(FOLDER, commit);
	if (!existsSync(root)) {
		mkdirSync(FOLDER, { recursive: true });
		// An interrupted run must not leave half of the sources under that name.
		using draft = mkdtempDisposableSync(`${root}-`);
		const input = execFileSync("git", ["archive", commit], { cwd: ROOT, maxBuffer: Infinity });
		execFileSync("tar", ["-xf", "-", "-C", draft.path], { input });
		setUpModules(draft.path, false);
		try {
			renameSync(draft.path, root);
		} catch (error) {
			// Another process may have been faster.
			if (!existsSync(root)) throw error;
		}
	}
	return root;
}

export function releasedBuild(): Promise<Build> {
	return buildIn(checkOut(LAST_RELEASE.commit));
}

/**
 * Runs modules of the previous release from a bundle, because Node.js cannot follow imports that lack their suffix.
 * @param paths from its root
 * @returns the exports of them all
 */
export async function releasedModules(...paths: string[]) {
	const root = checkOut(LAST_RELEASE.commit);
	using folder = mkdtempDisposableSync(join(root, "bundle-"));
	const outfile = join(folder.path, "modules.mjs");
	const jsonc = "jsonc-parser/lib/esm/main.js";
	await build({
		...FOR_NODE,
		stdin: { contents: paths.map((path) => `export * from "./${path}";`).join(""), resolveDir: root },
		absWorkingDir: root,
		outfile,
		packages: "external",
		alias: { [jsonc]: join(root, "node_modules", jsonc) },
		define: { "import.meta.main": "false" },
		plugins: [beside(folder.path)],
	});
	return await import(outfile);
}
