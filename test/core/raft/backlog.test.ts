/** A follower that applies slowly. test/core/replica/slow/catch-up.test.ts has whole nodes. */
import assert from "node:assert/strict";
import { DONE } from "../../../core/reasons.ts";
import { World } from "./world.ts";

const COMMANDS = 40;
const COMMAND_BYTES = 200;

function write(world: World, leader: number, commands: number, bytes = COMMAND_BYTES): void {
	for (let command = 0; command < commands; command++) {
		assert.equal(world.propose(leader, bytes), DONE);
		world.work(leader);
	}
}

/** Member 1 leads and has committed many commands. Member 3 applies none of them. */
function lagging(): World {
	const world = new World(3);
	world.elect(1);
	write(world, 1, 7);
	world.member(3).holdApplying = true;
	write(world, 1, COMMANDS);
	return world;
}

/** Lets member 3 apply what it can. @returns true if it asks for more */
function resume(world: World): boolean {
	const member = world.member(3);
	member.holdApplying = false;
	world.cluster.work(member);
	const asks = member.raft.resumeAppends();
	world.cluster.work(member);
	return asks;
}

describe("a follower that applies slowly", () => {
	it("lets no more entries wait than a leader does, and stays a follower", () => {
		const world = lagging();
		for (let beat = 0; beat < 30; beat++) world.heartbeat(1);
		const { raft } = world.member(3);
		const { logBytes, logReserveBytes } = raft.limits;
		const waiting = raft.log.rangeBytes(raft.appliedIndex + 1, raft.log.lastIndex);
		assert.ok(waiting <= logBytes - logReserveBytes && waiting > logBytes / 2, `${waiting} bytes wait`);
		assert.equal(raft.resumeAppends(), false);
		assert.deepEqual([raft.hasDeferred, raft.leader], [true, 0]);
	});

	it("gets the rest without a heartbeat when it has applied its own", () => {
		const world = lagging();
		assert.equal(resume(world), true);
		world.settle();
		assert.equal(world.member(3).raft.log.lastIndex, world.member(1).raft.log.lastIndex);
		assert.equal(world.member(3).raft.hasDeferred, false);
	});

	it("commits no entry that was cut off an append, and gets it again without a heartbeat", () => {
		const world = new World(3);
		world.elect(1);
		const { raft } = world.member(3);
		const { lastIndex } = raft.log;
		const receive = raft.receive.bind(raft);
		let isCutting = true;
		raft.receive = (message) => {
			message.isCut = isCutting && message.length > 0;
			if (message.isCut) message.length = 0;
			receive(message);
			message.isCut = false;
		};
		write(world, 1, 2);
		world.heartbeat(1);
		const leader = world.member(1).raft;
		assert.equal(leader.commitIndex, lastIndex + 2);
		assert.deepEqual([raft.commitIndex, leader.progress.match[2]], [lastIndex, lastIndex]);
		isCutting = false;
		assert.equal(resume(world), true);
		world.settle();
		assert.equal(raft.log.lastIndex, lastIndex + 2);
	});

	it("acknowledges to a new leader only what is committed", () => {
		const world = lagging();
		const { raft } = world.member(3);
		world.cluster.crash(world.member(1), false);
		world.elect(2);
		assert.ok(raft.log.lastTerm < raft.term && raft.commitIndex < raft.log.lastIndex);
		const { commitIndex } = raft;
		assert.equal(resume(world), true);
		world.cluster.deliver(world.cluster.network.shift()!);
		assert.equal(world.member(2).raft.progress.match[2], commitIndex);
	});

	it("asks nobody while it knows no leader", () => {
		const world = lagging();
		world.cluster.nowMs += world.cluster.configuration.electionMsMax;
		world.cluster.tick(world.member(3));
		assert.equal(resume(world), false);
	});

	it("takes entries after a boot, although it has not applied its log", () => {
		const world = new World(3);
		const member = world.member(3);
		world.elect(1);
		write(world, 1, COMMANDS);
		world.cluster.crash(member, false);
		member.holdApplying = true;
		world.cluster.start(member);
		world.heartbeat(1);
		write(world, 1, 3);
		assert.ok(member.raft.appliedIndex < member.raft.commitIndex);
		assert.equal(member.raft.log.lastIndex, world.member(1).raft.log.lastIndex);
	});
});
