import assert from "node:assert/strict";
import { PROFILE_M } from "../../core/limits.ts";
import { NODE_CIPHER } from "../../platform/node/drivers/cipher.ts";
import { Invariants } from "../../sim/checks/invariants.ts";
import { Attacker } from "../../sim/faults/attacker.ts";
import { CALM } from "../../sim/options/links.ts";
import { drawOptions } from "../../sim/options/options.ts";
import { tryPlacement } from "../../sim/run/placement-trial.ts";
import { World } from "../../sim/world/world.ts";

function threeNodes(seed: number, hasJobs = false, more = {}) {
	return new World({ seed, nodes: 3, limits: PROFILE_M, flashBytes: 512 * 1024, network: CALM, hasJobs, ...more });
}

function awaitLeader(world: World) {
	assert.ok(
		world.runUntil(() => world.leader() !== undefined, world.nowMs + 10_000),
		"no leader",
	);
	return world.leader();
}

describe("the checks of the simulator", () => {
	it("do not expect a quick election of two followers that have wrong addresses of each other", () => {
		const options = { ...drawOptions(1), hasJobs: true, hasSpare: false, priorities: [], quietAfterMs: 0 };
		// The seed draws the rule that is tried.
		for (let seed = 1; seed <= 10; seed++) {
			const world = threeNodes(seed, true);
			world.router.rotate(world.nodes);
			for (const node of world.nodes) world.boot(node);
			const leader = awaitLeader(world);
			world.run(world.nowMs + 5000);
			// Each follower goes back to the other one's first address, as after a late copy of its own datagram.
			const followers = world.nodes.filter((node) => node !== leader);
			for (const [at, node] of followers.entries()) {
				const { addresses, raft } = node.replica?.member ?? assert.fail("a follower does not run");
				addresses.fallBack(raft.configuration.slotOfIncarnation(followers[1 - at].id, 1));
			}
			assert.ok(tryPlacement(world, options), `seed ${seed} tried no rule`);
		}
	});

	it("stop the attacker before a rule is tried, because it delivers lost heartbeats (seed 638826806 with a key)", () => {
		const options = { ...drawOptions(1), hasJobs: true, hasSpare: false, priorities: [], quietAfterMs: 0 };
		const attacker = new Attacker(NODE_CIPHER);
		const world = threeNodes(1, true, attacker.options);
		attacker.begin(world);
		for (const node of world.nodes) world.boot(node);
		awaitLeader(world);
		assert.ok(tryPlacement(world, options, attacker));
		const { attacks } = attacker;
		world.run(world.nowMs + 1000);
		assert.ok(attacks > 0 && attacker.attacks === attacks);
	});

	for (const hasStopped of [false, true])
		it(`count the entries of a node with an old image towards a majority${hasStopped ? ", although it has stopped since" : ""}`, () => {
			const world = threeNodes(1);
			const invariants = new Invariants(world, 0);
			world.watcher = Object.assign(invariants, { struck() {} });
			const [first, second] = world.nodes;
			world.boot(first);
			world.boot(second);
			const leader = awaitLeader(world);
			// The third node is off, so the first entry is committed only with the acknowledgement of this one.
			const follower = leader === first ? second : first;
			follower.isOldImage = true;
			if (hasStopped) {
				assert.ok(
					world.runUntil(() => Number(follower.replica?.member?.raft.persistence.durableIndex) > 0, world.nowMs + 1000),
				);
				world.crash(follower);
			}
			assert.equal(invariants.ledger.committed, 0);
			world.run(world.nowMs + 1000);
			assert.ok(invariants.ledger.committed > 0);
		});
});
