/** Runs main.js on simulated boards with the real firmware, in simulated time. */
import assert from "node:assert/strict";
import { it } from "node:test";
import { tryFaults } from "balsa/testing";

const [BUTTON, OPENER] = [0, 4];
const program = new URL("./main.js", import.meta.url);
const requestsOf = (board) => Array.from(board.cluster.list("door/requests/"), ([key]) => key.split("/")[2]);

/** Presses a button about every third second, and lets it go a second later. */
function workload({ all, notes }, random) {
	const pressed = all[random(3 * all.length)];
	for (const board of all) board.setPin(BUTTON, board === pressed ? 0 : 1);
	if (pressed) notes.presses = (notes.presses ?? 0) + 1;
}

/** Notes each request that is in the queue while the door opens. */
function rule(boards) {
	boards.notes.requests ??= new Set();
	for (const request of boards.high(OPENER).flatMap(requestsOf)) boards.notes.requests.add(request);
}

/** A press whose board has lost power before "accepted" may have become a request or not. */
function atEnd({ all, notes }) {
	const accepted = all.flatMap((board) => board.lines).filter((line) => line === "accepted").length;
	assert.ok(accepted > 0 && accepted <= notes.requests.size && notes.requests.size <= notes.presses);
	assert.deepEqual(requestsOf(all[0]), []);
	assert.equal(Number(all[0].cluster.get("door/entries")), notes.requests.size);
}

it("counts each entry exactly once through power cuts and other faults", () =>
	tryFaults({ program, boards: 3, seeds: 3, workload, rule, atEnd, goalMs: 20_000 }));
