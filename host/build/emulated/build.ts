/**
 * Builds a TypeScript program for the emulated board (one ELF file) or for this machine; both run in XS. The program
 * starts with the entry's default export. For the board, the top level of all modules runs while the image is built, as
 * with Moddable's preload.
 */
import { copyFileSync, mkdirSync, readFileSync, renameSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Plugin } from "esbuild";
import { QEMU } from "../../paths";
import { must } from "../../system/process";
import { type Natives, translateToNatives } from "../natives/natives";
import { bundle, NATIVE_MODULES, type NativeModule } from "../toolchain/bundle";
import { type Bytecode, bytecodeCompiler, compileBytecode, inFolder } from "../toolchain/bytecode";
import {
	BOARD_COMPILER,
	BOARD_LINK,
	boardFlags,
	boardObjects,
	HOST_COMPILER,
	hostFlags,
	hostObjects,
	type Interpreter,
	imageObjects,
	OUTPUTS,
	type Report,
	SANITIZERS,
} from "../toolchain/engine";
import { BOARD_MEMORY, checkMemory, type EngineMemory, WIDE_MEMORY } from "../toolchain/memory";
import { checkHotFunctions, hotFunctions } from "../translator/hot-functions";
import type { Program } from "../translator/listing";
import { translateProgram } from "../translator/program";
import type { TranslatedProgram } from "../translator/units";
import { boardParameters } from "./emulator";
import { nativesObjects, type TranslationBuild, translationObjects } from "./translation";

const PRELOAD_TIMEOUT_MS = 60_000;

/** "hot" is the list in host/build/translator/hot-functions.txt. A function chooses by the title, "FILE NAME". */
export type Choice = "none" | "hot" | "all" | ((title: string) => boolean);

export interface BuildOptions {
	/** Path of the TypeScript file whose default export is called. */
	entry: string;
	/** The result's file name, without a suffix. */
	name: string;
	/** Board only: the result's folder, in place of build/firmware. */
	folder?: string;
	memory?: EngineMemory;
	/** Modules and built-ins are in flash (the default on a board); false loads the modules at the start. */
	preload?: boolean;
	/** Board only. With "plain-run" or "sdk-run", the build does not transform the bundle and its bytecode either. */
	interpreter?: Interpreter;
	/** The functions that are translated to C; by default none. */
	translates?: Choice;
	/** They become natives, as for an ESP32, and use none of our changes to the engine. */
	asNatives?: boolean;
	/** For tests: C of translated functions exits to the interpreter at random, as this seed decides. */
	exitSeed?: number | undefined;
	/** Host only: compiles our own C with the address and undefined-behaviour sanitizers. */
	sanitize?: boolean;
	/** For the code of another platform: its native modules, and plugins that replace its other modules. */
	modules?: readonly NativeModule[];
	plugins?: readonly Plugin[];
	/** Host only: more objects and options for the linker. */
	link?: readonly string[];
	/** Gets progress, line by line. */
	report?: Report;
}

export interface BuildResult {
	/** The ELF file. */
	path: string;
	/** Bytes of the modules' bytecode. */
	bytecodeBytes: number;
	/** Bytes of code and constants without the read-only heap, and bytes of that heap. */
	flashBytes: number;
	preloadBytes: number;
	/** Bytes of RAM in use before the start, including stacks and pools. */
	ramBytes: number;
	program: Program;
	translation: Pick<TranslatedProgram, "translated" | "refused">;
}

interface Image {
	bytecode: Bytecode;
	/** C files of the native modules that the program uses. */
	natives: string[];
	/** The functions that the engine runs as C, and those that have become natives. */
	translation: TranslatedProgram;
	asNatives: Natives | undefined;
}

/** Bundles, compiles to bytecode and writes the tables into the folder. */
async function makeImage(options: BuildOptions, preload: boolean, folder: string, report: Report): Promise<Image> {
	const { exitSeed, interpreter, translates = "none" } = options;
	const isPlain = interpreter === "plain-run" || interpreter === "sdk-run";
	const compiler = await bytecodeCompiler(!isPlain, report);
	const known = [...NATIVE_MODULES, ...(options.modules ?? [])];
	const bundled = await bundle(options.entry, preload, known, options.plugins, isPlain && !options.asNatives);
	const modules = known.filter(({ name }) => bundled.natives.includes(name));
	const hot = translates === "hot" ? hotFunctions() : new Set<string>();
	const chooses =
		typeof translates === "function" ? translates : (title: string) => translates === "all" || hot.has(title);
	const how = { chooses, isProfiled: interpreter === "profiled-run", exitsAtRandom: exitSeed !== undefined };
	const asNatives = options.asNatives ? translateToNatives(bundled, chooses, preload) : undefined;
	const bytecode = await compileBytecode(
		compiler,
		{
			...bundled,
			code: asNatives ? `${bundled.code}\n${asNatives.declarations}\n${asNatives.install}\n` : bundled.code,
		},
		modules,
		folder,
	);
	const translation = translateProgram(bytecode.program, asNatives ? { chooses: () => false } : how);
	checkHotFunctions(hot, translation);
	return { bytecode, natives: modules.flatMap(({ sources }) => sources), translation, asNatives };
}

/** @returns the objects of the image's translated functions, and of their runtime */
async function translatedObjects(image: Image, build: Omit<TranslationBuild, "units">): Promise<string[]> {
	const { asNatives, bytecode, translation } = image;
	const objects = await translationObjects({ ...build, units: translation.units });
	if (asNatives !== undefined) objects.push(...(await nativesObjects(build, asNatives, bytecode.program)));
	return objects;
}

function resultOf({ asNatives, bytecode, translation }: Image) {
	return { bytecodeBytes: bytecode.bytes, program: bytecode.program, translation: asNatives ?? translation };
}

/** Runs the image once in the emulator, which writes the read-only heap, and links that heap in. */
async function linkPreloaded(objects: readonly string[], folder: string): Promise<{ elf: string; report: string }> {
	const first = join(folder, "first.elf");
	await must(BOARD_COMPILER, [...BOARD_LINK, ...objects, "-lm", "-o", first]);
	const printed = await must("qemu-system-arm", boardParameters({ elf: first }), {
		cwd: folder,
		timeoutMs: PRELOAD_TIMEOUT_MS,
	});
	const object = join(folder, "preload.o");
	await must(BOARD_COMPILER, ["-c", join(QEMU, "board/preload.S"), `-Wa,-I${folder}`, "-mcpu=cortex-m7", "-o", object]);
	const elf = join(folder, "second.elf");
	await must(BOARD_COMPILER, [...BOARD_LINK, ...objects, object, "-lm", "-o", elf]);
	await checkSameCode(first, elf, folder);
	return { elf, report: printed };
}

/** The read-only heap holds addresses of code and constants, so these must not have moved. */
async function checkSameCode(first: string, second: string, folder: string): Promise<void> {
	const content: Buffer[] = [];
	for (const elf of [first, second]) {
		const binary = join(folder, "sections.bin");
		await must("arm-none-eabi-objcopy", ["-O", "binary", "-j", ".text", "-j", ".rodata", "-j", ".data", elf, binary]);
		content.push(readFileSync(binary));
	}
	if (!content[0].equals(content[1])) throw new Error("the code moved when the read-only heap was linked in");
}

async function sizesOf(elf: string): Promise<Map<string, number>> {
	const sizes = new Map<string, number>();
	for (const line of (await must("arm-none-eabi-size", ["-A", elf])).split("\n")) {
		const match = /^(\.\S+)\s+(\d+)/.exec(line);
		if (match !== null) sizes.set(match[1], Number(match[2]));
	}
	return sizes;
}

/** @returns the ELF file for QEMU's mps2-an500, in build/firmware */
export function buildBoard(options: BuildOptions): Promise<BuildResult> {
	const { name, memory = BOARD_MEMORY, preload = true, interpreter = "interpreter", report = () => {} } = options;
	if (memory !== WIDE_MEMORY && memory.isExternal !== true) checkMemory(memory);
	const flags = boardFlags();
	if (memory.isExternal === true) flags.push("-DBALSA_POOLS_EXTERNAL=1");
	return inFolder(async (folder) => {
		const image = await makeImage(options, preload, folder, report);
		const tools = { compiler: BOARD_COMPILER, flags: boardFlags(interpreter), codeFlags: ["-Os"] };
		const objects = [
			...(await boardObjects({ preload, interpreter, memory }, image.natives, report)),
			...(await imageObjects(BOARD_COMPILER, flags, image.bytecode.tables, memory)),
			...(await translatedObjects(image, { ...tools, memory, exitSeed: options.exitSeed, report })),
		];
		let elf = join(folder, "plain.elf");
		if (preload) {
			const linked = await linkPreloaded(objects, folder);
			elf = linked.elf;
			for (const line of linked.report.split("\n")) if (line.startsWith("preload:")) report(line);
		} else await must(BOARD_COMPILER, [...BOARD_LINK, ...objects, "-lm", "-o", elf]);
		const sizes = await sizesOf(elf);
		const size = (...sections: string[]) => sections.reduce((sum, section) => sum + (sizes.get(section) ?? 0), 0);
		const path = join(options.folder ?? OUTPUTS.board, `${name}.elf`);
		mkdirSync(dirname(path), { recursive: true });
		// The folder may be on another disk, and no board must boot half a file.
		copyFileSync(elf, `${path}.${process.pid}.tmp`);
		renameSync(`${path}.${process.pid}.tmp`, path);
		return {
			path,
			...resultOf(image),
			flashBytes: size(".text", ".rodata", ".ARM.exidx", ".data"),
			preloadBytes: size(".preload"),
			ramBytes: size(".data", ".bss", ".heap", ".stack"),
		};
	});
}

/** @returns the path of a program for this machine that runs the same bytecode, in build/xs-host */
export function buildHost(options: BuildOptions): Promise<BuildResult> {
	const { link = [], name, memory = WIDE_MEMORY, sanitize = false, report = () => {} } = options;
	return inFolder(async (folder) => {
		const image = await makeImage(options, false, folder, report);
		const flags = sanitize ? SANITIZERS : [];
		// Whole programs are translated for the host, and time counts less there than the time to compile them.
		const codeFlags = [sanitize ? "-O0" : "-O1"];
		const tools = { compiler: HOST_COMPILER, flags: [...hostFlags(), ...flags], codeFlags };
		const objects = [
			...(await hostObjects({ sanitize, memory }, image.natives, report)),
			...(await imageObjects(HOST_COMPILER, hostFlags(), image.bytecode.tables, memory)),
			...(await translatedObjects(image, { ...tools, memory, exitSeed: options.exitSeed, report })),
		];
		const program = join(folder, name);
		await must(HOST_COMPILER, [
			...flags,
			...objects,
			...link,
			process.platform === "darwin" ? "-Wl,-dead_strip" : "-Wl,--gc-sections",
			"-o",
			program,
			"-lm",
			"-lpthread",
			"-ldl",
		]);
		mkdirSync(OUTPUTS.host, { recursive: true });
		const path = join(OUTPUTS.host, name);
		renameSync(program, path);
		return { path, ...resultOf(image), flashBytes: 0, preloadBytes: 0, ramBytes: 0 };
	});
}
