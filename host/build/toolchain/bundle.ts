/** Bundles TypeScript to one ES module for the bytecode compiler. Modules with native functions stay separate. */
import { existsSync, readFileSync } from "node:fs";
import { SourceMap, type SourceMapPayload } from "node:module";
import { basename, join, relative, resolve } from "node:path";
import { build, type Plugin, transform } from "esbuild";
import { ROOT } from "../../paths.ts";
import { inlineFormulas } from "./formulas.ts";
import { hashOf, kept } from "./kept.ts";
import { assignsFields } from "./plain-fields.ts";
import { inlineConstants, openCalls } from "./rewrite.ts";

/** A JavaScript module whose functions are written in C; it is not bundled. */
export interface NativeModule {
	name: string;
	/** Its JavaScript source, with `@ "symbol"` declarations. */
	javascript: string;
	/** Its C files, in addition to the board's own. */
	sources: readonly string[];
	/** Imports of these names, or of these paths without suffix, refer to this module. */
	replaces: readonly string[];
	/** If its source is a bundle itself: where its lines come from. */
	origin?: Bundle["origin"];
}

export const NATIVE_MODULES: readonly NativeModule[] = [
	{
		name: "board",
		javascript: join(ROOT, "platform/qemu/board.js"),
		sources: [],
		replaces: [join(ROOT, "platform/qemu/board")],
	},
	{
		name: "bytes",
		javascript: join(ROOT, "platform/native/bytes.js"),
		sources: [join(ROOT, "platform/native/bytes.c"), join(ROOT, "platform/native/cbor.c")],
		replaces: [join(ROOT, "core/bytes"), join(ROOT, "platform/native/bytes")],
	},
	{
		name: "crypto",
		javascript: join(ROOT, "platform/native/crypto.js"),
		sources: [join(ROOT, "platform/native/crypto.c")],
		replaces: [join(ROOT, "platform/native/crypto")],
	},
	{
		name: "update",
		javascript: join(ROOT, "platform/native/update.js"),
		sources: [join(ROOT, "platform/native/update.c")],
		replaces: [join(ROOT, "platform/native/update")],
	},
];

export function nativeModules(modules: readonly NativeModule[], used = new Set<string>()): Plugin {
	// Each import that passes the filter takes a round trip from the bundler's process.
	const names = modules.flatMap(({ replaces }) => replaces.map((path) => basename(path).replace(/\W/g, ".")));
	const filter = new RegExp(names.join("|"));
	return {
		name: "native-modules",
		setup(builder) {
			builder.onResolve({ filter }, ({ path, resolveDir }) => {
				const target = path.startsWith(".") ? resolve(resolveDir, path).replace(/\.(d\.)?[jt]s$/, "") : path;
				const found = modules.find(({ replaces }) => replaces.includes(target));
				if (found === undefined || !existsSync(found.javascript)) return undefined;
				used.add(found.name);
				return { path: found.name, external: true };
			});
		},
	};
}

const ASSIGNED_FIELDS: Plugin = {
	name: "assigned-fields",
	setup({ onLoad }) {
		onLoad({ filter: /\/(core|application)\/.*\.ts$/ }, async ({ path }) => {
			if (!assignsFields(path, ROOT)) return undefined;
			const tsconfigRaw = { compilerOptions: { useDefineForClassFields: false } };
			const options = { loader: "ts", sourcefile: basename(path), sourcemap: "inline", tsconfigRaw } as const;
			return { contents: (await transform(readFileSync(path), options)).code };
		});
	},
};

export interface Bundle {
	/** One module. */
	code: string;
	/** Names of the native modules that the bundle imports. */
	natives: string[];
	/** Origin of a line (from 1) of `code`: a path from the repository's root and a line from 1. */
	origin(line: number): { file: string; line: number } | undefined;
}

/**
 * @param entry path of a TypeScript file
 * @param preload true if the bundle goes to the read-only heap. Variables at the top level that esbuild turned into
 * `var` then become constants again. They need no memory for changes, and a change throws
 * @param isPlain true to compile as `mcconfig` does, without the transformations of formulas.ts and rewrite.ts
 * @returns also a hash of the bundle and of the whole text of its sources
 */
export async function bundle(
	entry: string,
	preload: boolean,
	modules = NATIVE_MODULES,
	plugins: readonly Plugin[] = [],
	isPlain = false,
): Promise<Bundle & { hash: string }> {
	const used = new Set<string>();
	const result = await build({
		entryPoints: [entry],
		absWorkingDir: ROOT,
		bundle: true,
		format: "esm",
		target: "es2022",
		platform: "neutral",
		charset: "utf8",
		sourcemap: "external",
		write: false,
		outfile: "main.js",
		logLevel: "silent",
		plugins: [...plugins, nativeModules(modules, used), ...(isPlain ? [ASSIGNED_FIELDS] : [])],
	});
	const output = (suffix: string) => result.outputFiles.find(({ path }) => path.endsWith(suffix))?.text ?? "";
	const plain = { code: output("main.js"), map: output(".map") };
	const hash = hashOf([plain, isPlain, preload]);
	const inline = () => inlineConstants(openCalls(inlineFormulas(plain.code)), plain.map);
	const { code: declared, map } = isPlain ? plain : await kept(["bundle", hash], inline);
	const code = preload ? declared.replace(/^var (\S+ = )/gm, "const $1") : declared;
	return { code, hash, natives: [...used], origin: originsOf(declared, map, ROOT) };
}

/** @param sourceMap of the code @param folder where the paths of the map and of the result begin */
export function originsOf(code: string, sourceMap: string, folder: string): Bundle["origin"] {
	const map = new SourceMap(JSON.parse(sourceMap) as SourceMapPayload);
	const lines = code.split("\n");
	const sources = map.payload.sources.filter((source) => source !== null);
	const files = new Map(sources.map((source) => [source, relative(folder, resolve(folder, source))]));
	return (line) => {
		const text = lines[line - 1] ?? "";
		const entry = map.findEntry(line - 1, Math.max(0, text.search(/\S/)));
		if (!("originalSource" in entry)) return undefined;
		return { file: files.get(entry.originalSource) as string, line: entry.originalLine + 1 };
	};
}
