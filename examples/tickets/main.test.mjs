/** Checks the state machine alone, and then runs main.js on simulated boards with the real firmware, in simulated time. */
import assert from "node:assert/strict";
import { it } from "node:test";
import { Boards, checkStateMachine, tryFaults } from "balsa/testing";
import { CALL, DRAW, tickets } from "./tickets.js";

const [LAMP, BUTTON] = [4, 5];
const program = new URL("./main.js", import.meta.url);
const printed = (boards) => boards.all.flatMap((board) => board.lines.filter((line) => line.startsWith("ticket ")));
const allDiffer = (boards) => new Set(printed(boards)).size === printed(boards).length;
const isWell = (board) => board.isOn && !board.isCutOff && !board.isHanging;
const allLampsOn = (boards) => boards.all.filter(isWell).every((board) => board.pin(LAMP) === 1);

it("has a state machine that takes any command", () =>
	checkStateMachine({ machine: tickets, command: (random) => Uint8Array.of(random(2) ? DRAW : CALL) }));

it("lights all lamps while somebody waits", async () => {
	const boards = await Boards.start({ program, boards: 3 });
	const [first, second] = boards.all;
	await boards.until(() => boards.all.every((board) => board.cluster.isReady));
	first.setPin(BUTTON, 0);
	await boards.until(allLampsOn);
	assert.deepEqual(printed(boards), ["ticket 1"]);
	await boards.wait(second.cluster.submit(Uint8Array.of(CALL)));
	await boards.until(() => boards.high(LAMP).length === 0);
	await assert.rejects(boards.wait(second.cluster.submit(Uint8Array.of(CALL))), { code: "CONFLICT" });
});

it("never prints a ticket twice under random faults", () =>
	tryFaults({
		program,
		boards: 3,
		seeds: 3,
		// Every five seconds, all buttons are pressed at once.
		model(boards) {
			for (const board of boards.all) board.setPin(BUTTON, boards.nowMs % 5000 < 500 ? 0 : 1);
		},
		rule: allDiffer,
		goal: allLampsOn,
	}));
