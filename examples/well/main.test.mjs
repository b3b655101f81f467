/** Runs main.js on simulated boards with the real firmware, in simulated time. */
import assert from "node:assert/strict";
import { it } from "node:test";
import { Boards, tryFaults } from "balsa/testing";

const program = new URL("./main.js", import.meta.url);
const neverTwoPumps = (boards) => boards.high(4).length <= 1;
const onePump = (boards) => boards.high(4).length === 1;

it("moves the pump when its board loses power", async () => {
	const boards = await Boards.start({ program, boards: 3, rule: neverTwoPumps });
	await boards.until(onePump);
	boards.high(4)[0].cutPower();
	await boards.until(onePump, 15_200);
});

it("stops the pump when the owner switches it off on the page", async () => {
	const boards = await Boards.start({ program, boards: 3, rule: neverTwoPumps });
	await boards.until(onePump);
	await boards.usePage(boards.all[2], { "pump/mode": "off" });
	await boards.until(() => boards.high(4).length === 0, 1000);
});

it("stops the pump and sends a message when the well is dry", async () => {
	const boards = await Boards.start({ program, boards: 3, rule: neverTwoPumps });
	const messages = () => boards.all.flatMap((board) => board.posts).map((post) => post.message);
	await boards.until(onePump);
	for (const board of boards.all) board.setPin(1, 0);
	await boards.until(() => boards.high(4).length === 0, 1000);
	await boards.until(() => messages().includes("Well: dry: the well has no water"));
	await boards.advance(5000);
	assert.equal((await boards.usePage(boards.all[0]))["pump/record"], "off");
});

it("never runs two pumps under random faults", () =>
	tryFaults({ program, seeds: 2, rule: neverTwoPumps, goal: onePump, goalMs: 20_000, strict: true, thorough: "all" }));
