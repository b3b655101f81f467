import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { projectFiles } from "../../../scripts/verify/test/project-files.ts";
import { runStages } from "../../../scripts/verify/test/schedule.ts";
import { ALL, COVERED, type Step, testsIn } from "../../../scripts/verify/test/steps.ts";
import { Scratch } from "../../stored/golden.ts";

const step = (name: string, line: string): Step => ({ name, title: "", command: ["sh", "-c", line] });

describe("the steps of npm test", () => {
	const scratch = new Scratch();
	const [one, two] = [step("one", "echo 2 passing"), step("two", "echo 3 passed, 0 failed")];

	it("add up their tests", async () =>
		assert.deepEqual(await runStages([[one], [two]], () => {}), { passed: 5, failed: 0, left: new Set() }));

	it("stop after a failure, print its output, and name what is left", async () => {
		const bad = step("bad", "echo why; printf '  good: \\r  ✔ good: 5ms\\n'; exit 3");
		const lines: string[] = [];
		const totals = await runStages([[one], [bad], [two]], (line) => lines.push(line));
		assert.deepEqual(totals, { passed: 2, failed: 1, left: new Set(["bad", "two"]) });
		assert.match(lines.join("\n"), /^bad: .*FAILED.*\n.*bad\.log\nwhy\n\n.* ended with 3$/m);
	});

	it("print only the tests that have failed, and save the rest", async () => {
		const file = scratch.write(
			"a.cjs",
			'it("good", () => console.log("chatter")); it("bad", () => { throw Error("why"); });',
		);
		const lines: string[] = [];
		const stages = [[step("noisy", `node node_modules/mocha/bin/mocha.js --no-config --reporter=list ${file}`)]];
		const totals = await runStages(stages, (line) => lines.push(line));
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
		const { failed } = await runStages([[step("slow", `echo '\x1b[32m✔\x1b[39m a: 1ms'; ${waits}`)]], look, 10);
		assert.equal(failed, 0);
	});

	it("print their slowest tests", async () => {
		const times = [2000, 999, 31_000, 1500, 4000].map((ms) => `echo '  a ${ms}: \r  ✔ a ${ms}: ${ms}ms'`);
		const lines: string[] = [];
		await runStages([[step("one", times.join(";"))]], (line) => lines.push(line.trim()));
		assert.deepEqual(lines.slice(1), ["31.0 s  a 31000", "4.0 s  a 4000", "2.0 s  a 2000"]);
	});

	it("run each file of tests once with --all", () => {
		const isTest = (word: string) => word.endsWith(".test.ts");
		const named = ALL.flat().flatMap(({ command }) => command.filter(isTest));
		assert.deepEqual([...named, ...testsIn([COVERED])].sort(), projectFiles().filter(isTest));
	});
});
