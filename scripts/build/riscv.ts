/** Compiles translated natives for an ESP32-C3, with the SDK's headers for that chip and without ESP-IDF. */
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { type Build, BuildFailed, run } from "../../host/build/moddable/build.ts";
import { RISCV } from "../../host/build/toolchain/processors.ts";

/** The name of the compiler, or undefined if it is not installed. */
export const RISCV_COMPILER = [`${RISCV.tools}gcc`].find((name) => spawnSync(name, ["--version"]).status === 0);
const NEWLIB = "/usr/include/newlib";
/** The headers of the C library are Debian's, of newlib where it has that. */
const C_LIBRARY = existsSync(NEWLIB) ? ["-isystem", NEWLIB] : ["--specs=picolibc.specs"];
/** As the SDK compiles for a C3. */
export const RISCV_FLAGS = ["-march=rv32imc", "-mabi=ilp32", "-Os", ...C_LIBRARY];

/** What the engine's headers need of ESP-IDF's. Translated code uses nothing of them. */
const HEADERS = Object.freeze({
	"lwip/netdb.h": "",
	"lwip/inet.h": "",
	"freertos/FreeRTOS.h": "typedef struct portMUX_TYPE portMUX_TYPE;",
	"freertos/task.h": "",
	"esp_rom_sys.h": "",
	"esp_partition.h": "typedef struct esp_partition_t esp_partition_t;",
});

/**
 * @param application the folder that `writeTranslated` has written
 * @param build its build, after the linker has written mc.xs.h
 * @returns bytes of code and constants
 */
export function compileForRiscv(sdk: string, application: string, build: Build): number {
	if (RISCV_COMPILER === undefined)
		throw new BuildFailed("There is no compiler for RISC-V. Run `npm run setup -- --riscv`, which installs one.");
	const folder = join(application, "riscv");
	for (const [name, text] of Object.entries(HEADERS)) {
		mkdirSync(dirname(join(folder, name)), { recursive: true });
		writeFileSync(join(folder, name), text);
	}
	const engine = ["includes", "sources", "platforms/esp", "platforms/mc"].map((part) => join(sdk, "xs", part));
	const includes = [folder, dirname(build.linked), ...engine].flatMap((path) => ["-isystem", path]);
	const flags = [
		...RISCV_FLAGS,
		"-D__ets__",
		"-DESP32=4",
		"-DESP_PLATFORM",
		"-DBALSA_SDK_CHECKED=1",
		"-Wall",
		"-Wextra",
		"-Werror",
		...includes,
	];
	const sources = readdirSync(application).flatMap((name) => (name.endsWith(".c") ? join(application, name) : []));
	run(RISCV_COMPILER, [...flags, "-c", ...sources], build.environment, folder);
	const objects = readdirSync(folder).filter((name) => name.endsWith(".o"));
	return Number(/(\d+).*\(TOTALS\)/.exec(run("size", ["--totals", ...objects], build.environment, folder))?.[1]);
}
