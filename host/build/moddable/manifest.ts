/**
 * What a manifest puts into an image. With the SDK, mcconfig's makefile says so. Without it, `readManifest` follows the
 * rules of the SDK's tools/mcmanifest.js, and `npm run check -- moddable` compares the two.
 */
import { existsSync, readdirSync, realpathSync, statSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import { Refusal } from "../../../platform/node/refusal.ts";
import { ROOT } from "../../paths.ts";
import { manifestFields } from "../manifest-file.ts";
import type { Creation } from "../toolchain/memory.ts";

/** A project includes one of these. */
export const PROFILE_MANIFESTS = Object.freeze({
	A: "manifest-application.json",
	M: "manifest-application-m.json",
	F: "manifest-application-f.json",
	client: "manifest-client.json",
});
export type Profile = keyof typeof PROFILE_MANIFESTS;

/** The modules of an image, without the SDK's own. */
export interface Contents {
	/** By name: the path of each module's source. */
	readonly modules: ReadonlyMap<string, string>;
	/** The name of the module that XS starts. */
	readonly first: string;
}

export interface Manifest extends Contents {
	/** Names of modules, in the order in which the linker runs them. */
	readonly preload: readonly string[];
	/** Paths of the files in C. */
	readonly sources: readonly string[];
	readonly creation: Creation;
	readonly config: object;
	readonly parts: readonly Part[];
}

type List<Item = string> = Item | readonly Item[] | undefined;

/** A manifest's file, or its section for a platform. */
export interface Part {
	readonly path: string;
	readonly build?: Readonly<Record<string, unknown>>;
	readonly include?: List<unknown>;
	readonly modules?: Readonly<Record<string, List<unknown>>>;
	readonly preload?: List;
	readonly creation?: object;
	readonly config?: object;
	readonly platforms?: Readonly<Record<string, object>>;
}

/** A module of TypeScript depends on a file whose path has the module's name, and then the path of its source. */
const RULE = /^\$\(MODULES_DIR\)\/(\S+)\.xsb: (?:\$\(TMP_DIR\)\/tsc\/\1(\S+)\.js|(\S+))/gm;
const MODULE = /^(?!(manifest.*|tsconfig.*|package(-lock)?)\.json$).*(?<!\.d)\.(m?js|ts|json)$/;

export const isBalsas = (path: string): boolean =>
	/^(core|application|firmware|platform)\//.test(relative(realpathSync(ROOT), path));

/** @param makefile what mcconfig has written for a manifest */
export function contentsOf(makefile: string, sdk: string): Contents {
	const isSdks = (path: string) => /^(build|modules|typings)\//.test(relative(realpathSync(sdk), path));
	const modules = Array.from(makefile.matchAll(RULE), ([, name, typed, plain]) => [name, plain ?? `${typed}.ts`])
		.filter(([, path]) => existsSync(path))
		.map(([name, path]) => [name, realpathSync(path)] as const)
		.filter(([name, path]) => !isSdks(path) && !name.startsWith("mc/"));
	return { modules: new Map(modules), first: /^CREATION = -c [\d,]+,([^,\d][^,\n]*)/m.exec(makefile)?.[1] ?? "main" };
}

/** Gives the absolute form of each path in a manifest, or undefined to leave it out. */
export interface Locator {
	/** Gets each part in the order in which mcconfig reads its variables: before the manifests that it includes. */
	onPart(part: Part): void;
	include(part: Part, given: string): string | undefined;
	/** Is called only after the last `onPart`. */
	module(part: Part, given: string): string | undefined;
}

/** A path with a variable, such as $(MODDABLE), needs the SDK. */
const plainPath = ({ path }: Part, given: string) => (given.includes("$(") ? undefined : resolve(dirname(path), given));
const WITHOUT_SDK: Locator = { onPart() {}, include: plainPath, module: plainPath };

/** Only mcconfig can follow an include from git. */
function pathsIn(list: List<unknown>): string[] {
	return [list].flat().filter((each) => typeof each === "string");
}

/** @returns a manifest behind all that it includes, so a later part counts more @throws Refusal NO_MANIFEST, BAD_MANIFEST */
export function partsOf(path: string, target: string, locator = WITHOUT_SDK, seen = new Set<string>()): Part[] {
	const advice = seen.size === 0 ? "go to the folder of a project; `balsa new` writes one" : "run `npm install`";
	if (!existsSync(path)) throw new Refusal("NO_MANIFEST", `${path} does not exist: ${advice}`);
	if (statSync(path).isDirectory()) return partsOf(join(path, "manifest.json"), target, locator, seen);
	if (seen.has(realpathSync(path))) return [];
	seen.add(realpathSync(path));
	const whole: Part = { ...manifestFields(path), path };
	const { platforms = {} } = whole;
	const names = [target, ...(target.includes("/") ? ["esp32/*"] : []), "esp32", "..."];
	const own: Part[] = [whole, { ...names.map((name) => platforms[name]).find(Boolean), path }];
	for (const part of own) locator.onPart(part);
	// The path of an include may use the variables of those before it.
	const included = own
		.flatMap((part) => pathsIn(part.include))
		.flatMap((given) => {
			const found = locator.include(whole, given);
			return found === undefined ? [] : partsOf(found, target, locator, seen);
		});
	return [...included, ...own];
}

/** @returns the files of a folder by their names without suffix */
function filesIn(folder: string): Map<string, string[]> {
	const files = new Map<string, string[]>();
	for (const file of existsSync(folder) ? readdirSync(folder) : []) {
		const [, stem] = /^([^.].*)\.\w+$/.exec(file) ?? [];
		if (stem !== undefined) files.set(stem, [...(files.get(stem) ?? []), file]);
	}
	return files;
}

/**
 * @param pattern a path that may lack its suffix, or end with "*"
 * @param folders what `filesIn` has found so far. A manifest may name hundreds of files in one folder
 * @returns each file, and its part of a module's name
 */
function matches(pattern: string, folders: Map<string, Map<string, string[]>>): { path: string; stem: string }[] {
	const [folder, [start, afterStar]] = [dirname(pattern), basename(pattern).split("*")];
	const files = folders.get(folder) ?? filesIn(folder);
	folders.set(folder, files);
	const hasStar = afterStar !== undefined;
	const stems = hasStar ? files.keys() : new Set([start.replace(/\.\w+$/, ""), start]);
	return [...stems].flatMap((stem) =>
		(files.get(stem) ?? [])
			.filter((file) => (hasStar ? stem.startsWith(start) : start === stem || start === file))
			.map((file) => ({ path: realpathSync(join(folder, file)), stem: hasStar ? stem.slice(start.length) : stem })),
	);
}

function merged(into: Record<string, unknown>, from: object | undefined): Record<string, unknown> {
	for (const [name, value] of Object.entries(from ?? {}))
		into[name] = value?.constructor === Object ? merged({ ...Object(into[name]) }, value) : value;
	return into;
}

/** @returns the pools that these parts give */
export function creationIn(parts: readonly Part[]): Partial<Creation> {
	return parts.map((part) => part.creation).reduce<Record<string, unknown>>(merged, {});
}

/** @returns the pools in Balsa's manifest for a profile. They depend on the target's RAM */
export function defaultCreation(profile: string, target = "esp32"): Creation {
	return creationIn(
		partsOf(join(ROOT, "firmware/manifests", PROFILE_MANIFESTS[profile as Profile]), target),
	) as Creation;
}

/** @throws Refusal NO_MANIFEST, BAD_MANIFEST */
export function readManifest(path: string, target = "esp32", locator = WITHOUT_SDK): Manifest {
	const parts = partsOf(path, target, locator);
	const folders = new Map<string, Map<string, string[]>>();
	const listed = parts.flatMap((part) =>
		Object.entries(part.modules ?? {}).flatMap(([key, list]) =>
			pathsIn(list)
				.flatMap((given) => locator.module(part, given) ?? [])
				.flatMap((pattern) => matches(pattern, folders))
				.map(({ path, stem }) => ({ name: key.replace("*", stem), path })),
		),
	);
	const leftOut = new Set(listed.filter(({ name }) => name === "~").map(({ path }) => path));
	const files = listed.filter(({ path }) => !leftOut.has(path));
	const modules = new Map<string, string>();
	for (const { name, path } of files) if (MODULE.test(basename(path)) && !modules.has(name)) modules.set(name, path);
	const named = (pattern: string) => {
		if (!pattern.endsWith("*")) return modules.has(pattern) ? pattern : [];
		// mcconfig's "*" does not find TypeScript.
		return [...modules].flatMap(([name, path]) =>
			name.startsWith(pattern.slice(0, -1)) && !path.endsWith(".ts") ? name : [],
		);
	};
	const creation = { main: "main", ...creationIn(parts) };
	return {
		modules,
		parts,
		first: String(creation.main),
		preload: [...new Set(parts.flatMap((part) => part.preload ?? []).flatMap(named))],
		sources: [...new Set(files.map(({ path }) => path))].filter((path) => path.endsWith(".c")),
		creation: creation as Creation,
		config: parts.map((part) => part.config).reduce<Record<string, unknown>>(merged, {}),
	};
}
