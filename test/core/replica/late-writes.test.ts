/** A write that has timed out, and whose datagram arrives after its client has closed the session. */
import assert from "node:assert/strict";
import { HIGHEST_LEVEL, OPENINGS_LEVEL, OPERATIONS_LEVEL } from "../../../core/level";
import { PROFILE_S } from "../../../core/limits";
import { FIRST_LEVEL } from "../../../core/raft/data/levels";
import { DONE, OUTCOME_UNKNOWN } from "../../../core/reasons";
import { Guest, OWNER, type Verb } from "../../../sim/rights/guest";
import { put } from "../../../sim/rights/verbs";
import { World } from "../../../sim/world/world";
import { leaderOf, OPTIONS, started } from "./asked-world";
import { memberOf } from "./compared";

const close: Verb = (client, call) => client.close(call);

function afterTimeout(level: number) {
	const world = started(new World({ ...OPTIONS, nodes: 3, limits: PROFILE_S, level }));
	const guest = new Guest(world, 0, OWNER);
	const leader = leaderOf(world);
	const { store } = memberOf(leader);
	const ask = (verb: Verb, expected = DONE) => {
		let reason = -1;
		guest.call(verb, (call) => (reason = call.reason));
		world.runUntil(() => reason >= 0, world.nowMs + 20_000);
		world.links.loses = null;
		assert.equal(reason, expected);
	};
	ask(put("valve", "first"));
	world.run(world.nowMs + 1000);
	const copies: Uint8Array[] = [];
	world.links.loses = (bytes) => Buffer.from(bytes).includes("a late value") && copies.push(bytes) > 0;
	ask(put("valve", "a late value"), OUTCOME_UNKNOWN);
	const isAppliedLate = () => {
		const { revision } = store;
		for (const bytes of copies) leader.network.arrive({ fromAddress: 1, fromPort: 1, bytes });
		world.run(world.nowMs + 1000);
		return store.revision > revision;
	};
	return { ask, guest, isAppliedLate, store };
}

describe("a late copy of a write", () => {
	for (const level of [FIRST_LEVEL, OPENINGS_LEVEL, HIGHEST_LEVEL])
		it(`does not overwrite a write of the next session, at level ${level}`, () => {
			for (const isClosed of [true, false]) {
				const { ask, guest, isAppliedLate } = afterTimeout(level);
				if (isClosed) ask(close);
				else guest.client.attempts.session.gone();
				ask(put("valve", "off"));
				assert.equal(isAppliedLate(), false);
			}
		});

	it("is not applied after the close, at the highest level", () => {
		const { ask, isAppliedLate } = afterTimeout(HIGHEST_LEVEL);
		ask(close);
		assert.equal(isAppliedLate(), false);
	});

	it("meets the old rule at level 6, because a stored log must replay to the same state", () => {
		const { ask, store } = afterTimeout(OPERATIONS_LEVEL - 1);
		const { lastIndex } = store.sessions.table[0];
		ask(close);
		assert.equal(store.sessions.forgottenIndex, lastIndex);
	});
});
