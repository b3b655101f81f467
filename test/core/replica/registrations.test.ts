/** Clients that come and go, at whole members (docs/internals/design.md#sessions). */
import assert from "node:assert/strict";
import type { Call } from "../../../core/client/call.ts";
import { OPENINGS_LEVEL, OPERATIONS_LEVEL } from "../../../core/level.ts";
import { PROFILE_S } from "../../../core/limits.ts";
import { FIRST_LEVEL } from "../../../core/raft/data/levels.ts";
import { BUSY, DONE, isRefusal, OUTCOME_UNKNOWN, SESSION_LIMIT } from "../../../core/reasons.ts";
import { type CrowdOptions, runCrowd } from "../../../sim/rights/crowd.ts";
import { Guest, OWNER, type Verb } from "../../../sim/rights/guest.ts";
import { put } from "../../../sim/rights/verbs.ts";
import { clientAddress } from "../../../sim/world/client-end.ts";
import { type SimulatedNode, World } from "../../../sim/world/world.ts";
import { cases } from "../../cases.ts";
import { leaderOf, memberOf, OPTIONS, started } from "./asked-world.ts";

function worldAt(level: number): World {
	return started(new World({ ...OPTIONS, nodes: 3, limits: PROFILE_S, level }));
}

function ask(world: World, guest: Guest, verb: Verb): number {
	let reason = -1;
	guest.call(verb, (call) => (reason = call.reason));
	world.runUntil(() => reason >= 0, world.nowMs + 20_000);
	return reason;
}

for (const level of [FIRST_LEVEL, OPENINGS_LEVEL, OPERATIONS_LEVEL])
	describe(`clients that vanish, at level ${level}`, () => {
		const clients = cases(500);
		const crowds: { readonly [title: string]: Partial<CrowdOptions> } = {
			"after one write": {},
			"after three writes": { writes: 3 },
			"beside clients that keep writing": { atOnce: 8, residents: 4, pauseMs: 100 },
			"beside clients that write seldom": { residents: 4, pauseMs: 1500 },
			"when more come at once than there are sessions": { atOnce: 40, clients: 100 },
		};
		for (const [title, crowd] of Object.entries(crowds))
			it(`lock nobody out ${title}`, () => {
				const { applied, done, refused, unknown } = runCrowd({ clients, level, ...crowd });
				const writes = (crowd.clients ?? clients) * (crowd.writes ?? 1);
				assert.deepEqual(
					{ applied, done, refused, unknown },
					{ applied: writes, done: writes, refused: 0, unknown: 0 },
				);
			});

		it("have no write applied twice, however late its copies come", () => {
			const network = { duplicatePermille: 100, replayPermille: 200, replayMsMax: 8000, lossPermille: 20 };
			const { applied, done, unknown } = runCrowd({ clients, level, atOnce: 3, network, limits: PROFILE_S });
			assert.ok(done > clients / 2 && applied <= done + unknown, `${applied} of ${done} and ${unknown}`);
		});

		it("but clients that keep writing keep their sessions, and one more gets SESSION_LIMIT", () => {
			const world = worldAt(level);
			const write = (guest: Guest) =>
				guest.call(put("key", "x"), ({ reason }) => {
					assert.equal(reason, DONE);
					world.after(50, () => write(guest));
				});
			for (let at = 0; at < PROFILE_S.sessions; at++) write(new Guest(world, at, OWNER));
			world.run(world.nowMs + 2000);
			assert.equal(ask(world, new Guest(world, PROFILE_S.sessions, OWNER), put("key", "y")), SESSION_LIMIT);
		});
	});

describe("a write that opens its session", () => {
	it("takes one entry, also with the client's close, and also when the table is full", () => {
		const world = worldAt(OPENINGS_LEVEL);
		const { log } = leaderOf(world).replica?.member?.raft ?? assert.fail();
		const first = log.lastIndex;
		for (let at = 0; at < 20; at++) {
			const guest = new Guest(world, 0, OWNER);
			assert.equal(ask(world, guest, put("key", "x")), DONE);
			assert.equal(
				ask(world, guest, (client, call) => client.close(call)),
				DONE,
			);
		}
		assert.equal(log.lastIndex, first + 20);
	});

	it("lets an idle client go on whose session others have taken", () => {
		const world = worldAt(OPENINGS_LEVEL);
		const idle = new Guest(world, 1, OWNER);
		const { sessions } = leaderOf(world).replica?.member?.store ?? assert.fail();
		for (let round = 0; round < 2; round++) {
			assert.equal(ask(world, idle, put("key", "x")), DONE);
			for (let at = 0; at < 20; at++) {
				const guest = new Guest(world, 0, OWNER);
				for (const value of ["a", "b"]) assert.equal(ask(world, guest, put("other", value)), DONE);
			}
			assert.equal(sessions.find(idle.client.attempts.session.id), undefined);
		}
		assert.equal(ask(world, idle, put("key", "x")), DONE);
	});

	it("is not applied after its client has given it up and closed the session", () => {
		const world = worldAt(OPENINGS_LEVEL);
		const guest = new Guest(world, 0, OWNER);
		const leader = leaderOf(world);
		const copies: Uint8Array[] = [];
		world.links.loses = (bytes) => Buffer.from(bytes).includes("a late value") && copies.push(bytes) > 0;
		assert.equal(ask(world, guest, put("key", "a late value")), OUTCOME_UNKNOWN);
		world.links.loses = null;
		assert.equal(
			ask(world, guest, (client, call) => client.close(call)),
			DONE,
		);
		const { log } = leader.replica?.member?.raft ?? assert.fail();
		const { lastIndex } = log;
		for (const bytes of copies) leader.network.arrive({ fromAddress: 1, fromPort: 1, bytes });
		world.run(world.nowMs + 1000);
		assert.deepEqual([log.lastIndex, leader.replica?.member?.store.revision], [lastIndex + 1, 0]);
	});

	// Seed 5860 with --engines: the write ended with SESSION_LIMIT, after which a program repeats it.
	it("is not refused when it comes again, after others have taken its session and all other slots", () => {
		const world = worldAt(OPENINGS_LEVEL);
		const leader = leaderOf(world);
		const { store } = leader.replica?.member ?? assert.fail();
		const { sessions } = PROFILE_S;
		let end: number[] = [];
		new Guest(world, sessions, OWNER).call(put("key", "x"), (call) => (end = [call.reason, call.lastRefusal]));
		const { revision } = store;
		assert.ok(world.runUntil(() => leader.replica?.member?.raft.proposals.count === 1, world.nowMs + 1000));
		world.links.cut(leader.address, clientAddress(sessions));
		const write = (guest: Guest) => guest.call(put("other", "y"), () => world.after(50, () => write(guest)));
		assert.ok(world.runUntil(() => store.revision > revision, world.nowMs + 1000));
		for (let at = 0; at < sessions; at++) write(new Guest(world, at, OWNER));
		world.run(world.nowMs + 3000);
		world.links.mend(leader.address, clientAddress(sessions));
		world.runUntil(() => end.length > 0, world.nowMs + 20_000);
		assert.deepEqual(end, [OUTCOME_UNKNOWN, BUSY]);
	});

	it("is not sent to a leader without a quorum, so its client knows that it was not made", () => {
		const world = worldAt(OPENINGS_LEVEL);
		const leader = leaderOf(world);
		const guest = new Guest(world, 0, OWNER);
		guest.client.leader.seen(leader.id - 1, 1);
		for (const node of world.nodes) if (node !== leader) world.crash(node);
		assert.ok(isRefusal(ask(world, guest, put("key", "x"))));
	});

	it("is applied once if its leader dies, before or after the entry is committed", () => {
		for (let delayMs = 2; delayMs <= 16; delayMs += 2) {
			const world = worldAt(OPENINGS_LEVEL);
			const leader = leaderOf(world);
			const guest = new Guest(world, 0, OWNER);
			guest.client.leader.seen(leader.id - 1, 1);
			world.after(delayMs, () => world.crash(leader));
			assert.equal(ask(world, guest, put("key", "x")), DONE);
			world.run(world.nowMs + 5000);
			assert.equal(leaderOf(world).replica?.member?.store.revision, 1);
		}
	});
});

describe("a late registration brings back an ended session, but its write is not applied again", () => {
	/** @returns functions that deliver a copy of the registration and of the write, after the session has ended */
	function endedSession(level = OPENINGS_LEVEL) {
		const world = worldAt(level);
		const guest = new Guest(world, 0, OWNER);
		const { attempts, datagram, datagrams } = guest.client;
		const copiesOf = (call: Call) =>
			world.nodes.map(({ id }) => datagram.slice(0, datagrams.write(call, attempts.session, 0, id, 0)));
		let last: Uint8Array[] = [];
		guest.listener = { sends: (_, call) => (last = copiesOf(call)), reads() {} };
		const recorded = (verb: Verb) => {
			assert.equal(ask(world, guest, verb), DONE);
			const copies = last;
			return (node: SimulatedNode) => {
				node.network.arrive({ fromAddress: 1, fromPort: 1, bytes: copies[node.id - 1] });
				world.wake(node, 0);
			};
		};
		const register = recorded((client, call) => client.register(call));
		// After a pause, a write carries an opening.
		world.run(world.nowMs + 1000);
		const write = recorded(put("key", "x"));
		recorded(put("key", "y"));
		recorded((client, call) => client.close(call));
		world.run(world.nowMs + 1000);
		return { leader: leaderOf(world), register, world, write };
	}

	function assertAppliedOnce(world: World): void {
		world.run(world.nowMs + 1000);
		const { revision, sessions } = memberOf(leaderOf(world)).store;
		assert.deepEqual({ revision, sessions: sessions.count }, { revision: 2, sessions: 1 });
	}

	for (const [state, pauseMs] of Object.entries({ applied: 100, "only in the log": 0 }))
		it(`if the registration is ${state}`, () => {
			const { leader, register, world, write } = endedSession();
			register(leader);
			world.run(world.nowMs + pauseMs);
			write(leader);
			assertAppliedOnce(world);
		});

	it("at the level where the store decides that", () => {
		const { leader, register, world, write } = endedSession(OPERATIONS_LEVEL);
		register(leader);
		write(leader);
		assertAppliedOnce(world);
	});

	it("if a new leader has yet to commit the registration", () => {
		const { leader, register, world, write } = endedSession();
		for (const { address } of world.nodes) world.links.cut(address, leader.address);
		register(leader);
		world.run(world.nowMs + 50);
		world.crash(leader);
		assert.ok(world.runUntil(() => world.leader() !== undefined, world.nowMs + 10_000));
		write(leaderOf(world));
		assertAppliedOnce(world);
	});
});
