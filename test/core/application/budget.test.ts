import assert from "node:assert/strict";
import { BEGIN, Budget, END, NEWS, REMINDER } from "../../../core/application/alerts/budget";

const MINUTE_MS = 60_000;
const DAY_MS = 1440 * MINUTE_MS;

function unrecordedBudget(members: number) {
	const budget = new Budget();
	budget.raiseCost(members, 0);
	return budget;
}

describe("the budget of posts", () => {
	it("counts another board's post that comes just before its own next one is free", () => {
		const budget = new Budget();
		for (let room = 0; budget.freeMs(NEWS) <= 0; room++) budget.spend(`room ${room}`, NEWS, 1, 0);
		for (let round = 0; round < 5; round++) {
			const freeMs = budget.freeMs(NEWS);
			budget.spend(`smoke ${round}`, NEWS, 1, freeMs - 1000);
			assert.equal(budget.freeMs(NEWS), freeMs + 600_000);
		}
	});
});

describe("the quotas of alarms whose posts are not recorded", () => {
	for (const members of [3, 5])
		it(`keep ${members} boards without a majority, which post no ends, below 250 posts a day while an alarm flaps`, () => {
			const budget = unrecordedBudget(members);
			let posts = 0;
			for (let nowMs = 0; nowMs < DAY_MS; nowMs += MINUTE_MS) {
				if (nowMs < budget.recurrenceMs(true, false)) continue;
				budget.spend("door", BEGIN, members, nowMs, true);
				posts += members;
			}
			assert.ok(posts > 100 && posts < 250, `${posts} posts`);
		});

	it("allow ten alarms on each day of a month, with seven members", () => {
		const budget = unrecordedBudget(7);
		for (let nowMs = 0; nowMs < 30 * DAY_MS; nowMs += DAY_MS / 10)
			for (const rank of [BEGIN, REMINDER, END]) {
				assert.ok(budget.freeMs(rank, true) <= nowMs, `on day ${nowMs / DAY_MS}`);
				budget.spend("door", rank, 7, nowMs, true);
			}
	});

	it("still allow twelve at once, and gain at the usual rate once posts are recorded again", () => {
		const budget = unrecordedBudget(5);
		for (let post = 0; post < 12; post++) {
			assert.ok(budget.freeMs(END, true) <= 0, `post ${post}`);
			budget.spend("door", END, 5, 0, true);
		}
		budget.setCost(1, 0);
		assert.equal(budget.freeMs(END, true), 40 * MINUTE_MS);
	});
});
