/** How a board counts the silence of a member across the leaders. */
import assert from "node:assert/strict";
import { type Silences, timeSilences } from "../../application/problems/silences.ts";
import { MEMBER_KNOWN, MEMBER_SILENT, MEMBER_UNHEARD, MEMBER_UNSURE, SILENT_MS } from "../../core/wire/problems.ts";

function hear(states: number[], nowMs: number, known?: Silences) {
	const answer = Uint8Array.from(states.flatMap((state, at) => [1 + at, state, 0, 0]));
	const silences = timeSilences(answer, 0, answer.length, nowMs, known);
	return { silences, states: states.map((_, at) => answer[4 * at + 1]) };
}

describe("the silences of members", () => {
	it("need no new object while a member stays dead, and none once all answer", () => {
		const { silences } = hear([MEMBER_KNOWN, MEMBER_UNHEARD], 0);
		assert.ok(silences);
		assert.equal(hear([MEMBER_KNOWN, MEMBER_SILENT], SILENT_MS, silences).silences, silences);
		assert.equal(hear([MEMBER_KNOWN, MEMBER_KNOWN], SILENT_MS, silences).silences, undefined);
	});

	it("begin again only for the member that has answered", () => {
		const both = [MEMBER_UNHEARD, MEMBER_UNHEARD];
		const { silences } = hear([MEMBER_KNOWN, MEMBER_UNSURE], 1000, hear(both, 0).silences);
		assert.deepEqual(hear(both, SILENT_MS, silences).states, [MEMBER_UNHEARD, MEMBER_SILENT]);
	});
});
