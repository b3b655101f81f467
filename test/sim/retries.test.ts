import assert from "node:assert/strict";
import { CLOSE, PUT } from "../../core/command.ts";
import { DONE, OUTCOME_UNKNOWN } from "../../core/reasons.ts";
import { runRetries, WriteOrder } from "../../sim/run/retries.ts";
import type { World } from "../../sim/world/world.ts";

describe("writes that clients repeat on a bad network", () => {
	it("are applied at most once, and once if they are acknowledged", () => {
		const { copies, cuts, retries, unknown, writes } = runRetries(1, 2000);
		assert.ok(
			retries >= 2000 && copies > 1000 && writes > 500,
			`${retries} retries, ${copies} copies, ${writes} writes`,
		);
		assert.ok(cuts > 0 && unknown > 0, `${cuts} cuts, ${unknown} unknown outcomes`);
	});

	it("may come late from a session whose close is unknown, although a second close is done", () => {
		const order = new WriteOrder();
		order.answered({ call: 1, command: PUT, reason: OUTCOME_UNKNOWN, session: 7 });
		order.answered({ call: -1, command: CLOSE, reason: DONE, session: 0 });
		order.answered({ call: -2, command: CLOSE, reason: OUTCOME_UNKNOWN, session: 7 });
		order.answered({ call: 2, command: PUT, reason: OUTCOME_UNKNOWN, session: 8 });
		order.answered({ call: -3, command: CLOSE, reason: DONE, session: 8 });
		order.applied(0, 3);
		assert.equal(order.applied(0, 1), false);
		assert.throws(() => order.applied(0, 2), /write 2 was applied after a later one/);
	});

	it("are found if a store applies one twice", () => {
		const forget = (world: World) => {
			for (const node of world.nodes) {
				const store = node.replica?.member?.store;
				assert.ok(store);
				const apply = store.apply.bind(store);
				store.apply = (...entry) => {
					for (const session of store.sessions.table) session.sequence = 0;
					return apply(...entry);
				};
			}
		};
		assert.throws(() => runRetries(1, 2000, forget), /write \d+ was applied (twice|after a later one)/);
	});
});
