/** Which alarms stay in a full list of events. */
import assert from "node:assert/strict";
import { CHANGE, type Line, STANDING, stampOf } from "../../application/events/lines.ts";
import { type Edit, linesOf, withChange, withLine } from "../../application/events/room.ts";

/** @param steps "a+1" raises alarm a on board 1, and "a-1" ends it @returns the alarms that outlast many other events */
function keptAfter(steps: string): string {
	const shards: (readonly Line[])[] = [[], [], [], []];
	const apply = ({ lines, shard }: Edit = assert.fail()) => (shards[shard] = lines);
	let serial = 0;
	const add = (line: Omit<Line, "begin" | "text">) =>
		apply(withLine(shards, { begin: stampOf(++serial, 0), text: "look at it", ...line }));
	for (const [name, sign, id] of steps.split(" ")) {
		const line = linesOf(shards).find((one) => one.name === name && one.board === +id && one.end === STANDING);
		if (sign === "+") add({ kind: "1", board: +id, name, end: STANDING });
		else apply(withChange(shards, line as Line, { end: stampOf(++serial, 0) }));
	}
	for (let at = 0; at < 100; at++) add({ kind: CHANGE, board: 1, name: `key ${at}`, end: "" });
	return linesOf(shards)
		.flatMap(({ kind, name }) => (kind === CHANGE ? [] : name))
		.sort()
		.join("");
}

describe("the newest four alarms in a full list of events", () => {
	it("stay when a board drops out of an alarm that another one keeps, and raises it again", () => {
		assert.match(keptAfter("a+1 a-1 b+1 b-1 x+2 x+1 c+1 c-1 x-1 x+1"), /^abcx/);
		assert.match(keptAfter("a+1 a-1 b+1 b-1 x+1 x+2 x+3 c+1 c-1 x-1 x-3 x+1 x+3 x-1 x-2 x-3"), /^abcx/);
	});

	it("stay when boards that were cut off add their lines of an alarm that has ended", () => {
		assert.match(keptAfter("a+1 a-1 b+1 b-1 c+1 c-1 x+1 x-1 x+2 x-2 x+3 x-3 x+4 x-4"), /^abcx/);
	});

	it("stay when that alarm is older than all of them", () => {
		assert.match(keptAfter("x+2 x+1 a+1 a-1 b+1 b-1 c+1 c-1 d+1 d-1 x-1 x+1"), /^abcdx/);
		assert.match(keptAfter("x+2 x+1 a+1 a-1 b+1 b-1 c+1 c-1 d+1 d-1 x-1 x+1 x-1 x-2"), /^abcdx/);
	});

	it("include the repeats on one board while the same alarm stays on another, but not all of them", () => {
		assert.match(keptAfter(`x+2${" x+1 x-1".repeat(12)}`), /^x{5,6}$/);
	});

	it("stay with at most three older ones", () => {
		assert.equal(keptAfter([..."abcdefghi"].map((name) => `${name}+1 ${name}-1`).join(" ")), "cdefghi");
	});
});
