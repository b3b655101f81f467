/** The manifest.json beside a program says what its image will have. */
import { basename, dirname } from "node:path";
import type { Plugin } from "esbuild";
import { manifestIn } from "../../build/project";

/** esbuild names each file of a bundle in a comment. These stand in for the modules that manifest-io.json brings. */
const OF_IO = /^\s*\/\/ .*simulated\/modules\/(analog|digital|i2c|provider|pwm|serial|smbus|sntp)\.ts$/m;

/** @returns a list of the manifest beside a program; empty if there is no manifest */
export function listedBeside(mainFile: string, list: "include" | "preload"): string[] {
	return [manifestIn(dirname(mainFile))[list] ?? []].flat() as string[];
}

/**
 * Refuses a program that uses hardware modules which its manifest does not include. A manifest with any additional
 * include is accepted, because that include may provide them.
 */
export function checkingIncludes(mainFile: string): Plugin {
	const includes = listedBeside(mainFile, "include").map((path) => basename(String(path)));
	const lacksIo = includes.length === 1 && /^manifest-(application(-[mf])?|client)\.json$/.test(includes[0]);
	return {
		name: "includes",
		setup: (builder) =>
			builder.onEnd(({ outputFiles = [] }) => {
				const [, name] = (lacksIo && outputFiles.map(({ text }) => OF_IO.exec(text)).find(Boolean)) || [];
				if (name === undefined) return;
				const text = `a chip would lack ${name === "provider" ? "device" : name}: add "./node_modules/balsa/manifest-io.json" to the include of manifest.json`;
				return { errors: [{ text }] };
			}),
	};
}
