/**
 * A board is a full member or a witness for its whole incarnation: what a leader does when it is asked to change that.
 */
import assert from "node:assert/strict";
import { FULL_PEER, WITNESS_PEER } from "../../../../core/raft/data/peer-slots.ts";
import { PROBE, SNAPSHOT } from "../../../../core/raft/data/progress.ts";
import { LEADER } from "../../../../core/raft/data/role.ts";
import { DONE, TRANSFERRING } from "../../../../core/reasons.ts";
import { configurationOf } from "../configurations.ts";
import { World } from "../world.ts";

/** Asks the leader, node 1, for these members, and runs nothing afterwards. */
function ask(world: World, call: number, words: string[]): number {
	const leader = world.member(1);
	const { configuration } = leader.raft;
	return world.cluster.change(leader, call, configurationOf(words, configuration), configuration.index);
}

/**
 * A leader and two followers that have a snapshot. The leader sent half of it to a fourth node and then removed that
 * node.
 */
function halfSent(): World {
	const world = new World(3, { snapshotChunkBytes: 16 });
	const { cluster } = world;
	const leader = world.member(1);
	world.elect(1);
	for (let i = 0; i < 20; i++) {
		assert.equal(world.propose(1, 20), DONE);
		cluster.work(leader);
		world.settle();
	}
	cluster.takeSnapshot(leader, 0);
	const newcomer = cluster.join(4, 1);
	assert.equal(ask(world, 101, ["1", "2", "3", "~4"]), DONE);
	cluster.work(leader);
	const { progress, snapshot } = leader.raft;
	const slot = leader.raft.slots.find(4, 1);
	while (progress.state[slot] !== SNAPSHOT || progress.snapshotOffset[slot] <= snapshot.withheldSize) {
		if (cluster.settle(1).length === 0) {
			cluster.nowMs += cluster.configuration.heartbeatMs;
			cluster.tick(leader);
		}
		assert.ok(newcomer.raft.isBlank, "the whole snapshot was sent");
	}
	cluster.network.length = 0;
	newcomer.running = false;
	assert.equal(ask(world, 102, ["1", "2", "3"]), DONE);
	cluster.work(leader);
	world.settle();
	assert.equal(leader.raft.commitIndex, leader.raft.configuration.index);
	assert.equal(leader.raft.peerKind[slot], FULL_PEER, "the leader no longer tells the removed node about its removal");
	return world;
}

describe("a board that returns as the other kind", () => {
	it("gets a snapshot from the beginning, not the rest of the earlier one", () => {
		const world = halfSent();
		const { raft } = world.member(1);
		const slot = raft.slots.find(4, 1);
		assert.equal(ask(world, 103, ["1", "2", "3", "!~4"]), DONE);
		assert.equal(raft.peerKind[slot], WITNESS_PEER);
		assert.equal(raft.progress.state[slot], PROBE);
		for (let i = 0; i < 3; i++) world.heartbeat(1);
		assert.equal(raft.role, LEADER);
	});

	it("gets no data that was prepared for its previous kind", () => {
		const world = halfSent();
		const { cluster } = world;
		const leader = world.member(1);
		world.heartbeat(1);
		cluster.nowMs += cluster.configuration.heartbeatMs;
		leader.raft.tick(cluster.nowMs);
		assert.equal(ask(world, 103, ["1", "2", "3", "!~4"]), DONE);
		cluster.work(leader);
		assert.equal(leader.raft.role, LEADER);
	});
});

describe("a removed board that was added as the wrong kind", () => {
	it("does not keep the cluster from quiescing, although it answers", () => {
		const world = new World(3, {}, 1, { quietAfterMs: 1000 });
		const leader = world.member(1);
		world.elect(1);
		world.heartbeat(1);
		world.cluster.join(4, 1);
		assert.equal(ask(world, 101, ["1", "2", "3", "!~4"]), DONE);
		world.cluster.work(leader);
		for (let i = 0; i < 5; i++) world.heartbeat(1);
		assert.equal(ask(world, 102, ["1", "2", "3"]), DONE);
		world.cluster.work(leader);
		for (let i = 0; i < 2000 && !leader.raft.isQuiesced; i++) world.heartbeat(1);
		assert.ok(leader.raft.isQuiesced);
	});
});

describe("a leader that the committed configuration removes", () => {
	it("accepts no further change, which could list it as the other kind: its journal would not open again", () => {
		const world = new World(3);
		const { cluster } = world;
		const leader = world.member(1);
		world.elect(1);
		assert.equal(ask(world, 101, ["2", "3"]), DONE);
		cluster.work(leader);
		while (leader.raft.change.isWaiting || leader.raft.commitIndex < leader.raft.configuration.index)
			assert.equal(cluster.settle(1).length, 1);
		assert.equal(leader.raft.role, LEADER);
		assert.equal(ask(world, 102, ["!~1", "2", "3"]), TRANSFERRING);
	});
});
