import assert from "node:assert/strict";
import { runSteps, stepsOf } from "../../../scripts/verify/test/schedule";
import { ALL, COVERED, type Step, TEST_FILES } from "../../../scripts/verify/test/steps";

const step = (name: string, line: string): Step => ({ name, title: "", command: ["sh", "-c", line] });

const GIVES_WAY = process.platform === "linux" ? "chrt -p $$ | grep SCHED_IDLE" : "ps -o nice= -p $$ | grep 19";

describe("the steps of npm test", () => {
	const phases = [
		{ lanes: [[step("one", "echo 2 passing")]], background: [[step("idle", GIVES_WAY)]] },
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

	it("stop after a failure, print its output, and name what is left", async () => {
		const lines: string[] = [];
		const totals = await runSteps(phases, ["one", "bad", "two"], (line) => lines.push(line));
		assert.deepEqual(totals, { passed: 2, failed: 1, left: new Set(["bad", "two"]) });
		assert.match(lines.join("\n"), /^bad: .*FAILED.*\nwhy\n\n.* ended with 3$/m);
	});

	it("print their slowest tests", async () => {
		const times = [2000, 999, 31_000, 1500, 4000].map((ms) => `echo '  a ${ms}: \r  ✔ a ${ms}: ${ms}ms'`);
		const lines: string[] = [];
		await runSteps([{ lanes: [[step("one", times.join(";"))]] }], ["one"], (line) => lines.push(line.trim()));
		assert.deepEqual(lines.slice(1), ["31.0 s  a 31000", "4.0 s  a 4000", "2.0 s  a 2000"]);
	});

	it("run each file of tests once with --all", () => {
		const named = stepsOf(ALL).flatMap(({ command }) => command.filter((word) => word.endsWith(".test.ts")));
		assert.deepEqual(
			named.sort(),
			TEST_FILES.filter((path) => !path.startsWith(COVERED)).map((path) => `test/${path}`),
		);
	});
});
