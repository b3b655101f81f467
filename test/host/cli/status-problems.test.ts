import assert from "node:assert/strict";
import { READY, RECORD_DAMAGED } from "../../../core/journal/status.ts";
import { FOLLOWER, LEADER } from "../../../core/raft/data/role.ts";
import { MEMBER_LIMIT, STATE_DIFFERS } from "../../../core/reasons.ts";
import { AMNESIA_ROLE } from "../../../core/wire/status.ts";
import { type Asked, problemsOf } from "../../../host/admin/status-problems.ts";

function member(id: number, fields: { readonly [name: string]: number } = {}): Asked {
	const status = { journal: READY, role: FOLLOWER, memberRole: 1, term: 3, leader: 1, appliedIndex: 9, stateHash: 7 };
	return { id, status: { ...status, ...fields } };
}

const LED = member(1, { role: LEADER });

describe("the problems of a cluster, found in the statuses of its members", () => {
	const names = (...asked: Asked[]) => problemsOf(asked).map(({ code }) => code);

	it("are none if one member leads and the states agree, also while a member is silent", () => {
		assert.deepEqual(names(LED, member(2), { id: 3, status: undefined }), []);
		assert.deepEqual(names(member(2)), [], "the leader was not asked");
	});

	it("include a flash that is worn out", () => {
		assert.deepEqual(names(LED, member(2, { flashDays: 1 })), ["FLASH_WORN"]);
	});

	it("include two leaders of one term, but not an old and a new leader", () => {
		assert.deepEqual(names(LED, member(2, { role: LEADER }), member(3)), ["TWO_LEADERS"]);
		assert.deepEqual(names(LED, member(2, { role: LEADER, term: 4 })), []);
		const [problem] = problemsOf([LED, member(2, { role: LEADER })]);
		assert.deepEqual(problem.members, [1, 2]);
		assert.match(problem.message, /members 1 and 2 both lead term 3: .*--peers/);
	});

	it("include a missing leader if no answering member knows one", () => {
		assert.deepEqual(names(member(1, { leader: 0 }), member(2, { leader: 0 })), ["NO_LEADER"]);
		assert.deepEqual(names(member(1, { leader: 0 }), member(2)), []);
		assert.deepEqual(names({ id: 1, status: undefined }), [], "a silent member is reported under its own name");
	});

	it("include a missing leader if followers name one that is silent, unless they still hear it", () => {
		const silent = { id: 1, status: undefined };
		assert.deepEqual(names(silent, member(2, { leaderAgeMs: 1000 })), ["NO_LEADER"]);
		assert.deepEqual(names(silent, member(2, { leaderAgeMs: 100 })), []);
	});

	it("include different states at the same applied index, among members that keep a state", () => {
		assert.deepEqual(names(LED, member(2, { stateHash: 8 }), member(3)), ["STATES_DIFFER"]);
		assert.deepEqual(names(LED, member(2, { stateHash: 8, appliedIndex: 8 })), []);
		assert.deepEqual(names(LED, member(2, { stateHash: 8, witness: 1 })), []);
		assert.deepEqual(names(LED, member(2, { stateHash: 8, memberRole: 0 })), [], "the node is no longer a member");
	});

	it("include a member that stands back, with its reason and what to do", () => {
		const problems = problemsOf([LED, member(2), member(3, { refusal: STATE_DIFFERS })]);
		assert.deepEqual(
			problems.map(({ isClusterWide, members, code }) => ({ isClusterWide, members, code })),
			[{ isClusterWide: true, members: [3], code: "STATE_DIFFERS" }],
		);
		assert.match(problems[0].message, /member 3 serves nobody: .*differs from that of most/);
	});

	it("include a member that repairs its log; the cluster continues", () => {
		const problems = problemsOf([LED, member(2), member(3, { faultyIndex: 7 })]);
		assert.deepEqual(
			problems.map(({ isClusterWide, members, code }) => ({ isClusterWide, members, code })),
			[{ isClusterWide: false, members: [3], code: "LOG_REPAIR" }],
		);
		assert.match(problems[0].message, /member 3 repairs its log: entry 7 has rotted/);
	});

	it("include a node that may have forgotten a promise, and why the leader does not let it return", () => {
		const status = { journal: RECORD_DAMAGED, role: AMNESIA_ROLE, incarnation: 1, refusal: MEMBER_LIMIT };
		const [problem] = problemsOf([LED, member(2, status)]);
		assert.equal(problem.code, "AMNESIA");
		assert.match(problem.message, /RECORD_DAMAGED.*returns by itself as 2\.2.*MEMBER_LIMIT/);
	});

	it("include a node that does not run, with its reason and what to do; the cluster continues", () => {
		const problems = problemsOf([LED, { id: 2, status: { journal: RECORD_DAMAGED, role: FOLLOWER } }]);
		assert.deepEqual(
			problems.map(({ isClusterWide, members, code }) => ({ isClusterWide, members, code })),
			[{ isClusterWide: false, members: [2], code: "RECORD_DAMAGED" }],
		);
		assert.match(problems[0].message, /member 2 does not run: .*`balsa member replace`/);
	});
});
