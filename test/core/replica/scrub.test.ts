/** Rot that nobody reads is found in idle moments, and repaired while there is another copy. */
import assert from "node:assert/strict";
import { ENTRY_HEADER_BYTES } from "../../../core/entry.ts";
import { RECORD_HEADER_BYTES, SNAPSHOT_HEADER_BYTES } from "../../../core/journal/medium/layout.ts";
import { SNAPSHOT_NEEDED } from "../../../core/journal/scrubber.ts";
import { type FlashRecord, recordsOf } from "../../../sim/faults/rot-strikes.ts";
import type { SimulatedNode } from "../../../sim/world/world.ts";
import { followerOf, memberOf, takeSnapshot } from "./asked-world.ts";
import { Compared, hashOf } from "./compared.ts";

/** Long enough for a node to read all of its flash, which is 512 KB here. */
const PASS_MS = 20 * 60_000;

function recordOf(node: SimulatedNode, index: number): FlashRecord {
	const record = recordsOf(memberOf(node).journal, node.flash).find(
		({ first, last }) => first <= index && index <= last,
	);
	assert.ok(record);
	return record;
}

/** A node with two snapshots, and entries after each. */
function withSnapshots(): { world: Compared; node: SimulatedNode } {
	const world = new Compared(3);
	const node = followerOf(world);
	for (let round = 0; round < 2; round++) {
		for (let key = 0; key < 10; key++) world.put(`key ${key}`, `round ${round} ${"x".repeat(300)}`);
		world.run(world.nowMs + 500);
		takeSnapshot(world, node, 5000);
	}
	for (let key = 0; key < 10; key++) world.put(`key ${key}`, "last");
	world.run(world.nowMs + 500);
	return { world, node };
}

/** Lets the middle of a snapshot rot: the newest one, or the older one. */
function rotSnapshot(node: SimulatedNode, isNewest: boolean): void {
	const { snapshots } = memberOf(node).journal;
	const slot = isNewest ? snapshots.newestSlot : 1 - snapshots.newestSlot;
	node.flash.bytes[snapshots.offsetOf(slot) + SNAPSHOT_HEADER_BYTES + (snapshots.slots[slot].size >> 1)] ^= 0x20;
}

function restart(world: Compared, node: SimulatedNode): void {
	const hash = hashOf(world.nodes.find((each) => each !== node)!);
	if (node.replica !== null) world.crash(node);
	world.boot(node);
	assert.ok(memberOf(node).journal.lastIndex > 0);
	assert.ok(world.runUntil(() => hashOf(node) === hash, world.nowMs + 10_000));
}

describe("an idle node", () => {
	it("finds a rotten entry that nobody reads, and gets it from another member", () => {
		const { node, world } = withSnapshots();
		const { journal, raft, repair } = memberOf(node);
		const { place } = recordOf(node, raft.snapshot.index + 3);
		node.flash.bytes[place + RECORD_HEADER_BYTES + ENTRY_HEADER_BYTES + 1] ^= 1;
		assert.ok(world.runUntil(() => repair.repaired > 0, world.nowMs + PASS_MS));
		assert.ok(world.runUntil(() => raft.faultyIndex === Infinity, world.nowMs + 1000));
		assert.equal(journal.firstFaulty(), Infinity);
	});

	for (const isNewest of [true, false]) {
		it(`replaces its ${isNewest ? "newest" : "older"} snapshot after that has rotted`, () => {
			const { node, world } = withSnapshots();
			const { journal, snapshots } = memberOf(node);
			const { taken } = snapshots;
			rotSnapshot(node, isNewest);
			assert.ok(world.runUntil(() => snapshots.taken > taken, world.nowMs + PASS_MS));
			assert.deepEqual(
				journal.snapshots.slots.map(({ whole }) => whole),
				[true, true],
			);
			world.run(world.nowMs + PASS_MS);
			assert.equal(snapshots.taken, taken + 1, "a whole snapshot is replaced again and again");
			restart(world, node);
		});
	}

	// Seed 919313.
	it("replaces a rotten snapshot that a member waits for, before it reads a long log", () => {
		const { node, world } = withSnapshots();
		const leader = world.leader()!;
		world.crash(node);
		for (let round = 0; round < 2; round++) {
			for (let put = 0; put < 200; put++) world.put("key 0", "x".repeat(300));
			takeSnapshot(world, leader, 5000);
		}
		const { journal, raft } = memberOf(leader);
		const { passes } = journal.scrubber;
		assert.ok(world.runUntil(() => journal.scrubber.passes > passes, world.nowMs + PASS_MS));
		// No other member may send the snapshot in its place.
		assert.ok(
			world.nodes.every(
				(other) => other === leader || other.replica?.member?.raft.snapshot.hash !== raft.snapshot.hash,
			),
		);
		rotSnapshot(leader, true);
		world.boot(node);
		assert.ok(world.runUntil(() => hashOf(node) === hashOf(leader), world.nowMs + 20_000));
	});

	// Seed 781615: a follower needed the snapshot, and without it nothing was committed that would have freed the log.
	it("finds a rotten snapshot although its log is crowded, and leaves the log alone", () => {
		const { node } = withSnapshots();
		const { log, scrubber } = memberOf(node).journal;
		log.ring.isCrowded = true;
		node.flash.bytes[recordOf(node, log.lastIndex).place + RECORD_HEADER_BYTES] ^= 1;
		rotSnapshot(node, true);
		const found = Array.from({ length: 40 }, () => scrubber.step());
		assert.ok(found.includes(SNAPSHOT_NEEDED));
		assert.ok(log.faulty.isEmpty);
	});

	it("loses nothing when the power fails while it replaces its newest snapshot", () => {
		for (const writes of [0, 1, 5, 12]) {
			const { node, world } = withSnapshots();
			const { journal, snapshots } = memberOf(node);
			rotSnapshot(node, true);
			// The next snapshot may be due before the node has found the rot.
			if (writes % 2 === 1) snapshots.take();
			assert.ok(world.runUntil(() => snapshots.opening, world.nowMs + PASS_MS));
			const { programs } = journal.medium;
			assert.ok(world.runUntil(() => journal.medium.programs >= programs + writes, world.nowMs + 5000));
			restart(world, node);
		}
	});

	it("frees a record that no longer says which entries it had", () => {
		const { node, world } = withSnapshots();
		const { journal, raft } = memberOf(node);
		const { bytes, place } = recordOf(node, raft.snapshot.index - 4);
		for (const at of [place + 9, place + bytes - 5]) node.flash.bytes[at] ^= 1;
		const { ring } = journal.log;
		let sector = ring.tailSequence;
		while (place >= ring.placeOf(sector) + node.flash.sectorSize) sector++;
		assert.ok(sector < ring.headSequence, "the record is in the last sector, so the test shows nothing");
		assert.ok(world.runUntil(() => ring.tailSequence > sector, world.nowMs + 3 * PASS_MS));
		restart(world, node);
	});

	it("reads everything within an hour, and writes nothing if all is whole", () => {
		const { node, world } = withSnapshots();
		const { medium, scrubber } = memberOf(node).journal;
		const { passes } = scrubber;
		const before = [medium.programs, medium.erases.join()];
		world.run(world.nowMs + 3_600_000);
		assert.ok(scrubber.passes > passes);
		assert.deepEqual([medium.programs, medium.erases.join()], before);
	});
});
