/** Entries that rot on the flash of whole replicas: repaired from any member, with or without a leader. */
import assert from "node:assert/strict";
import { REGISTER } from "../../../core/command.ts";
import { Configuration } from "../../../core/configuration.ts";
import { ENTRY_HEADER_BYTES } from "../../../core/entry.ts";
import { RECORD_HEADER_BYTES } from "../../../core/journal/medium/layout.ts";
import { RECORD_DAMAGED } from "../../../core/journal/status.ts";
import { PROFILE_M } from "../../../core/limits.ts";
import { draftSimple } from "../../../core/raft/data/change.ts";
import { LEADER } from "../../../core/raft/data/role.ts";
import { takeOffer } from "../../../core/raft/rules/snapshot-source.ts";
import { readSurvivor } from "../../../core/replica/recover.ts";
import { STATUS_FAULTY_INDEX } from "../../../core/wire/status.ts";
import { recordsOf } from "../../../sim/faults/rot-strikes.ts";
import type { SimulatedNode } from "../../../sim/world/world.ts";
import { encode } from "../store/machine.ts";
import { cut, followerOf, leaderOf, memberOf, statusOf, takeSnapshot } from "./asked-world.ts";
import { Compared, hashOf } from "./compared.ts";

/** Lets the entry at `index` rot on a running node: its bytes, its header or its trailer. */
function rot(node: SimulatedNode, index: number, what: "entries" | "header" | "trailer" = "entries"): void {
	const { flash } = node;
	const record = recordsOf(memberOf(node).journal, flash).find(({ first, last }) => first <= index && index <= last);
	assert.ok(record?.isWhole);
	const offset = { entries: RECORD_HEADER_BYTES + ENTRY_HEADER_BYTES - 2, header: 9, trailer: record.bytes - 5 }[what];
	flash.bytes[record.place + offset] ^= 0x14;
}

function restart(world: Compared, nodes: readonly SimulatedNode[]): void {
	for (const node of nodes) world.crash(node);
	for (const node of nodes) world.boot(node);
}

function areEqual(world: Compared): boolean {
	return world.nodes.every(
		(node) => memberOf(node).raft.faultyIndex === Infinity && hashOf(node) === hashOf(world.nodes[0]),
	);
}

function commands(world: Compared, count: number): void {
	for (let i = 0; i < count; i++) world.put(`key ${i}`, `value ${i}`);
	world.run(world.nowMs + 500);
}

/** @returns the new configuration, which lies between commands in the log */
function changeHeartbeat(world: Compared): Configuration {
	commands(world, 2);
	const { raft } = memberOf(leaderOf(world));
	const next = new Configuration(raft.configuration.count);
	draftSimple(next, raft.configuration);
	next.heartbeatMs++;
	assert.ok(leaderOf(world).replica!.changeConfiguration(next, raft.configuration.index) > 0);
	commands(world, 2);
	next.index = raft.configuration.index;
	return next;
}

describe("rotten entries", () => {
	it("on all five nodes, each of them another one, are repaired without a leader", () => {
		const world = new Compared(5);
		commands(world, 10);
		const hash = hashOf(world.nodes[0]);
		const whats = ["entries", "header", "entries", "header", "entries"] as const;
		for (const [at, node] of world.nodes.entries()) rot(node, 4 + 2 * at, whats[at]);
		restart(world, world.nodes);
		const faulty = world.nodes.map((node) => memberOf(node).raft.faultyIndex);
		assert.deepEqual(faulty, [4, 6, 8, 10, 12]);
		assert.ok(world.runUntil(() => areEqual(world) && hashOf(world.nodes[0]) === hash, world.nowMs + 10_000));
		for (const node of world.nodes) assert.equal(memberOf(node).repair.repaired, 1);
		// The repairs are durable: nobody has to ask again.
		restart(world, world.nodes);
		for (const node of world.nodes) assert.equal(memberOf(node).raft.faultyIndex, Infinity);
		assert.ok(world.runUntil(() => areEqual(world) && hashOf(world.nodes[0]) === hash, world.nowMs + 10_000));
	});

	it("that are the same on all nodes stop the cluster by name, and nothing is invented", () => {
		const world = new Compared(3);
		commands(world, 5);
		for (const node of world.nodes) rot(node, 5);
		restart(world, world.nodes);
		world.run(world.nowMs + 30_000);
		for (const node of world.nodes) {
			const { raft } = memberOf(node);
			assert.deepEqual([raft.faultyIndex, raft.appliedIndex < 5, raft.role !== LEADER], [5, true, true]);
		}
	});

	it("are repaired by a follower although the leader asks for nothing", () => {
		const world = new Compared(3);
		commands(world, 5);
		const node = followerOf(world);
		rot(node, 6, "header");
		restart(world, [node]);
		assert.equal(memberOf(node).raft.faultyIndex, 6);
		assert.ok(world.runUntil(() => areEqual(world), world.nowMs + 2000));
		commands(world, 3);
		assert.ok(areEqual(world));
	});

	// Seed 934431: if the first entry was longer than the node had asked for, each member sent a full datagram.
	it("are repaired over a path that carries a long one, but few others with it", () => {
		const world = new Compared(3);
		world.put("long", "x".repeat(400));
		const { lastIndex } = memberOf(leaderOf(world)).raft.log;
		commands(world, 10);
		const node = followerOf(world);
		for (const other of world.nodes) world.links.narrowTo(other.home, node.home, 500);
		rot(node, lastIndex);
		restart(world, [node]);
		assert.ok(world.runUntil(() => areEqual(world), world.nowMs + 10_000));
		assert.equal(memberOf(node).repair.repaired, 1);
	});

	// Seed 684753: the node waited forever for the rest of the offered snapshot, while another member led.
	it("come back with the leader's snapshot if a member had begun to send its own", () => {
		const world = new Compared(3);
		const node = followerOf(world);
		const others = world.nodes.filter((each) => each !== node);
		const rotten = memberOf(node).raft.log.lastIndex;
		for (let round = 0; round < 2; round++) {
			for (let i = 0; i < 10; i++) world.put("long", "x".repeat(400));
			world.run(world.nowMs + 500);
			for (const other of others) takeSnapshot(world, other);
		}
		rot(node, rotten);
		restart(world, [node]);
		const { raft } = memberOf(node);
		assert.equal(raft.faultyIndex, rotten);
		takeOffer(raft, raft.slots.find(others[0].id, 1));
		assert.ok(world.runUntil(() => areEqual(world), world.nowMs + 20_000));
		assert.equal(memberOf(node).snapshots.installed, 1);
	});

	// Seed 646600: such a cluster had no leader forever.
	it("come back with a snapshot of any member if the node has the longest log and no other one leads", () => {
		const world = new Compared(3);
		const [node, leader] = [followerOf(world), leaderOf(world)];
		const [other] = world.nodes.filter((each) => each !== node && each !== leader);
		const rotten = memberOf(node).raft.log.lastIndex;
		// A second snapshot frees the entries that the first one covers.
		for (let round = 0; round < 2; round++) {
			for (let i = 0; i < 10; i++) world.put("long", "x".repeat(400));
			world.run(world.nowMs + 500);
			takeSnapshot(world, other);
		}
		assert.ok(memberOf(other).journal.firstIndex > rotten);
		world.crash(other);
		commands(world, 1);
		const hash = hashOf(node);
		rot(node, rotten);
		world.crash(leader);
		restart(world, [node]);
		assert.equal(memberOf(node).raft.faultyIndex, rotten);
		world.boot(other);
		assert.ok(
			world.runUntil(() => world.leader() === node, world.nowMs + 20_000),
			"no node leads",
		);
		assert.ok(world.runUntil(() => hashOf(node) === hash && hashOf(other) === hash, world.nowMs + 1000));
		assert.equal(memberOf(node).snapshots.installed, 1);
	});

	it("are not repaired with another entry of the same index", () => {
		const world = new Compared(3);
		const old = leaderOf(world);
		const index = memberOf(old).raft.log.lastIndex + 1;
		// The leader is alone, and has an entry that is never committed.
		cut(world, old, true);
		const command = encode({ operation: REGISTER });
		assert.ok(old.replica!.propose(command, 0, command.length) > 0);
		world.wake(old, 0);
		assert.ok(world.runUntil(() => world.leader() !== old && world.leader() !== undefined, world.nowMs + 20_000));
		world.crash(old);
		commands(world, 3);
		const leader = leaderOf(world);
		const [node] = world.nodes.filter((each) => each !== old && each !== leader);
		cut(world, old, false);
		rot(node, index);
		world.crash(leader);
		restart(world, [node]);
		world.boot(old);
		assert.equal(memberOf(old).raft.log.lastIndex, index);
		world.run(world.nowMs + 5000);
		assert.deepEqual([memberOf(node).raft.faultyIndex, memberOf(node).repair.repaired], [index, 0]);
		// The old leader's log is less up to date, so nobody leads before the third node is back.
		assert.equal(world.leader(), undefined);
		world.boot(leader);
		assert.ok(world.runUntil(() => areEqual(world), world.nowMs + 10_000));
	});

	it("with a configuration bring it into force again", () => {
		const world = new Compared(3);
		const { index, heartbeatMs } = changeHeartbeat(world);
		const node = followerOf(world);
		assert.ok(index > 1 && memberOf(node).raft.configuration.index === index);
		rot(node, index);
		restart(world, [node]);
		assert.ok(memberOf(node).raft.configuration.index < index);
		assert.ok(world.runUntil(() => areEqual(world), world.nowMs + 2000));
		const { configuration } = memberOf(node).raft;
		assert.deepEqual([configuration.index, configuration.heartbeatMs], [index, heartbeatMs]);
	});

	it("keep a configuration in force that rots while another entry is repaired", () => {
		const world = new Compared(3);
		const { index } = changeHeartbeat(world);
		const node = followerOf(world);
		rot(node, index + 2);
		restart(world, [node]);
		const { raft, repair } = memberOf(node);
		assert.deepEqual([raft.configuration.index, raft.faultyIndex], [index, index + 2]);
		rot(node, index);
		world.runUntil(() => raft.configuration.index !== index, world.nowMs + 5000);
		assert.deepEqual([raft.configuration.index, repair.repaired > 2, areEqual(world)], [index, true, true]);
	});

	it("that a leader finds when it sends them are repaired while it leads", () => {
		const world = new Compared(3);
		const [node, leader] = [followerOf(world), leaderOf(world)];
		world.crash(node);
		for (let i = 0; i < 40; i++) world.put("long", "x".repeat(400));
		const { raft, repair } = memberOf(leader);
		const index = raft.log.firstCached - 4;
		assert.ok(index > raft.snapshot.index && index > node.lastIndex);
		rot(leader, index);
		world.boot(node);
		assert.ok(world.runUntil(() => areEqual(world), world.nowMs + 5000));
		assert.ok(repair.repaired > 0);
		assert.equal(leaderOf(world), leader);
	});

	it("of a cluster with only one member keep it from serving", () => {
		const world = new Compared(1);
		commands(world, 3);
		const [node] = world.nodes;
		rot(node, 3);
		restart(world, [node]);
		world.run(world.nowMs + 20_000);
		assert.equal(statusOf(node)[STATUS_FAULTY_INDEX], 3);
		assert.ok(memberOf(node).raft.role !== LEADER && memberOf(node).raft.appliedIndex < 3);
		const survivor = readSurvivor(node.flash.copy(), PROFILE_M);
		assert.equal(survivor, RECORD_DAMAGED, "a new cluster would lack the entry");
	});
});
