/**
 * The Moddable SDK's `xst` as an engine: the XS of an ESP32, without our changes to the interpreter. It has no natives of
 * ours, so core/bytes.ts runs as JavaScript.
 */
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { build, type Plugin } from "esbuild";
import { ROOT } from "../../build/firmware/paths";
import { run } from "../../build/firmware/process";
import { SUM, type XsResult } from "../run-on-xs";
import { type Engine, EngineEnded } from "./engines";

/** Tests of the board's drivers and of its cryptography, which are C. */
const NATIVE_TESTS = /^(cipher|drivers|flash|keys)\./;

const WITHOUT_BOARD: Plugin = {
	name: "without-board",
	setup: ({ onResolve }) =>
		onResolve({ filter: /platform\/qemu\/board$/ }, () => ({ path: join(import.meta.dirname, "xst-board.ts") })),
};

/** @param contents a module whose imports start at the repository's root */
async function runModule(xst: string, contents: string) {
	const folder = mkdtempSync(join(tmpdir(), "balsa-xst-"));
	const outfile = join(folder, "main.js");
	try {
		const stdin = { contents, resolveDir: ROOT };
		await build({ stdin, outfile, bundle: true, format: "esm", target: "es2022", plugins: [WITHOUT_BOARD] });
		return await run(xst, ["-m", outfile]);
	} finally {
		rmSync(folder, { recursive: true, force: true });
	}
}

/** @returns undefined if the program does not name a version of XS */
export async function xstEngine(xst: string): Promise<Engine | undefined> {
	const name = /^XS [\d.]+/.exec((await run(xst, ["-v"])).output)?.[0];
	if (name === undefined) return undefined;
	return {
		name,
		async ask(request, told = () => {}) {
			const program = `import { perform } from "./scripts/verify/sim-xs/program"; perform(${JSON.stringify(request)}, print);`;
			const { code, output } = await runModule(xst, program);
			if (code !== 0) throw new EngineEnded(`ended with ${code ?? "a signal"}: ${output.slice(-1000)}`);
			const lines = output.split("\n").filter((line) => line !== "");
			if (request.kind === "runs") for (const line of lines) told(line, null);
			return lines;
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
