/** Compiles the C that host/build/translator makes, and the runtime that it needs. */
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { BUILD, NATIVE, QEMU, ROOT } from "../../paths";
import { must } from "../../system/process";
import { IDENTIFIERS_HEADER } from "../natives/natives";
import { ownSources, type Report } from "../toolchain/engine";
import { type EngineMemory, FOUND_ROWS } from "../toolchain/memory";
import { compileObjects, linkTool } from "../toolchain/objects";
import type { Program } from "../translator/listing";

/** What both runtimes have. */
const SHARED = join(NATIVE, "translated");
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

/** @param folder of the runtime @param own its C files, without a suffix */
function compile(build: TranslationBuild, folder: string, own: readonly string[]): Promise<string[]> {
	const { codeFlags, compiler, exitSeed, memory, report, units } = build;
	const flags = [...build.flags, ...EXACT, `-I${folder}`, `-DBALSA_FOUND_ROWS=${memory.foundRows ?? FOUND_ROWS}`];
	const runtime = [...own.map((name) => join(folder, `${name}.c`)), join(SHARED, "values.c")];
	const sources = [
		...ownSources(units.map(fileOf), [...flags, ...codeFlags, LINES]),
		...ownSources(runtime, [...flags, ...UNSCHEDULED]),
		...(exitSeed === undefined
			? []
			: ownSources([join(SHARED, "random-exits.c")], [...flags, `-DBALSA_EXIT_SEED=${exitSeed}u`])),
	].map((source) => ({ ...source, includes: [...source.includes, folder] }));
	return compileObjects({ title: "the translated functions", compiler, report, sources });
}

export const translationObjects = (build: TranslationBuild): Promise<string[]> =>
	compile(build, join(QEMU, "translated"), ["calls", "frames", "objects"]);

/**
 * Compiles the natives of an ESP32 for our engine, which lets tests and benchmarks run them without the SDK.
 * @param program the bytecode of the bundle that has them
 */
export async function nativesObject(build: TranslationBuild, { identifiers }: Program): Promise<string> {
	const units = build.units.map((unit) =>
		unit.replace(/\bxsID_(\w+)/g, (_, name) => String(identifiers.get(name))).replace(IDENTIFIERS_HEADER, ""),
	);
	const objects = await compile({ ...build, units }, join(ROOT, "platform/moddable/translated"), [
		"calls",
		"numbers",
		"objects",
	]);
	// Both runtimes have functions of the same names, so only the natives stay visible.
	const joined = await linkTool("natives", build.compiler, objects, ["-r", "-nostdlib"]);
	const path = `${joined}.o`;
	await must(build.compiler.replace("gcc", "objcopy"), [
		"--wildcard",
		"--keep-global-symbol=xs_*",
		joined,
		`${path}.${process.pid}.tmp`,
	]);
	renameSync(`${path}.${process.pid}.tmp`, path);
	return path;
}
