/** The `balsa` command of today's code, and that of a release from the repository's history. */
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, realpathSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { setUpModules } from "../../host/build/setup/modules.mjs";
import type { main } from "../../host/cli/main.ts";
import { firstSeed } from "../cases.ts";
import { LAST_RELEASE, type Release } from "../stored/releases.ts";

const ROOT = join(import.meta.dirname, "../..");
const FOLDER = join(ROOT, "build", "releases");

/** The levels at which a cluster of the previous release is updated: its lowest, its default and its highest. */
export const LEVELS = [1, 3, LAST_RELEASE.level];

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
		const draft = mkdtempSync(`${root}-`);
		const input = execFileSync("git", ["archive", commit], { cwd: ROOT, maxBuffer: Infinity });
		execFileSync("tar", ["-xf", "-", "-C", draft], { input });
		setUpModules(draft, false);
		try {
			renameSync(draft, root);
		} catch (error) {
			rmSync(draft, { recursive: true });
			// Another process may have been faster.
			if (!existsSync(root)) throw error;
		}
	}
	return root;
}

/** @param release undefined for today's code */
export function rootOf(release: Release | undefined): string {
	return release === undefined ? ROOT : checkOut(release.commit);
}

export function releasedBuild({ commit }: Release): Promise<Build> {
	return buildIn(checkOut(commit));
}
