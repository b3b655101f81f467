import assert from "node:assert/strict";
import { PROFILE_S } from "../../../core/limits.ts";
import { LoneFollower, noOp, put, register } from "./lone-follower.ts";

/** No snapshot is due. It would use the buffer for entries from flash. */
const LIMITS = { ...PROFILE_S, snapshotEvery: 1000, liveBytes: 32 * 1024 };
const COMMITTED = 98;

describe("applying", () => {
	// The node once kept entries that it had read ahead from flash, and applied them although a leader had replaced
	// them.
	it("never applies an entry that was read ahead of the commit index and then replaced", () => {
		const follower = new LoneFollower(LIMITS, 512 * 1024);
		follower.append(2, 1, [0, 0], 0, [noOp(1), register(1)]);
		for (let index = 3; index <= COMMITTED + 4; index++) {
			const isCommitted = index <= COMMITTED;
			const next = put(1, 2, index - 2, isCommitted ? `key${index}` : "lost", isCommitted ? "x".repeat(250) : "");
			follower.append(2, 1, [index - 1, 1], 0, [next]);
		}
		// The node reads these entries from flash. The last four have reached no majority.
		follower.boot();
		follower.append(2, 1, [COMMITTED + 4, 1], COMMITTED, []);
		follower.settle();
		const { raft } = follower.member;
		assert.equal(raft.appliedIndex, COMMITTED);

		// The next leader has other entries there. They leave RAM before they are committed.
		let last = COMMITTED + 1;
		follower.append(3, 2, [COMMITTED, 1], COMMITTED, [noOp(2)]);
		while (raft.log.firstCached <= COMMITTED + 1) {
			const entries = [1, 2, 3].map((next) => put(2, 2, last + next - 2, "found", "y".repeat(250)));
			follower.append(3, 2, [last, 2], COMMITTED, entries);
			last += 3;
		}
		assert.equal(raft.appliedIndex, COMMITTED);
		follower.settle();
		follower.append(3, 2, [last, 2], last, []);
		follower.settle();
		assert.equal(raft.appliedIndex, last);
		assert.equal(follower.value("lost"), undefined);
		assert.equal(follower.value("found"), "y".repeat(250));
		assert.equal(follower.member.store.revision, last - 3);
	});
});
