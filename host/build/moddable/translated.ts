/**
 * Writes a manifest for the Moddable SDK that includes another one, and puts a bundle with translated functions in the
 * place of Balsa's modules (docs/internals/design.md#compact-code). The first module, and each one that the program
 * imports, get a stand-in that exports from the bundle what the program takes. The bundler follows those exports, so no
 * list says what an image needs.
 */
import { copyFileSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { build, type Plugin } from "esbuild";
import { ROOT } from "../../paths.ts";
import { readModule } from "../../system/text-file.ts";
import { type CompactCode, declaredNames, translateToNatives } from "../natives/natives.ts";
import { type Bundle, bundle, type NativeModule, nativeModules } from "../toolchain/bundle.ts";
import { assignFields } from "../toolchain/fields.ts";
import { kept } from "../toolchain/kept.ts";
import { shareNames } from "../toolchain/names.ts";
import { type Imports, importsOf, nativesOf } from "./imports.ts";
import { type Contents, isBalsas } from "./manifest.ts";

const RUNTIME = join(ROOT, "platform/moddable/translated");
/** The files whose classes no user of the module "balsa" sees, and which get no object of the SDK. */
const INNER = [
	/^core\/(client|journal|lsm|raft|replica|secure|store|text|wire)\/(?!recipes)/,
	/^core\/[\w-]+\.ts$/,
	/^application\/(alerts|events|member|page|problems|remote|time)\//,
	/^application\/\w+\/(background-request|call-queue|expiry|key-set|note|presence|promised|token-bucket|waiting)\.ts/,
	/^application\/job\/(drain|fault-key|fitness|follower|lease|rests|saved-faults)\.ts/,
];

/** A module with natives stays as it is. So does one without exports, which is there only for what its top level does. */
function isBundled(path: string): boolean {
	return isBalsas(path) && nativesOf(path).length === 0 && /^export /m.test(readFileSync(path, "utf8"));
}

/** @returns Balsa's modules that the bundle imports by their names */
function besideBundle({ modules }: Contents): NativeModule[] {
	return [...modules]
		.filter(([, path]) => isBalsas(path) && !isBundled(path))
		.map(([name, path]) => ({ name, javascript: path, sources: [], replaces: [join(ROOT, name), path.slice(0, -3)] }));
}

/** Finds Balsa's modules by their names, and leaves all other imports as they are. */
function byName({ modules }: Contents): Plugin {
	return {
		name: "by-name",
		setup: ({ onResolve }) =>
			onResolve({ filter: /^[^./]/ }, ({ path: name }) => {
				const path = modules.get(name);
				return path !== undefined && isBundled(path) ? { path } : { external: true };
			}),
	};
}

/** The modules that run only with a state machine of one's own. */
const OWN_MACHINE =
	/\/(core|application)\/.*\/(command-filter|described-machine|machine-copy|own-machine|own-queries|state-size)\.ts$/;

/** Empties those modules. The bundler then drops what only they need. */
const STORE_ONLY: Plugin = {
	name: "store-only",
	setup: ({ onLoad }) => onLoad({ filter: OWN_MACHINE }, () => ({ contents: "", loader: "empty" })),
};

/** Cuts `alarm` off from the site's list of problems, which the bundler then drops unless another call needs it. */
const PLAIN_ALARMS: Plugin = {
	name: "plain-alarms",
	setup: ({ onLoad }) =>
		onLoad({ filter: /\/application\/problems\/site-list\.ts$/ }, () => ({
			contents: "export function followList() {}",
		})),
};

/** @returns what each module outside the bundle imports @throws SyntaxError */
function outsideOf({ modules }: Contents): (Imports & { importer: string })[] {
	return [...modules]
		.filter(([, path]) => !isBundled(path))
		.map(([name, importer]) => {
			const text = readModule(importer);
			try {
				return {
					importer,
					...importsOf(name, importer.endsWith(".json") ? `(${text})` : text, importer.endsWith(".ts")),
				};
			} catch (error) {
				throw new SyntaxError(`${importer}: ${(error as Error).message}`);
			}
		});
}

/** @returns each import by which a module outside the bundle reaches into it @throws SyntaxError */
function crossingsOf(contents: Contents) {
	const outside = outsideOf(contents);
	const hasComputed = outside.some((each) => each.hasComputed);
	return outside.flatMap(({ certain, importer, possible }) =>
		[...certain, ...(hasComputed ? possible : [])].flatMap(({ name, taken }) => {
			const path = contents.modules.get(name);
			if (path === undefined || !isBundled(path)) return [];
			return { importer, name, path, taken: hasComputed ? undefined : taken };
		}),
	);
}

/** @returns by name, the source of each module that needs a stand-in */
function entriesOf(contents: Contents): Program["modules"] {
	const imported = new Set([contents.first, ...crossingsOf(contents).map(({ name }) => name)]);
	return Object.fromEntries(
		[...contents.modules].filter(([name, path]) => imported.has(name) && isBundled(path)).sort(),
	);
}

/** @returns the exports of a module of the bundle that other modules take; undefined if they may take any */
function takenFrom(module: string, contents: Contents): string[] | undefined {
	const lists = crossingsOf(contents).flatMap(({ name, taken }) => (name === module ? [taken] : []));
	return lists.length > 0 && module !== contents.first && lists.every((list) => list !== undefined)
		? lists.flat()
		: undefined;
}

export const OTHER_COPY =
	"the manifest includes another copy of Balsa than this command's; run the project's own with `npx balsa`";

/** @returns why the SDK needs Balsa's modules as they are; undefined if they can be translated */
export function findObstacle(contents: Contents): string | undefined {
	if (![...contents.modules.values()].some(isBalsas)) return OTHER_COPY;
	try {
		const typed = crossingsOf(contents).find(({ importer, path }) => importer.endsWith(".ts") && path.endsWith(".ts"));
		if (typed !== undefined) return `${typed.importer} needs the types of ${typed.name}`;
	} catch (error) {
		// The SDK's compiler decides whether the module is wrong.
		if (error instanceof SyntaxError) return error.message;
		throw error;
	}
	return Object.keys(entriesOf(contents)).length === 0 ? "the program imports no module of Balsa" : undefined;
}

export interface Program {
	/** By name: the source of each module that gets a stand-in. */
	readonly modules: Readonly<Record<string, string>>;
	/** Says by its title, "FILE NAME", whether a function is translated. */
	readonly chooses?: (title: string) => boolean;
	readonly plugins?: readonly Plugin[];
	/** False runs the top level of the bundle at each start, and freezes nothing. */
	readonly preload?: boolean;
}

/** @returns the exports of each of these modules */
async function exportsOf(entryPoints: string[], plugins: Plugin[]): Promise<string[][]> {
	const options = { bundle: true, format: "esm", metafile: true, write: false, logLevel: "silent" } as const;
	const named = entryPoints.map((path, at) => ({ in: path, out: `${at}` }));
	const { metafile } = await build({ ...options, absWorkingDir: ROOT, entryPoints: named, outdir: ROOT, plugins });
	return named.map(({ out }) => metafile.outputs[`${out}.js`].exports);
}

/**
 * Provides entry.js, whose default export has these names of each module. It is no file, because the bundle would have
 * its folder, and two builds could then not share a translation.
 */
function entryOf(paths: readonly string[], names: readonly string[][]): Plugin {
	const namespace = "entry";
	const imports = paths.map((_, i) => `import * as m${i} from "taken-${i}.js";`);
	const copies = paths.map((_, i) => `Object.freeze({ ...m${i} })`);
	const texts = new Map([
		["entry.js", `${imports.join("\n")}\nexport default Object.freeze([${copies}]);\n`],
		...paths.map((path, i) => [`taken-${i}.js`, `export { ${names[i]} } from "./${relative(ROOT, path)}";\n`] as const),
	]);
	return {
		name: namespace,
		setup({ onLoad, onResolve }) {
			onResolve({ filter: /^(entry|taken-\d+)\.js$/ }, ({ path }) => ({ namespace, path }));
			onLoad({ filter: /./, namespace }, ({ path }) => ({ contents: texts.get(path) ?? "", resolveDir: ROOT }));
		},
	};
}

/** @returns the text of a module that exports the same as the bundle's module of this number */
function standIn(number: number, names: readonly string[], isPreloaded: boolean): string {
	const lines = names.map((name) => `export ${name === "default" ? name : `const ${name} =`} all[${number}].${name};`);
	return ['import all from "balsa-bundle";', ...(isPreloaded ? [] : ['import "balsa-install";']), ...lines, ""].join(
		"\n",
	);
}

/** What the modules outside the bundle mean for its translation. */
interface Outside {
	/** The names by which they may reach a member of the bundle's classes. */
	readonly words: readonly string[];
	readonly overrides: readonly string[];
	/** A program that imports from the core holds its objects, and may call their methods by computed names. */
	readonly hasCore: boolean;
}

/** @returns the text of balsa-bundle.js, and its compact code */
function translate(bundled: Bundle, { hasCore, overrides, words }: Outside, program: Program) {
	const { chooses = () => true, preload = true } = program;
	const isInner = (file: string) => !hasCore && INNER.some((pattern) => pattern.test(file));
	const natives = translateToNatives(bundled, chooses, preload, words, isInner);
	const { c, code } = natives.withFewerNames();
	// The function leaves the list when it runs, so that neither it nor the variables that it names stay in the image.
	const install = `export const $install = [() => {\n${natives.install}\nObject.freeze($install);\n}];`;
	const small = shareNames(`${assignFields(code, overrides)}\n${install}`, natives.unseen);
	const { declarations, refused, translated } = natives;
	return { code: `${small}\n${declarations}\n`, natives: { c, refused, translated } };
}

/** Translates only if the bundle has changed, or the program's words among those that the bundle declares. */
async function keptTranslation(bundled: Bundle & { hash: string }, contents: Contents, program: Program) {
	const modules = outsideOf(contents);
	const declared = await kept(["names", bundled.hash], () => declaredNames(bundled));
	const outside = {
		words: declared.filter((name) => modules.some(({ words }) => words.has(name))),
		overrides: declared.filter((name) => modules.some(({ overrides }) => overrides.includes(name))),
		hasCore: Object.keys(program.modules).some((name) => /^((core|application|platform)\/|balsa\/core$)/.test(name)),
	};
	const make = () => translate(bundled, outside, program);
	// A function has no hash.
	return program.chooses ? make() : kept(["chip", bundled.hash, outside], make);
}

/** Replaces all that the folder has. @returns the functions, and the fields of a manifest in that folder */
export async function writeModules(folder: string, contents: Contents, program: Program) {
	const { modules, preload: isPreloaded = true } = program;
	const plugins = [...(program.plugins ?? []), byName(contents)];
	const beside = besideBundle(contents);
	const write = (name: string, text: string) => writeFileSync(join(folder, name), text);
	rmSync(folder, { recursive: true, force: true });
	mkdirSync(folder, { recursive: true });
	const paths = Object.values(modules);
	const exported = await exportsOf(paths, [...plugins, nativeModules(beside)]);
	const names = Object.keys(modules).map((name, i) => {
		const taken = takenFrom(name, contents);
		return exported[i].filter((each) => taken?.includes(each) ?? true);
	});
	for (const i of paths.keys()) write(`module-${i}.js`, standIn(i, names[i], isPreloaded));
	const bundled = await bundle("entry.js", isPreloaded, beside, [entryOf(paths, names), ...plugins]);
	const { code, natives } = await keptTranslation(bundled, contents, program);
	write("balsa-bundle.js", code);
	// The linker cannot run a native, and a program's top level may call Balsa. So this module is preloaded last.
	write("balsa-install.js", 'import { $install } from "balsa-bundle";\n$install.pop()();\n');
	write("balsa-code.c", natives.c);
	// The SDK takes only one file of C with each name.
	for (const name of readdirSync(RUNTIME))
		copyFileSync(join(RUNTIME, name), join(folder, name.endsWith(".c") ? `balsa-${name}` : name));
	const standIns = Object.fromEntries(Object.keys(modules).map((name, i) => [name, `./module-${i}`]));
	const own = readdirSync(folder).flatMap((name) =>
		name.startsWith("balsa-") ? `./${name.replace(/\.\w+$/, "")}` : [],
	);
	const preload = isPreloaded ? ["balsa-bundle", ...Object.keys(modules), "balsa-install"] : [];
	return { natives, fields: { modules: { ...standIns, "*": own }, preload } };
}

/** @returns false if no module of the program defines a state machine, passes one to `Cluster`, or sends it commands */
function mayHaveMachine(contents: Contents): boolean {
	return outsideOf(contents).some(
		({ hasComputed, words }) =>
			hasComputed || ["writeItems", "defineMachine", "machine", "propose"].some((word) => words.has(word)),
	);
}

/**
 * Replaces all that the folder has, and writes its manifest.json.
 * @param manifest the path of one that includes manifest-library.json
 * @param contents of that manifest
 */
export async function writeTranslated(folder: string, manifest: string, contents: Contents): Promise<CompactCode> {
	const plugins = mayHaveMachine(contents) ? [] : [STORE_ONLY];
	if (!outsideOf(contents).some(({ hasComputed, words }) => hasComputed || words.has("site")))
		plugins.push(PLAIN_ALARMS);
	const { fields, natives } = await writeModules(folder, contents, { modules: entriesOf(contents), plugins });
	const modules = { ...fields.modules, "~": [...contents.modules.values()].filter(isBundled) };
	writeFileSync(join(folder, "manifest.json"), JSON.stringify({ include: [manifest], ...fields, modules }, null, "\t"));
	return natives;
}
