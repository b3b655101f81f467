import assert from "node:assert/strict";
import { programProblems } from "../../../host/admin/program-problems.ts";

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
});
