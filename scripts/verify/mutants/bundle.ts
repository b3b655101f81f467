/** Bundles programs with a mutant in them, each into one file. */
import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, relative, sep } from "node:path";
import { pathToFileURL } from "node:url";
import { build, type Plugin } from "esbuild";
import { run, type ToolOptions, type ToolResult } from "../../../host/system/process.ts";
import { mutate } from "./edit.ts";
import { type Mutant, ROOT } from "./mutant.ts";

/** Ends a program that allocates without limit long before the machine runs out of memory. */
const HEAP_MEGABYTES = 1024;

export interface Bundle {
	readonly path: string;
	/** Distinguishes the bundle from bundles of other sources or mutants. */
	readonly fingerprint: string;
}

/** @param used gets the mutant's files that are in the program */
function sources(mutated: ReadonlyMap<string, string>, used: Set<string>): Plugin {
	return {
		name: "sources",
		setup(builder) {
			// esbuild reads the other files by itself, which is faster.
			const filter = new RegExp(["/(test|scripts)/.*\\.ts$", ...mutated.keys()].join("|"));
			builder.onLoad({ filter }, ({ path }) => {
				const name = relative(ROOT, path).split(sep).join("/");
				if (mutated.has(name)) used.add(name);
				let source = mutated.get(name) ?? readFileSync(path, "utf8");
				// A test looks for files beside itself, not beside the bundle.
				source = source.replaceAll("import.meta.url", JSON.stringify(pathToFileURL(path).href));
				source = source.replaceAll("import.meta.dirname", JSON.stringify(dirname(path)));
				return { contents: source, loader: "ts" };
			});
		},
	};
}

/**
 * @param mutant undefined for the unchanged source
 * @param program TypeScript source, as if it were in the repository's root
 * @param extra data that the program reads in addition to its modules, for the fingerprint
 * @returns undefined if the program has none of the mutant's files, so it cannot notice the mutant
 */
export async function bundle(
	mutant: Mutant | undefined,
	name: string,
	program: string,
	extra = "",
): Promise<Bundle | undefined> {
	const used = new Set<string>();
	const result = await build({
		stdin: { contents: program, resolveDir: ROOT, loader: "ts" },
		absWorkingDir: ROOT,
		bundle: true,
		write: false,
		format: "esm",
		platform: "node",
		target: "node26",
		minifySyntax: true,
		packages: "external",
		logLevel: "silent",
		plugins: [sources(mutant === undefined ? new Map() : mutate(mutant), used)],
	});
	if (mutant !== undefined && used.size === 0) return undefined;
	const [{ text }] = result.outputFiles;
	const fingerprint = createHash("sha256").update(text).update(extra).digest("hex").slice(0, 16);
	// Several tests of one program may run on the unchanged source at the same time.
	const path = join(ROOT, "build/mutants", `${mutant?.id ?? fingerprint}-${name}.mjs`);
	mkdirSync(dirname(path), { recursive: true });
	writeFileSync(path, text);
	return { path, fingerprint };
}

/**
 * Runs Node.js as a child process, because a mutant may hang, crash or fill its memory.
 * @param seconds longest silence before the program is ended
 */
export function runBundle(
	parameters: readonly string[],
	seconds: number,
	environment: ToolOptions["environment"] = {},
): Promise<ToolResult> {
	const words = [`--max-old-space-size=${HEAP_MEGABYTES}`, ...parameters];
	return run(process.execPath, words, { cwd: ROOT, environment, timeoutMs: seconds * 1000, isForSilence: true });
}
