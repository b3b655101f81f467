/** Floods of datagrams that boards must drop, one second for each kind; `npm run check -- flood` judges the throughput. */
import assert from "node:assert/strict";
import { withBoards } from "../../scripts/harness/boards/boards.ts";
import { FLOOD_KINDS } from "../../scripts/harness/boards/junk.ts";
import { measureFlood } from "../../scripts/measure/flood.ts";

const PER_SECOND = 2000;

describe("boards", () => {
	it("drop a flood of invalid datagrams, and serve their clients meanwhile", async () => {
		const options = { rate: PER_SECOND, slices: 1, seconds: 1 };
		const { kinds } = await withBoards("flood", (boards) => measureFlood(boards, options, () => {}));
		assert.deepEqual(
			kinds.map(({ kind }) => kind),
			FLOOD_KINDS,
		);
		for (const report of kinds) assert.ok(report.dropped > 0 && report.flooded > 0, JSON.stringify(report));
	});
});
