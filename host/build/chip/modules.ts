/** Follows the imports of a chip's image as XS will, and refuses an image that lacks a module or a native. */
import { readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { transformSync } from "esbuild";
import { Refusal } from "../../../platform/node/refusal.ts";
import { readModule } from "../../system/text-file.ts";
import { BELOW_DRIVERS, SIMULATED } from "../board-modules.ts";
import { type Drivers, needsC, notSimulated } from "../drivers.ts";
import { importsOf, nativesOf } from "../moddable/imports.ts";
import { isBalsas, type Manifest, readManifest } from "../moddable/manifest.ts";
import { OTHER_COPY, writeTranslated } from "../moddable/translated.ts";
import { type Bundle, originsOf } from "../toolchain/bundle.ts";
import { apply } from "../toolchain/source.ts";

/** The SDK's modules that have a stand-in. */
const OF_SDK = [
	...Object.keys({ ...SIMULATED, ...BELOW_DRIVERS }),
	...["embedded:network/interface/wifi", "embedded:storage/key-value", "mc/config", "timer"],
];

export interface Module {
	readonly path: string;
	/** JavaScript, in which each specifier is the name of a module. */
	readonly code: string;
	readonly origin: Bundle["origin"];
}

/** Does what the SDK does with TypeScript and JSON. */
function javascriptOf(path: string): Module {
	const text = readModule(path);
	// The engine keeps a file's name among the names of properties, and stops if it is there already.
	const file = `./${basename(path)}`;
	if (!path.endsWith(".ts")) {
		const code = path.endsWith(".json") ? `export default ${text}` : text;
		return { path, code, origin: (line) => ({ file, line }) };
	}
	const { code, map } = transformSync(text, { loader: "ts", target: "es2022", sourcemap: true, sourcefile: path });
	const originOf = originsOf(code, map, dirname(path));
	return { path, code, origin: (line) => ({ file, line: originOf(line)?.line ?? line }) };
}

export function onlyOnChip(path: string): Refusal {
	return new Refusal(
		"BAD_PROGRAM",
		`${path} has functions in C, which run only on a chip. Read the free memory there, with \`balsa status\``,
	);
}

function checkNatives({ modules, sources }: Manifest): void {
	const defined = new Set(sources.flatMap((path) => readFileSync(path, "utf8").match(/(?<=\bvoid\s+)\w+(?=\s*\()/g)));
	for (const [name, path] of modules) {
		const lacking = nativesOf(path).find((symbol) => !defined.has(symbol));
		if (lacking !== undefined)
			throw new Refusal("BAD_MANIFEST", `${name} needs the function ${lacking}: add its file in C to the manifest`);
	}
}

/**
 * @returns by name, each module that the image loads; undefined for one that has a stand-in
 * @throws Refusal BAD_MANIFEST, NO_MODULE
 */
export function loadedBy(manifest: Manifest, drivers?: Drivers): Map<string, Module | undefined> {
	checkNatives(manifest);
	const advice = drivers?.advice ?? "";
	const loaded = new Map<string, Module | undefined>();
	const follow = (name: string, importer: string): void => {
		if (loaded.has(name)) return;
		loaded.set(name, undefined);
		if (!manifest.modules.has(name) && OF_SDK.includes(name)) return;
		const path = manifest.modules.get(name) ?? drivers?.modules.get(name);
		if (path === undefined && drivers?.unsimulated.has(name))
			throw new Refusal("BAD_PROGRAM", `${notSimulated(name)}. Read the free memory there, with \`balsa status\``);
		if (path === undefined)
			throw new Refusal(
				"NO_MODULE",
				`${importer} imports ${name}, which the manifest does not name. Add a module of your own to "modules" of manifest.json. Of the SDK's modules, only these are simulated: ${OF_SDK.join(", ")}. ${advice}`,
			);
		if (!manifest.modules.has(name) && needsC(path)) throw onlyOnChip(path);
		const { code, origin } = javascriptOf(path);
		const { certain, hasComputed } = importsOf(name, code, path.endsWith(".ts"));
		const edits = certain.map(({ end, name, start }) => ({ start, end, text: JSON.stringify(name) }));
		loaded.set(name, { path, code: apply(code, edits), origin });
		for (const each of certain) follow(each.name, name);
		// Balsa computes only the names of modules that the program imports too (firmware/application/standby.ts).
		if (hasComputed && name !== manifest.first && name !== "balsa-bundle")
			for (const each of manifest.modules.keys()) follow(each, name);
	};
	for (const name of [manifest.first, ...manifest.preload]) follow(name, "the start of the chip");
	return loaded;
}

/**
 * Writes into a folder what `balsa esp32 build` hands to the SDK.
 * @param path of the project's manifest
 * @returns the manifest of those files, and their compact code
 */
export async function translate(path: string, target: string, folder: string) {
	const contents = readManifest(path, target);
	if (![...contents.modules.values()].some(isBalsas)) throw new Refusal("BAD_MANIFEST", OTHER_COPY);
	const natives = await writeTranslated(folder, path, contents);
	return { natives, manifest: readManifest(join(folder, "manifest.json"), target) };
}
