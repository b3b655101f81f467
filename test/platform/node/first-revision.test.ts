import assert from "node:assert/strict";
import { INDEX_MAX } from "../../../core/raft/data/messages.ts";
import { RECOVERY_STEP } from "../../../core/replica/recover.ts";
import { firstRevision } from "../../../platform/node/member/first-revision.ts";

const NOW_MS = Date.UTC(2027, 0, 1);

describe("the first revision of a restored cluster", () => {
	it("depends only on the time, and gains 100,000 in a second", () => {
		const { revision } = firstRevision(930, NOW_MS);
		assert.equal(revision, 6_307_200_000_000);
		for (const last of [0, 930, revision + 99_999])
			assert.deepEqual(firstRevision(last, NOW_MS + 1000), { revision: revision + 100_000, warning: "" });
	});

	it("is a step above the old one, with a warning, if the clock is behind that", () => {
		for (const [last, nowMs] of [
			[930, 0],
			[firstRevision(0, NOW_MS).revision, NOW_MS],
		]) {
			const { revision, warning } = firstRevision(last, nowMs);
			assert.equal(revision, last + RECOVERY_STEP);
			assert.match(warning, /Check the clock/);
		}
	});

	it("leaves room below the last revision", () => {
		assert.ok(firstRevision(0, Date.UTC(2105, 0, 1)).revision < INDEX_MAX - 2 ** 44);
		assert.throws(() => firstRevision(0, Date.UTC(2200, 0, 1)), { code: "BAD_CLOCK" });
		assert.throws(() => firstRevision(INDEX_MAX - RECOVERY_STEP, NOW_MS), { code: "INDEX_LIMIT" });
	});
});
