/** The tests and examples of each release pass with today's code. `--grep 0.1.0.*lock-commands` chooses a file. */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { IS_WHOLE, inHistory } from "../builds";
import { LAST_RELEASE, RELEASES, type Release } from "../released";
import { graft, testsIn } from "./graft";
import { LEFT_OUT } from "./left-out";

/** What `npm test -- --all` runs of the last release. Of earlier ones, it has time only for the examples. */
const IN_EACH_RUN = /^(examples|test\/(core\/application|host\/(connect|testing)|platform\/node\/application))\b/;
/** These files simulate for minutes, so only `npm run check -- releases` runs them. */
const LONG = /\/(counters|long-runs|moves|realistic-radio|takeover|time-of-day|waking)\.test\./;
/** Ends a file that hangs. */
const FILE_MS_MAX = 300_000;
const MOCHA = ["node_modules/mocha/bin/mocha.js", "--no-config", "--timeout=120000", "--exit", "--forbid-pending"];

/** @returns what Node.js needs to run the file without these tests */
function wordsFor(file: string, titles: readonly string[]): string[] {
	// An example has a test for the runner of Node.js.
	if (file.startsWith("examples/")) return [file];
	const pattern = titles.map((title) => title.replace(/[^\w ]/g, "\\$&")).join("|");
	return [...MOCHA, ...(pattern === "" ? [] : ["--invert", "--grep", pattern]), file];
}

function run(root: string, file: string, titles: readonly string[]): void {
	const env = { ...process.env };
	// The release's tests then run a tenth of their random cases.
	if (!IS_WHOLE) env["BALSA_QUICK"] = "1";
	// In 0.1.0 this test expects no other packages. Only later commands need the optional ones.
	if (file === "test/package.test.ts") env["npm_config_omit"] = "optional";
	const words = wordsFor(file, titles);
	const options = { cwd: root, env, encoding: "utf8", timeout: FILE_MS_MAX, killSignal: "SIGKILL" } as const;
	const { status, stderr, stdout } = spawnSync(process.execPath, ["--import", "tsx", ...words], options);
	const advice = "Change today's code. If it has corrected a wrong result, list the test in left-out.ts";
	if (status !== 0) assert.fail(`${advice}.\n${stdout}${stderr}`);
}

function describeTests(release: Release): void {
	const root = graft(release);
	const files = testsIn(root);
	const leftOut = LEFT_OUT.flatMap(({ tests }) => tests).filter(([versions]) => versions.includes(release.version));
	const titles = leftOut.map(([, title]) => title);

	it("each title of left-out.ts is in one file", () => {
		const texts = files.map((file) => file + readFileSync(join(root, file), "utf8"));
		for (const title of titles) assert.equal(texts.filter((text) => text.includes(title)).length, 1, title);
	});

	for (const file of files.filter((each) => !titles.includes(each)))
		if (IS_WHOLE || ((release === LAST_RELEASE ? IN_EACH_RUN : /^examples/).test(file) && !LONG.test(file)))
			it(file, () => run(root, file, titles));
}

for (const release of RELEASES)
	describe(`the tests of ${release.version} with today's code:`, () =>
		inHistory([release], () => describeTests(release)));
