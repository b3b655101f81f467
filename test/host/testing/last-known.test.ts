/** `lastKnown` with the firmware of an ESP32. */
import assert from "node:assert/strict";
import { Boards } from "../../../host/testing/boards.ts";

const program = new URL("./setting.program.js", import.meta.url);
const [HEATER, LAMP] = [4, 5];

describe("a board that restarts on purpose just after a setting has changed", () => {
	for (const profile of ["A", "F"] as const)
		it(`boots with the new value, in profile ${profile}`, async () => {
			const boards = await Boards.start({ program, profile, key: false });
			await boards.until(() => boards.high(LAMP).length === 3);
			const [typed, updated] = boards.all;
			updated.powerOn({ isOnTrial: true });
			await boards.until(() => boards.high(LAMP).length === 3);
			await boards.wait(typed.cluster.put("settings/heat", "on"));
			await boards.until(() => boards.high(HEATER).length === 3);
			boards.setWifi(false);
			typed.type("restart");
			assert.equal(updated.cluster.declareUnhealthy("a test"), true);
			await boards.advance(5000);
			for (const board of [typed, updated]) assert.deepEqual([board.cluster.isReady, board.pin(HEATER)], [false, 1]);
		});
});

describe("boards that all lose power while the router stays off", () => {
	for (const profile of ["A", "F"] as const)
		it(`read the setting that was committed a minute before, in profile ${profile}`, async () => {
			const boards = await Boards.start({ program, profile, key: false });
			await boards.until(() => boards.high(LAMP).length === 3);
			await boards.wait(boards.all[0].cluster.put("settings/heat", "on"));
			await boards.advance(60_000);
			boards.setWifi(false);
			for (const board of boards.all) board.powerOn();
			await boards.until(() => boards.high(HEATER).length === 3, 5000);
			await boards.advance(5000);
			for (const board of boards.all) {
				const { cluster } = board;
				assert.deepEqual([cluster.get("settings/heat"), cluster.isReady, board.pin(LAMP)], [undefined, false, 0]);
			}
			boards.setWifi(true);
			await boards.until(() => boards.high(LAMP).length === 3);
		});
});
