import assert from "node:assert/strict";
import { Attempts } from "../../../core/client/attempts.ts";
import { Session } from "../../../core/client/session.ts";
import { HIGHEST_LEVEL, OPENINGS_LEVEL } from "../../../core/level.ts";
import { BUSY, SESSION_LIMIT } from "../../../core/reasons.ts";
import { Sessions } from "../../../core/store/sessions.ts";
import { SESSION_SCOPES } from "../../../sim/explore/sessions/scopes.ts";
import { exploreSessions } from "../../../sim/explore/sessions/search.ts";

const SMALLEST = SESSION_SCOPES["sessions"];

/** Asserts that the smallest scope finds a short history, with one method of the core replaced. */
function assertFinds<T extends object, K extends keyof T>(
	promise: RegExp,
	level: number,
	owner: T,
	name: K,
	wrong: T[K],
) {
	const right = owner[name];
	owner[name] = wrong;
	try {
		for (const bounds of SMALLEST.filter((each) => each.level === level)) {
			const { path, violation } = exploreSessions(bounds);
			if (violation === null) continue;
			assert.match(violation, promise);
			return assert.ok(path.length <= 15, path.join("\n"));
		}
		assert.fail("the search has found nothing");
	} finally {
		owner[name] = right;
	}
}

describe("the search of the sessions", () => {
	for (const bounds of SMALLEST)
		it(`finds no broken promise in "${bounds.clients}" at level ${bounds.level}`, () => {
			const { isComplete, path, states, violation } = exploreSessions(bounds);
			assert.equal(violation, null, [violation, ...path].join("\n"));
			assert.ok(isComplete && states > 200);
		});

	it("can begin each other scope, and says that it was stopped", () => {
		for (const bounds of Object.values(SESSION_SCOPES).flat()) {
			const { isComplete, violation } = exploreSessions(bounds, (states) => states < 100);
			assert.deepEqual([isComplete, violation], [false, null]);
		}
	});

	it("finds a write that is applied twice in a session that was opened again", () =>
		assertFinds(/^at most once/, OPENINGS_LEVEL, Sessions.prototype, "mayHaveForgotten", () => false));

	it("finds an applied write that is refused for lack of a slot", () =>
		assertFinds(/^refusal/, OPENINGS_LEVEL, Attempts.prototype, "rest", function (this: Attempts, call) {
			if (call.reason === BUSY) this.answer(call, SESSION_LIMIT);
		}));

	it("finds a write that overtakes one of the next session", () =>
		assertFinds(/^order/, OPENINGS_LEVEL, Session.prototype, "gone", function (this: Session) {
			Object.assign(this, new Session(this.nonceLow + 1));
		}));

	it("finds a write that is applied after its session was closed", () => {
		const { open } = Sessions.prototype;
		assertFinds(
			/^close/,
			HIGHEST_LEVEL,
			Sessions.prototype,
			"open",
			function (this: Sessions, index, high, low, since, level) {
				return open.call(this, index, high, low, since, since === index ? OPENINGS_LEVEL : level);
			},
		);
	});
});
