import assert from "node:assert/strict";
import { Matrix } from "../../sim/faults/matrix";
import { FAULTS } from "../../sim/options/names";
import { drawOptions } from "../../sim/options/options";
import { simulate } from "../../sim/run/run";

describe("runs of the simulator", () => {
	it("hold all invariants for 30 seeds in which some members keep their keys on flash", () => {
		let installed = 0;
		for (let seed = 1; seed <= 30; seed++)
			installed += simulate(drawOptions(seed, { engines: true })).snapshotsInstalled;
		assert.ok(installed > 5, `${installed} snapshots were installed`);
	});

	it("hold all invariants for 150 seeds, and every fault happens", () => {
		const matrix = new Matrix();
		let committed = 0;
		let installed = 0;
		for (let seed = 1; seed <= 150; seed++) {
			const report = simulate(drawOptions(seed));
			matrix.add(report.matrix.cells, report.matrix.totals);
			committed += report.committed;
			installed += report.snapshotsInstalled;
		}
		// If a fault never happened, the run shows nothing about it.
		for (const fault of FAULTS) assert.ok(matrix.total(fault) > 0, `${fault} never happened`);
		assert.ok(committed > 15_000 && installed > 0, `${committed} committed, ${installed} installed`);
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
