/**
 * Members of whole replicas join and leave, over real frames, journals and snapshots: a blank board is added, a dead
 * one is replaced, and each board in turn is renewed. The committed configuration survives a restart of all boards.
 */
import assert from "node:assert/strict";
import { REGISTER } from "../../../core/command.ts";
import { Configuration, NOBODY, ROLE_LEARNER, ROLE_NONE, ROLE_VOTER } from "../../../core/configuration.ts";
import { DATAGRAM_BYTES, type Limits, PROFILE_M } from "../../../core/limits.ts";
import { NO_CALL } from "../../../core/raft/data/proposals.ts";
import { transferLeadership } from "../../../core/raft/rules/transfer.ts";
import { CHANGE_UNDER_WAY, DONE, NOT_CAUGHT_UP, NOT_LEADER } from "../../../core/reasons.ts";
import type { Replica } from "../../../core/replica/replica.ts";
import { loadSnapshot } from "../../../core/replica/snapshot/load.ts";
import { Store } from "../../../core/store/store.ts";
import { STATUS_MEMBER_ROLE } from "../../../core/wire/status.ts";
import { PORT, type SimulatedNode, World } from "../../../sim/world/world.ts";
import { configurationTextOf } from "../raft/configurations.ts";
import { hearVoters } from "../raft/heard.ts";
import { encode } from "../store/machine.ts";
import { booted, OPTIONS, serving, statusOf } from "./asked-world.ts";

const SMALL: Limits = { ...PROFILE_M, snapshotEvery: 256, logEntries: 128 };

/** A cluster and its administrator. */
class Cluster {
	readonly world: World;
	private number = 0;

	constructor(nodes: number, limits: Limits = PROFILE_M) {
		this.world = booted(new World({ ...OPTIONS, seed: 7, nodes, limits }));
		this.awaitLeader();
	}

	awaitLeader(): Replica {
		return serving(this.world).replica ?? assert.fail();
	}

	pass(ms: number): void {
		this.world.run(this.world.nowMs + ms);
	}

	/** Edits the configuration in force, asks for the change, and repeats that until the change is done. */
	change(edit: (next: Configuration) => void): void {
		const limitMs = this.world.nowMs + 60_000;
		for (;;) {
			assert.ok(this.world.nowMs < limitMs, "the change is not done");
			const replica = this.awaitLeader();
			let reason = -1;
			replica.application = { answered: (_call, why) => (reason = why) };
			const current = replica.member?.raft.configuration;
			assert.ok(current !== undefined);
			const next = new Configuration(PROFILE_M.members);
			edit(copyInto(next, current));
			const call = replica.changeConfiguration(sorted(next), current.index);
			if (call < 0) {
				assert.ok([-NOT_CAUGHT_UP, -CHANGE_UNDER_WAY, -NOT_LEADER].includes(call), `refused: ${-call}`);
				this.pass(200);
				continue;
			}
			assert.ok(
				this.world.runUntil(() => reason >= 0, this.world.nowMs + 10_000),
				"the call is not answered",
			);
			if (reason === DONE) return;
		}
	}

	/** Adds a board as a learner, then makes it a voter: in place of another member, or as an additional one. */
	add(node: SimulatedNode, instead: SimulatedNode | null): void {
		const { id, incarnation } = node;
		this.change((next) => next.set(next.count, id, incarnation, ROLE_LEARNER, node.address, PORT, 0));
		this.change((next) => {
			next.roles[next.slotOfIncarnation(id, incarnation)] = ROLE_VOTER;
			// The board's previous incarnation, when it takes its own slot.
			const replaced = instead === node ? incarnation - 1 : (instead?.incarnation ?? 0);
			const gone = instead === null ? NOBODY : next.slotOfIncarnation(instead.id, replaced);
			if (gone !== NOBODY) next.roles[gone] = 0;
		});
	}

	/** Adds some entries to the log. */
	write(count: number): void {
		for (let i = 0; i < count; i++) {
			const bytes = encode({ operation: REGISTER, nonceHigh: 1, nonceLow: ++this.number });
			let done = false;
			const replica = this.awaitLeader();
			replica.application = { answered: () => (done = true) };
			if (replica.propose(bytes, 0, bytes.length) < 0) continue;
			assert.ok(this.world.runUntil(() => done, this.world.nowMs + 10_000));
		}
	}

	/** All running members have applied the same entries and use the same configuration. */
	assertLevel(expected: string): void {
		this.pass(2000);
		const leader = this.awaitLeader().member;
		assert.equal(configurationTextOf(leader?.raft.configuration ?? new Configuration(1)), expected);
		for (const { id, incarnation, replica } of this.world.nodes) {
			const member = replica?.member;
			if (member === null || member === undefined || leader === null) continue;
			if (leader.raft.configuration.slotOfIncarnation(id, incarnation) === NOBODY) continue;
			assert.equal(configurationTextOf(member.raft.configuration), expected);
			assert.equal(member.raft.appliedIndex, leader.raft.appliedIndex);
			assert.equal(member.store.stateHash(), leader.store.stateHash());
		}
	}
}

function copyInto(next: Configuration, current: Configuration): Configuration {
	for (let slot = current.slotAfter(NOBODY); slot !== NOBODY; slot = current.slotAfter(slot)) {
		const { ids, incarnations, roles, addresses, ports } = current;
		if (roles[slot] > 0) next.add(ids[slot], incarnations[slot], roles[slot], addresses[slot], ports[slot]);
	}
	next.copyNumbers(current);
	return next;
}

/** Sorts the members and removes those without a role. */
function sorted(configuration: Configuration): Configuration {
	const next = new Configuration(Math.max(configuration.count, 1));
	return copyInto(next, configuration);
}

describe("members of whole replicas", () => {
	for (const isDeaf of [false, true]) {
		it(`vote for a board that has just joined${isDeaf ? ", and that only the leader has heard so far" : ""}`, () => {
			const cluster = new Cluster(5);
			const { world } = cluster;
			const followers = world.nodes.filter((node) => node !== world.leader());
			const board = world.join();
			world.boot(board);
			if (isDeaf) for (const { address } of followers) world.links.cut(board.address, address);
			cluster.add(board, null);
			world.calm();
			const { raft } = cluster.awaitLeader().member ?? assert.fail();
			assert.equal(transferLeadership(raft, raft.configuration.slotOf(board.id), NO_CALL), DONE);
			cluster.pass(2 * raft.configuration.heartbeatMs);
			assert.equal(world.leader()?.id, board.id);
		});
	}

	it("accept a blank board, which gets the whole state from the leader", () => {
		const cluster = new Cluster(3);
		cluster.write(20);
		const board = cluster.world.join();
		cluster.world.boot(board);
		cluster.pass(5000);
		assert.equal(board.replica?.member?.raft.isBlank, true);
		assert.equal(board.replica?.member?.raft.term, 0);
		cluster.add(board, null);
		cluster.assertLevel("{1,2,3,4}");
		cluster.write(5);
		// The new member survives a restart of all boards.
		for (const node of cluster.world.nodes) cluster.world.crash(node);
		for (const node of cluster.world.nodes) cluster.world.boot(node);
		cluster.write(5);
		cluster.assertLevel("{1,2,3,4}");
	});

	it("accept a board when the log no longer holds the first entries", () => {
		const cluster = new Cluster(3, SMALL);
		cluster.write(700);
		const board = cluster.world.join();
		cluster.world.boot(board);
		cluster.add(board, null);
		cluster.write(300);
		cluster.assertLevel("{1,2,3,4}");
		assert.ok((board.replica?.member?.snapshots.installed ?? 0) > 0);
		// By now only the snapshot holds this configuration.
		cluster.write(600);
		cluster.world.crash(board);
		cluster.world.boot(board);
		cluster.assertLevel("{1,2,3,4}");
	});

	it("are renewed one after the other in a rolling replacement, including the leader", () => {
		const cluster = new Cluster(3, SMALL);
		for (const node of cluster.world.nodes.slice()) {
			cluster.write(30);
			cluster.world.crash(node);
			cluster.world.renew(node);
			cluster.world.boot(node);
			cluster.add(node, node);
		}
		cluster.write(10);
		cluster.assertLevel("{1.2,2.2,3.2}");
	});

	it("replace a dead member by another board, and a removed leader stops leading", () => {
		const cluster = new Cluster(3);
		const leader = cluster.world.leader();
		assert.ok(leader);
		const board = cluster.world.join();
		cluster.world.boot(board);
		cluster.add(board, leader);
		cluster.write(5);
		// The leader hands over, so the cluster does not wait for an election timeout.
		const { world } = cluster;
		assert.ok(world.runUntil(() => world.leader() !== leader, world.nowMs + 500));
		const left = [1, 2, 3, 4].filter((id) => id !== leader.id);
		cluster.assertLevel(`{${left.join(",")}}`);
	});

	it("learn at their old address that they were removed, even from a leader that has restarted since", () => {
		const cluster = new Cluster(3);
		const { world } = cluster;
		const lost = world.nodes.find((node) => node !== world.leader()) as SimulatedNode;
		world.crash(lost);
		cluster.change((next) => {
			next.roles[next.slotOf(lost.id)] = 0;
		});
		for (const node of world.nodes) if (node !== lost) world.crash(node);
		for (const node of world.nodes) if (node !== lost) world.boot(node);
		cluster.awaitLeader();
		// A datagram to an unknown address stops the simulated world. This happened to a real board once.
		cluster.pass(100);
		world.boot(lost);
		assert.equal(statusOf(lost)[STATUS_MEMBER_ROLE], ROLE_VOTER);
		const isTold = () => lost.replica?.member?.raft.configuration.slotOf(lost.id) === NOBODY;
		assert.ok(world.runUntil(isTold, world.nowMs + 1000));
		assert.equal(statusOf(lost)[STATUS_MEMBER_ROLE], ROLE_NONE);
	});

	it("are stored in a snapshot as committed at its index, not as the log's end has them", () => {
		const cluster = new Cluster(3, { ...SMALL, snapshotEvery: 128 });
		const { world } = cluster;
		const board = world.join();
		world.boot(board);
		cluster.change((next) => next.set(3, board.id, 1, ROLE_LEARNER, board.address, PORT, 0));
		const followers = (): SimulatedNode[] => world.nodes.filter((node) => node !== world.leader() && node !== board);
		const raftOf = (node: SimulatedNode) => node.replica?.member?.raft;
		// Writes up to the entry at which a snapshot is due.
		while ((raftOf(world.nodes[0])?.appliedIndex ?? 0) < 127) {
			cluster.write(1);
			cluster.pass(200);
		}
		cluster.write(1);
		const leader = cluster.awaitLeader();
		const configuration = leader.member?.raft.configuration;
		assert.ok(configuration);
		// The append with the change also reports that this entry is committed. The change itself is not committed.
		const next = copyInto(new Configuration(7), configuration);
		next.roles[next.slotOf(board.id)] = ROLE_VOTER;
		assert.ok(leader.changeConfiguration(next, configuration.index) >= 0);
		assert.ok(leader.member);
		hearVoters(leader.member.raft);
		const taken = (node: SimulatedNode) => node.replica?.member?.snapshots.taken === 1;
		assert.ok(world.runUntil(() => followers().some(taken), world.nowMs + 1000));
		const found = followers().find(taken)?.replica;
		assert.ok(found?.member);
		const held = new Configuration(7);
		const limits = { ...SMALL, snapshotEvery: 128 };
		loadSnapshot(found.member.journal, new Store(limits), limits, held, new Uint8Array(DATAGRAM_BYTES));
		assert.equal(configurationTextOf(held), "{1,2,3,~4}");
		assert.equal(configurationTextOf(found.member.raft.configuration), "{1,2,3,4}");
		assert.ok(found.member.raft.configuration.index > found.member.journal.snapshotIndex);
	});
});
