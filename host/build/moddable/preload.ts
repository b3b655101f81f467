/**
 * A manifest's list of preloaded modules, which has all its modules. It is a full list because mcconfig's pattern
 * "dir/*" does not find TypeScript files. `npm run check -- moddable --write-preload` updates it.
 */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { manifestFields } from "../manifest-file.ts";

type Modules = Readonly<Record<string, string | readonly string[]>>;

interface Manifest {
	readonly modules: Modules;
	readonly platforms?: { readonly esp32?: { readonly modules: Modules } };
	readonly preload: readonly string[];
}

/** @returns names of the modules in a folder, without files that hold only declarations */
function modulesIn(folder: string): string[] {
	return readdirSync(folder)
		.filter((name) => /\.(ts|js)$/.test(name) && !name.endsWith(".d.ts"))
		.map((name) => name.replace(/\.(ts|js)$/, ""));
}

function read(manifest: string): Manifest {
	return manifestFields(manifest) as unknown as Manifest;
}

/** @returns the modules to preload: every module that the manifest's patterns match now, in order */
export function modulesOf(manifest: string): string[] {
	const { modules, platforms } = read(manifest);
	const own = { ...modules, ...platforms?.esp32?.modules };
	const found = new Set<string>();
	for (const [name, target] of Object.entries(own)) {
		if (name === "~") continue;
		// A module may have several files: its JavaScript, and C.
		if (!name.endsWith("/*")) found.add(name);
		else
			for (const path of [target].flat())
				for (const module of modulesIn(join(dirname(manifest), dirname(path)))) found.add(name.slice(0, -1) + module);
	}
	// A module may be left out of a pattern, and another one may have its name.
	for (const path of [modules["~"] ?? []].flat()) {
		const name = path.replace(/^(\.+\/)+/, "");
		if (modules[name] === undefined) found.delete(name);
	}
	return [...found].sort();
}

/** @returns the modules that the manifest preloads */
export function preloadOf(manifest: string): string[] {
	return [...read(manifest).preload];
}

/** Rewrites the list in the brackets of "preload", one module per line. */
export function writePreload(manifest: string): number {
	const modules = modulesOf(manifest);
	const list = modules.map((module) => `\n\t\t${JSON.stringify(module)}`).join(",");
	// The formatter keeps a single module on one line.
	const inside = modules.length === 1 ? list.trim() : `${list}\n\t`;
	const text = readFileSync(manifest, "utf8");
	writeFileSync(manifest, text.replace(/"preload": \[[^\]]*\]/, `"preload": [${inside}]`));
	return modules.length;
}
