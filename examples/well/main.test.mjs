/** Runs main.js on simulated boards with the real firmware, in simulated time. */
import assert from "node:assert/strict";
import { it } from "node:test";
import { Boards, tryFaults } from "balsa/testing";

const [FLOAT, WATER, OPEN] = [1, 0, 1];
const program = new URL("./main.js", import.meta.url);
const wire = (board) => board.setPin(FLOAT, WATER);
const neverTwoPumps = (boards) => boards.high(4).length <= 1;
const onePump = (boards) => boards.high(4).length === 1;
const messages = (boards) => boards.all.flatMap((board) => board.posts).map((post) => post.message);

async function startPump() {
	const boards = await Boards.start({ program, wire, boards: 3, rule: neverTwoPumps });
	await boards.until(onePump);
	return boards;
}

it("moves the pump when its board loses power", async () => {
	const boards = await startPump();
	boards.high(4)[0].cutPower();
	await boards.until(onePump, 15_200);
});

it("stops the pump when the owner switches it off on the page", async () => {
	const boards = await startPump();
	await boards.usePage(boards.all[2], { "pump/mode": "off" });
	await boards.until(() => boards.high(4).length === 0, 1000);
});

it("stops the pump and tells the owner when its switch gets a wrong value", async () => {
	const boards = await startPump();
	await boards.wait(boards.all[2].cluster.put("pump/mode", "Off"));
	await boards.until(() => boards.high(4).length === 0, 1000);
	await boards.until(() => messages(boards).some((text) => text.includes("it must be one of auto, off")));
});

it("stops the pump and sends a message when the well is dry, and ignores ripples", async () => {
	const boards = await startPump();
	for (const board of boards.all) board.setPin(FLOAT, OPEN);
	await boards.until(() => boards.high(4).length === 0, 1100);
	await boards.until(() => messages(boards).some((text) => text.startsWith("Well: No water: the well is dry")));
	for (let ripple = 0; ripple < 10; ripple++) {
		for (const board of boards.all) board.setPin(FLOAT, ripple % 2);
		await boards.advance(2500);
		assert.deepEqual(boards.high(4), []);
	}
	assert.equal((await boards.usePage(boards.all[0]))["pump/record"], "off");
});

it("leaves the pump to a standby when the wire of a float breaks, and names the board", async () => {
	const boards = await startPump();
	const [first] = boards.high(4);
	first.setPin(FLOAT, OPEN);
	await boards.until(() => first.pin(4) === 0, 1100);
	await boards.until(onePump, 35_000);
	await boards.until(() => messages(boards).some((text) => text.endsWith(`shows no water (board ${first.id})`)));
});

it("never runs two pumps under random faults", () =>
	tryFaults({
		program,
		wire,
		seeds: 2,
		rule: neverTwoPumps,
		goal: onePump,
		goalMs: 20_000,
	}));
