/**
 * Paths through drains, orders, levels and witnesses that whole clusters seldom take. Each test shows that a path can
 * be taken.
 */
import assert from "node:assert/strict";
import { NOBODY, ROLE_LEARNER, ROLE_WITNESS } from "../../../core/configuration.ts";
import { COUNTER_NONSENSE } from "../../../core/raft/data/counters.ts";
import { APPEND_REQUEST, LEVELS, TIMEOUT_NOW } from "../../../core/raft/data/messages.ts";
import { FOLLOWER, LEADER } from "../../../core/raft/data/role.ts";
import { firstDrainOrder, followDrainOrder, nextDrainOrder } from "../../../core/raft/hand-over.ts";
import { owesHandOver, priorityDelayOf } from "../../../core/raft/rules/successors.ts";
import { transferLeadership } from "../../../core/raft/rules/transfer.ts";
import { isSingleCopy } from "../../../core/raft/rules/witness.ts";
import { CONFLICT, DONE, LOG_FULL, TRANSFERRING } from "../../../core/reasons.ts";
import { configurationOf } from "./configurations.ts";
import { World } from "./world.ts";

/** Three nodes that speak levels 1 and 2; node 1 leads. */
function led(): World {
	const world = new World(3);
	for (const member of world.cluster.members) member.speak(1, 2);
	world.elect(1);
	world.heartbeat(1);
	return world;
}

/** Asks node 1 to raise the cluster to level 2. */
function askForRaise(world: World): void {
	const leader = world.member(1);
	const next = configurationOf(["1", "2", "3"], leader.raft.configuration);
	next.level = 2;
	assert.equal(world.cluster.change(leader, 50, next, leader.raft.configuration.index), DONE);
}

describe("an order to step aside", () => {
	it("makes a leader a follower of nobody, leaves a follower its leader, and puts off the election of both", () => {
		const world = led();
		const [leader, follower] = [world.member(1).raft, world.member(2).raft];
		leader.stepAside();
		follower.stepAside();
		assert.deepEqual([leader.role, leader.leader, follower.leader], [FOLLOWER, NOBODY, 0]);
		for (const { electionDeadlineMs, nowMs } of [leader, follower]) assert.ok(electionDeadlineMs - nowMs > 4800);
	});
});

describe("orders to drain", () => {
	it("are followed once and in order, and a late copy of a superseded order has no effect", () => {
		const { raft } = led().member(2);
		const first = nextDrainOrder(raft.drainOrder, true);
		assert.deepEqual([followDrainOrder(raft, first), raft.isDraining], [DONE, true]);
		assert.equal(nextDrainOrder(first, true), first, "the node drains already");
		assert.deepEqual([followDrainOrder(raft, first), raft.isDraining], [DONE, true]);
		assert.equal(followDrainOrder(raft, first + 2), CONFLICT);
		const second = nextDrainOrder(first, false);
		assert.deepEqual([followDrainOrder(raft, second), raft.isDraining], [DONE, false]);
		assert.deepEqual([followDrainOrder(raft, first), raft.isDraining], [CONFLICT, false]);
	});

	it("wrap around at the largest number; odd numbers begin a drain, even ones end it", () => {
		assert.equal(firstDrainOrder(256), 0);
		assert.equal(nextDrainOrder(0xffff, false), 0);
		const { raft } = led().member(2);
		raft.drainOrder = 0xffff;
		raft.isDraining = true;
		assert.deepEqual([followDrainOrder(raft, 0), raft.isDraining], [DONE, false]);
	});
});

describe("a quiesced follower that is told to drain", () => {
	it("does not wake the cluster", () => {
		const world = new World(3, {}, 1, { quietAfterMs: 300 });
		world.elect(1);
		const { raft } = world.member(2);
		for (let i = 0; i < 20; i++) world.heartbeat(1);
		assert.ok(raft.isQuiesced);
		const { electionDeadlineMs } = raft;
		followDrainOrder(raft, nextDrainOrder(raft.drainOrder, true));
		assert.deepEqual([raft.isQuiesced, raft.electionDeadlineMs], [true, electionDeadlineMs]);
	});
});

describe("a candidate that wins an election", () => {
	it("appends the first entry of its term only once its flash has room for it", () => {
		const world = new World(3);
		const { cluster } = world;
		const member = world.member(1);
		cluster.nowMs += cluster.configuration.electionMsMax;
		cluster.tick(member);
		// It had room when it asked for votes.
		member.raft.storageBytes = 0;
		world.settle();
		assert.deepEqual([member.raft.role, member.raft.term, member.raft.log.lastIndex], [LEADER, 1, 0]);
		member.raft.setStorageBytes(4096);
		world.heartbeat(1);
		assert.equal(member.raft.commitIndex, 1);
	});
});

describe("an order to stand for election", () => {
	it("is not sent back by a draining node before its term is durable", () => {
		const world = new World(3);
		const member = world.member(2);
		member.holdWrites = true;
		followDrainOrder(member.raft, nextDrainOrder(member.raft.drainOrder, true));
		world.packet(APPEND_REQUEST, 1, 2, [5, 0, 0, 0, 1]);
		world.packet(TIMEOUT_NOW, 1, 2, [5, 9]);
		assert.equal(member.raft.term, 5);
		assert.equal(world.cluster.network.length, 0);
		member.holdWrites = false;
		world.cluster.work(member);
		world.packet(TIMEOUT_NOW, 1, 2, [5, 9]);
		assert.ok(world.cluster.network.some(({ kind, to }) => kind === TIMEOUT_NOW && to === 0));
	});
});

describe("levels", () => {
	it("are ignored when they are invalid, and when the question or answer is not for this node", () => {
		const world = led();
		const [leader, follower] = [world.member(1).raft, world.member(2).raft];
		const before = leader.counters[COUNTER_NONSENSE];
		world.packet(LEVELS, 2, 1, [leader.term, 0, 0, 2, 0]);
		world.packet(LEVELS, 2, 1, [leader.term, 0, 2, 1, 0]);
		assert.equal(leader.counters[COUNTER_NONSENSE], before + 2);
		world.packet(LEVELS, 2, 1, [leader.term, 7, 1, 2, 1]);
		assert.equal(world.cluster.network.length, 0, "a leader answers no question about levels");
		world.packet(LEVELS, 3, 2, [leader.term, 7, 1, 2, 0]);
		assert.equal(follower.levels.highestOf(2), 0, "a follower takes in no levels");
		assert.equal(leader.build.highest, 2);
	});

	it("are not raised while leadership is handed over", () => {
		const world = led();
		askForRaise(world);
		const { raft } = world.member(1);
		const begun = world.cluster.call(world.member(1), 60, (node, call) => transferLeadership(node, 2, call));
		assert.equal(begun, DONE);
		assert.notEqual(raft.transfer.target, NOBODY);
		const before = world.answers.length;
		world.packet(LEVELS, 2, 1, [raft.term, raft.levels.question, 1, 2, 0]);
		world.packet(LEVELS, 3, 1, [raft.term, raft.levels.question, 1, 2, 0]);
		assert.ok(world.answers.slice(before).includes(`1:50:${TRANSFERRING}`));
		assert.equal(raft.configuration.level, 1);
	});

	it("are not raised without room for the entry that raises them", () => {
		const world = led();
		askForRaise(world);
		const { raft } = world.member(1);
		raft.storageBytes = 0;
		world.packet(LEVELS, 2, 1, [raft.term, raft.levels.question, 1, 2, 0]);
		world.packet(LEVELS, 3, 1, [raft.term, raft.levels.question, 1, 2, 0]);
		assert.ok(world.answers.includes(`1:50:${LOG_FULL}`));
		assert.equal(raft.configuration.level, 1);
	});
});

describe("a leader that owes a hand-over to a preferred member", () => {
	it("does not offer it again to the member that just failed", () => {
		const { raft } = led().member(1);
		assert.equal(owesHandOver(raft), false);
		raft.configuration.priorities[1] = 1;
		raft.priorityDelayMs = priorityDelayOf(raft);
		assert.equal(raft.priorityDelayMs, 4 * raft.configuration.heartbeatMs);
		assert.equal(owesHandOver(raft), true);
		raft.transfer.lastFailedTarget = 1;
		assert.equal(owesHandOver(raft), false);
	});
});

describe("the warning about a single copy", () => {
	it("comes from the leader, and counts neither witnesses nor learners", () => {
		const world = led();
		const [leader, follower] = [world.member(1).raft, world.member(2).raft];
		for (const raft of [leader, follower]) {
			raft.configuration.roles[2] = ROLE_WITNESS;
			raft.hasWitnesses = true;
		}
		assert.equal(follower.role, FOLLOWER);
		assert.deepEqual([isSingleCopy(leader), isSingleCopy(follower)], [false, false]);
		leader.progress.match[1] = 0;
		assert.equal(isSingleCopy(leader), true);
		leader.progress.match[1] = leader.commitIndex;
		leader.configuration.roles[1] = ROLE_LEARNER;
		assert.equal(isSingleCopy(leader), true);
	});
});
