/** For each program of this folder: the one test that its author would write, whatever mistake the program has. */
import assert from "node:assert/strict";
import type { Boards, FaultOptions } from "../../../../host/exports/testing.ts";
import type { MISTAKES } from "./mistakes.ts";

export type Plant = keyof typeof MISTAKES;
type Test = Omit<FaultOptions, "program">;

const MINUTE_MS = 60_000;
const running = (boards: Boards, pin = 4) => boards.high(pin).length;

/** It warms by one degree in five minutes. */
const COLD_ROOM: Test = {
	model(boards, stepMs) {
		const { all, notes } = boards;
		const warming = (0.2 * stepMs) / MINUTE_MS;
		notes["celsius"] = Math.max(0, (notes["celsius"] ?? 4.5) + warming * (running(boards) > 0 ? -3 : 1));
		// One compressor must never get two commands, so it stops without a majority.
		const excused = (notes["excused"] ?? 0) + (all.every(({ isCutOff }) => isCutOff) ? warming : 0);
		notes["excused"] = Math.min(excused, Math.max(0, notes["celsius"] - 4));
		for (const board of all) board.setAnalog(1, Math.min(notes["celsius"] / 10, 2.5));
	},
	wire: (board) => board.attachI2C(0x48, { read: () => [Math.round(100 * board.volts(1))] }),
	rule(boards) {
		const { celsius = 0, excused = 0 } = boards.notes;
		assert.ok(running(boards) + running(boards, 5) <= 1, "the compressor runs beside the heater, or on two boards");
		assert.ok(celsius - excused < 8, "the room is warm");
	},
};

/** A full tank lasts a quarter of an hour. */
const WATER_TOWER: Test = {
	model(boards, stepMs) {
		const { all, notes } = boards;
		const percentPerMinute = running(boards) > 0 ? 15 : -7;
		notes["percent"] = Math.min(Math.max(0, (notes["percent"] ?? 65) + (percentPerMinute * stepMs) / MINUTE_MS), 100);
		for (const board of all) board.setAnalog(1, 0.4 + 0.016 * notes["percent"]);
	},
	rule({ notes: { percent = 50 } }) {
		assert.ok(percent > 0, "the tank is empty");
		assert.ok(percent < 100, "the tank overflows");
	},
};

const PULSE_MS = 20_000;
const DOSE_MS = 3 * PULSE_MS;

const DOSING: Test = {
	model({ all, nowMs }) {
		for (const board of all) board.setPin(3, Number(nowMs % PULSE_MS < PULSE_MS / 2));
	},
	rule(boards) {
		const { notes, nowMs } = boards;
		const isOn = running(boards) > 0;
		if (isOn && !notes["isOn"]) Object.assign(notes, { doses: (notes["doses"] ?? 0) + 1, doseMs: nowMs });
		notes["isOn"] = isOn;
		assert.ok((notes["doses"] ?? 0) <= nowMs / DOSE_MS + 2, "the water gets too many doses");
		assert.ok(!isOn || nowMs < notes["doseMs"] + 8000, "a dose is too long");
	},
	goal: ({ notes, nowMs }) => nowMs < (notes["doseMs"] ?? 0) + 2.5 * DOSE_MS,
	goalMs: 2.5 * DOSE_MS,
};

const TESTS: Readonly<Record<Plant, Test>> = { "cold-room": COLD_ROOM, "water-tower": WATER_TOWER, dosing: DOSING };

/** @param mistake without it, the program is correct */
export function plantOptions(plant: Plant, mistake?: string): FaultOptions {
	const modules = { mistake: () => ({ is: (name: string) => name === mistake }) };
	const program = new URL(`./${plant}.js`, import.meta.url);
	return { ...TESTS[plant], program, modules, key: false, seeds: 2 };
}
