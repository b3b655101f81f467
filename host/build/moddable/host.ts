/** Runs a program with translated natives in the SDK's own engine, on this machine. The SDK's tools compile and link it. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { BUILD, MBEDTLS, NATIVE, QEMU, ROOT } from "../../paths.ts";
import { MBEDTLS_FILES } from "../toolchain/engine.ts";
import { BuildFailed, makeForHost } from "./build.ts";
import { readManifest } from "./manifest.ts";
import { findUnchecked } from "./release.ts";
import { type Program, writeModules } from "./translated.ts";

/** The pools may grow, but they are small enough to be collected often. */
const CREATION = Object.freeze({
	chunk: { initial: 1 << 20, incremental: 1 << 20 },
	heap: { initial: 1 << 14, incremental: 1 << 14 },
	stack: 1 << 15,
	keys: { initial: 256, incremental: 256, name: 127, symbol: 127 },
	main: "main",
});

/** The library of the emulated board. A header or a folder in this list gets into the compiler's search path. */
const CIPHER = [
	...[join(QEMU, "mbedtls/*"), join(MBEDTLS, "include/")],
	...MBEDTLS_FILES.map((name) => join(MBEDTLS, "library", `${name}.c`)),
];

/**
 * The program may call the global function `print`.
 * @param entry the path of the TypeScript file whose default export is called
 * @returns the program's path
 * @throws BuildFailed also for an SDK whose engine is not checked
 */
export async function buildForHost(sdk: string, name: string, entry: string, how: Omit<Program, "modules">) {
	const unchecked = findUnchecked(sdk);
	if (unchecked !== undefined) throw new BuildFailed(unchecked);
	// The folder is always the same, so the engine is compiled only once.
	const output = join(BUILD, "moddable-host");
	const folder = join(output, "applications", name);
	const library = readManifest(join(ROOT, "firmware/manifests/manifest-lsm.json"));
	const { modules, preload } = (await writeModules(folder, library, { ...how, modules: { main: entry } })).fields;
	const natives = {
		"core/bytes": [join(NATIVE, "bytes"), join(NATIVE, "cbor")],
		"platform/native/crypto": [join(NATIVE, "crypto"), ...CIPHER],
		"platform/moddable/host/*": join(ROOT, "platform/moddable/host/*"),
	};
	const manifest = {
		build: { NAME: name, C_INCLUDES: `-DMBEDTLS_CONFIG_FILE='"parts.h"'\t-DBALSA_SDK_CHECKED=1` },
		creation: CREATION,
		modules: { ...modules, ...natives },
		preload: ["core/bytes", "platform/native/crypto", ...preload],
	};
	writeFileSync(join(folder, "manifest.json"), JSON.stringify(manifest));
	return makeForHost(sdk, join(folder, "manifest.json"), name, output);
}
