import assert from "node:assert/strict";
import { Budget, NEWS } from "../../../core/application/alerts/budget";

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
