/** A PATH like that of a system that is not Linux. */
import { existsSync, mkdirSync, readdirSync, symlinkSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";

const ONLY_LINUX =
	/^(flock|setpriv|chrt|taskset|unshare|setsid|prlimit|ionice|nproc|timeout|getent|ip|ss|apt(-.*)?|dpkg(-.*)?)$/;

/**
 * Makes a folder with links to this machine's programs, without those that only Linux has.
 * @param wanted the names of the programs; by default all
 * @param path where the programs are
 * @returns the folder
 */
export function pathWithoutLinux(folder: string, wanted?: readonly string[], path = process.env["PATH"] ?? ""): string {
	mkdirSync(folder, { recursive: true });
	const places = [dirname(process.execPath), ...path.split(delimiter)];
	const linked = new Set<string>();
	for (const place of places.filter((each) => existsSync(each) && !each.includes("node_modules/.bin")))
		for (const name of readdirSync(place)) {
			if (linked.has(name) || ONLY_LINUX.test(name) || wanted?.includes(name) === false) continue;
			symlinkSync(join(place, name), join(folder, name));
			linked.add(name);
		}
	return folder;
}
