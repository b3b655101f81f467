/** Runs main.js on simulated boards with the real firmware, in simulated time. */
import { it } from "node:test";
import { Boards, tryFaults } from "balsa/testing";

const [PLUG, CONTACTOR] = [0, 4];
const program = new URL("./main.js", import.meta.url);
const amperes = (boards) => 16 * boards.high(CONTACTOR).length;
const rule = (boards) => amperes(boards) <= 32;
const usesTheFuse = (boards) => amperes(boards) === 32;
const wire = (board) => board.setPin(PLUG, 0);

it("gives the share of a car that leaves to the car that waits", async () => {
	const boards = await Boards.start({ program, boards: 3, rule, wire });
	await boards.until(usesTheFuse);
	const [first] = boards.high(CONTACTOR);
	first.setPin(PLUG, 1);
	await boards.until(() => first.pin(CONTACTOR) === 0 && usesTheFuse(boards), 1000);
});

it("stays within 32 A when each board in turn is cut off", async () => {
	const boards = await Boards.start({ program, boards: 3, rule, wire });
	for (const board of boards.all) {
		await boards.until(usesTheFuse);
		boards.split(board);
		await boards.until(() => board.pin(CONTACTOR) === 0 && usesTheFuse(boards), 12_200);
		await boards.advance(10_000);
		boards.heal();
	}
});

it("stays within 32 A under random faults", () =>
	tryFaults({ program, boards: 3, seeds: 3, rule, wire, goal: usesTheFuse }));
