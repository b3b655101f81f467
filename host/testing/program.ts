/** Compiles the file of an application, with all that it imports, into a function that a simulated board calls at each boot. */
import { existsSync } from "node:fs";
import { SourceMap } from "node:module";
import { dirname, relative, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { compileFunction } from "node:vm";
import { type BuildOptions, build } from "esbuild";
import { BOARD_MODULES, bootOf, driversBeside, type Exported, resolving } from "../build/board-modules.ts";
import type { Probed, probed } from "./language/probes.ts";

/** By name: the modules that the board provides, as namespaces. */
type Provided = Readonly<Record<string, Readonly<Record<string, unknown>>>>;

export interface Program extends Omit<Probed, "code"> {
	readonly path: string;
	/** The paths of the user's modules. */
	readonly files: readonly string[];
	/**
	 * Evaluates the program, and calls its default export as Moddable does.
	 * @param scope has variables that hide the globals of Node.js
	 * @returns what the default export has returned. A board does not wait for that
	 */
	run(provided: Provided, scope: object): Promise<{ readonly result: unknown }>;
	/** @returns the text with each frame of a stack trace mapped to the file and line of the program's source */
	locate(text: string): string;
	/** @returns the first frame of a stack trace that is in the user's files, with the line break before it; or "" */
	frameIn(stack: string): string;
	/** @returns the file and the line of that frame, such as "main.js:12" */
	lineIn(stack: string): string;
}

interface Language extends Pick<BuildOptions, "define" | "plugins"> {
	/** With it, the program's scope needs a `$probe`. */
	readonly probing?: typeof probed;
}

/** The name of the bundle in a stack trace. */
const BUNDLE = "balsa-program";
/** The parts of a bundle that a chip does not get from the user. */
const SIMULATION = /^(boot$|board:|devices:|sdk:)|\.devices\.[jt]s$|simulated\/modules\/[\w-]+\.ts$/;
/** Each bundle has a number in its name, because the members and the clients of a test have different programs. */
let bundles = 0;

/** @throws Error if there is no such file */
export function programPath(file: string | URL): string {
	const path = file instanceof URL ? fileURLToPath(file) : resolve(file);
	if (!existsSync(path)) throw new Error(`there is no program ${path}; give the path of the application's main file`);
	return path;
}

/**
 * @param advice for a program that imports a module that is not there
 * @param others modules that the caller provides besides those of every board
 */
export async function compileProgram(
	path: string,
	advice: string,
	others: Exported = {},
	{ define = {}, plugins = [], probing }: Language = {},
): Promise<Program> {
	const folder = dirname(path);
	const resolution = resolving(path, others);
	const contents = `${bootOf(path)} $started.result = typeof main === "function" ? main() : undefined;`;
	const { outputFiles } = await build({
		stdin: { contents, resolveDir: folder, sourcefile: "boot" },
		banner: { js: 'with ($scope) return (async function ($started, $probe) { "use strict";' },
		footer: { js: "return $started; })({}, $scope.$probe);" },
		bundle: true,
		write: false,
		format: "esm",
		logLevel: "silent",
		sourcemap: "external",
		outfile: resolve(folder, BUNDLE),
		...resolution,
		define: { ...resolution.define, ...define },
		plugins: [...resolution.plugins, ...plugins],
	}).catch((error: Error) => {
		const help = `a simulated board has ${[...BOARD_MODULES, ...Object.keys(others)].join(", ")}; ${advice}`;
		throw new Error(
			`${error.message}${error.message.includes("Could not resolve") ? `\n${driversBeside(path).advice}\n${help}` : ""}`,
		);
	});
	const [code, mapText] = [BUNDLE, ".map"].map(
		(end) => outputFiles.find((file) => file.path.endsWith(end))?.text ?? "",
	);
	return loaded(path, code, new SourceMap(JSON.parse(mapText)), probing);
}

function loaded(path: string, bundle: string, map: SourceMap, probing: Language["probing"]): Program {
	const folder = dirname(path);
	const pathOf = (source: string) => resolve(folder, decodeURIComponent(source).replace(/^sdk:/, ""));
	const files = map.payload.sources.flatMap((source) =>
		source === null || SIMULATION.test(source) ? [] : pathOf(source),
	);
	const originOf = (position: string, line: string, column: string) => {
		const entry = map.findEntry(Number(line) - 1, Number(column) - 1);
		if (!("originalSource" in entry)) return position;
		return `${pathOf(entry.originalSource)}:${entry.originalLine + 1}:${entry.originalColumn + 1}`;
	};
	const whereOf = (line: number, column: number) => {
		const entry = map.findEntry(line - 1, column);
		const isOwn =
			"originalSource" in entry && entry.generatedLine === line - 1 && !SIMULATION.test(entry.originalSource);
		return isOwn ? `${decodeURIComponent(entry.originalSource)}:${entry.originalLine + 1}` : "";
	};
	const { code, ...own } = probing?.(bundle, whereOf) ?? { code: bundle, ownCode: bundle, texts: new Set<string>() };
	const filename = `${BUNDLE}-${++bundles}`;
	const locate = (text: string) => text.replace(new RegExp(`${filename}:(\\d+):(\\d+)`, "g"), originOf);
	const fileOf = (frame: string) => files.find((file) => frame.includes(`${file}:`));
	const frameIn = (stack: string) =>
		locate(stack)
			.match(/\n +at .*/g)
			?.find(fileOf) ?? "";
	const lineIn = (stack: string) => {
		const frame = frameIn(stack);
		return relative(folder, fileOf(frame) ?? path) + (frame.match(/(:\d+):\d+\)?$/)?.[1] ?? "");
	};
	const run = compileFunction(code, ["$provided", "$scope"], { filename }) as Program["run"];
	return { ...own, path, files, run, locate, frameIn, lineIn };
}
