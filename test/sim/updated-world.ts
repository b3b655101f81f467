/** Three boards without faults. Only the leader has an updated build. */
import assert from "node:assert/strict";
import { PROFILE_S } from "../../core/limits.ts";
import { CALM } from "../../sim/options/links.ts";
import { NEXT_BUILD } from "../../sim/world/builds.ts";
import { World } from "../../sim/world/world.ts";
import { serving } from "../core/replica/asked-world.ts";

export function buildWorld(): World {
	const world = new World({ seed: 3, nodes: 3, limits: PROFILE_S, flashBytes: 256 * 1024, network: CALM });
	world.nodes[0].build = NEXT_BUILD;
	for (const node of world.nodes) {
		world.boot(node);
		// The first node that boots is the first to stand for election.
		world.run(world.nowMs + 400);
	}
	for (let tries = 0; world.leader() !== world.nodes[0] && tries < 20; tries++) {
		const leader = world.leader();
		if (leader !== undefined) {
			world.crash(leader);
			world.run(world.nowMs + 4000);
			world.boot(leader);
		}
		world.run(world.nowMs + 1000);
	}
	assert.equal(world.leader(), world.nodes[0], "another node leads");
	serving(world, 10_000);
	return world;
}
