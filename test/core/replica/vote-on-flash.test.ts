import assert from "node:assert/strict";
import { PROFILE_S } from "../../../core/limits.ts";
import { PRE_VOTE_RESPONSE, VOTE_REQUEST, VOTE_RESPONSE } from "../../../core/raft/data/messages.ts";
import { LoneFollower } from "./lone-follower.ts";

/** @returns the candidates to which the follower granted a vote in this term */
function granted(follower: LoneFollower): number[] {
	return follower.answers.filter(({ kind, fields }) => kind === VOTE_RESPONSE && fields[2] === 1).map(({ to }) => to);
}

describe("a vote", () => {
	// A vote that comes with a new term is written together with the term. Here the term is already on flash.
	it("is on flash before it is sent, also in a term that the node entered earlier", () => {
		const follower = new LoneFollower(PROFILE_S, 512 * 1024);
		// A late answer to a pre-vote tells the term without asking for a vote.
		follower.send(3, [PRE_VOTE_RESPONSE, 3, 0, 0], new Uint8Array(0));
		follower.settle();
		assert.equal(follower.member.journal.term, 3);
		follower.send(2, [VOTE_REQUEST, 3, 0, 0], new Uint8Array(0));
		follower.settle();
		assert.deepEqual(granted(follower), [2]);
		follower.boot();
		// The first request makes the node ask whether it may vote for this member, and the second one finds the answer.
		for (let time = 0; time < 2; time++) {
			follower.send(3, [VOTE_REQUEST, 3, 9, 3], new Uint8Array(0));
			follower.settle();
		}
		assert.ok(follower.member.raft.claims.hasAnswered(2));
		assert.deepEqual(granted(follower), [2], "the node voted twice in one term");
	});
});
