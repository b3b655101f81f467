import assert from "node:assert/strict";
import { runRetries } from "../../sim/run/retries";
import type { World } from "../../sim/world/world";

describe("writes that clients repeat on a bad network", () => {
	it("are applied at most once, and once if they are acknowledged (npm run retries has a million)", () => {
		const { copies, cuts, retries, unknown, writes } = runRetries(1, 2000);
		assert.ok(
			retries >= 2000 && copies > 1000 && writes > 500,
			`${retries} retries, ${copies} copies, ${writes} writes`,
		);
		assert.ok(cuts > 0 && unknown > 0, `${cuts} cuts, ${unknown} unknown outcomes`);
	});

	it("may come late from a session whose close is unknown, although a second close is done", () => {
		runRetries(34, 10_000);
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
