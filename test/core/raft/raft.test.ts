/** Edge cases of the public interface; test/scenarios shows the rules. */

import assert from "node:assert/strict";
import { ENTRY_COMMAND, ENTRY_HEADER_BYTES } from "../../../core/entry.ts";
import { PROBES_LEVEL } from "../../../core/level.ts";
import { COUNTER_NONSENSE, COUNTER_SNAPSHOTS_INSTALLED } from "../../../core/raft/data/counters.ts";
import {
	APPEND_REQUEST,
	APPEND_RESPONSE,
	SNAPSHOT_REQUEST,
	SNAPSHOT_RESPONSE,
	TIMEOUT_NOW,
} from "../../../core/raft/data/messages.ts";
import { FOLLOWER, LEADER, PRE_CANDIDATE } from "../../../core/raft/data/role.ts";
import { recoverHardState, recoverSnapshot } from "../../../core/raft/recovery.ts";
import { PROBE_MS } from "../../../core/raft/rules/timers.ts";
import { BUSY, DONE, INDEX_LIMIT, LOG_FULL, NOT_LEADER, REQUEST_TOO_LARGE } from "../../../core/reasons.ts";
import { isSendingSnapshot } from "../../../sim/faults/states.ts";
import { loneRaft } from "./forged.ts";
import { led, World } from "./world.ts";

describe("raft", () => {
	it("refuses a proposal by name, and continues", () => {
		const world = new World(3, { proposals: 4, logBytes: 2600, commandBytes: 500 });
		assert.equal(world.propose(1, 1), NOT_LEADER);
		world.elect(1);
		assert.equal(world.propose(1, 501), REQUEST_TOO_LARGE);
		for (let i = 0; i < 4; i++) assert.equal(world.propose(1, 500), DONE);
		assert.equal(world.propose(1, 0), BUSY);
		world.settle();
		world.work(1);
		world.cluster.crash(world.member(2), false);
		world.cluster.crash(world.member(3), false);
		assert.equal(world.propose(1, 500), DONE);
		world.cluster.work(world.member(1));
		assert.equal(world.propose(1, 500), DONE);
		assert.equal(world.propose(1, 500), DONE);
		assert.equal(world.propose(1, 500), DONE);
		assert.equal(world.propose(1, 1), BUSY);
		assert.deepEqual(world.answers, ["1:3:0", "1:4:0", "1:5:0", "1:6:0"]);
	});

	it("does not start with limits under which an entry could not hold a configuration", () => {
		assert.throws(() => new World(5, { commandBytes: 100 }), /an entry does not hold a configuration/);
	});

	it("refuses reads beyond the limit, and at a follower", () => {
		const world = new World(3, { reads: 2 });
		world.elect(1);
		const { cluster } = world;
		assert.equal(cluster.read(world.member(2), 1), NOT_LEADER);
		assert.equal(cluster.read(world.member(1), 2), DONE);
		assert.equal(cluster.read(world.member(1), 3), DONE);
		assert.equal(cluster.read(world.member(1), 4), BUSY);
		world.work(1);
		assert.deepEqual(world.answers, ["1:2:0", "1:3:0"]);
		assert.equal(cluster.read(world.member(1), 5), DONE);
	});

	it("reports when it needs its next tick", () => {
		const world = new World(3);
		const { raft } = world.member(1);
		const { electionMsMin, electionMsMax, heartbeatMs } = world.cluster.configuration;
		assert.ok(raft.nextDeadlineMs() >= electionMsMin && raft.nextDeadlineMs() < electionMsMax);
		world.elect(1);
		assert.equal(raft.nextDeadlineMs(), world.cluster.nowMs + heartbeatMs);
		raft.setTime(world.cluster.nowMs - 5);
		assert.equal(raft.nowMs, world.cluster.nowMs, "time does not go back");
		const follower = world.member(2).raft;
		assert.ok(follower.nextDeadlineMs() >= world.cluster.nowMs + electionMsMin);
		// After a stall the node reads its inbox first: the follower hears its leader before it checks its timer.
		follower.setTime(world.cluster.nowMs + 5000);
		world.packet(APPEND_REQUEST, 1, 2, [1, 1, 1, 1, 9]);
		follower.tick(world.cluster.nowMs + 5000);
		assert.equal(follower.role, FOLLOWER);
	});

	it("needs a tick to probe its leader soon after a heartbeat was due", () => {
		const { cluster } = led(3, { level: PROBES_LEVEL });
		const dueMs = cluster.nowMs + cluster.configuration.heartbeatMs;
		assert.equal(cluster.members[1].raft.nextDeadlineMs(), dueMs + PROBE_MS);
	});

	it("stops with a named error at the last term and the last index, and breaks no assertion", () => {
		const world = new World(1);
		const { raft } = world.member(1);
		raft.term = 0xffffffff;
		raft.tick(10_000);
		assert.equal(raft.role, FOLLOWER);
		assert.equal(raft.term, 0xffffffff);
		const last = loneRaft(1, world.cluster.configuration);
		recoverHardState(last, 1, 0);
		recoverSnapshot(last, 2 ** 48 - 2, 1, 10, 1);
		last.start(0);
		last.tick(10_000);
		const { log, persistence, write } = last;
		while (!persistence.isWritten(log) && persistence.take(last.term, last.votedFor, log))
			last.persisted(write.sequence, write.lastTerm, write.lastIndex);
		assert.equal(last.log.lastIndex, 2 ** 48 - 1);
		assert.equal(last.propose(ENTRY_COMMAND, new Uint8Array(0), 0, 0, 1), INDEX_LIMIT);
	});

	it("ignores malformed appends: it changes nothing and does not answer", () => {
		const world = new World(3);
		world.elect(1);
		world.propose(1, 3);
		world.work(1);
		const { raft } = world.member(2);
		const entry = [ENTRY_COMMAND, 0, 1, 0, 1, 0, 0, 0, 65];
		const before = raft.counters[COUNTER_NONSENSE];
		const broken = [
			[...entry, 1],
			entry.slice(0, 8),
			[ENTRY_COMMAND, 0, 1, 0, 9, 0, 0, 0, 65],
			[ENTRY_COMMAND, 0, 0xff, 0xff, 1, 0, 0, 0],
		];
		for (const bytes of broken) {
			// Once after the end of the log, and once over known entries.
			world.packet(APPEND_REQUEST, 1, 2, [1, 2, 1, 2, 9], bytes);
			world.packet(APPEND_REQUEST, 1, 2, [1, 0, 0, 2, 9], bytes);
		}
		assert.equal(world.member(2).logText(), "1:noop 1:xxx");
		assert.equal(world.cluster.network.length, 0);
		assert.equal(raft.counters[COUNTER_NONSENSE], before + 8);
	});

	it("ignores unknown kinds and unexpected responses", () => {
		const world = new World(3);
		world.elect(1);
		const { raft } = world.member(1);
		world.packet(TIMEOUT_NOW, 2, 1, [1]);
		world.packet(APPEND_RESPONSE, 2, 1, [1, 1, 3, 0, 0]);
		world.packet(APPEND_RESPONSE, 2, 1, [1, 1, 99, 0, 0]);
		world.packet(APPEND_RESPONSE, 4, 1, [1, 1, 0, 1, 0]);
		assert.equal(raft.counters[COUNTER_NONSENSE], 4);
		assert.equal(raft.role, LEADER);
		assert.equal(world.cluster.network.length, 0);
	});

	it("starts a snapshot again when the complete one was refused", () => {
		const world = new World(3, { snapshotChunkBytes: 64 });
		world.elect(1);
		const { raft } = world.member(3);
		const chunk = new Array<number>(64).fill(1);
		const size = 128;
		const { cluster } = world;
		const deliver = (offset: number) => {
			const fields = [SNAPSHOT_REQUEST, 1, 9, 50, 1, size, 7, offset];
			cluster.deliver({ kind: SNAPSHOT_REQUEST, from: 0, to: 2, fields, bytes: Uint8Array.from(chunk) });
		};
		deliver(0);
		assert.equal(raft.incoming.offset, 64);
		// A chunk past the end, and one without bytes.
		world.packet(SNAPSHOT_REQUEST, 1, 3, [1, 9, 50, 1, size, 7, 64], new Array(65).fill(1));
		world.packet(SNAPSHOT_REQUEST, 1, 3, [1, 9, 50, 1, size, 7, 64]);
		assert.equal(raft.incoming.offset, 64);
		// The last chunk arrives, and the caller finds that the whole snapshot has another hash.
		assert.throws(() => deliver(64), /mixes/);
		assert.ok(raft.incoming.chunkPending);
		raft.snapshotRefused();
		cluster.network.length = 0;
		cluster.work(world.member(3));
		const [answer] = cluster.network;
		assert.deepEqual([answer.kind, answer.fields[4]], [SNAPSHOT_RESPONSE, 0]);
		deliver(0);
		assert.equal(raft.incoming.offset, 64);
		assert.equal(raft.counters[COUNTER_SNAPSHOTS_INSTALLED], 0);
	});

	it("reports that it is sending a snapshot as long as the peer answers", () => {
		const world = new World(3, { snapshotChunkBytes: 8 });
		world.elect(1);
		const [one, , three] = world.cluster.members;
		world.cluster.crash(three, false);
		for (let i = 0; i < 5; i++) world.propose(1, 4);
		world.work(1);
		world.cluster.takeSnapshot(one, 0);
		assert.ok(!isSendingSnapshot(one.raft));
		world.heartbeat(1);
		world.cluster.start(three);
		world.cluster.nowMs += 150;
		world.cluster.tick(one);
		assert.ok(isSendingSnapshot(one.raft));
		// A peer asks for bytes past the end of the snapshot: the leader ignores that.
		world.packet(SNAPSHOT_RESPONSE, 3, 1, [1, 2, 6, 1000]);
		assert.equal(one.raft.progress.snapshotOffset[2], 0);
		world.cluster.crash(three, false);
		for (let i = 0; i < 20; i++) world.heartbeat(1);
		assert.ok(!isSendingSnapshot(one.raft));
		world.cluster.start(three);
		for (let i = 0; i < 3; i++) world.heartbeat(1);
		assert.equal(three.raft.appliedIndex, 6);
		assert.ok(!isSendingSnapshot(one.raft));
	});

	it("merges the responses of a turn, and sends them after the write", () => {
		const world = new World(3);
		world.elect(1);
		const member = world.member(2);
		member.holdWrites = true;
		const entry = (text: number) => [ENTRY_COMMAND, 0, 1, 0, 1, 0, 0, 0, text];
		assert.equal(entry(1).length, ENTRY_HEADER_BYTES + 1);
		world.packet(APPEND_REQUEST, 1, 2, [1, 1, 1, 1, 2], entry(65));
		world.packet(APPEND_REQUEST, 1, 2, [1, 2, 1, 1, 2], entry(66));
		world.packet(APPEND_REQUEST, 1, 2, [1, 1, 1, 1, 2], entry(65));
		assert.equal(world.cluster.network.length, 0);
		member.holdWrites = false;
		world.cluster.work(member);
		assert.deepEqual(
			world.cluster.network.map(({ kind, fields }) => [kind, fields[3], fields[4]]),
			[[APPEND_RESPONSE, 0, 3]],
		);
	});

	it("draws new election timeouts after an election without a winner", () => {
		const world = new World(5);
		world.cluster.advance(2400);
		for (const member of world.cluster.members) assert.equal(member.raft.role, PRE_CANDIDATE);
		world.settle();
		const deadlines = new Set(world.cluster.members.map((member) => member.raft.nextDeadlineMs()));
		assert.ok(deadlines.size > 1);
	});

	it("refuses limits that no log can hold", () => {
		assert.throws(() => new World(1, { logBytes: 1500 }), /does not hold a datagram/);
		assert.equal(LOG_FULL, 203);
	});
});
