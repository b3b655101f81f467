import assert from "node:assert/strict";
import { FOLLOWER, LEADER } from "../../../core/raft/data/role.ts";
import { Checks } from "../../../host/page/server/checks.ts";
import type { Status } from "../../../platform/node/client/client.ts";

const FIRST = {
	id: 1,
	role: LEADER,
	term: 2,
	lastIndex: 9,
	commitIndex: 9,
	appliedIndex: 9,
	revision: 4,
	stateHash: 7,
};

/** @param termStart first entry of term 2 at the second node @returns the lamps that its status breaks */
function broken(second: Status, termStart = 5): unknown[] {
	const lamps: unknown[] = [];
	const checks = new Checks((event) => event.type === "violation" && lamps.push(event.lamp));
	const runs = (start: number) => [[1, 1, start - 1] as const, [2, start, 9] as const];
	checks.take(0, FIRST, runs(5));
	checks.take(1, { ...FIRST, id: 2, role: FOLLOWER, ...second }, runs(termStart));
	return lamps;
}

describe("the lamps of a running cluster", () => {
	it("hold for a follower, a witness and the next leader", () => {
		for (const second of [{}, { witness: 1, stateHash: 0 }, { role: LEADER, term: 3 }])
			assert.deepEqual(broken(second), []);
	});

	it("break when statuses contradict each other", () => {
		assert.deepEqual(broken({ role: LEADER }), ["One leader a term"]);
		assert.deepEqual(broken({}, 6), ["Log matching"]);
		assert.deepEqual(broken({ role: LEADER, term: 3, lastIndex: 8 }), ["Leader completeness"]);
		assert.deepEqual(broken({ revision: 5 }), ["One applied history"]);
		assert.deepEqual(broken({ stateHash: 8 }), ["Hashes equal"]);
	});
});
