/** A node whose state differs takes the leader's snapshot, and keeps its log. */
import assert from "node:assert/strict";
import { APPEND_RESPONSE, SNAPSHOT_REQUEST, SNAPSHOT_RESPONSE } from "../../../core/raft/data/messages.ts";
import { REPLICATE } from "../../../core/raft/data/progress.ts";
import { noteStates } from "../../../core/raft/refusal.ts";
import { askForState } from "../../../core/raft/rules/snapshot.ts";
import { DONE } from "../../../core/reasons.ts";
import type { Member } from "./member.ts";
import type { Packet } from "./watcher.ts";
import { World } from "./world.ts";

/** Node 1 leads. The first entry of node 2's state is wrong, in memory and in its snapshot. */
class Spoiled {
	readonly world = new World(3, { snapshotChunkBytes: 8 });
	readonly leader = this.world.member(1);
	readonly member = this.world.member(2);

	constructor() {
		this.world.elect(1);
		this.write(6);
		this.member.state[0] = "wrong";
		this.snapshot(this.member);
	}

	/** Commits entries, which all nodes apply. */
	write(entries: number): void {
		for (let i = 0; i < entries; i++) assert.equal(this.world.propose(1, 4), DONE);
		this.world.cluster.work(this.leader);
		this.world.settle();
		this.world.heartbeat(1);
	}

	/** The node takes a snapshot and keeps the entries behind the one before. */
	snapshot(member: Member): void {
		this.world.cluster.takeSnapshot(member, 1);
	}

	/** Both nodes know that their states differ, and node 2 asks for the leader's. */
	ask(): void {
		noteStates(this.leader.raft, 0b010, 1, false);
		noteStates(this.member.raft, 0b101, 0, true);
		this.member.raft.incoming.replacesState = true;
		askForState(this.member.raft);
		this.world.cluster.work(this.member);
	}

	/** Delivers node 2's question. @returns what the leader sends to node 2 */
	answer(): Packet[] {
		const { network } = this.world.cluster;
		const question = network.shift();
		assert.equal(question?.kind, SNAPSHOT_RESPONSE);
		this.world.cluster.deliver(question);
		return network.splice(0);
	}

	/** The leader hears that node 2 wants a byte of the snapshot at an index. @returns the offsets of the chunks it sends */
	wants(index: number, offset: number): number[] {
		const { raft } = this.leader;
		this.world.packet(SNAPSHOT_RESPONSE, 2, 1, [raft.term, raft.round, index, offset]);
		const chunks = this.world.cluster.network.splice(0);
		assert.ok(chunks.every(({ kind, to }) => kind === SNAPSHOT_REQUEST && to === 1));
		return chunks.map(({ fields }) => fields[7]);
	}
}

describe("a node that asks for the leader's state", () => {
	it("takes it in chunk by chunk, applies the log after it again, and has acknowledged nothing in vain", () => {
		const spoiled = new Spoiled();
		const { leader, member, world } = spoiled;
		spoiled.snapshot(leader);
		spoiled.write(3);
		const [{ commitIndex }, { lastIndex }] = [member.raft, member.raft.log];
		assert.ok(commitIndex > leader.raft.snapshot.index);
		spoiled.ask();
		const packets = world.settle();
		assert.ok(packets.filter(({ kind }) => kind === SNAPSHOT_REQUEST).length > 3);
		assert.deepEqual(member.state, leader.state);
		assert.deepEqual([member.raft.commitIndex, member.raft.log.lastIndex], [commitIndex, lastIndex]);
		assert.equal(member.raft.appliedIndex, commitIndex);
		assert.equal(member.raft.incoming.replacesState, false);
		assert.equal(leader.raft.progress.state[1], REPLICATE, "entries go on meanwhile");
	});

	it("takes in no snapshot that is the same as its own, or older", () => {
		for (const isOlder of [false, true]) {
			const spoiled = new Spoiled();
			const { leader, member, world } = spoiled;
			spoiled.snapshot(leader);
			const { hash, index, size, term } = leader.raft.snapshot;
			if (isOlder) {
				spoiled.write(1);
				spoiled.snapshot(member);
			} else member.raft.snapshot.hash = hash;
			member.raft.incoming.replacesState = true;
			const { round } = leader.raft;
			world.packet(SNAPSHOT_REQUEST, 1, 2, [1, round, index, term, size, hash, 0], [1, 2, 3]);
			assert.equal(member.state[0], "wrong");
			assert.equal(member.raft.incoming.chunkPending, false);
			assert.equal(world.cluster.network[0].kind, APPEND_RESPONSE, "it says that it has these entries");
		}
	});

	it("asks nobody without a leader, and not again while chunks come in", () => {
		const spoiled = new Spoiled();
		const { leader, member, world } = spoiled;
		spoiled.snapshot(leader);
		spoiled.ask();
		const [chunk] = spoiled.answer();
		world.cluster.deliver(chunk);
		world.cluster.network.length = 0;
		askForState(member.raft);
		world.cluster.work(member);
		assert.equal(world.cluster.network.length, 0);
		member.raft.setTime(world.cluster.nowMs + member.raft.configuration.electionMsMin);
		askForState(member.raft);
		assert.equal(member.raft.outbox.count, 1, "the leader has fallen silent");
		const alone = new World(3).member(1).raft;
		askForState(alone);
		assert.equal(alone.outbox.count, 0);
	});
});

describe("a leader that is asked for its state", () => {
	it("sends the byte that is wanted of its own snapshot, and begins at 0 for a node that names an older one", () => {
		const spoiled = new Spoiled();
		spoiled.snapshot(spoiled.leader);
		noteStates(spoiled.leader.raft, 0b010, 1, false);
		const { index, size } = spoiled.leader.raft.snapshot;
		assert.deepEqual(spoiled.wants(index, 16), [16]);
		assert.deepEqual(spoiled.wants(index - 1, 16), [0]);
		assert.deepEqual(spoiled.wants(index, size), [], "there is no such byte");
	});

	it("sends nothing to a node whose state does not differ", () => {
		const spoiled = new Spoiled();
		spoiled.snapshot(spoiled.leader);
		assert.deepEqual(spoiled.wants(spoiled.leader.raft.snapshot.index, 0), []);
	});

	it("wants a newer snapshot if its own is older than the node's, and sends nothing until then", () => {
		const spoiled = new Spoiled();
		const { leader, member } = spoiled;
		assert.ok(leader.raft.snapshot.index < member.raft.snapshot.index);
		spoiled.ask();
		assert.deepEqual(spoiled.answer(), []);
		assert.equal(leader.raft.snapshot.wantedIndex, member.raft.snapshot.index);
		spoiled.snapshot(leader);
		assert.deepEqual(spoiled.wants(member.raft.snapshot.index, 0), [0]);
	});

	it("sends nothing that lies beyond the entries which the node has acknowledged", () => {
		const spoiled = new Spoiled();
		const { leader } = spoiled;
		spoiled.snapshot(leader);
		noteStates(leader.raft, 0b010, 1, false);
		const { index } = leader.raft.snapshot;
		leader.raft.progress.match[1] = index - 1;
		assert.deepEqual(spoiled.wants(index, 0), []);
		leader.raft.progress.match[1] = index;
		assert.deepEqual(spoiled.wants(index, 0), [0]);
	});
});
