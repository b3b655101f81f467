/** Finds the modules of Balsa that a user's program imports, by the makefile that mcconfig writes for its manifest. */
import { existsSync, readFileSync, realpathSync } from "node:fs";
import { join, relative } from "node:path";
import { ROOT } from "../../paths";

/** A module of TypeScript depends on a file whose path has the module's name, and then the path of its source. */
const RULE = /^\$\(MODULES_DIR\)\/(\S+)\.xsb: (?:\$\(TMP_DIR\)\/tsc\/\1(\S+)\.js|(\S+))/gm;

const isBalsas = (path: string): boolean => /^(core|firmware|platform)\//.test(relative(realpathSync(ROOT), path));

/** @returns by name, the source of each such module; or the reason why the program needs Balsa's modules as they are */
export function importedModules(makefile: string): Record<string, string> | string {
	const modules = Array.from(makefile.matchAll(RULE), ([, name, typed, plain]) => ({
		name,
		path: plain ?? `${typed}.ts`,
	}))
		.filter(({ path }) => existsSync(path))
		.map(({ name, path }) => ({ name, path: realpathSync(path) }));
	const own = modules.filter(({ path }) => isBalsas(path));
	if (!own.some(({ name }) => name === "core/bytes"))
		return "the manifest includes another copy of Balsa than this command's; run the project's own with `npx balsa`";
	const imported: Record<string, string> = {};
	// The first module is not in the bundle, so what it imports must stay too.
	const outside = modules.filter((module) => !own.includes(module) || module.name === "firmware/application/start");
	for (const { path } of outside) {
		const text = readFileSync(path, "utf8");
		// A name in quotes counts wherever it stands, so `importNow` and the like find their modules too.
		for (const { name, path: source } of own.filter((each) => new RegExp(`["'\`]${each.name}["'\`]`).test(text))) {
			if (path.endsWith(".ts") && source.endsWith(".ts")) return `${path} needs the types of ${name}`;
			// A module with natives stays as it is.
			if (!/ @ "/.test(readFileSync(source, "utf8"))) imported[name] = join(ROOT, relative(realpathSync(ROOT), source));
		}
	}
	return Object.keys(imported).length > 0 ? imported : "the program imports no module of Balsa";
}
