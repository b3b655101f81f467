/**
 * No datagram may break an assertion. Every kind of message, with every number at its limits, reaches
 * nodes in many states. No assertion fails, no node believes a far term or index, and afterwards the cluster elects a
 * leader and commits within ten times the longest election timeout.
 */
import assert from "node:assert/strict";
import { ENTRY_CONFIGURATION } from "../../../../core/entry.ts";
import { COUNTER_FAR, COUNTER_NONSENSE } from "../../../../core/raft/data/counters.ts";
import * as messages from "../../../../core/raft/data/messages.ts";
import { LEADER } from "../../../../core/raft/data/role.ts";
import { DONE } from "../../../../core/reasons.ts";
import { LAYOUTS } from "../../../../core/wire/schema.ts";
import { entryOf } from "../forged.ts";
import type { Member } from "../member.ts";
import { World } from "../world.ts";

const KINDS = Object.entries(LAYOUTS)
	.map(([kind, { bits }]) => ({ kind: Number(kind), bits }))
	.filter(({ kind }) => kind < 16 || kind > 20);
const U32_ENDS = [0, 2 ** 24, 2 ** 31 - 1, 2 ** 31, 2 ** 32 - 1];
const U48_ENDS = [0, 2 ** 40, 2 ** 47, 2 ** 48 - 1];

/** An entry of each kind that no leader sends. */
const BYTES: readonly number[][] = [
	[],
	[1],
	entryOf(0xffffffff, [65]),
	entryOf(0, [65]),
	entryOf(1, [0x86, 0, 0, 0, 0, 0, 0x80], ENTRY_CONFIGURATION),
	[...entryOf(1, [65]), ...entryOf(1, [66]).slice(0, 8)],
];

/** States by name: each function brings a new cluster of three into the state. */
const STATES: { readonly [name: string]: (world: World) => void } = {
	"nobody leads": () => {},
	"one leads": (world) => {
		world.elect(1);
		world.heartbeat(1);
	},
	"a leader has entries that no other node has": (world) => {
		world.elect(1);
		world.propose(1, 5);
		world.cluster.work(world.member(1));
		world.cluster.network.length = 0;
	},
	"a candidate waits": (world) => {
		world.elect(1);
		world.cluster.crash(world.member(1), false);
		world.cluster.nowMs += 2400;
		world.cluster.tick(world.member(2));
		world.cluster.network.length = 0;
		world.cluster.start(world.member(1));
	},
	"a follower receives a snapshot": (world) => {
		world.elect(1);
		world.cluster.crash(world.member(3), false);
		for (let i = 0; i < 5; i++) world.propose(1, 5);
		world.work(1);
		world.cluster.takeSnapshot(world.member(1), 0);
		world.cluster.start(world.member(3));
		world.cluster.nowMs += 150;
		world.cluster.tick(world.member(1));
		world.cluster.settle(4);
		world.cluster.network.length = 0;
	},
	"leadership is handed over": (world) => {
		world.elect(1);
		world.heartbeat(1);
		world.cluster.nowMs += 150;
	},
};

/** Everything that a message may change, as text. */
function stateOf(member: Member): string {
	const { raft } = member;
	const { commitIndex, incoming, leader, log, role, term, votedFor } = raft;
	const { lastIndex, lastTerm } = log;
	return JSON.stringify([
		...[term, votedFor, role, leader, commitIndex, lastIndex, lastTerm, raft.answeredRound],
		...[incoming.index, incoming.sender, raft.configuration.index, raft.peerKind.join()],
	]);
}

function columnsOf(member: Member, kind: number, bits: readonly number[]): number[] {
	const { raft } = member;
	const { lastIndex, lastTerm } = raft.log;
	const columns = bits.slice(1).map((width) => (width === 48 ? lastIndex : 1));
	columns[0] = Math.max(raft.term, 1);
	if (kind === messages.APPEND_REQUEST) columns[2] = lastTerm;
	return columns;
}

function recover(world: World): void {
	const { cluster } = world;
	const untilMs = cluster.nowMs + 10 * cluster.configuration.electionMsMax;
	while (cluster.nowMs < untilMs) {
		cluster.advance(cluster.configuration.heartbeatMs);
		world.settle();
	}
	const leader = cluster.members.find(({ raft }) => raft.role === LEADER);
	assert.ok(leader !== undefined, "nobody leads");
	assert.equal(world.propose(leader.id, 3), DONE);
	world.work(leader.id);
	world.heartbeat(leader.id);
	for (const member of cluster.members) assert.equal(member.raft.appliedIndex, leader.raft.log.lastIndex);
}

describe("extreme messages", () => {
	for (const [name, prepare] of Object.entries(STATES))
		it(`break no assertion and leave a cluster that serves: ${name}`, () => {
			let forged = 0;
			for (const { kind, bits } of KINDS) {
				for (let column = 1; column < bits.length; column++) {
					if (bits[column] < 32) continue;
					const world = new World(3, { snapshotChunkBytes: 8 }, 1 + kind * 16 + column);
					prepare(world);
					for (const end of bits[column] === 48 ? U48_ENDS : U32_ENDS) {
						const to = world.member(1 + (forged % 3));
						const from = 1 + ((forged + 1 + (kind % 2)) % 3);
						const columns = columnsOf(to, kind, bits);
						columns[column - 1] = end;
						const before = stateOf(to);
						const counted = to.raft.counters[COUNTER_FAR] + to.raft.counters[COUNTER_NONSENSE];
						world.packet(kind, from, to.id, columns, BYTES[forged % BYTES.length]);
						world.cluster.network.length = 0;
						forged++;
						if (column !== messages.TERM || end < 2 ** 24) continue;
						assert.equal(stateOf(to), before, `a message of kind ${kind} in term ${end} has changed something`);
						assert.equal(to.raft.counters[COUNTER_FAR] + to.raft.counters[COUNTER_NONSENSE], counted + 1);
					}
					recover(world);
				}
			}
			assert.ok(forged > 150);
		});

	it("cannot raise the term in small steps either: the bound counts from the last term in the log", () => {
		const world = new World(3);
		world.elect(1);
		const { raft } = world.member(2);
		for (let term = 500; term < 100_000; term += 500) {
			world.packet(messages.VOTE_RESPONSE, 3, 2, [term, 0]);
			world.cluster.network.length = 0;
		}
		assert.ok(raft.term <= raft.log.lastTerm + 1024, `term ${raft.term}`);
		recover(world);
	});

	it("is no far round of a leader, unless that leader sends another one closely after it", () => {
		const world = new World(3);
		world.elect(1);
		const { raft } = world.member(2);
		const hear = (round: number, term = 1) => {
			world.packet(messages.APPEND_REQUEST, 1, 2, [term, 1, 1, 0, round]);
			world.cluster.network.length = 0;
			return raft.answeredRound;
		};
		const before = raft.answeredRound;
		assert.deepEqual([hear(50_000), hear(50_000), hear(90_000)], [before, before, before]);
		assert.equal(hear(90_001), 90_001);
		// In a later term the follower knows neither the leader nor its rounds.
		assert.deepEqual([hear(50_000, 2), hear(50_001, 2)], [90_001, 50_001]);
		assert.equal(raft.leader, 0);
	});

	it("is no alarm if a follower without a leader meets a far round, as after each restart", () => {
		const world = new World(3);
		world.elect(1);
		const { raft } = world.member(2);
		const hear = (round: number) => world.packet(messages.APPEND_REQUEST, 1, 2, [2, 1, 1, 0, round]);
		hear(50_000);
		hear(50_001);
		assert.deepEqual([raft.answeredRound, raft.counters[COUNTER_FAR]], [50_001, 0]);
		hear(90_000);
		assert.deepEqual([raft.answeredRound, raft.counters[COUNTER_FAR]], [50_001, 1]);
	});

	it("never truncate a log with malformed entries", () => {
		const world = new World(3);
		world.elect(1);
		world.propose(1, 5);
		world.cluster.work(world.member(1));
		world.cluster.network.length = 0;
		const { raft } = world.member(1);
		world.packet(messages.VOTE_RESPONSE, 3, 1, [2, 0]);
		const { lastIndex, lastTerm } = raft.log;
		const broken = [...entryOf(2, [65]), ...entryOf(1, [65])];
		world.packet(messages.APPEND_REQUEST, 2, 1, [2, 1, 1, 1, 1], broken);
		assert.deepEqual([raft.log.lastIndex, raft.log.lastTerm], [lastIndex, lastTerm]);
	});

	it("cannot keep out a real snapshot, not even with a forged one of a later index", () => {
		const world = new World(3, { snapshotChunkBytes: 8 });
		STATES["a follower receives a snapshot"](world);
		world.packet(messages.SNAPSHOT_REQUEST, 1, 3, [1, 2, 1000, 1, 4000, 7, 0], [1, 2, 3]);
		world.cluster.network.length = 0;
		for (let i = 0; i < 30; i++) world.heartbeat(1);
		assert.equal(world.member(3).raft.appliedIndex, world.member(1).raft.appliedIndex);
	});

	it("cannot fill the outbox with many responses in a turn", () => {
		const world = new World(3, { snapshotChunkBytes: 8 });
		world.elect(1);
		const leader = world.member(1);
		world.cluster.crash(world.member(3), false);
		for (let i = 0; i < 40; i++) {
			world.propose(1, 20);
			world.work(1);
		}
		world.work(1);
		world.cluster.takeSnapshot(leader, 0);
		for (let i = 0; i < 20; i++) world.heartbeat(1);
		const { raft } = leader;
		assert.ok(raft.snapshot.size > 300);
		const message = new messages.Message(new Uint8Array(16));
		message.kind = messages.SNAPSHOT_RESPONSE;
		message.sender = 2;
		for (let offset = 1; offset < 300; offset++) {
			message.fields.set([message.kind, raft.term, 1, raft.snapshot.index, offset]);
			raft.receive(message);
		}
		assert.ok(raft.outbox.count < 5);
	});
});
