/** Installs what emulated boards need, as `npm start` does. */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { BUILD, IS_INSTALLED, ROOT } from "../../paths.ts";
import { CommandFailure, EXIT_REFUSED } from "../../terminal/exit.ts";

/** The set-up says itself why it fails. @param progress gets its standard output */
export function setUpBoards(progress: { readonly fd: number } = process.stdout): void {
	const words = [join(ROOT, "host/build/setup.mjs"), ...(IS_INSTALLED ? ["--cache", BUILD] : ["--boards"])];
	const { status } = spawnSync(process.execPath, words, { stdio: ["inherit", progress.fd, "inherit"] });
	if (status !== 0) throw new CommandFailure(status ?? EXIT_REFUSED, "");
}
