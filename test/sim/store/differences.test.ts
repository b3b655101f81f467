import assert from "node:assert/strict";
import type { Answer, Command, Operation } from "../../../sim/store/commands.ts";
import { isForBalsaOnly } from "../../../sim/store/differences.ts";
import { type Dialect, StoreModel } from "../../../sim/store/model.ts";

function put(key: string, value = "x"): Operation & Command {
	return { kind: "put", key, value, lease: 0 };
}

function transaction(...thens: readonly Operation[]): Command {
	return { kind: "transaction", comparisons: [], thens, elses: [] };
}

/** @returns what a new store answers to the last command */
function answerTo(dialect: Dialect, ...commands: readonly Command[]): Answer {
	const model = new StoreModel(dialect);
	let answer: Answer = { reason: "" };
	for (const command of commands) answer = model.answer(command);
	return answer;
}

describe("the model of the store, where Balsa differs from etcd", () => {
	it("a watch from the compacted revision is refused, and does not lose a deletion", () => {
		const commands: Command[] = [
			put("a"),
			{ kind: "delete", key: "a" },
			{ kind: "compact", revision: 3 },
			{ kind: "watch", key: "a", end: "", from: 3, puts: true, deletions: true },
			{ kind: "events", puts: 3, deletions: 3 },
		];
		assert.deepEqual(answerTo("balsa", ...commands).seen, [{ reason: "COMPACTED", events: [] }]);
		assert.deepEqual(answerTo("etcd", ...commands).seen, [{ reason: "DONE", events: [] }]);
	});

	const CASES: readonly (readonly [string, Command, string, boolean])[] = [
		[
			"deletions that overlap",
			transaction({ kind: "delete", key: "a", end: "c" }, { kind: "delete", key: "b", end: "" }),
			"BAD_REQUEST",
			true,
		],
		[
			"a put of a key that is deleted",
			transaction({ kind: "delete", key: "a", end: "c" }, put("b")),
			"BAD_REQUEST",
			false,
		],
		[
			"a put under a deletion without an end",
			transaction({ kind: "delete", key: "a", end: "\0" }, put("b")),
			"BAD_REQUEST",
			true,
		],
		["two puts of a key", transaction(put("a"), put("a")), "BAD_REQUEST", false],
		["neighbours", transaction({ kind: "delete", key: "a", end: "b" }, put("b")), "DONE", false],
		["an empty range", transaction({ kind: "delete", key: "c", end: "a" }, put("b")), "DONE", false],
	];
	for (const [title, command, reason, isDifferent] of CASES)
		it(`one branch with ${title}: ${reason}${isDifferent ? ", but etcd applies it" : ""}`, () => {
			assert.equal(answerTo("balsa", command).reason, reason);
			assert.equal(isForBalsaOnly(command), isDifferent);
		});
});
