/** Faults of docs/internals/flash-faults.md that only whole replicas can survive, each with its outcome. */
import assert from "node:assert/strict";
import { crc32c } from "../../../core/bytes.ts";
import { EVENT_DIFFERS } from "../../../core/events.ts";
import { RECORD_HEADER_BYTES } from "../../../core/journal/medium/layout.ts";
import { OLD_IMAGE } from "../../../core/journal/status.ts";
import { recordsOf } from "../../../sim/faults/rot-strikes.ts";
import { followerOf, leaderOf, memberOf } from "./asked-world.ts";
import { Compared, hashOf, PERIOD_MS } from "./compared.ts";

describe("a cluster", () => {
	it("keeps its leader while an erase on it takes 400 ms", () => {
		const world = new Compared(3);
		const leader = leaderOf(world);
		const { term } = memberOf(leader).raft;
		leader.flash.eraseMs = leader.flash.stallMsMax;
		const before = leader.flash.erases.reduce((sum, count) => sum + count, 0);
		for (let i = 0; i < 400; i++) world.put(`key ${i % 50}`, "x".repeat(300));
		assert.ok(leader.flash.erases.reduce((sum, count) => sum + count, 0) > before + 10);
		assert.deepEqual([world.leader(), memberOf(leader).raft.term], [leader, term]);
	});

	it("lets a node with an old image of its flash return in its next incarnation", () => {
		// The image boots with a number that the node has had: its last one, or an earlier one.
		for (const boots of [1, 3]) {
			const world = new Compared(3);
			const node = followerOf(world);
			const image = node.flash.bytes.slice();
			for (let boot = 0; boot < boots; boot++) {
				world.crash(node);
				world.boot(node);
				world.run(world.nowMs + 2000);
				world.put("key", `value ${boot}`);
			}
			world.crash(node);
			node.flash.bytes.set(image);
			world.boot(node);
			const replica = node.replica;
			assert.ok(replica);
			assert.ok(world.runUntil(() => replica.journalStatus === OLD_IMAGE, world.nowMs + 1000));
			assert.equal(memberOf(leaderOf(world)).raft.configuration.count, 3);
			// It remembers that, although nobody tells it again.
			world.crash(node);
			world.boot(node);
			assert.equal(node.replica?.journalStatus, OLD_IMAGE);
			const isBack = () => node.replica?.member?.journal.incarnation === 2;
			assert.ok(world.runUntil(isBack, world.nowMs + 60_000));
			assert.ok(world.runUntil(() => hashOf(node) === hashOf(leaderOf(world)), world.nowMs + 60_000));
		}
	});

	it("notices an image of an earlier boot although it has the whole log: it may lack a vote", () => {
		const world = new Compared(3);
		const node = followerOf(world);
		world.run(world.nowMs + 1000);
		const image = node.flash.bytes.slice();
		world.crash(node);
		world.boot(node);
		world.run(world.nowMs + 2000);
		world.crash(node);
		node.flash.bytes.set(image);
		world.boot(node);
		assert.ok(world.runUntil(() => node.replica?.journalStatus === OLD_IMAGE, world.nowMs + 1000));
	});

	it("notices an image of a node's last boot by the entries that it lacks", () => {
		const world = new Compared(3);
		const node = followerOf(world);
		const image = node.flash.bytes.slice();
		world.put("key", "later");
		world.run(world.nowMs + 100);
		world.crash(node);
		node.flash.bytes.set(image);
		world.boot(node);
		assert.ok(world.runUntil(() => node.replica?.journalStatus === OLD_IMAGE, world.nowMs + 1000));
		assert.ok(world.runUntil(() => node.replica?.member?.journal.incarnation === 2, world.nowMs + 60_000));
	});

	it("does not let a node vote before a member has answered it", () => {
		const world = new Compared(3);
		const [leader, node] = [leaderOf(world), followerOf(world)];
		const other = world.nodes.find((each) => each !== leader && each !== node) ?? node;
		world.crash(node);
		const { answer } = Object.getPrototypeOf(memberOf(other).hello);
		// The other member is silent about boots.
		Object.assign(memberOf(other).hello, { answer: () => undefined });
		world.crash(leader);
		world.boot(node);
		world.run(world.nowMs + 20_000);
		assert.equal(world.leader(), undefined);
		Object.assign(memberOf(other).hello, { answer });
		assert.ok(world.runUntil(() => world.leader() !== undefined, world.nowMs + 10_000));
	});

	it("notices wrong bytes although their checksum is right, and mends them", () => {
		const world = new Compared(3);
		const node = followerOf(world);
		const { journal, raft } = memberOf(node);
		const record = recordsOf(journal, node.flash).find(({ last }) => last === raft.log.lastIndex);
		assert.ok(record);
		// The value of a key changes, and both checksums with it.
		const { bytes } = node.flash;
		const view = new DataView(bytes.buffer);
		const { place } = record;
		const at = place + RECORD_HEADER_BYTES;
		const length = view.getUint16(place + 10, true);
		const value = Buffer.from(bytes.subarray(at, at + length)).lastIndexOf("value");
		assert.ok(value > 0);
		bytes[at + value] ^= 1;
		view.setUint32(place + 20, crc32c(0, bytes, at, length), true);
		const { ring } = journal.log;
		let sequence = ring.headSequence;
		while (place < ring.placeOf(sequence) || place >= ring.placeOf(sequence) + node.flash.sectorSize) sequence--;
		const seed = (journal.log.seedOf(sequence) ^ (place - ring.placeOf(sequence))) >>> 0;
		view.setUint32(place + 28, crc32c(seed, bytes, place, 28), true);
		world.crash(node);
		world.boot(node);
		world.run(world.nowMs + 2000);
		const right = hashOf(leaderOf(world));
		assert.notEqual(hashOf(node), right);
		world.awaitState(node, right, 3 * PERIOD_MS);
		assert.ok(world.tellers(EVENT_DIFFERS).length > 0);
	});
});
