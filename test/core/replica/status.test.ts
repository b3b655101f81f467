/** What a new column of the status needs. */
import assert from "node:assert/strict";
import { STATUS_COLUMNS, STATUS_START_PERCENT } from "../../../core/wire/status.ts";
import { STATUS_NAMES, STATUS_TABLE } from "../../../platform/node/client/status-columns.ts";
import { World } from "../../../sim/world/world.ts";
import { leaderOf, OPTIONS, started, statusOf } from "./asked-world.ts";

describe("each column of a status", () => {
	it("has a row with a name of its own, in the order of the wire (platform/node/client/status-columns.ts)", () => {
		assert.deepEqual(
			STATUS_TABLE.map(({ column }) => column),
			Array.from({ length: STATUS_COLUMNS }, (_, column) => column),
		);
		assert.equal(new Set(STATUS_NAMES).size, STATUS_COLUMNS);
	});

	it("gets a value that fits its bits (core/replica/status/status-row.ts)", () => {
		const leader = leaderOf(started(new World({ ...OPTIONS, nodes: 3 })));
		const fields = statusOf(leader);
		// Only a start writes that column.
		for (const { column } of STATUS_TABLE) if (column !== STATUS_START_PERCENT) fields[column] = NaN;
		statusOf(leader);
		const wrong = STATUS_TABLE.filter(({ bits, column }) => !(fields[column] >= 0 && fields[column] < 2 ** bits));
		assert.deepEqual(wrong, []);
	});
});
