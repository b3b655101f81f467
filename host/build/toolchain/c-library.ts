/** Chooses the C library of the emulated board. Balsa's figures are measured with newlib, which Debian after 13 lacks. */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { QEMU } from "../../paths.ts";

interface CLibrary {
	readonly flags: readonly string[];
	readonly link: readonly string[];
	/** Our own C files for it. */
	readonly sources: readonly string[];
}

const NEWLIB: CLibrary = { flags: [], link: ["--specs=nano.specs"], sources: [] };
const PICOLIBC: CLibrary = {
	flags: ["--specs=picolibc.specs"],
	// Like newlib-nano, it then prints no floating-point numbers. XS formats those itself.
	link: ["--specs=picolibc.specs", "-DPICOLIBC_INTEGER_PRINTF_SCANF"],
	sources: [join(QEMU, "board/picolibc.c"), join(QEMU, "bare/rounding.c")],
};

/** The compiler answers with a path if it finds the file, and otherwise with the bare name. */
function has(file: string): boolean {
	return spawnSync("arm-none-eabi-gcc", [`-print-file-name=${file}`]).stdout?.includes("/") === true;
}

let chosen: CLibrary | undefined;

/** Do not call it while modules load, because the set-up may not have installed the compiler yet. */
export function cLibrary(): CLibrary {
	chosen ??= !has("nano.specs") && has("picolibc.specs") ? PICOLIBC : NEWLIB;
	return chosen;
}
