/** Compiles the compact code that host/build/natives makes, and the C that runs it, for our own build of the engine. */
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { BUILD, ROOT } from "../../paths.ts";
import { type CompactCode, IDENTIFIERS_HEADER } from "../natives/natives.ts";
import type { Bytecode } from "../toolchain/bytecode.ts";
import { ownSources } from "../toolchain/engine.ts";
import { type Compilation, compileObjects } from "../toolchain/objects.ts";

const RUNTIME = join(ROOT, "platform/moddable/translated");
/** JavaScript rounds after each operation, so a product and a sum must not become one instruction. */
const EXACT = "-ffp-contract=off";

/** @returns the path of a file with this text. The path depends on nothing else, so its object is compiled only once. */
function fileOf(text: string): string {
	const folder = join(BUILD, "translated");
	const path = join(folder, `${createHash("sha256").update(text).digest("hex").slice(0, 20)}.c`);
	if (existsSync(path)) return path;
	mkdirSync(folder, { recursive: true });
	writeFileSync(`${path}.${process.pid}.tmp`, text);
	renameSync(`${path}.${process.pid}.tmp`, path);
	return path;
}

function sourcesOf({ c }: CompactCode, { identifiers }: Bytecode): string[] {
	const code = c.replace(/\bxsID_(\w+)/g, (_, name) => String(identifiers.get(name))).replace(IDENTIFIERS_HEADER, "");
	return [fileOf(code), ...readdirSync(RUNTIME).flatMap((name) => (name.endsWith(".c") ? join(RUNTIME, name) : []))];
}

/** @param natives undefined for the plain image @param bytecode of the bundle that has them */
export function compactCodeObjects(
	natives: CompactCode | undefined,
	bytecode: Bytecode,
	flags: readonly string[],
	tools: Pick<Compilation, "compiler" | "report">,
): Promise<string[]> {
	const count = fileOf(`const unsigned imageTranslatedCount = ${natives?.translated.length ?? 0};\n`);
	const paths = [count, ...(natives === undefined ? [] : sourcesOf(natives, bytecode))];
	const sources = ownSources(paths, [...flags, EXACT, `-I${RUNTIME}`]).map((source) => ({
		...source,
		includes: [...source.includes, RUNTIME],
	}));
	return compileObjects({ title: "the compact code", sources, ...tools });
}
