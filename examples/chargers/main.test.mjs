/** Runs main.js on simulated boards with the real firmware, with cars that take four seconds to follow a lower limit. */
import assert from "node:assert/strict";
import { it } from "node:test";
import { Boards, tryFaults } from "balsa/testing";

const [PLUG, CLAMP, CONTACTOR, PILOT] = [6, 1, 4, 5];
const FOLLOW_STEPS = 40;
const METER_MS = 10_000;
/** The contactor's rest, and the time for the meter and the other cars. */
const START_MS = 50_000;
const program = new URL("./main.js", import.meta.url);

const limitOf = (board) => (board.pin(CONTACTOR) && board.duty(PILOT) < 1 ? Math.round(60 * board.duty(PILOT)) : 0);
const limits = (boards) => boards.all.map(limitOf).join();
const reach = (boards, expected, withinMs = START_MS) => boards.until(() => limits(boards) === expected, withinMs);
const plugIn = (board) => board.setPin(PLUG, 0);

/** Writes what the house leaves of each phase, which a test can set in `notes.left`. */
function meter({ all, notes, nowMs }) {
	if (nowMs < notes.meterMs) return;
	notes.meterMs = nowMs + METER_MS;
	const phases = ["L1", "L2", "L3"].map((phase) => [`fuse/total/${phase}`, String(notes.left?.[phase] ?? 29)]);
	const board = all[Math.floor(nowMs / METER_MS) % all.length];
	if (board.isOn) board.cluster.transaction({ put: Object.fromEntries(phases) }).catch(() => {});
}

/**
 * The worst car for the fuse rises at once and falls late, so each draws its highest limit of the last four seconds. A car
 * in `notes.fixed` ignores its limit. The clamps read 5 % too much, unless `notes.gainOf` says otherwise.
 */
function model(boards) {
	const { all, notes } = boards;
	notes.amperes = 0;
	for (const board of all) {
		const past = notes[board.id]?.slice(-FOLLOW_STEPS) ?? [];
		notes[board.id] = board.pin(CONTACTOR) ? [...past, notes.fixed?.[board.id] ?? limitOf(board)] : [];
		const amperes = Math.max(0, ...notes[board.id]);
		board.setAnalog(CLAMP, ((notes.gainOf?.(board) ?? 1.05) * 2.45 * amperes) / 40);
		notes.amperes += amperes;
	}
	meter(boards);
}

/** All cars draw from L1, so no phase carries more. */
const rule = ({ notes }) => (notes.amperes ?? 0) <= 32;

async function threeCars(options) {
	const boards = await Boards.start({ program, model, rule, wire: plugIn, ...options });
	await reach(boards, "9,9,9");
	return boards;
}

it("divides each phase among the cars that are awake", async () => {
	const boards = await Boards.start({ program, model, rule });
	await boards.advance(10_000);
	assert.ok(boards.all.every((board) => board.duty(PILOT) === 1));
	for (const [at, expected] of ["16,0,0", "11,11,0", "9,9,9"].entries()) {
		plugIn(boards.all[at]);
		await reach(boards, expected);
	}
	for (const [change, expected] of [
		[{ left: { L2: 14 } }, "7,7,15"],
		[{ left: {} }, "9,9,9"],
		[{ fixed: { 1: 0, 2: 0 } }, "6,6,16"],
	]) {
		Object.assign(boards.notes, change);
		await reach(boards, expected, METER_MS + 10_000);
		await boards.advance(10_000);
	}
});

it("opens the contactor of a car that ignores its limit", async () => {
	const boards = await threeCars({ rule: () => true });
	boards.notes.fixed = { 1: 16 };
	await boards.until(() => !boards.all[0].pin(CONTACTOR), 6500);
	await reach(boards, "0,11,11");
});

it("falls back to the safe amounts when the meter dies", async () => {
	const boards = await threeCars();
	boards.notes.meterMs = Infinity;
	await reach(boards, "6,6,6", 61_000);
});

it("does not keep starting a fourth car while the total swings", async () => {
	const boards = await Boards.start({ program, model, rule, wire: plugIn, boards: 4 });
	await reach(boards, "7,7,7,7");
	for (const L1 of [23, 24, 23, 24]) {
		boards.notes.left = { L1 };
		await boards.advance(20_000);
		assert.equal(limitOf(boards.all[3]), 0);
	}
	await reach(boards, "6,6,6,6");
});

it("opens no contactor while the house's load changes, with clamps that are 5 % off", async () => {
	const boards = await threeCars({ key: false });
	let seed = 1;
	const below = (bound) => (seed = (seed * 48_271) % 0x7fffffff) % bound;
	boards.notes.gainOf = ({ id }) => [105, 95, 95 + below(11)][id - 1] / 100;
	// CHARGING_MINUTES=1440 gives a whole day.
	for (let round = 0; round < 3 * (process.env.CHARGING_MINUTES ?? 5); round++) {
		boards.notes.left = { L1: 18 + below(12), L2: 12 + below(18) };
		// A contactor that has opened meanwhile is still resting.
		await boards.advance(20_000);
		assert.equal(boards.high(CONTACTOR).length, 3);
	}
});

/** Switches the router off for an hour, in which no limit may fall below this one. */
async function outage(least, options) {
	const boards = await threeCars(options);
	boards.setWifi(false);
	const endMs = boards.nowMs + 3_600_000;
	await boards.until(({ all, nowMs }) => nowMs >= endMs || all.some((board) => limitOf(board) < least), Infinity);
	assert.equal(limits(boards), [least, least, least].join());
	return boards;
}

it("goes on with the safe amounts while the router is off, also after a power cut", async () => {
	const boards = await outage(6, { key: false });
	for (const board of boards.all) board.powerOn();
	await reach(boards, "6,6,6", 31_500);
	boards.setWifi(true);
	await reach(boards, "9,9,9");
});

it("keeps the fair amounts meanwhile with the spare path", () => outage(9, { spareChannel: 6 }));

it("stays within 32 A under random faults", () => {
	const goal = ({ all }) => all.every((board) => !board.isOn || limitOf(board) >= 6);
	const times = { goalMs: START_MS, extraMs: 300_000, pauseMs: 15_000 };
	return tryFaults({ program, seeds: 3, ...times, model, rule, wire: plugIn, goal });
});
