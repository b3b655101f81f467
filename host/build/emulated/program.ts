/**
 * Bundles a user's program for the emulated board. It becomes a module of its own, behind the firmware's. So a change of
 * it moves none of the firmware's names, and no translated function needs compiling again.
 *
 * The module exports one function, which has the whole program as its body. So the program's top level runs at the boot,
 * and may open pins and make its `Cluster`.
 */
import { existsSync, statSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { parse } from "@babel/parser";
import {
	type ExportDefaultDeclaration,
	type FunctionDeclaration,
	getOuterBindingIdentifiers,
	isDeclaration,
} from "@babel/types";
import { type BuildFailure, build, formatMessagesSync } from "esbuild";
import { Refusal } from "../../../platform/node/refusal.ts";
import { BOARD_MODULES, bootOf, driversBeside, resolving } from "../board-modules.ts";
import { type Bundle, originsOf } from "../toolchain/bundle.ts";

function refusalOf(file: string, { errors }: BuildFailure): Refusal {
	// esbuild's notes advise options of its own.
	const told = formatMessagesSync(
		errors.map((error) => ({ ...error, notes: [] })),
		{ kind: "error" },
	).map((text) => text.replace(/^.*\[ERROR\] /, "").trimEnd());
	const lacksModule = errors.some(({ text }) => text.startsWith("Could not resolve"));
	if (lacksModule) told.push(driversBeside(resolve(file)).advice);
	const advice = lacksModule
		? `An emulated board has the modules ${BOARD_MODULES.join(", ")}, and your own files. Import only those`
		: "Correct the program";
	return new Refusal("BAD_PROGRAM", `${file} does not compile.\n${told.join("\n")}\n${advice}, and repeat the command`);
}

/** @returns how many names a bundle declares at its top level. */
export function namesIn(code: string): number {
	const [exported] = parse(code, { sourceType: "module" }).program.body as ExportDefaultDeclaration[];
	const declarations = (exported.declaration as FunctionDeclaration).body.body.filter((each) => isDeclaration(each));
	return declarations.flatMap((each) => Object.keys(getOuterBindingIdentifiers(each))).length;
}

/** @param file the program's main module @throws Refusal NO_PROGRAM, BAD_PROGRAM */
export async function bundleProgram(file: string): Promise<Pick<Bundle, "code" | "origin">> {
	const path = resolve(file);
	if (!existsSync(path) || !statSync(path).isFile())
		throw new Refusal("NO_PROGRAM", `there is no file ${path}; give the main file of your program, such as main.js`);
	const folder = dirname(path);
	const contents = `${bootOf(path)} $started.result = typeof main === "function" ? main() : undefined;`;
	const { outputFiles } = await build({
		stdin: { contents, resolveDir: folder, sourcefile: "boot" },
		absWorkingDir: folder,
		banner: { js: "export default async function ($provided, trace, $started = {}) {" },
		footer: { js: "return $started; }" },
		bundle: true,
		format: "esm",
		target: "es2022",
		platform: "neutral",
		mainFields: ["module", "main"],
		charset: "utf8",
		sourcemap: "external",
		write: false,
		outfile: "program.js",
		logLevel: "silent",
		...resolving(path),
	}).catch((error: BuildFailure) => {
		throw error.errors === undefined ? error : refusalOf(file, error);
	});
	const [code, map] = [".js", ".map"].map(
		(suffix) => outputFiles.find((each) => each.path.endsWith(suffix))?.text ?? "",
	);
	const originOf = originsOf(code, map, folder);
	return {
		code,
		origin(line) {
			const found = originOf(line);
			// The engine keeps a file's name among the names of properties, and stops if it is there already.
			return found && { ...found, file: `./${found.file}` };
		},
	};
}
