/** Leaders without room for their no-op (core/raft/adoption.ts). By default a table of terms here holds one term. */
import assert from "node:assert/strict";
import { NOBODY } from "../../../core/configuration.ts";
import {
	ADOPTION_ROUND,
	APPEND_REQUEST,
	APPEND_ROUND,
	PRE_VOTE_REQUEST,
	VOTE_REQUEST,
} from "../../../core/raft/data/messages.ts";
import { NO_CALL } from "../../../core/raft/data/proposals.ts";
import { CANDIDATE, FOLLOWER, LEADER } from "../../../core/raft/data/role.ts";
import { DONE, NOT_READY } from "../../../core/reasons.ts";
import { Cluster } from "./cluster.ts";
import type { Member } from "./member.ts";
import type { Packet } from "./watcher.ts";

type Arrives = (packet: Packet) => boolean;

const isRequest: Arrives = ({ fields, kind }) => kind === APPEND_REQUEST && fields[APPEND_ROUND] === ADOPTION_ROUND;
const isNoRequest: Arrives = (packet) => !isRequest(packet);
const avoids = (member: Member) => (packet: Packet) => packet.from !== member.slot && packet.to !== member.slot;

/** @param logs by member: the terms of its entries, none of which is committed */
function clusterOf(logs: number[][], witnesses = 0, termRuns = 2): Cluster {
	const cluster = new Cluster(logs.length, 0, { termRuns }, 1, {}, {}, witnesses);
	for (const member of cluster.members) {
		member.entries = logs[member.slot].map((term) => ({ term, bytes: Uint8Array.of(0, 0, 0, 0, term, 0, 0, 0) }));
		member.term = Math.max(...logs.flat());
		cluster.start(member);
	}
	return cluster;
}

/** @returns the datagrams of the election */
function stand(cluster: Cluster, member: Member, arrives?: Arrives): Packet[] {
	cluster.nowMs += cluster.configuration.electionMsMax;
	cluster.tick(member);
	return cluster.settle(Infinity, arrives);
}

/** @returns the datagrams of so many heartbeats */
function beat(cluster: Cluster, leader: Member, count: number, arrives?: Arrives): Packet[] {
	return Array.from({ length: count }).flatMap(() => {
		cluster.nowMs += cluster.configuration.heartbeatMs;
		cluster.tick(leader);
		return cluster.settle(Infinity, arrives);
	});
}

describe("a leader without room for its no-op", () => {
	it("commits its log by adoption, and serves after a snapshot and its no-op", () => {
		const cluster = clusterOf([[1], [1], []]);
		const [one] = cluster.members;
		stand(cluster, one);
		beat(cluster, one, 5);
		for (const { adoptedTerm, raft } of cluster.members) assert.deepEqual([adoptedTerm, raft.commitIndex], [2, 1]);
		assert.equal(cluster.propose(one, 1, "a"), NOT_READY);
		assert.equal(one.raft.transferLeadership(NOBODY, NO_CALL), NOT_READY);
		beat(cluster, one, 20);
		for (const member of cluster.members) cluster.takeSnapshot(member, 0);
		beat(cluster, one, 1);
		assert.equal(cluster.propose(one, 1, "a"), DONE);
		beat(cluster, one, 3);
		assert.deepEqual(cluster.invariants.committed, ["1:noop", "2:noop", "2:a"]);
		for (const member of cluster.members) assert.equal(member.adoptedTerm, 0);
	});

	it("commits alone, and only when its own adoption is durable", () => {
		const cluster = clusterOf([[1]]);
		const [one] = cluster.members;
		stand(cluster, one);
		one.holdWrites = true;
		beat(cluster, one, 4);
		assert.equal(one.raft.commitIndex, 0);
		one.holdWrites = false;
		beat(cluster, one, 2);
		assert.equal(one.raft.commitIndex, 1);
	});

	it("counts a follower only when its adoption is durable", () => {
		const cluster = clusterOf([[1], [1]]);
		const [one, two] = cluster.members;
		stand(cluster, one);
		two.holdWrites = true;
		beat(cluster, one, 5);
		assert.equal(one.raft.commitIndex, 0);
		two.holdWrites = false;
		beat(cluster, one, 2);
		assert.equal(one.raft.commitIndex, 1);
	});

	// Figure 8 of the Raft paper: a majority holds the entry of term 1, and node 3 has another one of term 2.
	for (const adopts of [true, false])
		it(`${adopts ? "keeps" : "has not committed, and may lose,"} an entry that a majority ${adopts ? "has adopted" : "only holds"}`, () => {
			const cluster = clusterOf([[1], [], [2]]);
			const [one, two, three] = cluster.members;
			const arrives: Arrives = (packet) => avoids(three)(packet) && (adopts || !isRequest(packet));
			stand(cluster, one, arrives);
			beat(cluster, one, 5, arrives);
			assert.deepEqual([two.logText(), one.raft.commitIndex], ["1:noop", adopts ? 1 : 0]);
			cluster.crash(one, false);
			cluster.crash(two, false);
			cluster.start(two);
			// The first attempt only tells it the term.
			for (let attempt = 0; attempt < 2; attempt++) stand(cluster, three);
			assert.equal(three.raft.role === LEADER, !adopts);
			if (!adopts) return;
			stand(cluster, two);
			assert.equal(two.raft.role, LEADER);
		});

	it("ranks an adopted log below one with an entry of that term, however long it is", () => {
		const cluster = clusterOf([[1], [1], [1, 1, 1]]);
		const [one, two, three] = cluster.members;
		stand(cluster, one);
		beat(cluster, one, 5);
		for (const member of cluster.members) cluster.takeSnapshot(member, 0);
		beat(cluster, one, 3, avoids(three));
		assert.deepEqual([three.adoptedTerm, three.raft.log.lastIndex, two.raft.commitIndex], [2, 3, 2]);
		cluster.crash(one, false);
		const kinds = stand(cluster, three).map(({ kind }) => kind);
		assert.ok(kinds.includes(PRE_VOTE_REQUEST) && !kinds.includes(VOTE_REQUEST));
	});

	it("keeps its adopted term while the entry of that term may still be truncated", () => {
		const cluster = clusterOf([[1], [1], [1]]);
		const [one] = cluster.members;
		stand(cluster, one);
		beat(cluster, one, 5);
		cluster.takeSnapshot(one, 0);
		beat(cluster, one, 3, () => false);
		assert.deepEqual([one.logText(), one.adoptedTerm], ["2:noop", 2]);
	});

	it("adopts nothing until a quorum has its log", () => {
		const cluster = clusterOf([[1], [1], [1]]);
		const [one] = cluster.members;
		stand(cluster, one);
		beat(cluster, one, 5, () => false);
		assert.deepEqual([one.raft.role, one.adoptedTerm], [LEADER, 0]);
	});

	it("asks a witness only when a voter that may lead has adopted", () => {
		const cluster = clusterOf([[1], [1], [1]], 1);
		const [one, two, witness] = cluster.members;
		assert.ok(witness.isWitness);
		cluster.crash(two, false);
		stand(cluster, one);
		one.holdWrites = true;
		assert.ok(!beat(cluster, one, 4).some(isRequest));
		one.holdWrites = false;
		beat(cluster, one, 3);
		assert.deepEqual([witness.adoptedTerm, one.raft.commitIndex], [2, 1]);
	});

	it("steps down if a quorum has its log and does not adopt it", () => {
		const cluster = clusterOf([[1], [1], [1]]);
		const [one] = cluster.members;
		stand(cluster, one);
		beat(cluster, one, 12, isNoRequest);
		assert.equal(one.raft.role, LEADER);
		beat(cluster, one, 6, isNoRequest);
		assert.deepEqual([one.raft.role, one.raft.commitIndex], [FOLLOWER, 0]);
	});

	it("leaves the lead to a voter of an earlier release that has room, and keeps its own flash readable", () => {
		const cluster = clusterOf([[1], [1], [1]], 0, 4);
		const [one, two, three] = cluster.members;
		cluster.crash(three, false);
		one.raft.setStorageBytes(0);
		stand(cluster, one);
		beat(cluster, one, 18, isNoRequest);
		assert.deepEqual([one.raft.role, one.raft.term], [FOLLOWER, 2]);
		stand(cluster, two);
		assert.deepEqual([two.raft.role, one.adoptedTerm], [LEADER, 0]);
	});

	it("wins an election in which it could have forgotten its adopted term", () => {
		const cluster = clusterOf([[1], [1], [1]]);
		const [one, two] = cluster.members;
		stand(cluster, one);
		beat(cluster, one, 5);
		for (const member of cluster.members) cluster.takeSnapshot(member, 0);
		two.holdApplying = true;
		beat(cluster, one, 3);
		assert.equal(one.raft.transferLeadership(two.slot, NO_CALL), DONE);
		cluster.work(one);
		while (two.raft.role !== CANDIDATE) cluster.settle(1);
		two.holdApplying = false;
		cluster.work(two);
		// A replica does this at the end of a turn, and its next turn takes the votes before it writes.
		two.raft.endAdoption();
		cluster.settle();
		assert.deepEqual([two.raft.role, two.adoptedTerm], [LEADER, 0]);
	});

	it("does not stand while a snapshot of its committed entries would free room", () => {
		const cluster = clusterOf([[1], [1], [1]]);
		const [one, two] = cluster.members;
		stand(cluster, one);
		beat(cluster, one, 5);
		cluster.crash(one, false);
		stand(cluster, two);
		assert.equal(two.raft.term, 2);
		cluster.takeSnapshot(two, 0);
		stand(cluster, two);
		assert.deepEqual([two.raft.role, two.logText()], [LEADER, "3:noop"]);
	});
});
