/** Compiles a bundle and its native modules to bytecode, with platform/qemu/compiler. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { BUILD, ROOT } from "../../paths.ts";
import { must } from "../../system/process.ts";
import type { Bundle, NativeModule } from "./bundle.ts";
import { bytecodeCompilerObjects, HOST_COMPILER, type Report } from "./engine.ts";
import { linesTable, readLines } from "./lines.ts";
import { linkTool } from "./objects.ts";

/** The module that platform/qemu/engine/run.c starts. The name "main" stays free for a user's program. */
const FIRST = "$main";

export interface Bytecode {
	/** C files with the image's tables. */
	readonly tables: string[];
	readonly bytes: number;
	/** The engine's number for each name in the image. */
	readonly identifiers: ReadonlyMap<string, number>;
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

/** Writes the tables into a folder. */
export async function compileBytecode(
	bundle: Pick<Bundle, "code" | "origin">,
	natives: readonly Pick<NativeModule, "javascript" | "name" | "origin">[],
	folder: string,
	report: Report,
): Promise<Bytecode> {
	const compiler = await linkTool("bytecode-compiler", HOST_COMPILER, await bytecodeCompilerObjects(report));
	const [main, code, lines, rows, names] = ["main.js", "code.c", "lines.c", "lines.txt", "names.txt"].map((name) =>
		join(folder, name),
	);
	writeFileSync(main, bundle.code);
	const paths = [`${FIRST}=${main}`, ...natives.map(({ name, javascript }) => `${name}=${javascript}`)];
	const sizes = await must(compiler, [code, rows, names, ...paths]);
	const modules = new Map([[FIRST, bundle.origin]]);
	for (const { javascript, name, origin } of natives)
		modules.set(name, origin ?? ((line) => ({ file: relative(ROOT, javascript), line })));
	writeFileSync(lines, linesTable(readLines(readFileSync(rows, "utf8"), modules)));
	const numbered = readFileSync(names, "utf8").matchAll(/^(\d+) (\w+)$/gm);
	const identifiers = new Map(Array.from(numbered, ([, id, name]) => [name, Number(id)]));
	const bytes = sizes
		.trim()
		.split("\n")
		.reduce((sum, line) => sum + Number(line.split(" ")[1]), 0);
	return { tables: [code, lines], bytes, identifiers };
}
