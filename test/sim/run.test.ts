import assert from "node:assert/strict";
import { drawOptions } from "../../sim/options/options.ts";
import { simulate } from "../../sim/run/run.ts";
import { reach, seedsUpTo } from "./reach.ts";

describe("runs of the simulator", () => {
	it("install snapshots within 30 seeds in which some members keep their keys on flash", () =>
		reach(seedsUpTo(30), { engines: true }, (sum) => {
			const installed = sum((run) => run.snapshotsInstalled);
			assert.ok(installed > 5, `${installed} snapshots were installed`);
		}));

	it("free a log that the last write has filled, and replace a snapshot that rots before or while it is sent", () => {
		for (const seed of [813_502_153, 813_502_175, 813_504_235])
			assert.doesNotThrow(() => simulate(drawOptions(seed, { engines: true })), `seed ${seed}`);
	});

	it("let a deposed leader drop its uncommitted log, if its power fails just after it has stored a snapshot", () => {
		assert.doesNotThrow(() => simulate(drawOptions(856_357_440, { hints: true })));
	});

	it("bring followers to the end of a log that has more terms than a table, after the leader's snapshot has rotted", () => {
		assert.doesNotThrow(() => simulate(drawOptions(403_898_678)));
	});

	it("take an entry for committed that its leader compacts away in the same turn", () => {
		assert.doesNotThrow(() => simulate(drawOptions(849_718_249, { engines: true })));
	});

	it("elect a leader in the usual time after boots that could not commit, and after a long spell of steady delay", () => {
		assert.doesNotThrow(() => simulate(drawOptions(296_794_212, { engines: true })));
		const spell = { only: ["steady delay"], nodes: 3, durationMs: 1000 } as const;
		const runs = seedsUpTo(8).map((seed) => drawOptions(seed, spell));
		const filled = runs.filter((options) => simulate(options).terms > options.limits.termRuns + 10);
		assert.ok(filled.length >= 2, `${filled.length} spells had more leaders than the table has rows`);
	});

	it("leave writes in doubt while sessions are scarce, if answers are lost", () => {
		const runs = [1, 2, 3].map((seed) => simulate(drawOptions(seed, { only: ["lost answers"], nodes: 1 })));
		const reasons = runs.flatMap(({ history }) => history.operations.map(({ reason }) => reason));
		for (const wanted of ["SESSION_LIMIT", "OUTCOME_UNKNOWN"])
			assert.ok(reasons.filter((reason) => reason === wanted).length >= 10, `${wanted} is rare`);
	});

	it("end in the same way each time", () => {
		for (const seed of [7, 8, 9]) {
			const first = simulate(drawOptions(seed));
			const again = simulate(drawOptions(seed));
			assert.equal(again.traceHash, first.traceHash);
			assert.equal(again.history.toJsonLines(), first.history.toJsonLines());
		}
	});

	it("differ by seed", () => {
		assert.notEqual(simulate(drawOptions(1)).traceHash, simulate(drawOptions(2)).traceHash);
	});
});
