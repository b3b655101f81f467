/** A few power cuts under load; `npm run check -- chaos` makes fifty or more. */
import assert from "node:assert/strict";
import { withBoards } from "../../scripts/harness/boards/boards.ts";
import { chaos } from "../../scripts/verify/chaos.ts";

const ROUNDS = 6;

describe("boards", () => {
	it("lose nothing acknowledged and apply nothing twice when boards lose power", async () => {
		const options = { rounds: ROUNDS, seed: 7, badNetwork: true };
		const report = await withBoards("chaos", (boards) => chaos(boards, options, () => {}));
		assert.ok(report.acknowledged > ROUNDS && report.leaderKills > 0 && report.twoDead > 0, JSON.stringify(report));
	});

	it("lose nothing when programs are torn, and when a flash rots, is old, foreign, random or cut short", async () => {
		const options = { rounds: 3, seed: 7, torn: true, damage: 5 };
		const lines: string[] = [];
		const report = await withBoards("chaos", (boards) => chaos(boards, options, (line) => lines.push(line)));
		assert.equal(report.tornPrograms, 3);
		assert.match(lines.join("\n"), /an older copy, and is back by itself as \d\.[2-9]/);
		assert.match(lines.join("\n"), /another board, and is back after FOREIGN_IDENTITY/);
	});
});
