/** Compiles a bundle and its native modules to bytecode, with platform/qemu/compiler. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { BUILD, ROOT } from "../../paths";
import { must } from "../../system/process";
import { type Program, readListing } from "../translator/listing";
import type { Bundle, NativeModule } from "./bundle";
import { bytecodeCompilerObjects, HOST_COMPILER, type Report } from "./engine";
import { linesTable, readLines, rowAt } from "./lines";
import { linkTool } from "./objects";

export interface Bytecode {
	/** C files with the image's tables. */
	readonly tables: string[];
	readonly bytes: number;
	/** The functions of the bundle. */
	readonly program: Program;
}

/** Each run has its own folder, so that two builds may run at the same time. */
export async function inFolder<T>(work: (folder: string) => Promise<T>): Promise<T> {
	mkdirSync(BUILD, { recursive: true });
	const folder = mkdtempSync(join(BUILD, "image-"));
	try {
		return await work(folder);
	} finally {
		rmSync(folder, { recursive: true, force: true });
	}
}

/** @param fuses false for bytecode without superinstructions @returns the program's path */
export async function bytecodeCompiler(fuses: boolean, report: Report): Promise<string> {
	return linkTool("bytecode-compiler", HOST_COMPILER, await bytecodeCompilerObjects(fuses, report));
}

/** Writes the tables into a folder. */
export async function compileBytecode(
	compiler: string,
	bundle: Pick<Bundle, "code" | "origin">,
	natives: readonly NativeModule[],
	folder: string,
): Promise<Bytecode> {
	const [main, code, lines, rows, listing] = ["main.js", "code.c", "lines.c", "lines.txt", "listing.txt"].map((name) =>
		join(folder, name),
	);
	writeFileSync(main, bundle.code);
	const paths = [`main=${main}`, ...natives.map(({ name, javascript }) => `${name}=${javascript}`)];
	const sizes = await must(compiler, [code, rows, listing, ...paths]);
	const modules = new Map([["main", bundle.origin]]);
	for (const { javascript, name, origin } of natives)
		modules.set(name, origin ?? ((line) => ({ file: relative(ROOT, javascript), line })));
	const origins = readLines(readFileSync(rows, "utf8"), modules);
	writeFileSync(lines, linesTable(origins));
	const program = readListing(readFileSync(listing, "utf8"), (offset) => rowAt(origins, offset));
	const bytes = sizes
		.trim()
		.split("\n")
		.reduce((sum, line) => sum + Number(line.split(" ")[1]), 0);
	return { tables: [code, lines], bytes, program };
}
