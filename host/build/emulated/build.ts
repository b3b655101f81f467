/**
 * Builds a TypeScript program for the emulated board (one ELF file) or for this machine; both run in XS. The program
 * starts with the entry's default export. For the board, the top level of all modules runs while the image is built, as
 * with Moddable's preload.
 */
import { copyFileSync, mkdirSync, readFileSync, renameSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Plugin } from "esbuild";
import { QEMU } from "../../paths.ts";
import { must } from "../../system/process.ts";
import { type CompactCode, translateToNatives } from "../natives/natives.ts";
import { type Bundle, bundle, NATIVE_MODULES, type NativeModule } from "../toolchain/bundle.ts";
import { type Bytecode, compileBytecode, inFolder } from "../toolchain/bytecode.ts";
import {
	boardFlags,
	boardObjects,
	HOST_COMPILER,
	hostFlags,
	hostObjects,
	imageObjects,
	OUTPUTS,
	type Report,
	SANITIZERS,
} from "../toolchain/engine.ts";
import { kept } from "../toolchain/kept.ts";
import { BOARD_MEMORY, checkMemory, type EngineMemory, WIDE_MEMORY } from "../toolchain/memory.ts";
import { CORTEX_M, type Processor } from "../toolchain/processors.ts";
import { compactCodeObjects } from "./compact-code.ts";
import { boardParameters } from "./emulator.ts";

const PRELOAD_TIMEOUT_MS = 60_000;

/** As on a chip, a user's own code stays with the interpreter, so that a stack trace has its functions and lines. */
const isBalsa = (title: string): boolean => /^(core|application|firmware|platform|scripts|sim)\//.test(title);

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
	/** Board only; CORTEX_M by default. */
	processor?: Processor | undefined;
	/** The image is that of a plain `mcconfig`: it has no compact code, and its bundle is not transformed. */
	isInterpreted?: boolean | undefined;
	/** Says by its title, "FILE NAME", whether a function becomes compact code. By default, those of Balsa do. */
	chooses?: ((title: string) => boolean) | undefined;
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
	/** Its compact code; undefined for the plain image. */
	natives: CompactCode | undefined;
}

interface Image {
	bytecode: Bytecode;
	/** C files of the native modules that the program uses. */
	sources: string[];
	natives: CompactCode | undefined;
}

/** @returns the JavaScript that remains, with the installation of the natives */
function translate(bundled: Bundle, preload: boolean, chooses = isBalsa): { code: string; natives: CompactCode } {
	const { c, declarations, install, refused, remainder, translated } = translateToNatives(bundled, chooses, preload);
	return { code: `${remainder}\n${declarations}\n${install}\n`, natives: { c, refused, translated } };
}

/** Bundles, translates, compiles to bytecode and writes the tables into the folder. */
async function makeImage(options: BuildOptions, preload: boolean, folder: string, report: Report): Promise<Image> {
	const { chooses, isInterpreted = false } = options;
	const known = [...NATIVE_MODULES, ...(options.modules ?? [])];
	const bundled = await bundle(options.entry, preload, known, options.plugins, isInterpreted);
	const modules = known.filter(({ name }) => bundled.natives.includes(name));
	const make = () => translate(bundled, preload, chooses);
	// A function has no hash.
	const translation = () => (chooses ? make() : kept(["board", bundled.hash], make));
	const { code, natives } = isInterpreted ? { code: bundled.code, natives: undefined } : await translation();
	const bytecode = await compileBytecode({ ...bundled, code }, modules, folder, report);
	return { bytecode, sources: modules.flatMap(({ sources }) => sources), natives };
}

async function link({ link: options, tools }: Processor, objects: readonly string[], elf: string): Promise<string> {
	const common = ["-nostartfiles", "-Wl,--gc-sections", "-Wl,--no-warn-rwx-segments"];
	await must(`${tools}gcc`, [...options, ...common, ...objects, "-lm", "-o", elf]);
	return elf;
}

/** Runs the image once in the emulator, which writes the read-only heap. @returns the image with that heap */
async function linkPreloaded(processor: Processor, first: string, objects: string[], report: Report): Promise<string> {
	const { emulator, flags, tools } = processor;
	const folder = dirname(first);
	const limits = { cwd: folder, timeoutMs: PRELOAD_TIMEOUT_MS };
	const printed = await must(emulator, boardParameters({ elf: first, processor }), limits);
	for (const line of printed.split("\n")) if (line.startsWith("preload:")) report(line);
	const object = join(folder, "preload.o");
	await must(`${tools}gcc`, [...flags, "-c", join(QEMU, "board/preload.S"), `-Wa,-I${folder}`, "-o", object]);
	const second = await link(processor, [...objects, object], join(folder, "second.elf"));
	await checkSameCode(processor, first, second);
	return second;
}

/** The read-only heap holds addresses of code and constants, so these must not have moved. */
async function checkSameCode({ tools }: Processor, first: string, second: string): Promise<void> {
	const content: Buffer[] = [];
	for (const elf of [first, second]) {
		const binary = `${elf}.bin`;
		await must(`${tools}objcopy`, ["-O", "binary", "-j", ".text", "-j", ".rodata", "-j", ".data", elf, binary]);
		content.push(readFileSync(binary));
	}
	if (!content[0].equals(content[1])) throw new Error("the code moved when the read-only heap was linked in");
}

async function sizesOf({ tools }: Processor, elf: string): Promise<Map<string, number>> {
	const sizes = new Map<string, number>();
	for (const line of (await must(`${tools}size`, ["-A", elf])).split("\n")) {
		const match = /^(\.\S+)\s+(\d+)/.exec(line);
		if (match !== null) sizes.set(match[1], Number(match[2]));
	}
	return sizes;
}

/** Compiles the C that an image needs, and preloads its modules. @returns the path of an ELF file in the folder */
export async function linkBoard(image: Image, options: Partial<BuildOptions>, folder: string): Promise<string> {
	const { memory = BOARD_MEMORY, preload = true, processor = CORTEX_M, report = () => {} } = options;
	const { bytecode, natives, sources } = image;
	const [compiler, flags] = [`${processor.tools}gcc`, boardFlags(processor)];
	const pools = memory.isExternal === true ? ["-DBALSA_POOLS_EXTERNAL=1"] : [];
	const objects = [
		...(await boardObjects(processor, preload, sources, report)),
		...(await imageObjects(compiler, [...flags, ...pools], bytecode.tables, memory)),
		...(await compactCodeObjects(natives, bytecode, flags, { compiler, report })),
	];
	const first = await link(processor, objects, join(folder, "first.elf"));
	return preload ? linkPreloaded(processor, first, objects, report) : first;
}

/** @returns the ELF file for the processor's emulator, in build/firmware */
export function buildBoard(options: BuildOptions): Promise<BuildResult> {
	const { name, memory = BOARD_MEMORY, preload = true, processor = CORTEX_M, report = () => {} } = options;
	if (memory !== WIDE_MEMORY && memory.isExternal !== true) checkMemory(memory);
	return inFolder(async (folder) => {
		const image = await makeImage(options, preload, folder, report);
		const { bytecode, natives } = image;
		const elf = await linkBoard(image, options, folder);
		const sizes = await sizesOf(processor, elf);
		const size = (...sections: string[]) => sections.reduce((sum, section) => sum + (sizes.get(section) ?? 0), 0);
		const path = join(options.folder ?? OUTPUTS.board, `${name}.elf`);
		mkdirSync(dirname(path), { recursive: true });
		// The folder may be on another disk, and no board must boot half a file.
		copyFileSync(elf, `${path}.${process.pid}.tmp`);
		renameSync(`${path}.${process.pid}.tmp`, path);
		return {
			path,
			bytecodeBytes: bytecode.bytes,
			natives,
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
		const { bytecode, natives, sources } = await makeImage(options, false, folder, report);
		const flags = sanitize ? SANITIZERS : [];
		const objects = [
			...(await hostObjects(sanitize, sources, report)),
			...(await imageObjects(HOST_COMPILER, hostFlags(), bytecode.tables, memory)),
			...(await compactCodeObjects(natives, bytecode, [...hostFlags(), ...flags], { compiler: HOST_COMPILER, report })),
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
		return { path, bytecodeBytes: bytecode.bytes, natives, flashBytes: 0, preloadBytes: 0, ramBytes: 0 };
	});
}
