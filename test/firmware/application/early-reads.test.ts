/** Rule 1: a program starts when its board has the copy of the store, and a read without that copy restarts the board. */
import assert from "node:assert/strict";
import type { Boards } from "../../../host/exports/testing.ts";
import { blackout, bootsOf, count, isInSafeMode, MINUTE, OTHER, PUMP, sites, untilOn } from "./rule-site.ts";

const OFF = { keys: { mode: "off" }, rule: (boards: Boards) => boards.high(PUMP).length === 0 };
const JOB = `const job = cluster.lead("pump"); const pump = job.output(${PUMP}); const other = job.output(${OTHER});`;
const FOLLOWS = `${JOB} pump.follow(() => cluster.get("mode") !== "off");`;

describe("a program after a power cut", () => {
	const start = sites();

	const READERS = {
		"a slow timer that writes a boolean and a number": `const drive = () => {
				const isOn = cluster.get("mode") !== "off"; other.write(isOn); pump.write(isOn ? 1 : 0); };
			drive(); Timer.repeat(drive, 60_000);`,
		"a variable": `const mode = cluster.get("mode"); Timer.repeat(() => pump.write(mode !== "off"), 1000);`,
		"a variable of a watch": `let mode; cluster.watch("mode", (_, value) => (mode = value)); pump.write(mode !== "off");`,
		"a list": `pump.write([...cluster.list("mode")].length === 0);`,
		"a follower with a slow period": `pump.follow(() => cluster.get("mode") !== "off", 60_000);`,
	};
	for (const [name, code] of Object.entries(READERS))
		it(`never starts a pump that is switched off, with ${name}`, async () => {
			const boards = await start(JOB + code, OFF);
			for (const routerMs of [0, 20_000]) {
				await blackout(boards, routerMs);
				await boards.advance(25_000);
				assert.ok(boards.all.some(({ jobs }) => jobs.has("pump")));
			}
			// One boot at the start, one for each power cut, and one for the read.
			assert.deepEqual(bootsOf(boards), [4, 4, 4]);
		});

	for (const level of ["true", "1"])
		it(`keeps the constant ${level} that follows a read`, async () => {
			const code = `${JOB} const drive = () => pump.write(cluster.get("mode") !== "off");
				cluster.watch("mode", drive); drive(); other.write(${level});`;
			const boards = await start(code, { keys: { mode: "auto" } });
			for (const routerMs of [0, 20_000]) {
				await blackout(boards, routerMs);
				await untilOn(boards, OTHER);
			}
		});

	it("starts after 15 s without a copy, and does not restart unless it reads", async () => {
		const boards = await start(`cluster.output(6).write(1); ${JOB} pump.write(1);`);
		const startMs = boards.nowMs;
		boards.setWifi(false);
		await untilOn(boards, 6);
		assert.equal(Math.round((boards.nowMs - startMs) / 1000), 15);
		assert.equal(boards.all[0].cluster.get("mode"), undefined);
		boards.setWifi(true);
		await untilOn(boards);
		assert.deepEqual(bootsOf(boards), [1, 1, 1]);
	});

	it("waits a minute after the restart, so that a slow site gets going", async () => {
		const boards = await start(FOLLOWS);
		const [slow] = boards.all;
		/** The board hears nothing for 25 s after each of its boots. */
		const bootSlowly = async () => {
			boards.split(slow);
			await boards.advance(25_000);
			boards.heal();
		};
		await bootSlowly();
		await boards.until(() => slow.boots === 2);
		await bootSlowly();
		await boards.advance(20_000);
		for (const other of boards.all.slice(1)) other.cluster.close();
		await boards.until(() => slow.pin(PUMP) === 1);
		assert.equal(slow.boots, 2);
	});

	it("does not keep two of three boards restarting each other", async () => {
		const boards = await start(`${FOLLOWS} for (;;) { await cluster.put("seen", "1"); await sleep(700); }`, {
			radio: "realistic",
		});
		await untilOn(boards);
		for (const lateMs of [0, 4000, 9000, 14_000, 22_000]) {
			const [one, other] = boards.all;
			for (const board of boards.all) board.cutPower();
			one.powerOn();
			await boards.advance(16_000 + lateMs);
			other.powerOn();
			await boards.advance(45_000);
			const boots = bootsOf(boards);
			await boards.advance(30_000);
			assert.deepEqual([bootsOf(boards), boards.high(PUMP).length], [boots, 1]);
		}
		assert.ok(!boards.all.some(isInSafeMode));
	});

	describe("with lastKnown", () => {
		const KNOWS = `${JOB} const known = lastKnown(cluster, "mode");
			pump.write(known.get("mode") !== "off"); cluster.output(6).write(known.get("mode") === "auto");`;

		it("has its values at once, and does not restart if they are still true", async () => {
			const boards = await start(KNOWS, { keys: { mode: "auto" } });
			await boards.advance(MINUTE);
			await blackout(boards, 20_000);
			assert.equal(boards.high(6).length, 3);
			await untilOn(boards);
			assert.deepEqual(bootsOf(boards), [2, 2, 2]);
		});

		it("restarts before it takes the job, if a value has changed just before the cut", async () => {
			const boards = await start(KNOWS, { keys: { mode: "auto" } });
			await boards.advance(MINUTE);
			await boards.wait(boards.all[0].cluster.put("mode", "off"));
			await blackout(boards, 20_000);
			await assert.rejects(untilOn(boards), /still does not hold/);
			assert.deepEqual([bootsOf(boards), boards.high(6).length], [[3, 3, 3], 0]);
		});

		const NEXT_BOOTS: Record<string, (boards: Boards) => unknown> = {
			"the retry": (boards) => boards.setWifi(false),
			"a power cut": (boards) => blackout(boards, 20_000),
		};
		for (const [name, boot] of Object.entries(NEXT_BOOTS))
			it(`has a value that was corrected in safe mode, after ${name} without a router`, async () => {
				// The program has the time to save the typo.
				const code = `const known = lastKnown(cluster, "mode");
						const check = () => { if (known.get("mode") === "typo") throw new Error("typo"); };
						check(); Timer.set(check, 40_000); cluster.output(6).write(known.get("mode") === "auto");`;
				const boards = await start(code);
				const put = (value: string) => boards.wait(boards.all[0].cluster.put("mode", value));
				await boards.advance(5000);
				await put("typo");
				await boards.until(() => boards.all.every(isInSafeMode), 3 * MINUTE);
				await boards.advance(10_000);
				await put("auto");
				await boards.advance(MINUTE);
				const boots = bootsOf(boards);
				await boot(boards);
				await boards.until(() => boards.high(6).length === boots.length, 6 * MINUTE);
				assert.deepEqual(
					bootsOf(boards),
					boots.map((count) => count + 1),
				);
			});
	});

	describe("with the option radio", () => {
		const RADIO = '{ radio: { address: "192.168.1.11" } }';

		it("runs if it waits for the copy itself", async () => {
			const boards = await start(`await cluster.ready(); ${FOLLOWS}`, { boards: 1 }, RADIO);
			await untilOn(boards);
			assert.deepEqual(bootsOf(boards), [1]);
		});

		it("crashes with advice if it does not, and never starts a pump that is switched off", async () => {
			const boards = await start(FOLLOWS, { boards: 1, rule: OFF.rule }, RADIO);
			await boards.until(() => count(boards.all[0], /must await cluster\.ready\(\)/) > 0);
			await boards.until(() => isInSafeMode(boards.all[0]), 2 * MINUTE);
		});
	});
});
