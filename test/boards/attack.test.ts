/** An attacker without the key against five boards, briefly for each kind of datagram; `npm run check -- attack` judges the throughput. */
import assert from "node:assert/strict";
import { withBoards } from "../../scripts/harness/boards/boards.ts";
import { attack } from "../../scripts/verify/attack.ts";

describe("boards with a key", () => {
	it("obey no datagram of an attacker, and serve all the while", async () => {
		const run = (boards: Parameters<typeof attack>[0]) =>
			attack(boards, { count: 600, rate: 400, rounds: 1, keep: 0 }, () => {});
		const { dropped, kinds, sent } = await withBoards("attack", run, true);
		assert.ok(kinds.length >= 12 && sent >= kinds.length * 600, `${sent} datagrams of ${kinds.length} kinds`);
		for (const { name, writes } of kinds) assert.ok(writes > 0, `no write was acknowledged under "${name}"`);
		assert.ok(dropped["throttled"] > sent / 2 && dropped["tag"] > 0 && dropped["replay"] > 0, JSON.stringify(dropped));
	});
});
