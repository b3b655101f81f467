/** Paths through the core that whole clusters seldom or never take. Each test shows that a path can be taken. */

import assert from "node:assert/strict";
import { ENTRY_NO_OP } from "../../../core/entry.ts";
import { type Limits, PROFILE_S } from "../../../core/limits.ts";
import { Completions } from "../../../core/raft/data/completions.ts";
import { Log, MALFORMED } from "../../../core/raft/data/log.ts";
import {
	APPEND_ACCEPTED,
	APPEND_CONFLICT,
	APPEND_FULL,
	APPEND_REQUEST,
	APPEND_RESPONSE,
	SNAPSHOT_REQUEST,
	SNAPSHOT_RESPONSE,
} from "../../../core/raft/data/messages.ts";
import { PROBE, REPLICATE, SNAPSHOT } from "../../../core/raft/data/progress.ts";
import { NO_CALL, Proposals, STORAGE_RESERVE_BYTES } from "../../../core/raft/data/proposals.ts";
import { TermRuns } from "../../../core/raft/data/term-runs.ts";
import { recoverHardState, recoverSnapshot } from "../../../core/raft/recovery.ts";
import { isReceivingSnapshot } from "../../../core/raft/rules/snapshot.ts";
import { DONE, LOG_FULL } from "../../../core/reasons.ts";
import { entryOf, loneRaft, messageFrom, messageOf } from "./forged.ts";
import { World } from "./world.ts";

const entry = (term: number, length = 1) => entryOf(term, new Uint8Array(length).fill(65));

/** Columns of the answers that a member has sent, without their terms. */
function sent(world: World): number[][] {
	const rows = world.cluster.network.map(({ kind, fields }) => [kind, ...fields.slice(2, 6)]);
	world.cluster.network.length = 0;
	return rows;
}

describe("the smaller parts of core/raft", () => {
	it("report that they are empty", () => {
		assert.equal(new Completions(2).take(), false);
		assert.equal(new Proposals(2).take(7), NO_CALL);
		const runs = new TermRuns(4);
		runs.reset(5, 2);
		assert.equal(runs.secondStart(), Infinity);
	});

	const limits: Limits = { ...PROFILE_S, commandBytes: 60, logBytes: 300, logEntries: 16, termRuns: 4 };

	it("a log keeps nothing of a message that proves malformed after a part of it was taken", () => {
		const log = new Log(limits);
		assert.equal(log.append(messageOf([entry(1, 60), entry(1, 60), entry(1, 60)]), 1, 0, 0), 3);
		// The first entry fits before the ring's end. The second wraps to where the oldest entry may leave. The third
		// has a term that is too high.
		const bytes = [entry(2, 60), entry(2, 60), entry(9, 50)];
		assert.equal(log.append(messageOf(bytes), 2, 3, 0), MALFORMED);
		assert.deepEqual([log.lastIndex, log.lastTerm, log.terms.capacity - log.terms.count], [3, 1, 2]);
		assert.equal(log.append(messageOf([entry(2, 60)]), 2, 3, 0), 1);
	});

	it("a log full of entries that are not durable takes no first entry of a term", () => {
		const log = new Log(limits);
		const full = [60, 60, 60, 60, 20].map((length) => entry(1, length));
		assert.equal(log.append(messageOf(full), 1, 0, 0), 5);
		assert.equal(log.appendNoOp(ENTRY_NO_OP, 2, 0, 0), false);
		assert.equal(log.appendNoOp(ENTRY_NO_OP, 2, 1, 0), true);
	});

	it("a log takes a message up to the entry that would need one term run too many", () => {
		const log = new Log(limits);
		const terms = [1, 2, 3, 3, 4];
		assert.equal(log.append(messageOf(terms.map((term) => entry(term))), 4, 0, 0), 4);
		assert.equal(log.lastTerm, 3);
		assert.equal(log.append(messageOf([entry(4)]), 4, 0, 0), 0);
		assert.equal(log.appendNoOp(ENTRY_NO_OP, 4, 0, 0), false);
		assert.equal(log.lastIndex, 4);
	});
});

describe("a follower", () => {
	it("reports that its journal is full, and takes the entries once there is room", () => {
		const world = new World(3);
		world.elect(1);
		const { raft } = world.member(2);
		raft.storageBytes = 5;
		world.packet(APPEND_REQUEST, 1, 2, [1, 1, 1, 1, 9], entry(1));
		assert.deepEqual(sent(world), [[APPEND_RESPONSE, 9, APPEND_FULL, 0, 0]]);
		raft.storageBytes = 500;
		world.packet(APPEND_REQUEST, 1, 2, [1, 1, 1, 1, 9], entry(1));
		assert.deepEqual(sent(world), [[APPEND_RESPONSE, 9, APPEND_ACCEPTED, 2, 0]]);
	});

	it("answers once for a conflict and an agreement that wait for the same write", () => {
		const world = new World(3);
		world.elect(1);
		const member = world.member(2);
		member.holdWrites = true;
		world.packet(APPEND_REQUEST, 3, 2, [2, 9, 2, 0, 1]);
		world.packet(APPEND_REQUEST, 3, 2, [2, 1, 1, 0, 2]);
		assert.deepEqual(sent(world), []);
		member.holdWrites = false;
		world.cluster.work(member);
		assert.deepEqual(sent(world), [[APPEND_RESPONSE, 2, APPEND_ACCEPTED, 1, 0]]);
	});

	it("sends no term hint to a leader whose terms are older than its whole log", () => {
		const world = new World(3);
		const member = world.member(2);
		member.term = 3;
		member.baseIndex = 6;
		member.baseTerm = 3;
		world.cluster.invariants.committed.push(..."abcdef");
		const bytes = Uint8Array.from(Buffer.from('["a","b","c","d","e","f"]'));
		member.snapshot = { ...member.snapshot, index: 6, term: 3, hash: 1, bytes };
		world.cluster.start(member);
		const { raft } = member;
		assert.equal(raft.log.baseIndex, 6);
		sent(world);
		world.packet(APPEND_REQUEST, 1, 2, [3, 6, 1, 0, 2]);
		assert.deepEqual(sent(world), [[APPEND_RESPONSE, 2, APPEND_CONFLICT, 5, 0]]);
	});

	it("accepts the completion of a write whose entries were truncated and not replaced", () => {
		const world = new World(3);
		world.packet(APPEND_REQUEST, 1, 2, [1, 0, 0, 0, 1], [...entry(1), ...entry(1)]);
		const member = world.member(2);
		member.holdCompletion = true;
		world.packet(APPEND_REQUEST, 1, 2, [2, 2, 1, 0, 1], entry(2));
		assert.equal(member.raft.write.lastTerm, 2);
		member.raft.storageBytes = 0;
		world.packet(APPEND_REQUEST, 3, 2, [3, 2, 1, 0, 1], entry(3));
		assert.equal(member.logText(), "1:A 1:A");
		assert.equal(world.cluster.write(member), false, "only one write is in flight at a time");
		member.raft.persisted(member.raft.write.sequence, 2, 3);
		assert.equal(member.raft.persistence.durableIndex, 2);
	});
});

describe("numbers of 2^31 and above", () => {
	for (const edge of [2 ** 31, 2 ** 32])
		it(`are valid terms and indexes like any others: ${edge}`, () => {
			const world = new World(3);
			const raft = loneRaft(2, world.cluster.configuration);
			const term = Math.min(edge, 2 ** 32 - 10);
			recoverHardState(raft, term, -1);
			recoverSnapshot(raft, edge - 2, term - 1, 10, 1);
			raft.start(0);
			const bytes = [...entry(term - 1), ...entry(term), ...entry(term + 1), ...entry(term + 1)];
			raft.receive(messageFrom(0, APPEND_REQUEST, [term + 1, edge - 2, term - 1, edge + 1, 1], bytes));
			assert.deepEqual([raft.log.lastIndex, raft.log.lastTerm], [edge + 2, term + 1]);
			assert.equal(raft.commitIndex, edge + 1);
			assert.equal(raft.log.termAt(edge), term);
		});
});

describe("a leader", () => {
	it("keeps a reserve of its journal free", () => {
		const world = new World(3);
		world.elect(1);
		world.member(1).raft.storageBytes = STORAGE_RESERVE_BYTES + 20;
		assert.equal(world.propose(1, 13), LOG_FULL);
		assert.equal(world.propose(1, 12), DONE);
		assert.equal(world.propose(1, 1), LOG_FULL);
	});

	it("sends new proposals with its heartbeat", () => {
		const world = new World(3);
		world.elect(1);
		world.propose(1, 1);
		const packets = world.heartbeat(1).filter(({ kind }) => kind === APPEND_REQUEST);
		assert.deepEqual(
			packets.map(({ bytes }) => bytes.length),
			[9, 9],
		);
	});

	it("learns that a peer is full while it still probes that peer", () => {
		const world = new World(3);
		world.member(2).raft.storageBytes = 0;
		world.elect(1);
		const { progress } = world.member(1).raft;
		assert.deepEqual([progress.state[1], progress.paused[1]], [PROBE, 1]);
		world.member(2).raft.storageBytes = Infinity;
		// The next heartbeat finds where the logs agree, and the one after it is answered normally.
		for (let i = 0; i < 2; i++) world.heartbeat(1);
		assert.deepEqual([progress.state[1], progress.match[1]], [REPLICATE, 1]);
	});

	it("accepts the response to an append that it had given up", () => {
		const world = new World(3, { appendsInFlight: 1 });
		world.elect(1);
		const { cluster } = world;
		const one = world.member(1);
		for (let i = 0; i < 3; i++) {
			world.propose(1, 500);
			cluster.work(one);
		}
		const lost = cluster.network.filter(({ to }) => to === 1);
		cluster.network.length = 0;
		assert.equal(lost.length, 1);
		const { progress } = one.raft;
		assert.equal(progress.next[1], 3);
		// The peer got the later entries in another way, and a response reports that before the window moves.
		world.packet(APPEND_RESPONSE, 2, 1, [1, 1, APPEND_ACCEPTED, 4, 0]);
		assert.deepEqual([progress.match[1], progress.next[1]], [4, 5]);
	});

	it("asks the journal for one append at a time", () => {
		const world = new World(3, { appendsInFlight: 2, logBytes: 2200, commandBytes: 500 });
		world.elect(1);
		const { cluster } = world;
		const one = world.member(1);
		const kept: ReturnType<World["settle"]> = [];
		for (let i = 0; i < 12; i++) {
			assert.equal(world.propose(1, 500), DONE);
			cluster.work(one);
			for (let packet = cluster.network.shift(); packet !== undefined; packet = cluster.network.shift()) {
				if (packet.to === 2) kept.push(packet);
				else cluster.deliver(packet);
			}
		}
		const { log, progress } = one.raft;
		assert.equal(kept.length, 2, "the window is full");
		assert.ok(progress.next[2] < log.firstCached, "the next entry has left RAM");
		cluster.deliver(kept[0]);
		const packets = world.settle();
		assert.ok(
			packets.every(({ kind, to }) => to !== 2 || kind !== APPEND_REQUEST),
			"one append is still unanswered",
		);
		cluster.deliver(kept[1]);
		world.settle();
		for (let i = 0; i < 8; i++) world.heartbeat(1);
		assert.equal(world.member(3).raft.log.lastIndex, log.lastIndex);
	});

	it("handles late responses of a peer that now receives a snapshot", () => {
		const world = new World(3, { snapshotChunkBytes: 8 });
		world.elect(1);
		const { cluster } = world;
		const one = world.member(1);
		cluster.crash(world.member(3), false);
		for (let i = 0; i < 5; i++) world.propose(1, 4);
		world.work(1);
		cluster.takeSnapshot(one, 0);
		for (let i = 0; i < 2; i++) world.heartbeat(1);
		const { progress } = one.raft;
		assert.equal(progress.state[2], SNAPSHOT);
		world.packet(APPEND_RESPONSE, 3, 1, [1, 1, APPEND_FULL, 0, 0]);
		assert.deepEqual([progress.state[2], progress.paused[2]], [SNAPSHOT, 0]);
		// A response about a newer snapshot that this leader has not offered to the peer yet.
		world.propose(1, 4);
		world.work(1);
		cluster.takeSnapshot(one, 0);
		world.packet(SNAPSHOT_RESPONSE, 3, 1, [1, 1, one.raft.snapshot.index, 16]);
		assert.equal(progress.snapshotOffset[2], 0);
	});
});

describe("an incoming snapshot", () => {
	const CHUNK = new Array(64).fill(1);

	/** A follower without a driver: its chunks are stored when the test says so. */
	class Follower {
		readonly world = new World(3, { snapshotChunkBytes: 64 });
		readonly member = this.world.member(2);
		readonly raft = this.member.raft;
		/** The term of the snapshots. */
		readonly configuration = this.world.cluster.configuration;

		/** @param fields the columns from the term on */
		receive(kind: number, sender: number, fields: number[], bytes: number[]): void {
			this.raft.receive(messageFrom(sender - 1, kind, fields, bytes));
		}

		/** A chunk of one of two snapshots. */
		chunk(index: number, offset: number, sender = 1, term = 1): void {
			this.receive(SNAPSHOT_REQUEST, sender, [term, 9, index, 1, 128, 7, offset], CHUNK);
		}

		/** @returns what the follower answers once all writes are done */
		said(): number[][] {
			this.world.cluster.work(this.member);
			return sent(this.world);
		}
	}

	it("counts as in progress as long as its sender is not silent", () => {
		const follower = new Follower();
		const { raft, world } = follower;
		assert.equal(isReceivingSnapshot(raft), false);
		follower.chunk(50, 0);
		assert.equal(isReceivingSnapshot(raft), true);
		raft.setTime(world.cluster.configuration.electionMsMin);
		assert.equal(isReceivingSnapshot(raft), false);
	});

	it("is not restarted by a late chunk of an older snapshot, or while a chunk is being stored", () => {
		const follower = new Follower();
		const { raft } = follower;
		follower.chunk(50, 0);
		follower.chunk(60, 0);
		assert.equal(raft.incoming.index, 50, "the chunk of the first snapshot is not stored yet");
		raft.snapshotStored(64);
		follower.chunk(60, 0);
		assert.deepEqual([raft.incoming.index, raft.incoming.offset], [60, 0]);
		raft.snapshotStored(64);
		follower.chunk(50, 0);
		assert.deepEqual([raft.incoming.index, raft.incoming.offset], [60, 64]);
	});

	it("is stored and installed without an answer when its leader's term has ended", () => {
		const follower = new Follower();
		const { raft } = follower;
		follower.chunk(50, 0);
		follower.receive(APPEND_REQUEST, 3, [2, 0, 0, 0, 1], []);
		follower.said();
		raft.snapshotStored(64);
		assert.deepEqual(follower.said(), []);
		// The next leader continues with the same snapshot, and its term ends too.
		follower.chunk(50, 64, 3, 2);
		assert.equal(raft.incoming.chunkPending, true);
		follower.receive(APPEND_REQUEST, 1, [3, 0, 0, 0, 1], []);
		follower.said();
		raft.snapshotInstalled(follower.configuration);
		assert.deepEqual([raft.commitIndex, raft.log.lastIndex], [50, 50]);
		// The state machine of this test does not know the snapshot, so the test asks only the outbox.
		assert.equal(raft.outbox.count, 0);
	});

	it("keeps the log if that has grown past the snapshot while the last chunk was being stored", () => {
		const follower = new Follower();
		const { raft, member } = follower;
		follower.chunk(2, 0);
		raft.snapshotStored(64);
		follower.chunk(2, 64);
		follower.receive(APPEND_REQUEST, 1, [1, 0, 0, 0, 9], [...entry(1), ...entry(1), ...entry(1)]);
		follower.said();
		assert.equal(raft.log.continuesAfter(2, 1), true);
		raft.snapshotInstalled(follower.configuration);
		assert.deepEqual([raft.commitIndex, raft.log.lastIndex], [2, 3]);
		assert.equal(member.logText(), "1:A 1:A 1:A");
	});
});
