/** The arithmetic of leases, compared with a slow and simple twin (thesis §6.4.1). */
import assert from "node:assert/strict";
import * as fc from "fast-check";
import { Configuration, DRIFT_PER_MILLE, ROLE_LEARNER, ROLE_VOTER } from "../../../core/configuration.ts";
import { LEADER } from "../../../core/raft/data/role.ts";
import { heldSinceMs, holdsLease } from "../../../core/raft/rules/lease.ts";
import { hearsLeader, paused } from "../../../core/raft/rules/timers.ts";
import { DONE } from "../../../core/reasons.ts";
import { leaderAgeMs } from "../../../core/replica/calls/node-reads.ts";
import { AGE_UNKNOWN } from "../../../core/wire/client-messages.ts";
import { cases } from "../../cases.ts";
import { led, World } from "./world.ts";

interface Round {
	readonly round: number;
	readonly atMs: number;
}

/** When the latest round began that a majority of voters, including the leader, has answered. */
function naive(rounds: readonly Round[], answered: readonly number[], voters: number): number {
	let sinceMs = -Infinity;
	for (const { round, atMs } of rounds) {
		let count = 1;
		for (let slot = 1; slot < voters; slot++) if (answered[slot] >= round) count++;
		if (count * 2 > voters) sinceMs = Math.max(sinceMs, atMs);
	}
	return sinceMs;
}

/**
 * A leader with a slow clock is cut off at a random moment. Its voters have fast clocks and draw short election
 * timeouts. As soon as one of them leads and has committed an entry, the test reads at the old leader.
 * @returns true if the old leader answers at once from its lease, which is a stale read
 */
function servesThePast(seed: number, driftPerMille: number): boolean {
	const { electionMsMin, heartbeatMs } = new Configuration(3);
	const world = new World(3, {}, seed, { leaseMs: 1174, electionMsMax: electionMsMin + heartbeatMs });
	const { cluster } = world;
	const [fast, slow] = [1 + driftPerMille / 1000, 1 - driftPerMille / 1000];
	cluster.rates.push(slow, fast, fast);
	cluster.nowMs = 3000;
	cluster.tick(world.member(1));
	world.settle();
	const old = world.member(1);
	for (let i = 0; i < 10 + (seed % 7); i++) {
		cluster.advance(160);
		world.settle();
	}
	assert.equal(old.raft.role, LEADER);
	for (let ms = 0; ms < 3000; ms++) {
		cluster.nowMs++;
		for (const member of cluster.members.slice(1)) cluster.tick(member);
		cluster.settle(Infinity, ({ from, to }) => from !== 0 && to !== 0);
		const next = cluster.members.findIndex(({ raft, slot }) => slot > 0 && raft.role === LEADER);
		if (next < 0 || cluster.members[next].raft.commitIndex < cluster.members[next].raft.termStartIndex) continue;
		const before = world.answers.length;
		assert.equal(cluster.read(old, 1000 + ms), DONE);
		cluster.work(old);
		return world.answers.length > before;
	}
	assert.fail("no node was elected");
}

describe("leases", () => {
	it("serve no stale reads while clocks err by no more than allowed", () => {
		for (const driftPerMille of [0, 5, DRIFT_PER_MILLE])
			for (let seed = 1; seed <= 100; seed++) assert.ok(!servesThePast(seed, driftPerMille), `seed ${seed}`);
	});

	it("serve stale reads when clocks err by more, which shows that the test above can fail", () => {
		let past = 0;
		for (let seed = 1; seed <= 100; seed++) if (servesThePast(seed, 100)) past++;
		assert.ok(past > 50, `${past} of 100`);
	});

	it("start when the latest round was sent that a majority has answered", async () => {
		const steps = fc.array(
			fc.oneof(
				fc.record({ waitMs: fc.integer({ min: 1, max: 400 }) }),
				fc.record({ peer: fc.integer({ min: 1, max: 6 }), back: fc.integer({ min: 0, max: 5 }) }),
			),
			{ maxLength: 60 },
		);
		await fc.assert(
			fc.property(fc.integer({ min: 1, max: 5 }), steps, (voters, happenings) => {
				const world = new World(voters);
				const { cluster } = world;
				world.elect(1);
				const { raft } = world.member(1);
				raft.lease.reset();
				const rounds: Round[] = [];
				const answered = new Array<number>(7).fill(0);
				raft.progress.round.fill(0);
				for (const happening of happenings) {
					if ("waitMs" in happening) {
						cluster.nowMs += happening.waitMs;
						raft.round++;
						raft.lease.opened(raft.round, cluster.nowMs);
						rounds.push({ round: raft.round, atMs: cluster.nowMs });
						if (rounds.length > 16) rounds.shift();
					} else if (happening.peer < voters) {
						const { peer } = happening;
						answered[peer] = Math.max(answered[peer], raft.round - happening.back);
						raft.progress.round[peer] = answered[peer];
					}
					assert.equal(heldSinceMs(raft), naive(rounds, answered, voters));
				}
			}),
			{ numRuns: cases(300) },
		);
	});

	it("count only voters that hold the configuration in force", () => {
		const world = led(3, { leaseMs: 1000 });
		const { raft } = world.member(1);
		assert.ok(holdsLease(raft));
		raft.configuration.index = raft.log.lastIndex + 1;
		assert.ok(!holdsLease(raft));
	});

	it("end when the leader was suspended, and when it gives them up", () => {
		const world = led(3, { leaseMs: 1000 });
		const { raft } = world.member(1);
		assert.ok(holdsLease(raft));
		paused(raft);
		assert.ok(!holdsLease(raft));
		world.heartbeat(1);
		assert.ok(holdsLease(raft));
		// The heartbeat is later than the longest flash stall: the clock may have stopped with the process.
		world.cluster.nowMs = raft.heartbeatDeadlineMs + raft.configuration.stallMs + 1;
		raft.tick(world.cluster.nowMs);
		assert.ok(!holdsLease(raft));
	});

	it("are respected by a voter whose clock stood still, because it does not know when it last heard the leader", () => {
		const world = led(3, { leaseMs: 1000 });
		const { raft } = world.member(2);
		assert.equal(leaderAgeMs(raft), 0);
		paused(raft);
		paused(raft);
		assert.equal(leaderAgeMs(raft), AGE_UNKNOWN);
		const { electionMsMin } = raft.configuration;
		const heardMs = world.cluster.nowMs;
		raft.setTime(heardMs + electionMsMin - 1);
		assert.ok(hearsLeader(raft));
		raft.setTime(heardMs + electionMsMin);
		assert.ok(!hearsLeader(raft));
		world.heartbeat(1);
		assert.equal(leaderAgeMs(raft), 0);
	});

	it("are at most as long as the slowest allowed clock permits, and the allowed clock error has a limit", () => {
		const configuration = new Configuration(3);
		configuration.add(1, 1, ROLE_VOTER, 0, 0);
		configuration.add(2, 1, ROLE_LEARNER, 0, 0);
		const bounds: [leaseMs: number, driftPerMille: number, isSound: boolean][] = [
			[0, 10, true],
			[1000, 10, true],
			[1174, 10, true],
			[1175, 10, false],
			[1198, 0, true],
			[1199, 0, false],
			[399, 500, true],
			[400, 500, false],
			[1, 501, false],
		];
		for (const [leaseMs, driftPerMille, isSound] of bounds) {
			Object.assign(configuration, { leaseMs, driftPerMille });
			assert.equal(configuration.isSound(), isSound, `${leaseMs} ms, ${driftPerMille} per mille`);
		}
	});
});
