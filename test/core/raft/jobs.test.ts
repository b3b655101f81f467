/** What Raft does for the jobs of a program: it prefers a successor without a job. */
import assert from "node:assert/strict";
import { NOBODY } from "../../../core/configuration.ts";
import { chooseTarget } from "../../../core/raft/rules/successors.ts";
import { World } from "./world.ts";

function led(): World {
	const world = new World(3);
	world.elect(1);
	world.heartbeat(1);
	return world;
}

describe("the successor of a leader", () => {
	it("holds no job, unless it has a higher priority or there is no other", () => {
		const { raft } = led().member(1);
		raft.noteHolders(0b110, true);
		raft.noteHolders(0b100, false);
		assert.deepEqual(
			[0b111, 0b011, 0b001].map((among) => chooseTarget(raft, 0, among)),
			[2, 1, NOBODY],
		);
		raft.configuration.priorities[1] = 1;
		assert.equal(chooseTarget(raft, 0), 1);
	});
});
