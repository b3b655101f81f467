/** The `balsa` command of today's code, and that of a release from the repository's history. */
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, realpathSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { main } from "../../host/cli/main";
import { firstSeed } from "../cases";
import { LAST_RELEASE, RELEASES, type Release } from "./released";

const ROOT = join(import.meta.dirname, "../..");
const FOLDER = join(ROOT, "build", "releases");

/** True for `npm run check -- releases`. `npm test -- --all` has time only for a part of the tests with releases. */
export const IS_WHOLE = Boolean(process.env["BALSA_ALL_RELEASES"]);

/** @returns a number that changes with today's code. Sweeps begin there, and it chooses among the tests that take turns */
export function todaysSeed(): number {
	return firstSeed(["core", "firmware", "host", "platform", "sim"]);
}

/** @returns all releases, or in a partial run the last one and one other. So a new release makes that run no longer */
export function inThisRun(): readonly Release[] {
	return IS_WHOLE ? RELEASES : [RELEASES[todaysSeed() % (RELEASES.length - 1)], LAST_RELEASE];
}

export interface Build {
	/** The command, for a process of its own. */
	readonly path: string;
	/** The same command, in this process. */
	readonly main: typeof main;
}

/** @param root of the sources, which bundle themselves with today's node_modules */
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

/** @returns a folder of that name in build/releases, with the files of the commit */
export function checkOut(commit: string, name = commit): string {
	const root = join(FOLDER, name);
	if (!existsSync(root)) {
		mkdirSync(FOLDER, { recursive: true });
		// An interrupted run must not leave half of the sources under that name.
		const draft = mkdtempSync(`${root}-`);
		const input = execFileSync("git", ["archive", commit], { cwd: ROOT, maxBuffer: Infinity });
		execFileSync("tar", ["-xf", "-", "-C", draft], { input });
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
