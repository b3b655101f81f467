/** A member catches up while writers keep the leader busy, and no member stops the writers. Flash takes a chip's time. */
import assert from "node:assert/strict";
import { ROLE_VOTER } from "../../../../core/configuration.ts";
import { type Limits, PROFILE_F, PROFILE_F_PARTITION_BYTES, PROFILE_M } from "../../../../core/limits.ts";
import { INDEX_LAST } from "../../../../core/raft/data/claims.ts";
import { type Shape, TimedCluster } from "../../../../sim/bench/turns.ts";

const MIB = 1024 * 1024;
const SECOND = 1_000_000;
/** Profile M with long values: its log is full after some hundred puts. */
const LONG: Shape = { limits: PROFILE_M, valueBytes: 500 };

function withOftenSnapshots(limits: Limits): Limits {
	return { ...limits, snapshotEvery: 150, logEntries: 128 };
}

function filled(flashBytes: number, shape: Shape, puts?: number): TimedCluster {
	const cluster = new TimedCluster(flashBytes, shape);
	cluster.fill(puts);
	return cluster;
}

/** Lets the writers work as fast as they can. @returns the writes that were served in a second */
function rateIn(cluster: TimedCluster, seconds: number): number {
	const { answered, now } = cluster;
	cluster.write(Infinity, () => cluster.now > now + seconds * SECOND);
	return (cluster.answered - answered) / seconds;
}

/** Lets the late member answer each chunk from the byte `offset` on as if it had stored nothing of it. */
function failAt(cluster: TimedCluster, offset: number, fail: "refuse" | "stay"): void {
	const { raft, snapshots } = cluster.learner.member;
	const takeChunk = snapshots.takeChunk.bind(snapshots);
	snapshots.takeChunk = (message) => {
		if (raft.incoming.offset < offset) takeChunk(message);
		else if (fail === "refuse") raft.snapshotRefused();
		else raft.snapshotStored(raft.incoming.offset);
	};
}

/** Gives the late member five turns in a second. */
function crawl(cluster: TimedCluster): void {
	const { learner } = cluster;
	const turn = learner.turn.bind(learner);
	learner.turn = (now) => {
		turn(now);
		learner.now += SECOND / 5;
		learner.due = learner.now;
	};
	cluster.isCut = false;
}

describe("a member that is behind, while writers saturate the cluster", () => {
	const often = withOftenSnapshots(PROFILE_F);
	const cases: [string, number, Shape][] = [
		["profile F", PROFILE_F_PARTITION_BYTES, {}],
		["profile F at level 1", PROFILE_F_PARTITION_BYTES, { level: 1 }],
		["profile F in 2 MiB", 2 * MIB, {}],
		["profile F in 2 MiB, with long values", 2 * MIB, { valueBytes: 256 }],
		["profile F, with a snapshot after 150 entries", PROFILE_F_PARTITION_BYTES, { limits: often }],
		["profile F, with members that may help", PROFILE_F_PARTITION_BYTES, { limits: often, voters: 3 }],
		["profile M", MIB, LONG],
		["profile M at level 1", MIB, { ...LONG, level: 1 }],
		["profile M with a short log, and members that may help", MIB / 4, { ...LONG, voters: 3 }],
	];
	for (const [name, flashBytes, shape] of cases)
		it(`votes within a minute, after one snapshot: ${name}`, () => {
			const cluster = filled(flashBytes, shape, shape.valueBytes === undefined ? undefined : 3000);
			const seconds = cluster.promote(Infinity);
			assert.ok(seconds < 60, `it took ${seconds} s`);
			assert.equal(cluster.learner.member.snapshots.installed, 1);
			assert.ok(cluster.longestGap < 10 * SECOND, "writers wait longer than a client does");
		});

	for (const limits of [often, withOftenSnapshots(PROFILE_M)])
		it(`gets the whole log as a voter that was away, with ${limits.keys} keys`, () => {
			const cluster = filled(PROFILE_F_PARTITION_BYTES, { limits, role: ROLE_VOTER, voters: 2 });
			assert.ok(cluster.store(Infinity) < 60);
			assert.equal(cluster.learner.member.snapshots.installed, 1);
		});

	it("votes although it is four times as slow as the leader", () => {
		const cluster = filled(MIB, LONG, 3000);
		cluster.learner.slowness = 4;
		assert.ok(cluster.promote(Infinity) < 60);
	});

	it("votes after a transfer that failed once", () => {
		const cluster = filled(MIB / 4, LONG, 1000);
		const { snapshots } = cluster.learner.member;
		const { takeChunk } = snapshots;
		cluster.learner.slowness = 4;
		failAt(cluster, 12_000, "refuse");
		cluster.isCut = false;
		cluster.write(Infinity, () => cluster.leader.member.raft.progress.catchUp.debt[1] > 0 || cluster.now > 99 * SECOND);
		assert.equal(snapshots.installed, 0);
		snapshots.takeChunk = takeChunk;
		assert.ok(cluster.promote(Infinity) < 30);
	});
});

describe("a follower, while writers saturate the cluster", () => {
	for (const [name, limits, flashBytes] of [
		["M", PROFILE_M, MIB],
		["F", PROFILE_F, PROFILE_F_PARTITION_BYTES],
	] as const)
		it(`never has more entries to apply than its RAM holds, and keeps up: profile ${name}`, () => {
			const cluster = filled(flashBytes, { limits, role: ROLE_VOTER, voters: 2 }, 3000);
			cluster.catchUp(10);
			const { raft } = cluster.learner.member;
			const end = cluster.now + 30 * SECOND;
			cluster.write(Infinity, () => {
				assert.ok(raft.log.lastIndex - raft.appliedIndex <= limits.logEntries);
				return cluster.now > end;
			});
			assert.ok(cluster.catchUp(Infinity) < 20);
		});
});

describe("writers, while a member is behind", () => {
	it("get no refusal if they write little", () => {
		const cluster = filled(PROFILE_F_PARTITION_BYTES, {});
		const { refused } = cluster;
		assert.ok(cluster.promote(30) < 60);
		assert.equal(cluster.refused, refused);
	});

	it("have their full speed again when the member has caught up", () => {
		const cluster = filled(MIB, LONG, 3000);
		const before = rateIn(cluster, 20);
		cluster.promote(Infinity);
		assert.ok(rateIn(cluster, 20) > 0.8 * before);
	});

	it("get no refusal when a member dies, and snapshots go on", () => {
		const cluster = filled(MIB, { limits: PROFILE_M }, 3000);
		cluster.catchUp(10);
		rateIn(cluster, 5);
		const { raft, snapshots } = cluster.leader.member;
		// It must not be behind when it dies, so the leader must have stopped slowing the writers.
		const deadline = cluster.now + 60 * SECOND;
		cluster.catchUp(Infinity);
		cluster.write(Infinity, () => raft.proposals.lastAdmitted === INDEX_LAST || cluster.now > deadline);
		const [{ refused }, { taken }] = [cluster, snapshots];
		cluster.isCut = true;
		rateIn(cluster, 10);
		assert.equal(cluster.refused, refused);
		assert.ok(snapshots.taken > taken + 1);
	});

	for (const [fail, what] of [
		["stay", "answers but is stuck"],
		["refuse", "starts its snapshot over again and again"],
	] as const)
		it(`keep most of their speed if the member ${what}`, () => {
			const cluster = filled(MIB / 4, LONG, 1000);
			const before = rateIn(cluster, 20);
			cluster.learner.slowness = 4;
			failAt(cluster, 12_000, fail);
			cluster.isCut = false;
			const rate = rateIn(cluster, 180);
			assert.equal(cluster.learner.member.snapshots.installed, 0);
			assert.ok(rate > 0.7 * before, `${rate} writes a second, and ${before} before`);
		});

	it("wait for 20 seconds at most if a member crawls until the log is full", () => {
		const cluster = filled(MIB / 4, { ...LONG, limits: { ...PROFILE_M, snapshotChunkBytes: 16 } }, 1000);
		crawl(cluster);
		rateIn(cluster, 180);
		const seconds = cluster.longestGap / SECOND;
		assert.ok(seconds > 5 && seconds < 20, `they waited for ${seconds} s`);
	});

	it("do not keep a lease from ending", () => {
		const cluster = filled(MIB, { limits: { ...PROFILE_M, snapshotChunkBytes: 16 }, valueBytes: 500 }, 3000);
		const { learner, leader } = cluster;
		const { leases } = leader.member.store;
		cluster.grant(8);
		const end = cluster.now + 9 * SECOND;
		crawl(cluster);
		cluster.write(Infinity, () => cluster.now > end - 2 * SECOND);
		const { refused } = cluster;
		assert.equal(leases.count, 1);
		cluster.write(Infinity, () => cluster.now > end);
		assert.ok(cluster.refused > refused && learner.member.snapshots.installed === 0);
		assert.equal(leases.count, 0);
	});
});
