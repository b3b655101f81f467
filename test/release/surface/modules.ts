/** The public modules: the entries of the npm package, and what docs and examples name for Moddable. */
import { existsSync, mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { API, type Checker, type Symbol as Name, type Project, SymbolFlags } from "typescript/sync";
import { type Modules, publicModules } from "../../../scripts/build/reference/public-modules.ts";
import { Shapes, type Way } from "./shapes.ts";

const ROOT = join(import.meta.dirname, "../../..");

interface Export {
	readonly module: string;
	readonly text: string;
	readonly name: Name;
}

function readJson(root: string, path: string) {
	return JSON.parse(readFileSync(join(root, path), "utf8"));
}

/** @returns the source of each module that exists, those of the package first */
function sources(root: string, names: readonly string[]): Map<string, string> {
	const entries = Object.entries(readJson(root, "package.json").exports).map(([entry, target]) => [
		`balsa${entry.slice(1)}`,
		/host\/exports\/[\w-]+/.exec(JSON.stringify(target))?.[0],
	]);
	const modules = [...names].sort().map((name) => [name, name]);
	const found = new Map<string, string>();
	for (const [module, stem] of [...entries.sort(), ...modules])
		for (const path of [`${stem}.ts`, `${stem}.d.ts`].map((name) => join(root, name)))
			if (existsSync(path)) found.set(module!, path);
	return found;
}

export function withProject<Result>(files: readonly string[], task: (project: Project) => Result, root = ROOT): Result {
	using folder = mkdtempDisposableSync(join(tmpdir(), "balsa-surface-"));
	const path = join(folder.path, "tsconfig.json");
	const compilerOptions = { types: ["node"], typeRoots: [join(ROOT, "node_modules/@types")] };
	const timer = join(ROOT, "node_modules/@moddable/typings/timer.d.ts");
	const settings = { extends: join(root, "tsconfig.json"), compilerOptions, files: [...files, timer], include: [] };
	writeFileSync(path, JSON.stringify(settings));
	const api = new API({ cwd: ROOT });
	try {
		return task(api.createSnapshot({ openProjects: [path] }).getConfiguredProject(path)!);
	} finally {
		api.close();
	}
}

function exportsOf({ checker, program }: Project, module: string, path: string): Export[] {
	return checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(path)!)!).map((name) => ({
		module,
		text: name.name,
		name: name.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(name) : name,
	}));
}

/** Each question goes to the compiler's process, and most of them come again and again. */
function remembering(checker: Checker): Checker {
	const answers = new Map<string, unknown>();
	const get =
		(_: Checker, method: string) =>
		(...given: unknown[]) => {
			// An argument is a number, or a type, a name or a signature with an id.
			const question = `${method} ${given.map((each) => Object(each).id ?? each)}`;
			if (!answers.has(question)) answers.set(question, Reflect.get(checker, method).apply(checker, given));
			return answers.get(question);
		};
	return new Proxy(checker, { get });
}

/** @param isBothWays false: only the ways in which the modules use a type, and as an input if they do not use it */
function linesOf(checker: Checker, exports: readonly Export[], isBothWays: boolean): string[] {
	const homes = new Map([...exports].reverse().map((each) => [each.name.id, each]));
	const shapes = new Shapes(checker, new Set(homes.keys()));
	const placeOf = ({ module, text }: Export) => `type ${module} ${text}`;
	const types = [...homes.values()].filter(({ name }) => (name.flags & SymbolFlags.Value) === 0);
	for (const home of homes.values()) if (!types.includes(home)) shapes.value(placeOf(home), home.name);
	const spell = (home: Export, ways: Iterable<Way>) => {
		for (const way of ways) shapes.type(placeOf(home), home.name, way);
	};
	// A type may be used only by another type, so this repeats until it finds nothing new.
	for (let known = -1; known < shapes.lines().length;) {
		known = shapes.lines().length;
		for (const home of types) spell(home, isBothWays ? ["gives", "takes"] : (shapes.ways.get(home.name.id) ?? []));
	}
	for (const home of types) if (!shapes.ways.has(home.name.id)) spell(home, ["takes"]);
	const names = exports.map((each) => {
		const home = homes.get(each.name.id)!;
		return `export ${each.module} ${each.text}${home === each ? "" : ` is that of ${home.module}`}`;
	});
	return [...names, ...(isBothWays ? shapes.implied : []), ...shapes.lines()];
}

/** @returns which manifest brings each module */
function manifestLines(root: string, modules: readonly string[]): string[] {
	const preloadOf = (manifest: string): string[] => {
		const { include = [], preload = [] } = readJson(root, `firmware/manifests/${manifest}`);
		return [...preload, ...include.filter((path: string) => path.startsWith("./")).flatMap(preloadOf)];
	};
	return ["manifest-library.json", "manifest-lsm.json"].flatMap((manifest) =>
		preloadOf(manifest)
			.filter((module) => modules.includes(module))
			.map((module) => `manifest ${manifest} has ${module}`),
	);
}

function modulesOf(released: readonly string[]): Modules {
	const modules: Modules = {};
	for (const [kind, module, name] of released.map((line) => line.split(" ")))
		if (kind === "export") modules[module] = [...(modules[module] ?? []), name];
	return modules;
}

/** @param isCompared true if only the listed exports count, so that a later export changes no line */
function linesIn(root: string, modules: Modules, isCompared: boolean): string[] {
	const isPublic = ({ module, text }: Export) =>
		modules[module]?.length ? modules[module].includes(text) : !isCompared;
	const files = sources(root, Object.keys(modules));
	const list = (project: Project) => {
		const exports = [...files].flatMap(([module, path]) => exportsOf(project, module, path)).filter(isPublic);
		return linesOf(remembering(project.checker), exports, isCompared);
	};
	return [...withProject([...files.values()], list, root), ...manifestLines(root, [...files.keys()])];
}

/** @param root of a release's sources @param modules those that it has made public for Moddable */
export function releasedModuleLines(root: string, modules: Modules): string[] {
	return linesIn(root, modules, false);
}

/** @param released the lines of a release with which they are compared @returns today's lines */
export function moduleLines(released?: readonly string[]): string[] {
	return linesIn(ROOT, released === undefined ? publicModules() : modulesOf(released), released !== undefined);
}
