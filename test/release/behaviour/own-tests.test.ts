/**
 * The tests and examples of each release pass with today's code. A file that repeats one of today or of a later release
 * runs only in every tenth version of the source: the two may still differ in their helpers.
 */
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { dirname, join } from "node:path";
import { ROOT } from "../../../host/paths";
import { IS_WHOLE, inHistory, inThisRun, todaysSeed } from "../builds";
import { LAST_RELEASE, type Release } from "../released";
import { codeOf } from "./code";
import { graft, publicTestsIn, testsIn } from "./graft";
import { LEFT_OUT } from "./left-out";

/** What `npm test -- --all` runs of the last release. Of an earlier one, it has time only for the examples. */
const IN_EACH_RUN = /^(examples|test\/(core\/application|host\/(connect|testing)|platform\/node\/application))\b/;
/** These files simulate for minutes, so only `npm run check -- releases` runs them. */
const LONG =
	/\/(alerts|counters|fair-limits|fair-loads|long-runs|messages|moves|problems|realistic-radio|seeing|site-alarms|standby|states|takeover|thorough|time-of-day|tries|waking)\.test\./;
/** Ends a file that hangs. */
const FILE_MS_MAX = 300_000;
/** In a partial run, other tests use the other cores. */
const PROCESSES = IS_WHOLE ? availableParallelism() : 1;
const TURN = todaysSeed() % 10;
/** The repeated files that match it run out of their turn. */
const WANTED = process.env["BALSA_REPEATED"];
const ADVICE = "Change today's code. If it has corrected a wrong result, list the test in left-out.ts";
const MOCHA = ["node_modules/mocha/bin/mocha.js", "--no-config", "--timeout=120000", "--exit", "--forbid-pending"];

/** @returns what Node.js needs to run the file without these tests */
function wordsFor(file: string, titles: readonly string[]): string[] {
	const pattern = titles.map((title) => title.replace(/[^\w ]/g, "\\$&")).join("|");
	// An example has a test for the runner of Node.js, which would run all tests if its root matched.
	if (file.startsWith("examples/"))
		return pattern === "" ? [file] : [`--test-name-pattern=^(?!<root>|.*(${pattern}))`, file];
	return [...MOCHA, ...(pattern === "" ? [] : ["--invert", "--grep", pattern]), file];
}

/** @returns the output if the file fails, and otherwise "" */
function run(root: string, file: string, titles: readonly string[]): Promise<string> {
	const env = { ...process.env };
	// The release's tests then run a tenth of their random cases.
	if (!IS_WHOLE) env["BALSA_QUICK"] = "1";
	// In 0.1.0 this test expects no other packages. Only later commands need the optional ones.
	if (file === "test/package.test.ts") env["npm_config_omit"] = "optional";
	const words = wordsFor(file, titles);
	const options = { cwd: root, env, maxBuffer: Infinity, timeout: FILE_MS_MAX, killSignal: "SIGKILL" } as const;
	return new Promise((resolve) =>
		execFile(process.execPath, ["--import", "tsx", ...words], options, (error, stdout, stderr) =>
			resolve(error ? `${stdout}${stderr}\nIt ended with ${error.signal ?? error.code}.` : ""),
		).stdin?.end(),
	);
}

/** Declares a test for each file. While a test waits for its file, the next files run on the other cores. */
function describeFiles(files: readonly string[], runFile: (file: string) => Promise<string>): void {
	const failures = new Map<string, string>();
	const running = new Map<string, Promise<unknown>>();
	const finish = async (file: string) => {
		failures.set(file, await runFile(file));
		running.delete(file);
	};
	after(() => Promise.all(running.values()));
	for (const [at, file] of files.entries())
		it(file, async () => {
			while (!failures.has(file)) {
				const waiting = files.slice(at).filter((each) => !failures.has(each) && !running.has(each));
				for (const next of waiting.slice(0, PROCESSES - running.size)) running.set(next, finish(next));
				await Promise.race(running.values());
			}
			if (failures.get(file)) assert.fail(`${ADVICE}.\n${failures.get(file)}`);
		});
}

/** @returns a text that is the same for two files if one repeats the other. An example includes its program */
function contentOf(root: string, file: string): string {
	if (!file.startsWith("examples/")) return codeOf(join(root, file));
	const folder = join(root, dirname(file));
	const sources = readdirSync(folder).filter((name) => /\.(m?js|json|ts)$/.test(name));
	return sources.map((name) => codeOf(join(folder, name))).join("\0");
}

/** The content of each file so far, with the titles that are left out of it. */
const seen = new Set(publicTestsIn(ROOT).map((file) => contentOf(ROOT, file)));

/** A file that runs without some of its tests stands only for those that leave out the same. */
function isFirstOfItsKind(content: string, titles: readonly string[]): boolean {
	const part = content + titles.filter((title) => content.includes(title)).join();
	if (seen.has(content) || seen.has(part)) return false;
	seen.add(part);
	return true;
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

	const fits = (file: string) => (release === LAST_RELEASE ? IN_EACH_RUN : /^examples/).test(file) && !LONG.test(file);
	const isDue = (file: string, at: number) =>
		isFirstOfItsKind(contentOf(root, file), titles) || at % 10 === TURN || (WANTED && file.match(WANTED));
	const due = files.filter((file) => !titles.includes(file) && (IS_WHOLE || fits(file))).filter(isDue);
	describeFiles(due, (file) => run(root, file, titles));
}

for (const release of [...inThisRun()].reverse())
	describe(`the tests of ${release.version} with today's code:`, () =>
		inHistory([release], () => describeTests(release)));
