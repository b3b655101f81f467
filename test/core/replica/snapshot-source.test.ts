/** A member that is behind gets a snapshot from any member that has the same one. */
import assert from "node:assert/strict";
import { SNAPSHOT_HEADER_BYTES } from "../../../core/journal/medium/layout.ts";
import {
	Message,
	SNAPSHOT_REQUEST,
	SNAPSHOT_RESPONSE,
	SNAPSHOT_RESPONSE_INDEX,
	SNAPSHOT_RESPONSE_OFFSET,
	SNAPSHOT_RESPONSE_ROUND,
	TERM,
} from "../../../core/raft/data/messages.ts";
import { BODY_OFFSET } from "../../../core/wire/frame.ts";
import type { SimulatedNode } from "../../../sim/world/world.ts";
import { followerOf, leaderOf, memberOf, takeSnapshot } from "./asked-world.ts";
import { Compared, hashOf } from "./compared.ts";

/** Three members. The leader and one follower have the same snapshot, of some 15 chunks, and the other one is behind it. */
class Behind extends Compared {
	readonly node: SimulatedNode;
	readonly leading: SimulatedNode;
	readonly helper: SimulatedNode;
	/** Chunks that were sent, by the sender's id. */
	readonly chunks = [0, 0, 0, 0];

	constructor() {
		super(3);
		this.node = followerOf(this);
		this.leading = leaderOf(this);
		[this.helper] = this.nodes.filter((node) => node !== this.node && node !== this.leading);
		this.crash(this.node);
		for (let key = 0; key < 30; key++) this.put(`key ${key}`, "x".repeat(500));
		this.run(this.nowMs + 1000);
		for (const node of [this.leading, this.helper]) takeSnapshot(this, node, 5000);
		const { raft } = memberOf(this.leading);
		raft.compacted(raft.snapshot.index);
		assert.ok(this.watcher);
		const { sent } = this.watcher;
		this.watcher.sent = (node, bytes, length) => {
			if (bytes[BODY_OFFSET + 1] === SNAPSHOT_REQUEST) this.chunks[node.id]++;
			sent(node, bytes, length);
		};
	}

	/** Boots the member that is behind, and waits until it has the others' state. */
	catchUp(): void {
		this.boot(this.node);
		const isEqual = () => hashOf(this.node) === hashOf(this.leading);
		assert.ok(this.runUntil(isEqual, this.nowMs + 10_000), "the member does not catch up");
		assert.equal(memberOf(this.node).snapshots.installed, 1);
	}
}

describe("a member that is behind", () => {
	it("gets most of a snapshot from another follower, so that the leader is spared", () => {
		const world = new Behind();
		world.catchUp();
		assert.ok(world.chunks[world.leading.id] <= 5, `the leader sent ${world.chunks[world.leading.id]} chunks`);
		assert.ok(world.chunks[world.helper.id] >= 10);
	});

	it("gets the snapshot from the leader if the other follower's copy has rotted", () => {
		const world = new Behind();
		const { journal } = memberOf(world.helper);
		const { flash } = world.helper;
		const { snapshots } = journal;
		const at = snapshots.offsetOf(snapshots.newestSlot) + SNAPSHOT_HEADER_BYTES + journal.snapshotSize / 2;
		flash.bytes[Math.floor(at)] ^= 4;
		world.catchUp();
		assert.ok(world.chunks[world.helper.id] >= 10);
		assert.ok(world.chunks[world.leading.id] >= 15);
	});

	it("gets the rest of the snapshot from the leader if the other follower dies", () => {
		const world = new Behind();
		world.boot(world.node);
		assert.ok(world.runUntil(() => world.chunks[world.helper.id] >= 5, world.nowMs + 5000));
		world.crash(world.helper);
		const isEqual = () => hashOf(world.node) === hashOf(world.leading);
		assert.ok(world.runUntil(isEqual, world.nowMs + 2000), "the member does not catch up");
	});
});

describe("a follower that is asked for a byte of its snapshot", () => {
	// A witness gets a shorter snapshot. The rest of it from that byte on had a negative length.
	it("sends nothing to a witness", () => {
		const world = new Compared(3, 1);
		const witness = world.nodes.find((node) => node.isWitness) ?? world.nodes[0];
		const node = world.nodes.find((each) => each !== witness && each !== leaderOf(world)) ?? witness;
		const { raft, snapshots } = memberOf(node);
		snapshots.take();
		world.wake(node, 0);
		assert.ok(world.runUntil(() => snapshots.taken > 0, world.nowMs + 5000));
		const { index, size, withheldSize } = raft.snapshot;
		assert.ok(index > 0 && withheldSize < size);
		const message = new Message(new Uint8Array(0));
		message.kind = SNAPSHOT_RESPONSE;
		message.sender = raft.slots.find(witness.id, 1);
		message.fields[TERM] = raft.term;
		message.fields[SNAPSHOT_RESPONSE_ROUND] = 0;
		message.fields[SNAPSHOT_RESPONSE_INDEX] = index;
		message.fields[SNAPSHOT_RESPONSE_OFFSET] = size - 1;
		const { count } = raft.outbox;
		raft.receive(message);
		assert.equal(raft.outbox.count, count);
	});
});
