/** A node that has lost an entry and hears no leader takes the snapshot of another member. */
import assert from "node:assert/strict";
import { noteFaulty } from "../../../core/raft/faulty.ts";
import { sendSnapshotChunk } from "../../../core/raft/rules/send.ts";
import { askAgain, offerSnapshot } from "../../../core/raft/rules/snapshot-source.ts";
import { DONE } from "../../../core/reasons.ts";
import type { Member } from "./member.ts";
import { World } from "./world.ts";

/** Node 3 has lost entry 2. Node 2 has a snapshot with it, of several chunks. */
class Lost {
	readonly world = new World(3, { snapshotChunkBytes: 8 });
	readonly helper = this.world.member(2);
	readonly node = this.world.member(3);

	constructor() {
		const { cluster } = this.world;
		this.world.elect(1);
		noteFaulty(this.node.raft, 2);
		for (let i = 0; i < 6; i++) assert.equal(this.world.propose(1, 4), DONE);
		this.world.work(1);
		this.world.heartbeat(1);
		cluster.takeSnapshot(this.helper, 0);
	}

	/** Time passes without a leader. */
	silence(): void {
		const { cluster } = this.world;
		cluster.nowMs += cluster.configuration.electionMsMin;
		for (const { raft } of [this.helper, this.node]) raft.setTime(cluster.nowMs);
	}

	offer(member: Member = this.helper, index = 2): number {
		offerSnapshot(member.raft, this.node.slot, index);
		this.world.cluster.work(member);
		return this.world.cluster.network.length;
	}
}

describe("a node that has lost an entry and hears no leader", () => {
	it("takes the snapshot that a member offers, chunk by chunk", () => {
		const lost = new Lost();
		const { cluster } = lost.world;
		assert.equal(lost.node.raft.appliedIndex, 1);
		lost.silence();
		assert.equal(askAgain(lost.node.raft), false);
		assert.ok(lost.offer() > 0);
		// The first chunk arrives, and the question for the next one is lost.
		const [first] = cluster.network.splice(0);
		cluster.deliver(first);
		cluster.network.length = 0;
		assert.equal(lost.node.raft.incoming.offset, 8);
		// Another snapshot must wait.
		lost.helper.raft.snapshot.hash++;
		lost.offer();
		lost.world.settle();
		lost.helper.raft.snapshot.hash--;
		assert.equal(lost.node.raft.incoming.offset, 8);
		assert.equal(askAgain(lost.node.raft), true);
		cluster.work(lost.node);
		lost.world.settle();
		assert.equal(lost.node.raft.snapshot.index, lost.helper.raft.snapshot.index);
		assert.equal(lost.node.raft.appliedIndex, lost.helper.raft.snapshot.index);
		assert.ok(lost.helper.raft.snapshot.index > 2);
	});

	it("takes it although its dead leader had begun to send another one", () => {
		const lost = new Lost();
		const { cluster } = lost.world;
		const leader = lost.world.member(1);
		assert.equal(lost.world.propose(1, 4), DONE);
		lost.world.work(1);
		cluster.takeSnapshot(leader, 0);
		sendSnapshotChunk(leader.raft, lost.node.slot, 8);
		cluster.work(leader);
		cluster.deliver(cluster.network.splice(0)[0]);
		cluster.network.length = 0;
		assert.deepEqual([lost.node.raft.incoming.index, lost.node.raft.incoming.offset], [leader.raft.snapshot.index, 8]);
		lost.silence();
		lost.offer();
		lost.world.settle();
		assert.equal(lost.node.raft.snapshot.index, lost.helper.raft.snapshot.index);
	});

	it("takes none while it hears a leader", () => {
		const lost = new Lost();
		lost.offer();
		lost.world.settle();
		assert.deepEqual([lost.node.raft.incoming.offset, lost.node.raft.snapshot.index], [0, 0]);
	});

	it("is offered none by a leader, or without the entry", () => {
		const lost = new Lost();
		assert.equal(lost.offer(lost.world.member(1)), 0);
		assert.equal(lost.offer(lost.helper, 100), 0);
	});
});
