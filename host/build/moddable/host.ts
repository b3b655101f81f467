/** Runs a program with translated natives in the SDK's own engine, on this machine. The SDK's tools compile and link it. */
import { join } from "node:path";
import { BUILD } from "../../paths";
import { makeForHost } from "./build";
import { type Application, writeApplication } from "./translated";

/** The pools may grow, but they are small enough to be collected often. */
const MANIFEST = Object.freeze({
	creation: {
		chunk: { initial: 1 << 20, incremental: 1 << 20 },
		heap: { initial: 1 << 14, incremental: 1 << 14 },
		stack: 1 << 15,
		keys: { initial: 256, incremental: 256, name: 127, symbol: 127 },
		main: "main",
	},
	modules: { "platform/moddable/host/*": "./platform/moddable/host/*" },
});

/** The program may call a global function `print`. @returns its path */
export async function buildForHost(sdk: string, name: string, program: Omit<Application, "manifest">): Promise<string> {
	// The folder is always the same, so the engine is compiled only once.
	const output = join(BUILD, "moddable-host");
	const folder = join(output, "applications", name);
	await writeApplication(folder, { ...program, manifest: { ...MANIFEST, build: { NAME: name } } });
	return makeForHost(sdk, join(folder, "manifest.json"), name, output);
}
