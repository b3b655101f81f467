/** Builds the firmware of the emulated board: `npm run build`. */
import { relative } from "node:path";
import { isProgram, npmCommand } from "../cli/npm-command";
import { buildBoard } from "./firmware/build";
import { BOARD_MEMORY, KEYED_MEMORY, TREE_MEMORY } from "./firmware/memory";
import { ROOT } from "./firmware/paths";

export const INTERPRETER_HELP = "interpret all bytecode, and translate no function to C";

export interface FirmwareOptions {
	/** The cluster has a secret key. */
	readonly hasKey?: boolean;
	/** No function is translated to C. */
	readonly isInterpreted?: boolean | undefined;
	/** Of the ELF file, without its suffix. */
	readonly name?: string;
}

/** @returns the path of the ELF file, which is built only if something has changed */
export async function buildFirmware(report: (line: string) => void, options: FirmwareOptions): Promise<string> {
	const { hasKey = false, isInterpreted = false, name = hasKey ? "balsa-keyed" : "balsa" } = options;
	const memory = hasKey ? KEYED_MEMORY : BOARD_MEMORY;
	const translates = isInterpreted ? "none" : "hot";
	const built = await buildBoard({ entry: "firmware/qemu.ts", name, memory, translates, report });
	const { bytecodeBytes, flashBytes, path, preloadBytes, program, ramBytes, translation } = built;
	report(
		`${relative(ROOT, path)}: flash ${flashBytes} bytes, of which bytecode ${bytecodeBytes}; read-only heap ${preloadBytes}; RAM ${ramBytes}; ${translation.translated.length} of ${program.functions.length} functions translated to C`,
	);
	return path;
}

/** @returns the path of the ELF file for profile F, whose keys are on flash */
export async function buildTreeFirmware(report: (line: string) => void): Promise<string> {
	const entry = "firmware/qemu-lsm.ts";
	return (await buildBoard({ entry, name: "balsa-lsm", memory: TREE_MEMORY, translates: "hot", report })).path;
}

/**
 * For commands that build the firmware first: prints progress on stderr, and nothing if there is nothing to compile.
 */
export function buildProgress(line: string): void {
	if (line.startsWith("compiled")) console.error(`firmware: ${line}`);
}

if (isProgram(import.meta.filename)) {
	const { interpreter, update } = npmCommand("build", "Builds the firmware of the emulated board.")
		.option("--update", "build a file for `balsa update`, and leave the one that running boards restart from")
		.option("--interpreter", INTERPRETER_HELP)
		.parse()
		.opts<{ interpreter?: boolean; update?: boolean }>();
	await buildFirmware(console.log, { isInterpreted: interpreter, ...(update ? { hasKey: true, name: "update" } : {}) });
}
