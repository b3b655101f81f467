import assert from "node:assert/strict";
import { Call } from "../../../core/client/call.ts";
import { BUSY, CONFLICT, DONE, OUTCOME_UNKNOWN } from "../../../core/reasons.ts";
import { History, hexOf, NOTHING } from "../../../sim/history/history.ts";
import { randomHistory } from "../../../sim/history/random-history.ts";
import { Random } from "../../../sim/random.ts";

describe("sim/history/history", () => {
	it("orders calls and returns, even within one millisecond", () => {
		const history = new History();
		const first = history.begin(1, { operation: "put", key: "61", value: "01" }, 5);
		const second = history.begin(2, { operation: "get", key: "61" }, 5);
		history.end(second, OUTCOME_UNKNOWN, 5, null);
		history.end(first, DONE, 5, { ...NOTHING, revision: 1, found: true });
		assert.deepEqual(
			history.operations.map(({ called, outcome, reason, returned }) => ({ called, outcome, reason, returned })),
			[
				{ called: 0, returned: 3, outcome: "done", reason: "DONE" },
				{ called: 1, returned: 2, outcome: "unknown", reason: "OUTCOME_UNKNOWN" },
			],
		);
	});

	it("treats a conflict as an answer, and a refusal as none", () => {
		const history = new History();
		const ids = [1, 2].map((client) =>
			history.begin(client, { operation: "compareAndPut", key: "61", value: "01" }, 0),
		);
		history.end(ids[0], CONFLICT, 1, { ...NOTHING, revision: 7 });
		history.end(ids[1], BUSY, 1, { ...NOTHING, revision: 7 });
		assert.deepEqual(
			history.operations.map(({ answer, outcome }) => [outcome, answer?.revision]),
			[
				["done", 7],
				["refused", undefined],
			],
		);
	});

	it("refuses a second end of a call, an end without a call, and a missing or malformed answer", () => {
		const history = new History();
		const id = history.begin(1, { operation: "range", key: "" }, 0);
		assert.throws(() => history.end(id, DONE, 1, null), /without an answer/);
		assert.throws(() => history.end(9, BUSY, 1, null), /not under way/);
		const call = new Call(8);
		call.reason = DONE;
		call.answerLength = 3;
		assert.throws(() => history.answered(id, call, 1), /broken/);
		history.end(id, BUSY, 1, null);
		assert.throws(() => history.end(id, BUSY, 1, null), /not under way/);
	});

	it("writes bytes as hexadecimal digits that sort like the bytes", () => {
		const bytes = Uint8Array.of(9, 0, 10, 0xff);
		assert.equal(hexOf(bytes, 1, 3), "000aff");
		assert.equal(hexOf(bytes, 0, 0), "");
	});

	it("writes each operation as one line of JSON", () => {
		for (let seed = 1; seed <= 50; seed++) {
			const shape = { clients: 4, keys: 3, unknownPermille: 200, refusedPermille: 100, initialRevision: 0, values: 0 };
			const history = new History();
			history.operations.push(...randomHistory(new Random(seed), { ...shape, operations: 40 }));
			const lines = history.toJsonLines().trimEnd().split("\n");
			assert.deepEqual(
				lines.map((line) => JSON.parse(line)),
				history.operations,
			);
		}
	});
});
