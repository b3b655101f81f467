/**
 * The XS of an ESP32, from the Moddable SDK and without our changes to the interpreter. Its program `xst` has no natives of
 * ours, so core/bytes.ts runs as JavaScript there.
 */
import { mkdtempDisposableSync, readdirSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { build, type Plugin } from "esbuild";
import { buildForHost } from "../../../host/build/moddable/host.ts";
import { BUILD, ROOT } from "../../../host/paths.ts";
import { run } from "../../../host/system/process.ts";
import { SUM, type XsResult } from "../../harness/run-on-xs.ts";
import { type Engine, EngineEnded, type Told } from "./engines.ts";
import type { Request } from "./program.ts";

/** Tests of the board's drivers and of its cryptography, which are C. */
const NATIVE_TESTS = /^(cipher|drivers|flash|keys)\./;

export const WITHOUT_BOARD: Plugin = {
	name: "without-board",
	setup: ({ onResolve }) =>
		onResolve({ filter: /platform\/qemu\/board$/ }, () => ({ path: join(import.meta.dirname, "sdk-board.ts") })),
};

/** @param contents a module whose imports start at the repository's root */
async function runModule(xst: string, contents: string) {
	using folder = mkdtempDisposableSync(join(tmpdir(), "balsa-xst-"));
	const outfile = join(folder.path, "main.js");
	const stdin = { contents, resolveDir: ROOT };
	await build({ stdin, outfile, bundle: true, format: "esm", target: "es2022", plugins: [WITHOUT_BOARD] });
	return await run(xst, ["-m", outfile]);
}

function answerOf({ code, output }: Awaited<ReturnType<typeof run>>, request: Request, told: Told): string[] {
	if (code !== 0) throw new EngineEnded(`ended with ${code ?? "a signal"}: ${output.slice(-1000)}`);
	const lines = output.split("\n").filter((line) => line !== "");
	if (request.kind === "runs") for (const line of lines) told(line, null);
	return lines;
}

/** @returns undefined if the program does not name a version of XS */
export async function xstEngine(xst: string): Promise<Engine | undefined> {
	const name = /^XS [\d.]+/.exec((await run(xst, ["-v"])).output)?.[0];
	if (name === undefined) return undefined;
	return {
		name,
		async ask(request, told = () => {}) {
			const program = `import { perform } from "./scripts/verify/sim-xs/program"; perform(${JSON.stringify(request)}, print);`;
			return answerOf(await runModule(xst, program), request, told);
		},
	};
}

/** The SDK's engine as a program of its own, with all functions translated as for an ESP32. */
export function nativesEngine(sdk: string): Engine {
	return {
		name: "the SDK's XS, natives",
		async ask(request, told = () => {}) {
			const entry = join(BUILD, "sim-xs-natives.ts");
			const main = `export default () => perform(${JSON.stringify(request)}, globalThis.print);`;
			writeFileSync(entry, `import { perform } from "../scripts/verify/sim-xs/program";\n${main}\n`);
			// The simulator replaces methods, so its classes must not be frozen.
			const path = await buildForHost(sdk, "sim-xs", entry, { preload: false });
			return answerOf(await run(path, []), request, told);
		},
	};
}

/** Runs the tests of test/xs that need no native. */
export async function testInXst(xst: string): Promise<XsResult> {
	const tests = readdirSync(join(ROOT, "test/xs")).filter(
		(name) => name.endsWith(".xs.ts") && !NATIVE_TESTS.test(name),
	);
	const imports = tests.map((name) => `import "./test/xs/${name}";`).join("\n");
	const { code, output } = await runModule(xst, `${imports}\nimport { finish } from "./test/xs/harness"; finish();`);
	return { passed: code === 0 && SUM.test(output), output };
}
