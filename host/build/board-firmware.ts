/** Builds the firmware of the emulated board: `npm run build`. */
import { join, relative } from "node:path";
import { ROOT } from "../paths";
import { isProgram, npmCommand } from "../terminal/npm-command";
import { boardProfileOption, INTERPRETER_HELP, type LocalProfile } from "./board-options";
import { buildBoard } from "./emulated/build";
import { keptImage } from "./emulated/kept-image";
import { OUTPUTS } from "./toolchain/engine";
import { BOARD_MEMORY, KEYED_MEMORY, TREE_MEMORY } from "./toolchain/memory";

/** The profiles that an emulated board has the memory for. */
export type BoardProfile = "M" | "F";

export interface FirmwareOptions {
	/** The cluster has a secret key. */
	readonly hasKey?: boolean;
	/** The image has no compact code, like that of a plain `mcconfig`. */
	readonly isInterpreted?: boolean | undefined;
	/** M by default. */
	readonly profile?: LocalProfile | undefined;
	/** Of the ELF file, without its suffix. */
	readonly name?: string;
}

/** @returns the path of the ELF file, which is built only if something has changed */
export async function buildFirmware(report: (line: string) => void, options: FirmwareOptions): Promise<string> {
	const { hasKey = false, isInterpreted = false, profile = "M" } = options;
	const usual = {
		A: { entry: "firmware/qemu-a.ts", name: "balsa-a", memory: KEYED_MEMORY },
		F: { entry: "firmware/qemu-lsm.ts", name: "balsa-lsm", memory: TREE_MEMORY },
		M: {
			entry: "firmware/qemu.ts",
			name: hasKey ? "balsa-keyed" : "balsa",
			memory: hasKey ? KEYED_MEMORY : BOARD_MEMORY,
		},
	}[profile];
	const build = { ...usual, name: options.name ?? usual.name, isInterpreted };
	const path = join(OUTPUTS.board, `${build.name}.elf`);
	const line = await keptImage(path, build, async () => {
		const { bytecodeBytes, flashBytes, preloadBytes, ramBytes, natives } = await buildBoard({
			...build,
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

if (isProgram(import.meta.filename)) {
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
