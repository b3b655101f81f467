import assert from "node:assert/strict";
import { STANDING, stampOf } from "../../application/events/lines.ts";
import { Notices } from "../../application/events/notices.ts";
import { PROBLEM_CODES, THE_SITE } from "../../core/wire/problems.ts";

const standing = (code: "ALARM" | "NO_ANSWER", board: number, name: string) => {
	return { kind: `${PROBLEM_CODES.indexOf(code)}`, board, begin: stampOf(1, 0), end: STANDING, name, text: "" };
};

describe("a board's notices for the list of events", () => {
	it("cover the alarm of a removed board only until a member has its id again", () => {
		const lines = [standing("ALARM", 1, "cold"), standing("NO_ANSWER", 1, ""), standing("ALARM", THE_SITE, "pit")];
		const notices = new Notices(2);
		const namesWith = (members: number[]) => {
			notices.readLines(lines, members, 0);
			return notices.all.map(({ name }) => name);
		};
		assert.deepEqual(namesWith([2, 3]), ["cold", "", "pit"]);
		assert.deepEqual(namesWith([1, 2, 3]), ["", "pit"]);
	});

	// Seed 442026180 of the sites.
	it("begin an alarm of the site again after its recorded end, if it still stands when this board is back", () => {
		const line = standing("ALARM", THE_SITE, "pit");
		const notices = new Notices(2);
		notices.readEnds([line], 0, 1000);
		notices.readLines([line], [1, 2, 3], 1000);
		notices.readEnds([{ ...line, end: stampOf(2, 0) }], 600_000, 601_000);
		assert.deepEqual(
			notices.all.map((notice) => [notice.isListed, notice.eventMs(600_000)]),
			[[false, 601_000]],
		);
	});

	it("leave it to that member also if its line was evicted, so that they cannot end the member's own alarm", () => {
		const line = standing("ALARM", 1, "cold");
		const notices = new Notices(2);
		notices.readLines([line], [2, 3], 0);
		notices.readLines([{ ...line, begin: stampOf(9, 0) }], [1, 2, 3], 0);
		assert.deepEqual(notices.all, []);
	});
});
