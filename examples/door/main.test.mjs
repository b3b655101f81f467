/** Runs main.js on simulated boards with the real firmware, in simulated time. */
import assert from "node:assert/strict";
import { it } from "node:test";
import { Boards, tryFaults } from "balsa/testing";

const [BUTTON, OPENER] = [5, 4];
const program = new URL("./main.js", import.meta.url);

/** Presses a button about every third second, and lets it go a second later. */
function workload({ all, notes }, random) {
	const pressed = all[random(3 * all.length)];
	for (const board of all) board.setPin(BUTTON, board === pressed ? 0 : 1);
	if (pressed) notes.presses = (notes.presses ?? 0) + 1;
}

/** Notes each request for which the door opens. Its claim names the board. */
function rule(boards) {
	boards.notes.opened ??= new Set();
	for (const board of boards.high(OPENER))
		for (const [key, value] of board.cluster.list("door/requests/"))
			if (key.endsWith("/taken") && value.startsWith(`board ${board.id} `)) boards.notes.opened.add(key.slice(0, -6));
}

/** A request is not counted if its board dies at the open door, and it expires before another board gets it. */
function atEnd({ all, notes }) {
	const lines = all.flatMap((board) => board.lines).join();
	const counted = [...notes.opened].filter((key) => !lines.includes(`${key} has expired`)).length;
	assert.ok(counted > 0 && notes.opened.size <= notes.presses);
	assert.deepEqual([...all[0].cluster.list("door/requests/")], []);
	assert.equal(Number(all[0].cluster.get("door/entries")), counted);
}

async function press(boards, times) {
	for (let edge = 0; edge < 2 * times; edge++) {
		boards.all[0].setPin(BUTTON, edge % 2);
		await boards.advance(1000);
	}
}

it("stays shut for presses during an outage", async () => {
	const boards = await Boards.start({ program, boards: 3 });
	await boards.until(() => boards.all[0].cluster.isReady);
	boards.setWifi(false);
	await press(boards, 5);
	await boards.advance(20_000);
	boards.setWifi(true);
	await boards.advance(45_000);
	await press(boards, 1);
	assert.equal(boards.all[0].cluster.get("door/entries"), "1");
});

it("shuts the door before another board opens it, if its board hangs", async () => {
	const boards = await Boards.start({ program, boards: 3, rule: (all) => all.high(OPENER).length <= 1 });
	await boards.until(() => boards.all[0].cluster.isReady);
	boards.all[0].setPin(BUTTON, 0);
	await boards.until(() => boards.high(OPENER).length === 1);
	const [first] = boards.high(OPENER);
	first.pause(9500);
	await boards.until(() => first.pin(OPENER) === 0, 5000);
	await boards.advance(15_000);
});

it("reports a broken counter, and goes on", async () => {
	const boards = await Boards.start({ program, boards: 3 });
	const { cluster } = boards.all[0];
	await boards.wait(cluster.put("door/entries", "0.0"));
	await press(boards, 3);
	assert.equal(boards.all.flatMap((board) => board.lines).filter((line) => line.startsWith("not counted")).length, 3);
	await boards.wait(cluster.put("door/entries", "3"));
	await press(boards, 1);
	assert.equal(cluster.get("door/entries"), "4");
});

it("counts each entry exactly once through power cuts and other faults", () =>
	tryFaults({ program, boards: 3, seeds: 3, workload, rule, atEnd, goalMs: 20_000 }));
