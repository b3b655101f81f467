/** The output of `balsa status --json` about a member and about a leader's peers. */
import assert from "node:assert/strict";
import { ROLE_LEARNER, ROLE_VOTER } from "../../../core/configuration.ts";
import { READY } from "../../../core/journal/status.ts";
import { SNAPSHOT } from "../../../core/raft/data/progress.ts";
import { FOLLOWER, STEP_DOWN_QUORUM } from "../../../core/raft/data/role.ts";
import { DONE, OTHER_LIMITS, UNREACHABLE } from "../../../core/reasons.ts";
import { memberJson, peerJson } from "../../../host/admin/status-json.ts";
import { refusal } from "../../../platform/node/client/answers.ts";

const MEMBER = { id: 2, address: "10.0.0.2", port: 7070 };

function json(status: { [name: string]: number }): { [name: string]: unknown } {
	return { ...memberJson(MEMBER, { ...refusal(DONE), status }, []) };
}

describe("status --json", () => {
	it("has a text next to each code", () => {
		const found = json({
			journal: READY,
			role: FOLLOWER,
			memberRole: ROLE_VOTER,
			refusal: OTHER_LIMITS,
			stepDownReason: STEP_DOWN_QUORUM,
		});
		assert.equal(found["role"], "follower");
		assert.equal(found["journalStatus"], "READY");
		assert.equal(found["memberRoleName"], "voter");
		assert.equal(found["refusalName"], "OTHER_LIMITS");
		assert.equal(found["stepDownText"], "no majority answered");
	});
	it("has null where a code means nothing, and where an older node does not send it", () => {
		for (const status of [
			{ journal: READY, role: FOLLOWER, refusal: 0 },
			{ journal: READY, role: FOLLOWER },
		]) {
			assert.equal(json(status)["refusalName"], null);
			assert.equal(json(status)["stepDownText"], null);
		}
	});
	it("has the reason why a member has no status", () => {
		assert.deepEqual(memberJson(MEMBER, refusal(UNREACHABLE), []), {
			id: 2,
			address: "10.0.0.2:7070",
			error: "UNREACHABLE",
			problems: [],
		});
	});
	it("has texts for the codes of a leader's peers", () => {
		const peer = { id: 3, role: ROLE_LEARNER, state: SNAPSHOT, difference: 0 };
		assert.deepEqual(peerJson(peer), { ...peer, roleName: "learner", stateName: "snapshot", differenceName: null });
	});
});
