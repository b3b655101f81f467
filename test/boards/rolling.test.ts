/**
 * Under load, a board is replaced, another joins and leaves, leadership moves, a board drains, and all quiesce. `npm
 * run rolling` does more rounds.
 */
import assert from "node:assert/strict";
import { withBoards } from "../../scripts/harness/boards/boards.ts";
import { rolling } from "../../scripts/verify/rolling.ts";

describe("boards", () => {
	it("are replaced, added and removed under load, and clients notice only a delay", async () => {
		const options = { replace: 1, transfers: 4, drain: 2, sessions: 3 };
		const report = await withBoards("rolling", (boards) => rolling(boards, options, () => {}));
		assert.ok(report.acknowledged > 20, `${report.acknowledged} writes`);
		assert.equal(report.interruptions.transfer.count, 4);
		const replaced = report.commands.find(({ command }) => command === "balsa member replace 1 1");
		assert.equal(replaced?.output, "done: 1.2 has replaced 1.1");
		assert.equal(replaced?.stages[0], "1.2: learner");
		// The leader promotes a later incarnation by itself, and may finish between two looks of the command.
		assert.match(replaced?.stages.at(-1) ?? "", /^(joint|1\.2: (learner|catching up .*))$/);
	});
});
