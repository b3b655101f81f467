/** Runs main.js on simulated boards with the real firmware, with cars that take four seconds to follow a lower limit. */
import assert from "node:assert/strict";
import { it } from "node:test";
import { Boards, tryFaults } from "balsa/testing";

const [PLUG, CLAMP, CONTACTOR, PILOT] = [0, 1, 4, 5];
const FOLLOW_STEPS = 40;
const program = new URL("./main.js", import.meta.url);

const limitOf = (board) => (board.pin(CONTACTOR) && board.duty(PILOT) < 1 ? Math.round(60 * board.duty(PILOT)) : 0);
const limits = (boards) => boards.all.map(limitOf).join();
const plugIn = (board) => board.setPin(PLUG, 0);

/** The worst car for the fuse rises at once and falls late, so each draws its highest limit of the last four seconds. */
function model({ all, notes }) {
	notes.amperes = 0;
	for (const board of all) {
		const past = notes[board.id]?.slice(-FOLLOW_STEPS) ?? [];
		notes[board.id] = board.pin(CONTACTOR) ? [...past, limitOf(board)] : [];
		const amperes = Math.max(0, ...notes[board.id]);
		board.setAnalog(CLAMP, (2.45 * amperes) / 40);
		notes.amperes += amperes;
	}
}

const rule = ({ notes }) => (notes.amperes ?? 0) <= 32;

it("divides the fuse within ten seconds of each change", async () => {
	const boards = await Boards.start({ program, model, rule });
	await boards.advance(10_000);
	for (const [at, expected] of ["16,0,0", "13,13,0", "10,10,10"].entries()) {
		plugIn(boards.all[at]);
		await boards.until(() => limits(boards) === expected, 10_000);
	}
	await boards.wait(boards.all[0].cluster.put("fuse/total", "24"));
	await boards.until(() => limits(boards) === "8,8,8", 10_000);
	boards.all[0].setPin(PLUG, 1);
	await boards.until(() => limits(boards) === "0,9,9", 10_000);
});

/** Switches the router off for an hour, in which no limit may fall below this one. */
async function outage(least, options) {
	const boards = await Boards.start({ program, model, rule, wire: plugIn, ...options });
	await boards.until(() => limits(boards) === "10,10,10");
	boards.setWifi(false);
	const endMs = boards.nowMs + 3_600_000;
	await boards.until(({ all, nowMs }) => nowMs >= endMs || all.some((board) => limitOf(board) < least), Infinity);
	assert.equal(limits(boards), [least, least, least].join());
	return boards;
}

it("goes on with the safe amounts while the router is off, also after a power cut", async () => {
	const boards = await outage(6, { key: false });
	for (const board of boards.all) board.powerOn();
	await boards.until(() => limits(boards) === "6,6,6", 1000);
	boards.setWifi(true);
	await boards.until(() => limits(boards) === "10,10,10");
});

it("keeps the fair amounts meanwhile with the spare path", () => outage(10, { spareChannel: 6 }));

it("stays within 32 A under random faults", () => {
	const goal = ({ all }) => all.every((board) => !board.isOn || limitOf(board) >= 6);
	return tryFaults({
		program,
		seeds: 3,
		extraMs: 300_000,
		pauseMs: 15_000,
		model,
		rule,
		wire: plugIn,
		goal,
		thorough: true,
	});
});
