/** Runs main.js on simulated boards with the real firmware, in simulated time. */
import { it } from "node:test";
import { Boards, tryFaults } from "balsa/testing";

const program = new URL("./main.js", import.meta.url);
const neverTwoPumps = (boards) => boards.high(4).length <= 1;
const onePump = (boards) => boards.high(4).length === 1;

it("moves the pump when its board loses power", async () => {
	const boards = await Boards.start({ program, boards: 3, rule: neverTwoPumps });
	await boards.until(onePump);
	boards.high(4)[0].cutPower();
	await boards.until(onePump, 12_200);
});

it("moves the pump when its board is cut off from the others", async () => {
	const boards = await Boards.start({ program, boards: 3, rule: neverTwoPumps });
	await boards.until(onePump);
	const [first] = boards.high(4);
	boards.split(first);
	await boards.until(() => onePump(boards) && first.pin(4) === 0, 12_200);
});

it("stops the pump when any board sets pump/mode to off", async () => {
	const boards = await Boards.start({ program, boards: 3, rule: neverTwoPumps });
	await boards.until(onePump);
	await boards.wait(boards.all[2].cluster.put("pump/mode", "off"));
	await boards.until(() => boards.high(4).length === 0, 1100);
});

it("never runs two pumps under random faults", () =>
	tryFaults({ program, boards: 3, seeds: 3, rule: neverTwoPumps, goal: onePump }));
