/** A cluster of an earlier release raises itself to the base level, but never over a member that could not follow. */
import assert from "node:assert/strict";
import { ROLE_VOTER } from "../../../core/configuration.ts";
import { BASE_LEVEL, HIGHEST_LEVEL } from "../../../core/level.ts";
import { type Firmware, PHASE_CONFIRMED, PHASE_ON_TRIAL } from "../../../core/ports.ts";
import { BUILD } from "../../../core/raft/data/levels.ts";
import { DONE } from "../../../core/reasons.ts";
import { PORT, type SimulatedNode, type WorldOptions } from "../../../sim/world/world.ts";
import { raftOf } from "./asked-world.ts";
import { Cluster } from "./level-cluster.ts";

const LOW = 3;
/** A leader asks again after ten seconds. */
const RETRY_MS = 15_000;

/** @returns a cluster whose leader is about to begin the raise */
function lowCluster(options: Partial<WorldOptions> = {}, updated: readonly number[] = []): Cluster {
	return new Cluster(updated, { spares: 0, level: LOW, raisesItself: true, ...options });
}

const followerOf = (cluster: Cluster) => cluster.world.nodes.find((node) => node !== cluster.leader())!;

/** @returns the levels that the running members have after that time, each once */
function levelsAfter({ world }: Cluster, ms: number): number[] {
	world.run(world.nowMs + ms);
	return [...new Set(world.nodes.filter((node) => node.replica).map((node) => raftOf(node).configuration.level))];
}

function setPhase(node: SimulatedNode, phase: number): void {
	node.replica!.member!.requests.firmware = { state: () => phase } as unknown as Firmware;
}

describe("a cluster below the base level", () => {
	for (let level = 1; level < BASE_LEVEL; level++)
		it(`rises from level ${level} with one entry, and keeps its members and settings`, () => {
			const cluster = lowCluster({ level, witnesses: 1, leaseMs: 500, priorities: [1, 1, 0] });
			assert.deepEqual(levelsAfter(cluster, 5000), [BASE_LEVEL]);
			const { configuration, log, previous } = raftOf(cluster.leader());
			assert.deepEqual({ ...configuration, index: 0, level }, { ...previous });
			assert.deepEqual(levelsAfter(cluster, RETRY_MS), [BASE_LEVEL]);
			assert.equal(log.lastIndex, configuration.index);
		});

	it("rises no further than the previous release speaks", () => {
		assert.deepEqual(levelsAfter(lowCluster({}, [1, 2, 3]), 2 * RETRY_MS), [HIGHEST_LEVEL]);
	});

	it("rises although it would quiesce sooner, and quiesces afterwards", () => {
		const cluster = lowCluster({ quietAfterMs: 300 });
		assert.deepEqual(levelsAfter(cluster, 5000), [BASE_LEVEL]);
		assert.ok(raftOf(cluster.leader()).isQuiesced);
	});

	it("waits for a dead member, and for one whose build is too old", () => {
		const cluster = lowCluster();
		const late = followerOf(cluster);
		cluster.world.crash(late);
		assert.deepEqual(levelsAfter(cluster, 2 * RETRY_MS), [LOW]);
		cluster.restart(late, { ...BUILD, highest: BASE_LEVEL - 1, base: 1 });
		assert.deepEqual(levelsAfter(cluster, 2 * RETRY_MS), [LOW]);
		cluster.restart(late, BUILD);
		assert.deepEqual(levelsAfter(cluster, RETRY_MS), [BASE_LEVEL]);
	});

	it("lets an operator remove a dead member at any time, and then rises", () => {
		const cluster = lowCluster();
		const { world } = cluster;
		const dead = followerOf(cluster);
		world.crash(dead);
		const { change } = raftOf(cluster.leader());
		assert.ok(!world.runUntil(() => change.isWaiting, world.nowMs + 2 * RETRY_MS), "a draft is in the way");
		const reason = cluster.change((next) => {
			next.clear();
			for (const { address, id } of world.nodes) if (id !== dead.id) next.add(id, 1, ROLE_VOTER, address, PORT);
		});
		assert.equal(reason, DONE);
		assert.deepEqual(levelsAfter(cluster, RETRY_MS), [BASE_LEVEL]);
	});

	for (const [who, nodes, choose] of [
		["a follower", 3, followerOf],
		["a leader", 3, (cluster: Cluster) => cluster.leader()],
		["a lone leader", 1, (cluster: Cluster) => cluster.leader()],
	] as const)
		it(`waits for ${who} whose image is on trial`, () => {
			const cluster = lowCluster({ nodes, raisesItself: false });
			const node = choose(cluster);
			setPhase(node, PHASE_ON_TRIAL);
			for (const each of cluster.world.nodes) Object.assign(raftOf(each), { build: BUILD });
			assert.deepEqual(levelsAfter(cluster, 60_000), [LOW]);
			setPhase(node, PHASE_CONFIRMED);
			assert.deepEqual(levelsAfter(cluster, RETRY_MS), [BASE_LEVEL]);
		});
});
