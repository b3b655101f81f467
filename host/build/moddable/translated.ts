/**
 * Writes a manifest for the Moddable SDK that includes another one, and puts a bundle with translated functions in the
 * place of Balsa's modules (decision 33). Each module that the program imports stays, and exports from that bundle.
 */
import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { build, type Plugin } from "esbuild";
import { ROOT } from "../../paths";
import { type Natives, translateToNatives } from "../natives/natives";
import { bundle, type NativeModule, nativeModules } from "../toolchain/bundle";

const RUNTIME = join(ROOT, "platform/moddable/translated");

/** By the names that manifest-library.json gives them. */
const NATIVE_MODULES: readonly NativeModule[] = Object.entries({
	"core/bytes": "platform/native/bytes",
	"platform/native/crypto": "platform/native/crypto",
	"platform/native/update": "platform/native/update",
	"platform/moddable/natives": "platform/moddable/natives",
	"platform/moddable/sleep/natives": "platform/moddable/sleep/natives",
}).map(([name, path]) => ({
	name,
	javascript: join(ROOT, `${path}.js`),
	sources: [],
	replaces: [join(ROOT, name), join(ROOT, path)],
}));

/** Finds Balsa's modules by their names, and leaves the imports of the SDK's modules as they are. */
const BY_NAME: Plugin = {
	name: "by-name",
	setup: ({ onResolve }) =>
		onResolve({ filter: /^[^./]/ }, ({ path }) => {
			const file = join(ROOT, `${path}.ts`);
			return existsSync(file) ? { path: file } : { external: true };
		}),
};

export interface Program {
	/** By name: the source of each module that stays. */
	readonly modules: Readonly<Record<string, string>>;
	/** Says by its title, "FILE NAME", whether a function is translated. */
	readonly chooses?: (title: string) => boolean;
	readonly plugins?: readonly Plugin[];
	/** False runs the top level of the bundle at each start, and freezes nothing. */
	readonly preload?: boolean;
}

async function exportsOf(path: string, plugins: Plugin[]): Promise<string[]> {
	const options = { bundle: true, format: "esm", metafile: true, write: false, logLevel: "silent" } as const;
	const { metafile } = await build({
		...options,
		entryPoints: [path],
		plugins: [...plugins, nativeModules(NATIVE_MODULES)],
	});
	return Object.values(metafile.outputs)[0].exports;
}

/** @returns the text of a module that exports the same as the bundle's module of this number */
function standIn(number: number, names: readonly string[], isPreloaded: boolean): string {
	const lines = names.map((name) => `export ${name === "default" ? name : `const ${name} =`} all[${number}].${name};`);
	return ['import all from "balsa-bundle";', ...(isPreloaded ? [] : ['import "balsa-install";']), ...lines, ""].join(
		"\n",
	);
}

/** Replaces all that the folder has. @returns the functions, and the fields of a manifest in that folder */
export async function writeModules(folder: string, program: Program) {
	const { chooses = () => true, modules, preload: isPreloaded = true } = program;
	const plugins = [...(program.plugins ?? []), BY_NAME];
	const write = (name: string, text: string) => writeFileSync(join(folder, name), text);
	rmSync(folder, { recursive: true, force: true });
	mkdirSync(folder, { recursive: true });
	const paths = Object.values(modules);
	const imports = paths.map((path, i) => `import * as m${i} from ${JSON.stringify(path)};`);
	const copies = paths.map((_, i) => `Object.freeze({ ...m${i} })`);
	write("entry.js", `${imports.join("\n")}\nexport default Object.freeze([${copies}]);\n`);
	const bundled = await bundle(join(folder, "entry.js"), isPreloaded, NATIVE_MODULES, plugins);
	const natives = translateToNatives(bundled, chooses, isPreloaded);
	write(
		"balsa-bundle.js",
		`${bundled.code}\n${natives.declarations}\nexport function $install() {\n${natives.install}\n}\n`,
	);
	// The linker cannot run a native, and a program's top level may call Balsa. So this module is preloaded last.
	write("balsa-install.js", 'import { $install } from "balsa-bundle";\n$install();\n');
	for (const [i, path] of paths.entries())
		write(`module-${i}.js`, standIn(i, await exportsOf(path, plugins), isPreloaded));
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

/** @returns the paths of Balsa's modules for an ESP32, except for those with natives and the one that starts an application */
function ownSources(): string[] {
	const kept = [...NATIVE_MODULES.map(({ javascript }) => javascript), join(ROOT, "firmware/application/start.js")];
	return ["core", "firmware", "platform/moddable", "platform/native"]
		.flatMap((part) => readdirSync(join(ROOT, part), { recursive: true }).map((name) => join(ROOT, part, `${name}`)))
		.filter((path) => /(?<!\.d)\.[jt]s$/.test(path) && !kept.includes(path));
}

/**
 * Replaces all that the folder has, and writes its manifest.json.
 * @param manifest the path of one that includes manifest-library.json
 */
export async function writeTranslated(folder: string, manifest: string, modules: Program["modules"]): Promise<Natives> {
	const { fields, natives } = await writeModules(folder, { modules });
	const whole = { include: [manifest], ...fields, modules: { ...fields.modules, "~": ownSources() } };
	writeFileSync(join(folder, "manifest.json"), JSON.stringify(whole, null, "\t"));
	return natives;
}

/** As `writeTranslated`, for Balsa's own firmware. @param name of its manifest */
export function writeFirmware(folder: string, name = "manifest.json"): Promise<Natives> {
	const { main } = JSON.parse(readFileSync(join(ROOT, name), "utf8")).creation;
	return writeTranslated(folder, join(ROOT, name), { [main]: join(ROOT, `${main}.ts`) });
}
