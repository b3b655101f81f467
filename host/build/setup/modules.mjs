/** The node modules, exactly as package-lock.json names them. */
import { createHash } from "node:crypto";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { run, SetupFailure, say } from "./run.mjs";

/**
 * Runs `npm ci` if node_modules is not what package-lock.json names for this machine.
 *
 * The stamp is written after the installation has ended, and `npm ci` removes it with the rest. So a broken-off
 * installation leaves no stamp, and the next set-up installs everything again.
 * @param {string} root folder of package-lock.json
 * @param {boolean} isForTests false leaves out the `devDependencies`, but keeps them if they are there
 * @throws {SetupFailure} if the lock file is missing or npm fails
 */
export function setUpModules(root, isForTests) {
	const lock = join(root, "package-lock.json");
	if (!existsSync(lock))
		throw new SetupFailure(`${lock} is missing. Restore it with 'git checkout package-lock.json'.`);
	// Optional packages hold binaries for one kind of machine, so the machine is part of it.
	const machine = `${process.platform} ${process.arch}\n`;
	const all = createHash("sha256").update(machine).update(readFileSync(lock)).digest("hex");
	const wanted = isForTests ? all : `${all} without devDependencies`;
	const stamp = join(root, "node_modules", ".balsa-installed");
	if (existsSync(stamp) && [all, wanted].includes(readFileSync(stamp, "utf8"))) return;
	say(`node modules: installing (about ${isForTests ? 350 : 70} MB on the disk)`);
	// `npm pack` passes its own options on in the environment, and `--dry-run` would install nothing.
	const options = [isForTests ? "--include=dev" : "--omit=dev", "--ignore-scripts", "--no-dry-run"];
	run("installing the node modules", ["npm", "ci", ...options], { cwd: root });
	writeFileSync(stamp, wanted);
}
