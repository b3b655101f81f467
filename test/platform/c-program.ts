/** Compiles a test program in C for this machine, with warnings as errors and with sanitizers. */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { ROOT } from "../../host/paths.ts";
import { suiteFolder } from "../folders.ts";

const FLAGS = ["-std=gnu11", "-O1", "-g", "-Wall", "-Wextra", "-Werror", "-fno-sanitize-recover=all"];

/**
 * Call it inside `describe`: the program exists while those tests run.
 * @param inputs sources and further flags, with paths from the project's root
 * @returns a function that gives the program some lines, and returns those that it prints
 */
export function cProgram(
	inputs: readonly string[],
	sanitizers = "address,undefined",
): (lines: readonly string[]) => string[] {
	const folder = suiteFolder();
	before(() => {
		execFileSync("gcc", [...FLAGS, `-fsanitize=${sanitizers}`, ...inputs, "-o", join(folder, "program")], {
			cwd: ROOT,
		});
	});
	return (lines) => {
		const options = { encoding: "utf8", input: `${lines.join("\n")}\n`, maxBuffer: 1 << 24, timeout: 120_000 } as const;
		return execFileSync(join(folder, "program"), options).trim().split("\n");
	};
}
