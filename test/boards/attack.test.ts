/** An attacker without the key against five boards, briefly for each kind of datagram; `npm run attack` runs longer. */
import assert from "node:assert/strict";
import { attack } from "../../scripts/verify/attack";
import { withBoards } from "../../scripts/verify/boards/boards";

describe("boards with a key", function () {
	// On a loaded machine, an election may begin without an attack. A board that obeys does so each time.
	this.retries(2);
	it("obey no datagram of an attacker, and serve all the while", async () => {
		const run = (boards: Parameters<typeof attack>[0]) =>
			attack(boards, { count: 600, rate: 400, rounds: 1, keep: 1 }, () => {});
		const { dropped, kinds, sent } = await withBoards("attack", run, true);
		assert.ok(kinds.length >= 12 && sent >= kinds.length * 600, `${sent} datagrams of ${kinds.length} kinds`);
		assert.ok(dropped["throttled"] > sent / 2 && dropped["tag"] > 0 && dropped["replay"] > 0, JSON.stringify(dropped));
	});
});
