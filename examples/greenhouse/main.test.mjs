/** Runs main.ts on simulated boards, with the thermometer of main.devices.ts. */
import assert from "node:assert/strict";
import { it } from "node:test";
import { Boards, tryFaults } from "balsa/testing";

const [SOIL, KNOB, VALVE, FAN] = [0, 1, 4, 5];
const [MINUTE, HOUR] = [60_000, 3_600_000];
const DRY_VOLTS = 1.496;
const program = new URL("./main.ts", import.meta.url);
/** A board that hangs keeps its fan running, but must close the valve. */
const rule = (boards) =>
	boards.high(FAN).filter((board) => !board.isHanging).length <= 1 && boards.high(VALVE).length <= 1;
const fan = (boards) => Math.max(...boards.all.map((board) => board.duty(FAN)));

function weather(board, celsius = 30, soilVolts = 2) {
	board.setAnalog(KNOB, celsius / 10);
	board.setAnalog(SOIL, soilVolts);
}

it("cools at noon, and waters from 6:00 to 6:10, during a whole day", async () => {
	// One board without a key runs fastest. The faults below have three.
	const boards = await Boards.start({ program, boards: 1, key: false, date: "2026-06-01T00:00+01:00" });
	const wet = [];
	for (let minute = 0; minute < 24 * 60; minute++) {
		const isNoon = Math.floor((minute * MINUTE) / HOUR) === 12;
		weather(boards.all[0], isNoon ? 30 : 20);
		await boards.advance(MINUTE / 2);
		assert.equal(fan(boards), isNoon ? 0.5 : 0);
		if (boards.high(VALVE).length > 0) wet.push(minute);
		await boards.advance(MINUTE / 2);
	}
	assert.deepEqual([wet.length, wet[0]], [10, 6 * 60]);
});

it("leaves wet soil alone, follows its setting, and cools when the thermometer is gone", async () => {
	const boards = await Boards.start({
		program,
		date: "2026-06-01T06:00+01:00",
		wire: (board) => weather(board, 30, 1),
	});
	await boards.until(() => fan(boards) === 0.5);
	await boards.wait(boards.all[0].cluster.put("greenhouse/celsius", "35"));
	await boards.until(() => fan(boards) === 0, 2000);
	await boards.wait(boards.all[0].cluster.put("greenhouse/celsius", "350"));
	await boards.until(() => fan(boards) === 1, 2000);
	await boards.wait(boards.all[0].cluster.put("greenhouse/celsius", "35"));
	await boards.until(() => fan(boards) === 0, 2000);
	assert.equal(boards.high(VALVE).length, 0);
	for (const board of boards.all) board.attachI2C(0x48, null);
	await boards.until(() => fan(boards) === 1, 7000);
});

it("does not follow the noise of the soil probe, and leaves the valve to a board whose probe works", async () => {
	const boards = await Boards.start({ program, date: "2026-06-01T06:00+01:00", wire: weather, rule });
	await boards.until(() => boards.high(VALVE).length === 1);
	const [first] = boards.high(VALVE);
	for (let second = 0; second < 120; second++) {
		first.setAnalog(SOIL, DRY_VOLTS + 0.015 * Math.sin(second));
		await boards.advance(1000);
		assert.equal(first.pin(VALVE), 1);
	}
	first.setAnalog(SOIL, 0);
	await boards.until(() => boards.high(VALVE).length === 1 && first.pin(VALVE) === 0, 8000);
});

it("waters although each board has restarted without the internet", async () => {
	const boards = await Boards.start({ program, date: "2026-06-01T05:58+01:00", wire: weather, rule });
	await boards.advance(10_000);
	boards.setInternet(false);
	for (const board of boards.all) {
		board.powerOn();
		await boards.advance(20_000);
	}
	assert.equal(boards.high(VALVE).length, 0);
	await boards.until(() => boards.high(VALVE).length === 1);
});

it("has one board at the valve and the fan under faults", () =>
	tryFaults({
		program,
		seeds: 3,
		// The watering is over by then.
		extraMs: 15 * MINUTE,
		date: "2026-06-01T06:00+01:00",
		wire: weather,
		rule,
		goal: (boards) => fan(boards) === 0.5,
	}));
