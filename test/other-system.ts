/** A PATH like that of a system that is not Linux. */
import { existsSync, mkdirSync, readdirSync, symlinkSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";

const ONLY_LINUX = /^(flock|setpriv|chrt|taskset|unshare|apt(-.*)?|dpkg(-.*)?)$/;

/**
 * Makes a folder with links to this machine's programs, without those that only Linux has.
 * @param wanted the names of the programs; by default all
 * @returns the folder
 */
export function pathWithoutLinux(folder: string, wanted?: readonly string[]): string {
	mkdirSync(folder, { recursive: true });
	const places = [dirname(process.execPath), ...(process.env["PATH"] ?? "").split(delimiter)];
	const linked = new Set<string>();
	for (const place of places.filter((path) => existsSync(path) && !path.includes("node_modules/.bin")))
		for (const name of readdirSync(place)) {
			if (linked.has(name) || ONLY_LINUX.test(name) || wanted?.includes(name) === false) continue;
			symlinkSync(join(place, name), join(folder, name));
			linked.add(name);
		}
	return folder;
}
