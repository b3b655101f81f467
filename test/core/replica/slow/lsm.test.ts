import assert from "node:assert/strict";
import { Command, DELETE, GRANT, PUT, PUT_LEASED, REGISTER, REVOKE } from "../../../../core/command.ts";
import { Configuration, ROLE_LEARNER } from "../../../../core/configuration.ts";
import { SNAPSHOT_DAMAGED } from "../../../../core/journal/status.ts";
import { type Limits, PROFILE_S } from "../../../../core/limits.ts";
import { SNAPSHOTS } from "../../../../core/lsm/runs.ts";
import { treeSectorsMin } from "../../../../core/lsm/tree.ts";
import { TreeStorage } from "../../../../core/replica/lsm/storage.ts";
import { capacityBytes } from "../../../../core/store/capacity.ts";
import { treeEngineOf } from "../../../../core/store/lsm/engine.ts";
import { cutsErase, TORN_FAULTS } from "../../../../sim/flash/simulated-flash.ts";
import { CALM } from "../../../../sim/options/links.ts";
import { Random } from "../../../../sim/random.ts";
import { PORT, type SimulatedNode, World } from "../../../../sim/world/world.ts";
import { Machine } from "../../store/machine.ts";
import { leaderOf, memberOf } from "../asked-world.ts";

const SECTOR_BYTES = 1024;
const KEYS = 600;
const LIMITS: Limits = Object.freeze({
	...PROFILE_S,
	keys: KEYS,
	keyBytes: 16,
	valueBytes: 64,
	liveBytes: 40_000,
	snapshotEvery: 100,
	commandKeys: 32,
});
/** Two records fill a table badly, as the tree's size assumes. So room is often short. */
const BULKY: Limits = Object.freeze({ ...LIMITS, keys: 120, valueBytes: 310, liveBytes: 42_000 });
const PATIENCE_MS = 120_000;

function treeOf(node: SimulatedNode) {
	return treeEngineOf(memberOf(node).machine)?.tree ?? assert.fail("the node has no tree");
}

/** A cluster in which the nodes with the given ids keep their keys on flash. */
class Cluster {
	readonly world: World;
	readonly random = new Random(1);
	/** By key: the value of the last write that was acknowledged, and of all that came after it. */
	readonly allowed = new Map<string, (string | undefined)[]>();
	private readonly command = new Command();
	private readonly bytes = new Uint8Array(LIMITS.commandBytes);

	private readonly limits: Limits;

	constructor(nodes: number, trees: readonly number[], limits = LIMITS) {
		const tree = { treeSectors: treeSectorsMin(limits, capacityBytes(limits), SECTOR_BYTES), memtableBytes: 700 };
		const treeOf = (id: number) => (trees.includes(id) ? tree : null);
		this.limits = limits;
		const flashBytes = 200 * SECTOR_BYTES;
		this.world = new World({
			seed: 1,
			nodes,
			limits,
			flashBytes,
			sectorBytes: SECTOR_BYTES,
			network: CALM,
			treeOf,
		});
		for (const node of this.world.nodes) this.world.boot(node);
		this.command.operation = REGISTER;
		assert.ok(this.propose("", ""));
		this.command.session = memberOf(leaderOf(this.world)).store.sessions.table[0].id;
	}

	until(condition: () => boolean, what: string): void {
		assert.ok(this.world.runUntil(condition, this.world.nowMs + PATIENCE_MS), what);
	}

	/** @returns false if the leader has lost its power before it answered */
	private propose(key: string, value: string): boolean {
		const { bytes, command, world } = this;
		this.until(() => world.leader() !== undefined, "no leader");
		const node = world.leader();
		const replica = node?.replica;
		assert.ok(replica);
		Object.assign(command, { keyLength: key.length, valueLength: value.length, sequence: command.sequence + 1 });
		const length = command.write(bytes, 0, bytes.length, Buffer.from(key), Buffer.from(value));
		let isAnswered = false;
		replica.application = {
			answered: () => {
				isAnswered = true;
			},
		};
		this.until(() => node.replica === null || replica.propose(bytes, 0, length) >= 0, "the leader takes no write");
		if (node.replica !== null) world.wake(node, 0);
		this.until(() => isAnswered || node.replica === null, "no answer");
		return isAnswered;
	}

	/** Puts or deletes a random key. */
	write(): void {
		const { allowed, limits, random } = this;
		const key = `key ${random.below(limits.keys)}`;
		const value = random.chance(80)
			? undefined
			: `${random.next()}`.padEnd(limits.valueBytes - random.between(4, 20), ".");
		this.command.operation = value === undefined ? DELETE : PUT;
		const before = allowed.get(key) ?? [undefined];
		allowed.set(key, this.propose(key, value ?? "") ? [value] : [...before, value]);
	}

	/** Grants a lease, and attaches keys that lie far apart. @returns what revokes it */
	lease(): () => void {
		const { command } = this;
		const run = (operation: number, number: number, key = "") => {
			Object.assign(command, { operation, number });
			assert.ok(this.propose(key, key));
		};
		run(GRANT, 0xffff);
		const id = memberOf(leaderOf(this.world)).store.leases.ids[1];
		for (let digit = 1; digit <= 9; digit++) run(PUT_LEASED, id, `key ${digit}5 leased`);
		return () => run(REVOKE, id);
	}

	writes(count: number): void {
		for (let left = count; left > 0; left--) this.write();
	}

	/** Waits until all nodes have applied everything, and checks their keys and their hashes. */
	check(): void {
		const { nodes } = this.world;
		const isApplied = ({ replica }: SimulatedNode) =>
			replica?.member?.raft.appliedIndex === this.world.leader()?.replica?.member?.raft.log.lastIndex;
		this.until(() => this.world.leader() !== undefined && nodes.every(isApplied), "a node stays behind");
		for (const node of nodes) {
			const { store } = memberOf(node);
			const machine = new Machine(LIMITS, store);
			assert.equal(store.stateHash(), memberOf(nodes[0]).store.stateHash());
			for (const [key, values] of this.allowed) assert.ok(values.includes(machine.get(key)), `${key} at ${node.id}`);
		}
	}

	/** Lets a node miss so many entries that it needs the leader's snapshot. */
	fallBehind(node: SimulatedNode): void {
		const { lastIndex } = memberOf(node).raft.log;
		this.world.crash(node);
		while (memberOf(leaderOf(this.world)).raft.log.baseIndex <= lastIndex) this.writes(50);
		this.world.boot(node);
	}

	get follower(): SimulatedNode {
		return this.world.nodes.find((node) => node !== this.world.leader()) as SimulatedNode;
	}
}

describe("core/replica/lsm", () => {
	it("keeps every acknowledged write through power cuts in flushes, merges and snapshots", () => {
		const cluster = new Cluster(1, [1]);
		const { random, world } = cluster;
		const [node] = world.nodes;
		let inMerges = 0;
		for (let cut = 0; cut < 90; cut++) {
			const kind = TORN_FAULTS[cut % TORN_FAULTS.length];
			const tree = treeOf(node);
			node.flash.arm(random, kind, random.below(cutsErase(kind) ? 40 : 250));
			while (node.replica !== null) cluster.write();
			if (tree.compaction.isBusy) inMerges++;
			world.boot(node);
			cluster.check();
		}
		assert.ok(inMerges >= 30, `${inMerges} cuts in merges`);
	});

	for (const [title, senders, receivers] of [
		["a tree to a tree", true, true],
		["a tree to an arena", true, false],
		["an arena to a tree", false, true],
	] as const)
		it(`sends a full state from ${title} that has one already`, () => {
			const { id } = new Cluster(3, []).follower;
			const cluster = new Cluster(
				3,
				[1, 2, 3].filter((each) => (each === id ? receivers : senders)),
			);
			const node = cluster.world.nodes[id - 1];
			assert.notEqual(cluster.world.leader(), node);
			cluster.writes(1300);
			cluster.fallBehind(node);
			cluster.check();
			assert.equal(memberOf(node).snapshots.installed, 1);
			cluster.world.crash(node);
			cluster.world.boot(node);
			cluster.writes(100);
			cluster.check();
		});

	it("makes room by snapshots, for its merges and for a leader's state, when the tree is as small as it may be", () => {
		const cluster = new Cluster(3, [1, 2, 3], BULKY);
		const { follower, world } = cluster;
		let refusals = 0;
		let shortages = 0;
		for (let round = 0; round < 4 || (refusals === 0 && round < 20); round++) {
			for (let write = 0; write < 150; write++) {
				cluster.write();
				if (treeOf(follower).wantsSnapshot) shortages++;
			}
			// The follower goes down when its two snapshots hold many sectors.
			const { snapshots } = memberOf(follower);
			for (let left = 3000, taken = Infinity; left > 0; left--) {
				if (snapshots.taken > taken && treeOf(follower).runs.free < 70) break;
				taken = snapshots.taken;
				cluster.write();
			}
			cluster.fallBehind(follower);
			const tree = treeOf(follower);
			const makeRoom = tree.makeRoom.bind(tree);
			tree.makeRoom = (tables) => makeRoom(tables) || refusals++ < 0;
			cluster.check();
			assert.equal(memberOf(follower).snapshots.installed, 1);
			assert.notEqual(world.leader(), follower);
		}
		assert.ok(refusals > 0 && shortages > 0, `${refusals} refusals, ${shortages} shortages`);
	});

	it("keeps its own state when the power fails while a snapshot comes in", () => {
		const cluster = new Cluster(3, [1, 2, 3]);
		const { follower, random, world } = cluster;
		cluster.writes(700);
		cluster.fallBehind(follower);
		for (let cut = 0; cut < 12; cut++) {
			const kind = TORN_FAULTS[cut % TORN_FAULTS.length];
			follower.flash.arm(random, kind, random.below(cutsErase(kind) ? 25 : 120));
			cluster.until(() => follower.replica === null, "the snapshot came before the cut");
			world.boot(follower);
			assert.ok(memberOf(follower).store.keys.count > 300);
		}
		cluster.check();
		assert.equal(memberOf(follower).snapshots.installed, 1);
	});

	it("deletes the keys of a lease that came with a snapshot", () => {
		const cluster = new Cluster(3, [1, 2, 3]);
		const { follower } = cluster;
		cluster.writes(700);
		const revoke = cluster.lease();
		cluster.fallBehind(follower);
		cluster.check();
		assert.equal(memberOf(follower).snapshots.installed, 1);
		const { count } = memberOf(follower).store.keys;
		revoke();
		cluster.check();
		assert.equal(memberOf(follower).store.keys.count, count - 9);
	});

	it("sleeps while an entry waits for the tree that an incoming snapshot uses, and applies it when the sender dies", () => {
		const cluster = new Cluster(3, [1, 2, 3]);
		const { follower, world } = cluster;
		cluster.writes(700);
		cluster.fallBehind(follower);
		const { raft } = memberOf(follower);
		cluster.until(() => treeOf(follower).isLent, "no snapshot comes in");
		for (const node of world.nodes) if (node !== follower) world.crash(node);
		raft.commitIndex = raft.log.lastIndex;
		const { replica } = follower;
		assert.ok(replica);
		const turn = replica.turn.bind(replica);
		let waitingTurns = 0;
		replica.turn = () => {
			const probes = follower.clock.milliseconds() >= raft.probeDeadlineMs;
			if (treeOf(follower).isLent && treeOf(follower).isUrgent && !probes) waitingTurns++;
			return turn();
		};
		world.wake(follower, 0);
		cluster.until(() => raft.appliedIndex === raft.commitIndex, "the entry waits forever");
		assert.ok(waitingTurns > 0 && waitingTurns < 10, `${waitingTurns} turns`);
	});

	it("gives a peer the same bytes as an arena would, from any offset", () => {
		const cluster = new Cluster(2, [1]);
		cluster.writes(900);
		cluster.check();
		const [tree, arena] = cluster.world.nodes.map(memberOf);
		for (const node of cluster.world.nodes) {
			cluster.until(() => !memberOf(node).snapshots.writing && !memberOf(node).snapshots.opening, "a snapshot stays");
			memberOf(node).snapshots.take();
			cluster.world.wake(node, 0);
		}
		cluster.until(() => [tree, arena].every(({ raft }) => raft.snapshot.index === raft.appliedIndex), "no snapshot");
		const expected = new Uint8Array(arena.journal.snapshotSize);
		arena.journal.readSnapshot(0, expected, 0, expected.length);
		// The present state goes on, and the stream must not.
		cluster.writes(40);
		assert.equal(tree.journal.snapshotIndex, arena.journal.snapshotIndex);
		assert.ok(tree.storage instanceof TreeStorage);
		const { stream } = tree.storage;
		assert.equal(stream.size, expected.length);
		while (!stream.isHashed) stream.hashStep(new Uint8Array(1000));
		assert.equal(stream.hash, arena.journal.snapshotHash);
		for (let read = 0; read < 60; read++) {
			const offset = cluster.random.below(expected.length);
			const chunk = new Uint8Array(Math.min(1 + cluster.random.below(1024), expected.length - offset));
			for (let got = 0, turns = 0; got < chunk.length; turns++) {
				assert.ok(turns < 10);
				tree.work.left = tree.work.perTurn;
				got += Math.max(stream.read(read % 2, offset + got, chunk, got, chunk.length - got), 0);
			}
			assert.deepEqual(chunk, expected.subarray(offset, offset + chunk.length));
		}
	});

	it("erases one sector in a turn at most", () => {
		const cluster = new Cluster(1, [1]);
		const [{ flash, replica }] = cluster.world.nodes;
		assert.ok(replica);
		const erases = () => flash.erases.reduce((sum, each) => sum + each, 0);
		const turn = replica.turn.bind(replica);
		let most = 0;
		replica.turn = () => {
			const before = erases();
			const idleMs = turn();
			most = Math.max(most, erases() - before);
			return idleMs;
		};
		cluster.writes(1500);
		assert.equal(most, 1);
	});

	it("starts from its older snapshot when the newer slot has rotted: the runs of both are kept", () => {
		const cluster = new Cluster(1, [1]);
		const [node] = cluster.world.nodes;
		for (let round = 0; round < 6; round++) {
			cluster.writes(290);
			const { journal, snapshots } = memberOf(node);
			const before = treeOf(node);
			cluster.until(() => !snapshots.writing && !snapshots.opening, "a snapshot stays");
			// The start in between must find the older slot's runs too.
			cluster.world.crash(node);
			cluster.world.boot(node);
			const { newestSlot } = journal.snapshots;
			const older = SNAPSHOTS + 1 - newestSlot;
			assert.equal(treeOf(node).runs.tablesOf(older), before.runs.tablesOf(older));
			cluster.world.crash(node);
			node.flash.bytes[journal.snapshots.offsetOf(newestSlot) + 100] ^= 1;
			cluster.world.boot(node);
			assert.equal(memberOf(node).journal.snapshots.newestSlot, 1 - newestSlot);
			cluster.check();
		}
	});

	// Seed 616161979 with --engines.
	it("replaces a rotten snapshot whose hash a new member waits for, while its log still has the first entry", () => {
		const cluster = new Cluster(1, [1]);
		const { world } = cluster;
		const [leader] = world.nodes;
		cluster.writes(150);
		const { journal, raft, snapshots } = memberOf(leader);
		cluster.until(() => snapshots.taken > 0 && !snapshots.writing && !snapshots.opening, "no snapshot");
		assert.equal(raft.log.baseIndex, 0);
		leader.flash.bytes[journal.snapshots.offsetOf(journal.snapshots.newestSlot) + 100] ^= 1;
		const node = world.join();
		world.boot(node);
		const next = new Configuration(LIMITS.members);
		next.copyFrom(raft.configuration);
		next.add(node.id, 1, ROLE_LEARNER, node.address, PORT);
		assert.ok(leader.replica!.changeConfiguration(next, raft.configuration.index) >= 0);
		world.wake(leader, 0);
		assert.ok(world.runUntil(() => memberOf(node).raft.appliedIndex >= 150, world.nowMs + 30_000));
	});

	it("finds a rotten table while it is idle, stops, and does not start with it", () => {
		const cluster = new Cluster(1, [1]);
		const { world } = cluster;
		const [node] = world.nodes;
		cluster.writes(450);
		world.run(world.nowMs + 10_000);
		const { journal, snapshots } = memberOf(node);
		const { taken } = snapshots;
		snapshots.take();
		cluster.until(() => snapshots.taken > taken, "no snapshot");
		const { runs, tables } = treeOf(node);
		assert.ok(runs.tablesOf(SNAPSHOTS + journal.snapshots.newestSlot) > 10);
		node.flash.bytes[tables.offsetOf(runs.sectorAt(runs.tablesOf(0) - 1)) + 9] ^= 1;
		assert.throws(() => world.run(world.nowMs + 300_000), /TABLE_DAMAGED/);
		world.crash(node);
		world.boot(node);
		assert.equal(node.replica?.journalStatus, SNAPSHOT_DAMAGED);
	});
});
