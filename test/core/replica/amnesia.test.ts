/**
 * A node whose journal is damaged may have forgotten a promise. It does not vote, and returns by itself in its next
 * incarnation.
 */
import assert from "node:assert/strict";
import { Configuration, NOBODY, ROLE_LEARNER, ROLE_VOTER, ROLE_WITNESS } from "../../../core/configuration.ts";
import { planLayout, SNAPSHOT_HEADER_BYTES } from "../../../core/journal/medium/layout.ts";
import { readSecrets } from "../../../core/journal/secret.ts";
import { HARD_STATE_DAMAGED, READY, SNAPSHOT_DAMAGED } from "../../../core/journal/status.ts";
import { STAYS_DOWN } from "../../../core/journal/superblock.ts";
import { PROFILE_M, PROFILE_S } from "../../../core/limits.ts";
import { formatNode, joiningConfiguration } from "../../../core/replica/format.ts";
import { AMNESIA_ROLE } from "../../../core/wire/status.ts";
import { NODE_CIPHER } from "../../../platform/node/drivers/cipher.ts";
import { TORN_FAULTS } from "../../../sim/flash/simulated-flash.ts";
import { CALM } from "../../../sim/options/links.ts";
import { Random } from "../../../sim/random.ts";
import { CLUSTER_HIGH, CLUSTER_LOW, type SimulatedNode, World, type WorldOptions } from "../../../sim/world/world.ts";

const WAIT_MS = 60_000;

type SealedOptions = Pick<WorldOptions, "cipher">;

class Cluster {
	readonly world: World;

	constructor(nodes: number, witnesses = 0, limits = PROFILE_S, flashBytes = 128 * 1024, sealed: SealedOptions = {}) {
		this.world = new World({ seed: 3, nodes, witnesses, limits, flashBytes, network: CALM, ...sealed });
		for (const node of this.world.nodes) this.world.boot(node);
		this.await(() => this.members() !== "", "nobody leads");
	}

	await(condition: () => boolean, otherwise: string): void {
		assert.ok(this.world.runUntil(condition, this.world.nowMs + WAIT_MS), `${otherwise}: ${this.members()}`);
	}

	wait(): void {
		this.world.run(this.world.nowMs + WAIT_MS);
	}

	/** @returns a node that does not lead */
	follower(): SimulatedNode {
		return this.world.nodes.find((one) => one !== this.world.leader())!;
	}

	/** The node loses its power and both copies of its hard state. */
	forget(node: SimulatedNode): void {
		if (node.replica !== null) this.world.crash(node);
		const { hardStateA, log } = planLayout(node.flash, PROFILE_S);
		node.flash.bytes.fill(0xff, hardStateA * node.flash.sectorSize, log * node.flash.sectorSize);
	}

	/** @returns the committed members of a leader that serves, as `1.1 2.2`; learners in brackets */
	members(): string {
		const raft = this.world.leader()?.replica?.member?.raft;
		if (raft === undefined || raft.commitIndex < Math.max(raft.termStartIndex, raft.configuration.index)) return "";
		const { configuration } = raft;
		const found: string[] = [];
		for (let slot = configuration.slotAfter(NOBODY); slot !== NOBODY; slot = configuration.slotAfter(slot)) {
			const name = `${configuration.ids[slot]}.${configuration.incarnations[slot]}`;
			const role = configuration.roles[slot];
			found.push(role === ROLE_VOTER || role === ROLE_WITNESS ? name : `(${name})`);
		}
		return found.join(" ");
	}
}

describe("a node that may have forgotten a promise", () => {
	// Seed 969815073: the leader took a removed member's request for one from its free slot, and answered to nowhere.
	it("takes its place without leaving the leader an outdated table of senders for the next turn", () => {
		const cluster = new Cluster(3);
		const leader = cluster.world.leader()!.replica!;
		const { raft } = leader.member!;
		const node = cluster.follower();
		// A learner's place is given away at once, without a joint configuration.
		const next = new Configuration(PROFILE_S.members + 1);
		next.copyFrom(raft.configuration);
		next.roles[next.slotOf(node.id)] = ROLE_LEARNER;
		assert.ok(leader.changeConfiguration(next, raft.configuration.index) >= 0);
		cluster.wait();
		cluster.forget(node);
		cluster.world.boot(node);
		cluster.await(() => {
			assert.equal(raft.slots.changed, false);
			return cluster.members().includes(`(${node.id}.2)`) && !cluster.members().includes(`${node.id}.1`);
		}, "the node does not return");
	});

	it("does not run in its incarnation, and returns in the next one with its vote", () => {
		const cluster = new Cluster(3);
		const node = cluster.world.nodes[1];
		cluster.forget(node);
		cluster.world.boot(node);
		const replica = node.replica!;
		assert.equal(replica.journalStatus, HARD_STATE_DAMAGED);
		assert.equal(replica.member, null);
		replica.status.fill();
		assert.deepEqual([...replica.status.fields.subarray(0, 3)], [2, 1, AMNESIA_ROLE]);
		cluster.await(() => cluster.members() === "1.1 2.2 3.1", "node 2 does not return");
		assert.equal(replica.journalStatus, READY);
		assert.equal(replica.member!.journal.incarnation, 2);
		// It may forget again.
		cluster.forget(node);
		cluster.world.boot(node);
		cluster.await(() => cluster.members() === "1.1 2.3 3.1", "node 2 does not return again");
	});

	// Seed 672231: the leader asks each endpoint for one member, in the order of slots, and the new one can be first.
	it("returns although the leader asks only for its next incarnation", () => {
		const cluster = new Cluster(4);
		const { world } = cluster;
		const [gone, node] = world.nodes.filter((each) => each !== world.leader());
		const { configuration } = world.leader()!.replica!.member!.raft;
		const { addresses, ids, incarnations, ports, roles } = configuration;
		const next = new Configuration(configuration.count);
		for (let slot = 0; slot < configuration.count; slot++)
			if (ids[slot] > 0 && ids[slot] !== gone.id)
				next.add(ids[slot], incarnations[slot], roles[slot], addresses[slot], ports[slot]);
		next.copyNumbers(configuration);
		assert.ok(world.leader()!.replica!.changeConfiguration(next, configuration.index) >= 0);
		world.wake(world.leader()!, 0);
		cluster.await(() => cluster.members().split(" ").length === 3, "the member is not removed");
		world.crash(gone);
		cluster.forget(node);
		world.boot(node);
		const has = (name: string) => cluster.members().split(" ").includes(name);
		cluster.await(() => has(`(${node.id}.2)`), "the next incarnation is not added");
		// Meanwhile the leader misses both incarnations.
		assert.equal(node.replica!.member, null);
		world.crash(node);
		cluster.wait();
		world.boot(node);
		cluster.await(() => has(`${node.id}.2`), "the node does not return");
		assert.equal(node.replica!.journalStatus, READY);
	});

	it("returns again if the snapshot rots that it got as a new member (the older one is of a node without a cluster)", () => {
		const cluster = new Cluster(3);
		const node = cluster.world.nodes[1];
		cluster.forget(node);
		cluster.world.boot(node);
		cluster.await(() => cluster.members() === "1.1 2.2 3.1", "node 2 does not return");
		const { lastIndex, snapshots } = node.replica!.member!.journal;
		assert.ok(lastIndex > 0 && snapshots.index === 0);
		cluster.world.crash(node);
		node.flash.bytes[snapshots.offsetOf(snapshots.newestSlot) + SNAPSHOT_HEADER_BYTES + 20] ^= 1;
		cluster.world.boot(node);
		assert.equal(node.replica!.journalStatus, SNAPSHOT_DAMAGED);
		cluster.await(() => cluster.members() === "1.1 2.3 3.1", "node 2 does not return again");
	});

	it("finds its note behind one that the flash lost", () => {
		const cluster = new Cluster(3);
		const { world } = cluster;
		const node = cluster.follower();
		cluster.forget(node);
		world.boot(node);
		node.flash.loseNext();
		const has = (name: string) => cluster.members().split(" ").includes(name);
		cluster.await(() => has(`(${node.id}.2)`), "the next incarnation is not added");
		world.crash(node);
		world.boot(node);
		cluster.await(() => has(`${node.id}.2`), "the node does not return");
	});

	it("finds the leader although followers always greet it a moment earlier", () => {
		for (let offMs = 3000; offMs < 4200; offMs += 150) {
			const cluster = new Cluster(5, 0, PROFILE_M, 512 * 1024);
			const { world } = cluster;
			const node = cluster.follower();
			cluster.forget(node);
			world.boot(node);
			cluster.await(() => cluster.members().includes("("), "no learner is added");
			world.crash(node);
			// The others now greet the next incarnation, all with the same period. A restart moves the phase of one.
			const other = world.nodes.find((each) => each !== node && each !== world.leader())!;
			world.crash(other);
			world.run(world.nowMs + offMs);
			world.boot(other);
			world.boot(node);
			assert.ok(
				world.runUntil(() => node.replica!.member !== null, world.nowMs + 8000),
				`after ${offMs} ms`,
			);
		}
	});

	it("returns with the key of its cluster", () => {
		const cluster = new Cluster(3, 0, PROFILE_S, 128 * 1024, { cipher: NODE_CIPHER });
		const node = cluster.world.nodes[1];
		for (const incarnation of [2, 3]) {
			cluster.forget(node);
			cluster.world.boot(node);
			assert.equal(node.replica!.member, null);
			cluster.await(() => cluster.members() === `1.1 2.${incarnation} 3.1`, "node 2 does not return");
			assert.ok(readSecrets(node.flash).length === 1);
		}
	});

	it("returns as a witness if it was one", () => {
		const cluster = new Cluster(3, 1);
		cluster.forget(cluster.world.nodes[2]);
		cluster.world.boot(cluster.world.nodes[2]);
		cluster.await(() => cluster.members() === "1.1 2.1 3.2", "the witness does not return");
		assert.ok(cluster.world.nodes[2].replica!.member!.raft.isWitness);
	});

	it("gets its vote from the next leader if the one that added it dies", () => {
		const cluster = new Cluster(5, 0, PROFILE_M, 512 * 1024);
		const node = cluster.follower();
		cluster.forget(node);
		cluster.world.boot(node);
		cluster.await(() => cluster.members().includes("("), "no learner is added");
		const leader = cluster.world.leader()!;
		cluster.world.crash(leader);
		cluster.await(() => cluster.members().split(" ").includes(`${node.id}.2`), "the next leader gives no vote");
	});

	it("writes nothing while there is no majority without it", () => {
		const cluster = new Cluster(3);
		const forgetful = cluster.world.nodes.slice(0, 2);
		for (const node of forgetful) cluster.forget(node);
		const before = forgetful.map(({ flash }) => flash.bytes.slice());
		for (const node of forgetful) cluster.world.boot(node);
		cluster.wait();
		for (const [place, { flash }] of forgetful.entries()) assert.deepEqual(flash.bytes, before[place]);
		assert.equal(cluster.world.leader(), undefined);
	});

	it("waits for an operator if it is the only member", () => {
		const cluster = new Cluster(1);
		const [node] = cluster.world.nodes;
		cluster.forget(node);
		const before = node.flash.bytes.slice();
		cluster.world.boot(node);
		cluster.wait();
		assert.deepEqual(node.flash.bytes, before);
		assert.equal(node.replica!.journalStatus, HARD_STATE_DAMAGED);
	});

	it("does not take the place of another board that has replaced it", () => {
		const cluster = new Cluster(3);
		const node = cluster.world.nodes[1];
		cluster.world.crash(node);
		const old = node.flash.bytes.slice();
		cluster.forget(node);
		cluster.world.boot(node);
		cluster.await(() => cluster.members() === "1.1 2.2 3.1", "node 2 does not return");
		cluster.world.crash(node);
		// The first board still has the flash of 2.1, without a note that it has asked.
		node.flash.bytes.set(old);
		cluster.forget(node);
		const before = node.flash.bytes.slice();
		cluster.world.boot(node);
		cluster.wait();
		assert.deepEqual(node.flash.bytes, before);
		assert.equal(node.replica!.member, null);
	});

	it("stays down if an operator forbids that it returns", () => {
		const cluster = new Cluster(3);
		const node = cluster.world.nodes[1];
		cluster.world.crash(node);
		const identity = { clusterHigh: CLUSTER_HIGH, clusterLow: CLUSTER_LOW, id: 2, incarnation: 1 };
		formatNode(node.flash, PROFILE_S, identity, joiningConfiguration(identity), STAYS_DOWN);
		cluster.forget(node);
		cluster.world.boot(node);
		cluster.wait();
		assert.equal(node.replica!.journalStatus, HARD_STATE_DAMAGED);
		assert.equal(cluster.members(), "1.1 2.1 3.1");
	});

	for (const kind of TORN_FAULTS)
		it(`returns although its power fails during its return: ${kind}`, () => {
			const random = new Random(5);
			let cuts = 0;
			for (let skip = 0; ; skip += cuts < 12 ? 1 : 7) {
				const cluster = new Cluster(3);
				const node = cluster.world.nodes[1];
				cluster.forget(node);
				cluster.world.boot(node);
				node.flash.arm(random, kind, skip);
				const { world } = cluster;
				world.runUntil(() => node.replica === null || (node.replica.member?.journal.bootEpoch ?? 0) > 0, WAIT_MS);
				if (node.replica !== null) break;
				cuts++;
				world.boot(node);
				cluster.await(() => cluster.members() === "1.1 2.2 3.1", `node 2 does not return after cut ${skip}`);
			}
			assert.ok(cuts > 3, `${cuts} cuts`);
		});
});
