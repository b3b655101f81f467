/** Builds the firmware of the emulated board: `npm run build`. */
import { relative } from "node:path";
import { isProgram, npmCommand } from "../cli/npm-command";
import { buildBoard } from "./firmware/build";
import { BOARD_MEMORY, KEYED_MEMORY, TREE_MEMORY } from "./firmware/memory";
import { ROOT } from "./firmware/paths";

/**
 * @param hasKey the cluster has a secret key
 * @returns the path of the ELF file, which is built only if something has changed
 */
export async function buildFirmware(
	report: (line: string) => void = console.log,
	hasKey = false,
	name = hasKey ? "balsa-keyed" : "balsa",
): Promise<string> {
	const memory = hasKey ? KEYED_MEMORY : BOARD_MEMORY;
	const built = await buildBoard({ entry: "firmware/qemu.ts", name, memory, report });
	const { bytecodeBytes, flashBytes, path, preloadBytes, ramBytes } = built;
	report(
		`${relative(ROOT, path)}: flash ${flashBytes} bytes, of which bytecode ${bytecodeBytes}; read-only heap ${preloadBytes}; RAM ${ramBytes}`,
	);
	return path;
}

/** @returns the path of the ELF file for profile F, whose keys are on flash */
export async function buildTreeFirmware(report: (line: string) => void): Promise<string> {
	return (await buildBoard({ entry: "firmware/qemu-lsm.ts", name: "balsa-lsm", memory: TREE_MEMORY, report })).path;
}

/**
 * For commands that build the firmware first: prints progress on stderr, and nothing if there is nothing to compile.
 */
export function buildProgress(line: string): void {
	if (line.startsWith("compiled")) console.error(`firmware: ${line}`);
}

if (isProgram(import.meta.filename)) {
	const { update } = npmCommand("build", "Builds the firmware of the emulated board.")
		.option("--update", "build a file for `balsa update`, and leave the one that running boards restart from")
		.parse()
		.opts();
	await (update ? buildFirmware(console.log, true, "update") : buildFirmware());
}
