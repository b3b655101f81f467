/** A power cut of the whole site, after which the router stays off. test/firmware/application/bad-days.test.ts has longer ones. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { Boards, type BoardsOptions } from "../../host/exports/testing.ts";
import { ROOT } from "../../host/paths.ts";

const [FLOAT, PUMP] = [1, 4];

/** Asserts that a pump runs soon after the blackout, and that no board restarts, also when the router returns. */
async function pumpsAfterBlackout(name: string, withinMs: number, options: Partial<BoardsOptions> = {}): Promise<void> {
	const program = join(ROOT, "examples", name, "main.js");
	const boards = await Boards.start({ program, wire: (board) => board.setPin(FLOAT, 0), ...options });
	const pumps = () => boards.high(PUMP).length > 0;
	const boots = () => boards.all.map((board) => board.boots);
	await boards.until(pumps);
	await boards.advance(20_000);
	boards.setWifi(false);
	for (const board of boards.all) board.powerOn();
	const before = boots();
	await boards.until(pumps, withinMs);
	await boards.advance(20_000);
	boards.setWifi(true);
	await boards.advance(30_000);
	assert.deepEqual([pumps(), boots()], [true, before]);
}

describe("a blackout without a router", () => {
	for (const name of ["pump", "well"])
		it(`costs the ${name} no restart with the spare path`, () => pumpsAfterBlackout(name, 20_000, { spareChannel: 6 }));

	it("costs the sump no restart, and 5 s at most beyond its wait for a majority", () =>
		pumpsAfterBlackout("sump", 15_000 + 5000));
});
