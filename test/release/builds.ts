/** The `balsa` command of today's code, and that of a release from the repository's history. */
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, realpathSync, renameSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { main } from "../../host/cli/main";

const ROOT = join(import.meta.dirname, "../..");
const FOLDER = join(ROOT, "build", "releases");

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

export function isInHistory(release: string): boolean {
	return spawnSync("git", ["cat-file", "-e", `${release}^{commit}`], { cwd: ROOT }).status === 0;
}

export function releasedBuild(release: string): Promise<Build> {
	const root = join(FOLDER, release);
	if (!existsSync(root)) {
		mkdirSync(FOLDER, { recursive: true });
		// An interrupted run must not leave half of the sources under that name.
		const draft = mkdtempSync(`${root}-`);
		const paths = [release, ".", ":!docs", ":!test"];
		const input = execFileSync("git", ["archive", ...paths], { cwd: ROOT, maxBuffer: Infinity });
		execFileSync("tar", ["-xf", "-", "-C", draft], { input });
		renameSync(draft, root);
	}
	return buildIn(root);
}
