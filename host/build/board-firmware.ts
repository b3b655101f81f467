/** Builds the firmware of the emulated board: `npm run build`. */
import { readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { ROOT } from "../paths.ts";
import { npmCommand } from "../terminal/npm-command.ts";
import { type BoardProfile, boardProfileOption, INTERPRETER_HELP, type LocalProfile } from "./board-options.ts";
import { onDevice } from "./emulated/device.ts";
import { keptImage } from "./emulated/kept-image.ts";
import { readManifest } from "./moddable/manifest.ts";
import { OUTPUTS } from "./toolchain/engine.ts";
import { type EngineMemory, storeMemory } from "./toolchain/memory.ts";

export interface FirmwareOptions {
	/** The cluster has a secret key. That only gives the file another name. */
	readonly hasKey?: boolean;
	/** The image has no compact code, like that of a plain `mcconfig`. */
	readonly isInterpreted?: boolean | undefined;
	/** M by default. */
	readonly profile?: LocalProfile | undefined;
	/** Of the ELF file, without its suffix. */
	readonly name?: string;
	/** The first module, for a check that watches the firmware from inside. */
	readonly entry?: string;
}

/** By profile: the first module, and the name of the ELF file. */
export const STORE_FIRMWARE = {
	A: { entry: "firmware/qemu-a.ts", name: "balsa-a" },
	F: { entry: "firmware/qemu-lsm.ts", name: "balsa-lsm" },
	M: { entry: "firmware/qemu.ts", name: "balsa" },
};

/** A chip has no firmware of profile A without a program, so that one gets the pools of profile M. */
export function storeMemoryOf(profile: LocalProfile): EngineMemory {
	return storeMemory(
		readManifest(join(ROOT, profile === "F" ? "firmware/manifests/manifest-profile-f.json" : "manifest.json")).creation,
	);
}

/** @returns the path of the ELF file, which is built only if something has changed */
export async function buildFirmware(report: (line: string) => void, options: FirmwareOptions): Promise<string> {
	const { hasKey = false, isInterpreted = false, profile = "M" } = options;
	const usual = STORE_FIRMWARE[profile];
	const { entry = usual.entry, name = hasKey && profile === "M" ? "balsa-keyed" : usual.name } = options;
	const build = { entry, name, memory: storeMemoryOf(profile), isInterpreted };
	const path = join(OUTPUTS.board, `${build.name}.elf`);
	const line = await keptImage(path, { ...build, source: readFileSync(join(ROOT, entry), "utf8") }, async () => {
		// Loading the compilers takes half a second, which a kept image saves.
		const { buildBoard } = await import("./emulated/build.ts");
		const { bytecodeBytes, flashBytes, preloadBytes, ramBytes, natives } = await buildBoard({
			...build,
			...onDevice(),
			report,
		});
		return `flash ${flashBytes} bytes, of which bytecode ${bytecodeBytes}; read-only heap ${preloadBytes}; RAM ${ramBytes}; ${natives?.translated.length ?? 0} functions as compact code`;
	});
	report(`${relative(ROOT, path)}: ${line}`);
	return path;
}

/**
 * For commands that build the firmware first: prints progress on stderr, and nothing if there is nothing to compile.
 */
export function buildProgress(line: string): void {
	if (line.startsWith("compiled")) console.error(`firmware: ${line}`);
}

if (import.meta.main) {
	const { interpreter, profile, update } = npmCommand("build", "Builds the firmware of the emulated board.")
		.option("--update", "build a file for `balsa update`, and leave the one that running boards restart from")
		.option("--interpreter", INTERPRETER_HELP)
		.addOption(boardProfileOption("M by default"))
		.parse()
		.opts<{ interpreter?: boolean; profile?: BoardProfile; update?: boolean }>();
	// The bundle of `balsa start` has this module, and cannot await at its top level.
	void buildFirmware(console.log, {
		isInterpreted: interpreter,
		profile,
		...(update ? { hasKey: true, name: "update" } : {}),
	});
}
