import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { programProblems } from "../../../host/admin/program-problems.ts";
import { workProblems } from "../../../host/admin/work-problems.ts";

describe("the failure of a program", () => {
	const shownAfter = (minutes: number) =>
		["ROLLED_BACK", "ERROR", "CRASHED", "ENDED", "LEFT_OUT"].filter(
			(name) =>
				programProblems(1, { name: `PROGRAM_${name}`, error: "Error: dry", ageMs: 60_000 * minutes }).length > 0,
		);

	it("is a problem for an hour if the program goes on, and otherwise as long as it lasts", () => {
		assert.deepEqual(shownAfter(59), ["ERROR", "CRASHED", "ENDED", "LEFT_OUT"]);
		assert.deepEqual(shownAfter(61), ["ENDED", "LEFT_OUT"]);
	});

	it("is a warning with its own advice if an outage has caused the crash", () => {
		const crash = { code: "PROGRAM_CRASHED", name: "", text: "TIMEOUT" } as const;
		const [plain, ofOutage] = [crash, { ...crash, isWarning: true } as const].map(
			(finding) => programProblems(1, { name: crash.code, error: crash.text, ageMs: 0 }, [finding])[0],
		);
		assert.deepEqual([plain.isWarning, ofOutage.isWarning], [undefined, true]);
		assert.match(ofOutage.message, /crashed in an outage .*TIMEOUT\. Catch that error/);
	});

	it("is not listed twice for a board of 0.9.0, whose PROGRAM_ERROR names no job", () => {
		const findings = ["", "pump"].map((name) => ({ code: "PROGRAM_ERROR", name, text: "pin 4 is off" }) as const);
		assert.deepEqual(
			workProblems(new Map([[2, findings]])).map(({ message }) => message),
			["the job pump has an output that stays off on member 2: pin 4 is off (docs/application.md)"],
		);
	});

	it("suggests a reset that a shell passes on unchanged", () => {
		const name = `Joe's "big" $HOME \`pump\``;
		const [{ message }] = workProblems(new Map([[2, [{ code: "JOB_FAULT", name, text: "dry" }]]]));
		const [word] = /(?<=balsa\/reset ).*(?= \(docs)/.exec(message) ?? assert.fail(message);
		assert.equal(execFileSync("sh", ["-c", `printf %s ${word}`], { encoding: "utf8" }), `2 ${name}`);
	});
});
