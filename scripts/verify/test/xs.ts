/**
 * Runs the core's tests inside XS: on this machine with sanitizers for our C code, and on the emulated board.
 *
 *   node scripts/verify/test/xs.ts [--host] [--translated] [TEST.xs.ts...]
 *
 * `--host` leaves out the board. Balsa's functions run as compact code, and with `--translated` the tests' own do too.
 * Without file names, all tests of test/xs run.
 */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { ROOT } from "../../../host/paths.ts";
import { runOnXs } from "../../harness/run-on-xs.ts";
import type { XsTarget } from "../../harness/xs-target.ts";

const FOLDER = "test/xs";

const { positionals, values } = parseArgs({
	allowPositionals: true,
	options: { host: { type: "boolean", default: false }, translated: { type: "boolean", default: false } },
});
const all = readdirSync(join(ROOT, FOLDER)).filter((name) => name.endsWith(".xs.ts"));
const tests = positionals.length > 0 ? positionals : all.sort().map((name) => join(FOLDER, name));
const targets: XsTarget[] = values.host ? ["host"] : ["host", "board"];
const chooses = values.translated ? () => true : undefined;

let failed = 0;
let passed = 0;
for (const target of targets) {
	const result = await runOnXs({ tests, target, name: "tests", sanitize: target === "host", chooses });
	const sum = /^xs: (\d+) passing, (\d+) failing$/m.exec(result.output);
	passed += Number(sum?.[1] ?? 0);
	failed += Number(sum?.[2] ?? 0) + (result.passed || Number(sum?.[2] ?? 0) > 0 ? 0 : 1);
	console.log(result.passed ? result.output.match(/^✔ .*$/gm)?.join("\n") : result.output);
	console.log(`inside XS on the ${target}: ${result.passed ? "ok" : "FAILED"}`);
}
console.log(`${passed} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
