/** A write whose datagram arrives after it has timed out or was refused. */
import assert from "node:assert/strict";
import { FENCED } from "../../../core/client/call.ts";
import { HIGHEST_LEVEL, OPENINGS_LEVEL, OPERATIONS_LEVEL } from "../../../core/level.ts";
import { PROFILE_S } from "../../../core/limits.ts";
import { FIRST_LEVEL } from "../../../core/raft/data/levels.ts";
import { DONE, NO_SPACE, OUTCOME_UNKNOWN } from "../../../core/reasons.ts";
import { CLIENT_ID, RECEIVER_AT } from "../../../core/wire/frame.ts";
import { Guest, OWNER, type Verb } from "../../../sim/rights/guest.ts";
import { put } from "../../../sim/rights/verbs.ts";
import { World } from "../../../sim/world/world.ts";
import { leaderOf, memberOf, OPTIONS, started } from "./asked-world.ts";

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

describe("a write that the leader refuses to keep room for jobs", () => {
	function refused() {
		const world = started(new World({ ...OPTIONS, nodes: 3, limits: PROFILE_S }));
		const guest = new Guest(world, 0, OWNER);
		const leader = leaderOf(world);
		const { store } = memberOf(leader);
		const reasons: number[] = [];
		const begin = (verb: Verb) => guest.call(verb, ({ reason }) => void reasons.push(reason));
		begin(put("valve", "first"));
		world.run(world.nowMs + 100);
		store.keys.vacated = store.keys.waiters = store.keys.countMax - store.keys.count;
		const copies: Uint8Array[] = [];
		const isWrite = (bytes: Uint8Array) => Buffer.from(bytes).includes("a late value");
		const arriveWithRoom = () => {
			store.keys.vacated = 0;
			for (const bytes of copies.slice()) leader.network.arrive({ fromAddress: 1, fromPort: 1, bytes });
			world.run(world.nowMs + 1000);
		};
		world.links.loses = (bytes) => isWrite(bytes) && copies.push(bytes) < 0;
		begin(put("door", "a late value"));
		return { arriveWithRoom, guest, reasons, store, world };
	}

	it("is not applied by a late copy once there is room", () => {
		const { arriveWithRoom, reasons, store, world } = refused();
		world.run(world.nowMs + 1000);
		arriveWithRoom();
		assert.deepEqual([reasons, store.keys.count], [[DONE, NO_SPACE], 1]);
	});

	it("does not wait for an exchange that has passed the screen, and was then refused", () => {
		const { reasons, world } = refused();
		const { raft, requests } = memberOf(leaderOf(world));
		requests.exchangeIndex = raft.log.lastIndex + 1;
		world.run(world.nowMs + 1000);
		assert.deepEqual(reasons, [DONE, NO_SPACE]);
	});

	it("succeeds if such a copy comes before the client's fence", () => {
		const { arriveWithRoom, guest, reasons, store, world } = refused();
		world.runUntil(() => guest.client.attempts.calls.some(({ flags }) => flags >= FENCED), world.nowMs + 1000);
		arriveWithRoom();
		assert.deepEqual([reasons, store.keys.count], [[DONE, DONE], 2]);
	});

	it("does not pass for refused if the answer to that copy is lost", () => {
		const { arriveWithRoom, guest, reasons, store, world } = refused();
		const isFenced = () => guest.client.attempts.calls.some(({ flags }) => flags >= FENCED);
		world.runUntil(isFenced, world.nowMs + 1000);
		world.links.loses = (bytes) => bytes[RECEIVER_AT] === CLIENT_ID;
		arriveWithRoom();
		world.links.loses = () => false;
		world.run(world.nowMs + 3000);
		assert.deepEqual([reasons, store.keys.count], [[DONE, OUTCOME_UNKNOWN], 2]);
	});
});
