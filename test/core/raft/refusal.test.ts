/** When a node stands back because others differ from it, and when it serves on. */
import assert from "node:assert/strict";
import { NOBODY } from "../../../core/configuration.ts";
import { EVENT_DIFFERS, EVENT_REFUSAL } from "../../../core/events.ts";
import { VOTE_RESPONSE } from "../../../core/raft/data/messages.ts";
import { Refusal } from "../../../core/raft/data/refusal.ts";
import { FOLLOWER, LEADER, PRE_CANDIDATE, STEP_DOWN_DIFFERS } from "../../../core/raft/data/role.ts";
import { noteShared, noteStates } from "../../../core/raft/refusal.ts";
import { OTHER_LIMITS, OTHER_MEMBERS, STATE_DIFFERS } from "../../../core/reasons.ts";
import { led, World } from "./world.ts";

/** @returns the numbers of each such event, in order */
function told(world: World, event: number): (readonly number[])[] {
	return world.events.filter((one) => one.event === event).map(({ numbers }) => numbers);
}

/** Lets time pass at one node, which hears nobody meanwhile. */
function wait(world: World, id: number, ms: number): void {
	world.cluster.nowMs += ms;
	world.member(id).raft.setTime(world.cluster.nowMs);
}

describe("a node that differs in limits or first members", () => {
	it("serves on as a follower until its leader was silent for the longest election timeout", () => {
		const world = led(3);
		const { raft } = world.member(2);
		const { refusal } = raft;
		wait(world, 2, raft.configuration.electionMsMax - 1);
		noteShared(raft, 8, OTHER_LIMITS);
		assert.equal(refusal.reason, 0, "the leader and its majority share all with this node");
		wait(world, 2, 1);
		noteShared(raft, 8, OTHER_LIMITS);
		assert.equal(refusal.reason, OTHER_LIMITS);
		assert.deepEqual(told(world, EVENT_REFUSAL), [[OTHER_LIMITS, 1, 0]]);
	});

	it("stands back in a term without a leader, though it heard the last one just now", () => {
		const world = led(3);
		const { raft } = world.member(2);
		world.packet(VOTE_RESPONSE, 3, 2, [raft.term + 1, 0]);
		assert.equal(raft.leader, NOBODY);
		noteShared(raft, 8, OTHER_LIMITS);
		assert.equal(raft.refusal.reason, OTHER_LIMITS);
	});

	it("stands back only while more nodes differ from it than agree with it", () => {
		const world = new World(3);
		const { raft } = world.member(2);
		const { refusal } = raft;
		noteShared(raft, 1, 0);
		noteShared(raft, 3, OTHER_MEMBERS);
		assert.equal(refusal.reason, 0, "one against one");
		noteShared(raft, 4, OTHER_MEMBERS);
		assert.equal(refusal.reason, OTHER_MEMBERS);
		noteShared(raft, 4, 0);
		assert.equal(refusal.reason, 0);
		assert.deepEqual(told(world, EVENT_REFUSAL), [
			[OTHER_MEMBERS, 2, 1],
			[0, 1, 2],
		]);
	});

	it("leads on while a majority answers it, and steps down when none does", () => {
		const world = led(3);
		const { raft } = world.member(1);
		// Node 3 has not answered in this term. Node 2 makes the majority.
		raft.progress.round[2] = 0;
		for (const id of [8, 9]) noteShared(raft, id, OTHER_LIMITS);
		assert.deepEqual([raft.role, raft.refusal.reason], [LEADER, 0]);
		wait(world, 1, raft.configuration.electionMsMin);
		noteShared(raft, 8, OTHER_LIMITS);
		assert.deepEqual([raft.role, raft.stepDownReason], [FOLLOWER, STEP_DOWN_DIFFERS]);
		assert.equal(raft.refusal.reason, OTHER_LIMITS);
	});

	it("steps down if no node has answered it since its election", () => {
		const { raft } = led(3).member(1);
		raft.progress.round.fill(0);
		noteShared(raft, 8, OTHER_LIMITS);
		assert.equal(raft.role, FOLLOWER);
	});

	it("steps down although a peer answers it, if that peer and it are no majority", () => {
		const world = led(5);
		const { raft } = world.member(1);
		for (const slot of [2, 3, 4]) raft.progress.contactMs[slot] = -Infinity;
		noteShared(raft, 8, OTHER_LIMITS);
		assert.equal(raft.role, FOLLOWER);
	});

	it("steps down as the only member of its cluster: no other node has agreed with it", () => {
		const { raft } = led(1).member(1);
		noteShared(raft, 8, OTHER_MEMBERS);
		assert.deepEqual([raft.role, raft.refusal.reason], [FOLLOWER, OTHER_MEMBERS]);
	});

	it("gives up its candidacy and begins no other", () => {
		const world = new World(3);
		const { raft } = world.member(2);
		const { electionMsMax } = raft.configuration;
		wait(world, 2, electionMsMax);
		raft.tick(world.cluster.nowMs);
		assert.equal(raft.role, PRE_CANDIDATE);
		noteShared(raft, 1, OTHER_LIMITS);
		assert.equal(raft.role, FOLLOWER);
		for (let timeouts = 0; timeouts < 5; timeouts++) {
			wait(world, 2, electionMsMax);
			raft.tick(world.cluster.nowMs);
			assert.deepEqual([raft.role, raft.term], [FOLLOWER, 0]);
		}
	});

	it("names the difference of the first node that differs, not of one that agrees", () => {
		const refusal = new Refusal();
		assert.equal(refusal.firstDifference(), 0);
		refusal.note(1, 0);
		refusal.note(2, OTHER_MEMBERS);
		refusal.note(3, OTHER_LIMITS);
		assert.equal(refusal.firstDifference(), OTHER_MEMBERS);
	});
});

describe("a node whose state differs", () => {
	it("reports each member that differs once, until that member agreed again", () => {
		const world = led(3);
		const { raft } = world.member(2);
		for (const others of [0b101, 0b101, 0b001, 0b101]) noteStates(raft, others, 0, false);
		assert.deepEqual(told(world, EVENT_DIFFERS), [
			[1, STATE_DIFFERS, 0],
			[3, STATE_DIFFERS, 0],
			[3, STATE_DIFFERS, 0],
		]);
		assert.deepEqual([raft.refusal.reason, raft.refusal.otherStates], [0, 0b101]);
	});

	it("stands back as a follower, refuses the reads that wait, and follows its leader on", () => {
		const world = led(3);
		const { cluster } = world;
		const member = world.member(2);
		const { raft } = member;
		cluster.call(member, 5, () => raft.readHere(5));
		noteStates(raft, 0b101, 0, true);
		cluster.work(member);
		assert.deepEqual(world.answers, [`2:5:${STATE_DIFFERS}`]);
		assert.deepEqual(told(world, EVENT_REFUSAL), [[STATE_DIFFERS, 2, 0]]);
		assert.deepEqual([raft.role, raft.leader], [FOLLOWER, 0]);
		// What other nodes say of limits and members does not make its state right.
		noteShared(raft, 1, 0);
		assert.equal(raft.refusal.reason, STATE_DIFFERS);
		noteStates(raft, 0, 2, false);
		assert.equal(raft.refusal.reason, 0);
	});

	it("stops leading even if a majority answers it", () => {
		const { raft } = led(3).member(1);
		noteStates(raft, 0b110, 0, true);
		assert.deepEqual([raft.role, raft.stepDownReason], [FOLLOWER, STEP_DOWN_DIFFERS]);
	});
});

describe("the answers of other nodes", () => {
	it("tell a node that does not differ from one that has not answered", () => {
		const refusal = new Refusal();
		refusal.note(2, 0);
		refusal.note(3, OTHER_LIMITS);
		const known = [2, 3, 4].map((id) => [refusal.differenceOf(id), refusal.isNoted(id, 0)]);
		assert.deepEqual(known, [
			[0, true],
			[OTHER_LIMITS, false],
			[0, false],
		]);
	});
});
