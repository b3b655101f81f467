import assert from "node:assert/strict";
import { runSteps } from "../../../scripts/verify/test/schedule";
import type { Step } from "../../../scripts/verify/test/steps";

const step = (name: string, line: string): Step => ({ name, title: "", command: ["sh", "-c", line] });

describe("the steps of npm test", () => {
	const phases = [
		{ steps: [step("one", "echo 2 passing")], background: [step("idle", "chrt -p $$ | grep SCHED_IDLE")] },
		{ steps: [step("bad", "echo why; exit 3"), step("two", "echo 3 passed, 0 failed")] },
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
});
