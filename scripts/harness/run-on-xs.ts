/**
 * Runs tests inside XS: bundles files that declare tests with test/xs/harness.ts, and runs the bundle on this machine
 * or on the emulated board.
 */
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import type { BuildOptions } from "../../host/build/emulated/build.ts";
import { WIDE_MEMORY } from "../../host/build/toolchain/memory.ts";
import { BUILD, ROOT } from "../../host/paths.ts";
import { run } from "../../host/system/process.ts";
import { buildFor, commandFor, type XsTarget } from "./xs-target.ts";

export interface XsOptions {
	/** Paths of the files with tests. */
	tests: readonly string[];
	target: XsTarget;
	/** Name of the result in build/xs-host or build/firmware. */
	name: string;
	sanitize?: boolean;
	chooses?: BuildOptions["chooses"];
}

export interface XsResult {
	passed: boolean;
	output: string;
}

/** Tests that run for longer never end. */
const TIMEOUT_MS = 300_000;
/** The last line of the harness; without it the tests did not finish. */
export const SUM = /^xs: [1-9]\d* passing, 0 failing$/m;

export async function runOnXs(options: XsOptions): Promise<XsResult> {
	const { tests, target, name, sanitize = false, chooses } = options;
	mkdirSync(BUILD, { recursive: true });
	using folder = mkdtempDisposableSync(join(BUILD, "xs-"));
	const entry = join(folder.path, "entry.ts");
	const specifier = (path: string) =>
		JSON.stringify(`./${relative(folder.path, resolve(ROOT, path)).replace(/\.ts$/, "")}`);
	const imports = tests.map((path) => `import ${specifier(path)};`).join("\n");
	writeFileSync(entry, `${imports}\nexport { finish as default } from ${specifier("test/xs/harness.ts")};\n`);
	const built = { entry, name, sanitize, chooses, preload: false, memory: WIDE_MEMORY, report: () => {} };
	const { path } = await buildFor(target, built);
	const { code, output } = await run(...commandFor(target, path), { timeoutMs: TIMEOUT_MS, cwd: folder.path });
	return { passed: code === 0 && SUM.test(output), output };
}
