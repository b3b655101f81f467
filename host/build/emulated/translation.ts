/** Compiles the C that host/build/translator and host/build/natives make, and what it needs. */
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { BUILD, QEMU, ROOT } from "../../paths";
import { IDENTIFIERS_HEADER, type Natives } from "../natives/natives";
import { ownSources, type Report } from "../toolchain/engine";
import { type EngineMemory, FOUND_ROWS } from "../toolchain/memory";
import { compileObjects } from "../toolchain/objects";
import type { Program } from "../translator/listing";

const RUNTIME = join(QEMU, "translated");
const NATIVES = join(ROOT, "platform/moddable/translated");
/** JavaScript rounds after each operation, so a product and a sum must not become one instruction. */
const EXACT = ["-ffp-contract=off"];
/** To schedule instructions early needs more registers, and a short function then spends its time saving them. */
const UNSCHEDULED = ["-fno-schedule-insns"];
/** Lets addr2line name the lines of TypeScript. */
const LINES = "-g1";

export interface TranslationBuild {
	readonly compiler: string;
	readonly flags: readonly string[];
	/** More options for the translator's output. */
	readonly codeFlags: readonly string[];
	readonly memory: EngineMemory;
	/** Texts of the translator's C files. */
	readonly units: readonly string[];
	/** Decides the random exits, if the code has them. */
	readonly exitSeed: number | undefined;
	readonly report: Report;
}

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

export function translationObjects(build: TranslationBuild): Promise<string[]> {
	const { codeFlags, compiler, exitSeed, memory, report, units } = build;
	const flags = [...build.flags, ...EXACT, `-I${RUNTIME}`, `-DBALSA_FOUND_ROWS=${memory.foundRows ?? FOUND_ROWS}`];
	const runtime = ["calls", "frames", "objects", "values"].map((name) => join(RUNTIME, `${name}.c`));
	const sources = [
		...ownSources(units.map(fileOf), [...flags, ...codeFlags, LINES]),
		...ownSources(runtime, [...flags, ...UNSCHEDULED]),
		...(exitSeed === undefined
			? []
			: ownSources([join(RUNTIME, "random-exits.c")], [...flags, `-DBALSA_EXIT_SEED=${exitSeed}u`])),
	];
	return compileObjects({ title: "the translated functions", compiler, report, sources });
}

/**
 * Compiles the natives of an ESP32 for our engine, which lets tests and benchmarks run them without the SDK.
 * @param program the bytecode of the bundle that has them
 */
export function nativesObjects(
	{ compiler, flags, report }: Omit<TranslationBuild, "units">,
	{ c }: Natives,
	{ identifiers }: Program,
): Promise<string[]> {
	const code = c.replace(/\bxsID_(\w+)/g, (_, name) => String(identifiers.get(name))).replace(IDENTIFIERS_HEADER, "");
	const paths = [fileOf(code), ...["run", "calls", "numbers", "objects"].map((name) => join(NATIVES, `${name}.c`))];
	const sources = ownSources(paths, [...flags, ...EXACT, `-I${NATIVES}`]).map((source) => ({
		...source,
		includes: [...source.includes, NATIVES],
	}));
	return compileObjects({ title: "the natives", compiler, report, sources });
}
