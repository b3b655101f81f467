import assert from "node:assert/strict";
import { checkCatalogue, MUTANTS, SAFETY_ROWS } from "../../../../scripts/verify/mutants/catalogue.ts";
import { isSafety, type Mutant, rowOf } from "../../../../scripts/verify/mutants/mutant.ts";
import { summary } from "../../../../scripts/verify/mutants/report.ts";

const EXAMPLE: Mutant = {
	id: "15b",
	name: "an example",
	oracle: "S3",
	why: "its result is counted",
	edits: [],
};

describe("mutants", () => {
	it("apply to the present source, and cover every pitfall", () => {
		assert.doesNotThrow(checkCatalogue);
	});

	it("are of a safety class for every pitfall about safety", () => {
		const rows = new Set(MUTANTS.filter(isSafety).map(rowOf));
		for (const row of SAFETY_ROWS) assert.ok(rows.has(row), `pitfall ${row}`);
	});

	it("cover each important pitfall at least twice", () => {
		const weighty = [1, 15, 17, 18, 19, 24, 25, 26, 33, 34, 35, 63, 64, 65, 71, 72, 73];
		for (const row of weighty) {
			const found = MUTANTS.filter((mutant) => rowOf(mutant) === row);
			assert.ok(found.length >= 2, `pitfall ${row} has ${found.length}`);
		}
	});

	it("are counted by the test that caught them", () => {
		const caught = (seeds: number) => ({ stage: "simulator" as const, by: "lost", seeds, isWhole: true });
		const sum = summary([
			{ mutant: EXAMPLE, outcome: caught(7) },
			{ mutant: { ...EXAMPLE, id: "15c" }, outcome: caught(3) },
			{ mutant: { ...EXAMPLE, id: "16" }, outcome: { ...caught(90), stage: "tests" } },
			{ mutant: { ...EXAMPLE, id: "8", oracle: "L" }, outcome: { stage: undefined, by: "", seeds: 90, isWhole: true } },
			{ mutant: { ...EXAMPLE, id: "9", oracle: "L" }, outcome: { stage: undefined, by: "", seeds: 1, isWhole: false } },
		]);
		assert.deepEqual(sum, {
			killed: 3,
			seeded: 5,
			safety: { killed: 3, seeded: 3 },
			other: { killed: 0, seeded: 2 },
			medianSeeds: 3,
			survivors: ["8"],
			left: ["9"],
		});
	});
});
