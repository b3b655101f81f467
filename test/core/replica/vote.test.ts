import assert from "node:assert/strict";
import { PROFILE_M } from "../../../core/limits.ts";
import { CALM } from "../../../sim/options/links.ts";
import { World } from "../../../sim/world/world.ts";
import { readyJournal } from "../journal/ready.ts";

/** @returns the node that got node 1's vote of term 3, as node 1 sees it after a restart */
function votedAfterRestart(votedFor: number, incarnation: number): number | undefined {
	const world = new World({ seed: 1, nodes: 3, limits: PROFILE_M, flashBytes: 512 * 1024, network: CALM });
	const node = world.nodes[0];
	readyJournal(node.flash, PROFILE_M).writeHardState(3, votedFor, incarnation);
	world.boot(node);
	const raft = node.replica?.member?.raft;
	assert.equal(raft?.term, 3);
	return raft?.votedFor;
}

describe("a vote after a restart", () => {
	it("belongs to the member that got it", () => assert.equal(votedAfterRestart(2, 1), 1));

	it("is free if no member got it", () => assert.equal(votedAfterRestart(0, 0), -1));

	// The node once took such a vote for free, and could have voted twice in the term (pitfall 3).
	it("is spent if its candidate is unknown, or known only by another incarnation", () => {
		assert.equal(votedAfterRestart(2, 9), 0);
		assert.equal(votedAfterRestart(77, 1), 0);
	});
});
