import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { BUILD, ROOT } from "../../../host/paths.ts";
import { files, outOfTurn, TURNS, wholeInQuick } from "../../../scripts/verify/test/files.ts";
import { runSteps, stepsOf } from "../../../scripts/verify/test/schedule.ts";
import { allPhases, COVERED, type Phase, QUICK, type Step } from "../../../scripts/verify/test/steps.ts";
import { Scratch } from "../../stored/golden.ts";

const step = (name: string, line: string): Step => ({ name, title: "", command: ["sh", "-c", line] });

const GIVES_WAY = process.platform === "linux" ? "chrt -p $$ | grep SCHED_IDLE" : "ps -o nice= -p $$ | grep 19";

describe("the steps of npm test", () => {
	const scratch = new Scratch();
	const phases = [
		{ lanes: [[step("one", "echo 2 passing")]], background: [[{ ...step("idle", GIVES_WAY), isUntimed: true }]] },
		{
			lanes: [[step("bad", "echo why; printf '  good: \\r  ✔ good: 5ms\\n'; exit 3")]],
			last: [step("two", "echo 3 passed, 0 failed")],
		},
	];

	it("add up their tests, and run only if they are named", async () => {
		const totals = await runSteps(phases, ["one", "idle", "two"], () => {});
		assert.deepEqual(totals, { passed: 5, failed: 0, left: new Set() });
	});

	it("give way only to other steps", async () => {
		assert.deepEqual((await runSteps(phases, ["idle"], () => {})).left, new Set(["idle"]));
	});

	it("wait for the others instead of giving way, if they have time limits", async () => {
		const timed = [{ lanes: [[step("one", "true")]], background: [[step("timed", `! ${GIVES_WAY}`)]] }];
		const ended: string[] = [];
		const { failed } = await runSteps(timed, ["one", "timed"], (line) => ended.push(line.split(":")[0]));
		assert.deepEqual([failed, ended], [0, ["one", "timed"]]);
	});

	it("let no test that only computes fail by a time limit of its own", () => {
		mkdirSync(BUILD, { recursive: true });
		const folder = mkdtempSync(join(BUILD, "slow-"));
		const file = join(folder, "slow.js");
		const slowly = "new Promise((resolve) => setTimeout(resolve, 30))";
		writeFileSync(
			file,
			`before(function () { this.timeout(1); return ${slowly}; }); it("a", () => ${slowly}).timeout(1);`,
		);
		const words = ["scripts/verify/test/bundled.ts", relative(ROOT, file)];
		const { stdout } = spawnSync(process.execPath, words, { cwd: ROOT, encoding: "utf8" });
		rmSync(folder, { recursive: true });
		assert.match(stdout, /1 passing.*\s*$/);
	});

	it("stop after a failure, print its output, and name what is left", async () => {
		const lines: string[] = [];
		const totals = await runSteps(phases, ["one", "bad", "two"], (line) => lines.push(line));
		assert.deepEqual(totals, { passed: 2, failed: 1, left: new Set(["bad", "two"]) });
		assert.match(lines.join("\n"), /^bad: .*FAILED.*\n.*bad\.log\nwhy\n\n.* ended with 3$/m);
	});

	it("print only the tests that have failed, and save the rest", async () => {
		const file = scratch.write(
			"a.cjs",
			'it("good", () => console.log("chatter")); it("bad", () => { throw Error("why"); });',
		);
		const lines: string[] = [];
		const lanes = [[step("noisy", `node node_modules/mocha/bin/mocha.js --no-config --reporter=list ${file}`)]];
		const totals = await runSteps([{ lanes }], ["noisy"], (line) => lines.push(line));
		assert.deepEqual([totals.passed, totals.failed], [1, 1]);
		const printed = lines.join("\n");
		const [, log] = /whole output is in (.*)/.exec(printed) ?? [];
		assert.match(printed, /1\) bad:\s+Error: why/);
		assert.doesNotMatch(printed, /chatter|good/);
		assert.match(readFileSync(log, "utf8"), /chatter/);
	});

	it("show their progress while they run", async () => {
		const waits = `for i in $(seq 600); do test -e ${scratch.path("seen")} && exit; sleep 0.05; done; exit 1`;
		const look = (line: string) => /running: slow \(\d+ s, 1 passed\)/.test(line) && scratch.write("seen", "");
		const { failed } = await runSteps(
			[{ lanes: [[step("slow", `echo '\x1b[32m✔\x1b[39m a: 1ms'; ${waits}`)]] }],
			["slow"],
			look,
			10,
		);
		assert.equal(failed, 0);
	});

	it("print their slowest tests", async () => {
		const times = [2000, 999, 31_000, 1500, 4000].map((ms) => `echo '  a ${ms}: \r  ✔ a ${ms}: ${ms}ms'`);
		const lines: string[] = [];
		await runSteps([{ lanes: [[step("one", times.join(";"))]] }], ["one"], (line) => lines.push(line.trim()));
		assert.deepEqual(lines.slice(1), ["31.0 s  a 31000", "4.0 s  a 4000", "2.0 s  a 2000"]);
	});

	const filesOf = (all: readonly Phase[]) =>
		stepsOf(all).flatMap(({ command }) => command.filter((word) => word.endsWith(".test.ts")));

	it("run each file of tests once if they are named", () =>
		assert.deepEqual(filesOf(allPhases()).sort(), files([""], [COVERED])));

	it("leave a file to the quick set only if that runs all of it", () => {
		const [others, quick] = [allPhases(wholeInQuick()), QUICK].map(filesOf);
		for (const path of files([""], [COVERED])) assert.ok(others.includes(path) || quick.includes(path), path);
		for (const path of files(["core/wire/codec", "host/cli/files"])) assert.ok(others.includes(path), path);
		assert.ok(!others.includes("test/english.test.ts"));
	});

	it("run each slow file in exactly one turn, and each other file in all", () => {
		const runs = TURNS.flatMap((_, turn) => filesOf(allPhases(outOfTurn(1001 + turn))));
		const slow = files(TURNS.flat());
		for (const path of files([""], [COVERED]))
			assert.equal(runs.filter((run) => run === path).length, slow.includes(path) ? 1 : TURNS.length, path);
	});

	it("refuse a list with a file that is gone", () => assert.throws(() => files(["gone"]), /there is no test.gone/));
});
