/** Compiles the C that scripts/build/translator makes, and the files of platform/qemu/translated that it needs. */
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { ownSources, type Report } from "./engine";
import { type EngineMemory, FOUND_ROWS } from "./memory";
import { compileObjects } from "./objects";
import { BUILD, QEMU } from "./paths";

const FOLDER = join(QEMU, "translated");
const RUNTIME = ["calls", "frames", "objects", "values"];
/** JavaScript rounds after each operation, so a product and a sum must not become one instruction. */
const EXACT = ["-ffp-contract=off"];
/** To schedule instructions early needs more registers, and a short function then spends its time saving them. */
const UNSCHEDULED = ["-fno-schedule-insns"];
/** The translator defines constants and labels before it knows whether they are used. */
const GENERATED = ["-Wno-unused", "-Wno-maybe-uninitialized", "-Wno-tautological-compare", "-Wno-address", "-g1"];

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
	const flags = [...build.flags, ...EXACT, `-I${FOLDER}`, `-DBALSA_FOUND_ROWS=${memory.foundRows ?? FOUND_ROWS}`];
	const own = (name: string) => join(FOLDER, `${name}.c`);
	const sources = [
		...ownSources(units.map(fileOf), [...flags, ...codeFlags, ...GENERATED]),
		...ownSources(RUNTIME.map(own), [...flags, ...UNSCHEDULED]),
		...(exitSeed === undefined ? [] : ownSources([own("random-exits")], [...flags, `-DBALSA_EXIT_SEED=${exitSeed}u`])),
	];
	return compileObjects({ title: "the translated functions", compiler, report, sources });
}
