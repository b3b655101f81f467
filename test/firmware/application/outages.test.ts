/** Rule 3 and its exception: what follows if nobody catches the error of an outage or of a full store. */
import assert from "node:assert/strict";
import type { Boards } from "../../../host/exports/testing.ts";
import {
	blackout,
	bootsOf,
	count,
	fillStore,
	isInSafeMode,
	listed,
	MINUTE,
	OTHER,
	outage,
	PUMP,
	sites,
	untilOn,
} from "./rule-site.ts";

const JOB = `const pump = cluster.lead("pump").output(${PUMP});`;
const AWAITS = `Timer.repeat(async () => { await cluster.put("seen/" + cluster.id, "1"); }, 2000);`;

describe("a program that awaits a call without catch", () => {
	const start = sites();

	/** @returns the temperatures of a boiler that is set to 60 °C, in the two minutes after an outage */
	async function heat(loop: string): Promise<number[]> {
		const seen: number[] = [];
		const model = (boards: Boards, stepMs: number) => {
			const { notes } = boards;
			notes["celsius"] = (notes["celsius"] ?? 50) + (boards.high(PUMP).length > 0 ? 0.25 : -0.05) * (stepMs / 1000);
			seen.push(notes["celsius"]);
		};
		const boards = await start(`${JOB} let isOn = false; ${loop}`, { model });
		await untilOn(boards);
		await outage(boards, 30_000);
		await boards.advance(2 * MINUTE);
		return seen;
	}

	const LOOPS = {
		"writes on each change": (level: string) => `for (;; await sleep(1000)) {
			if (isOn ? boiler() > 61 : boiler() < 59) { isOn = !isOn; pump.write(${level}); }
			await cluster.put("celsius", String(boiler())); }`,
		"awaits right after its write": (level: string) => `await sleep(3000); for (;; await sleep(1000)) {
			if (isOn ? boiler() <= 61 : boiler() >= 59) continue;
			isOn = !isOn; pump.write(${level}); await sleep(1000); await cluster.put("on", String(isOn)); }`,
	};
	for (const [name, loop] of Object.entries(LOOPS))
		it(`regulates a boiler through an outage if it ${name}, with numbers as with booleans`, async () => {
			const seen = await heat(loop("isOn ? 1 : 0"));
			assert.ok(Math.max(...seen) < 63 && (seen.at(-1) as number) > 57, `${Math.max(...seen)} ${seen.at(-1)}`);
			assert.deepEqual(await heat(loop("isOn")), seen);
		});

	it("lists only a warning after an outage, and its other timer drives the pump again", async () => {
		const changes = `let isOn = false; Timer.repeat(() => pump.write((isOn = !isOn)), 4000);`;
		const boards = await start(JOB + changes + AWAITS);
		await boards.advance(20_000);
		await outage(boards, 30_000);
		await boards.advance(30_000);
		assert.deepEqual(boards.all.map(listed), Array(3).fill(Array(3).fill("PROGRAM_CRASHED?").join()));
		await untilOn(boards, PUMP, 5000);
	});

	it("starts its job after a router that is late, although main awaits a read first", async () => {
		const boards = await start(`await cluster.read("mode"); ${JOB} pump.write(1); cluster.output(${OTHER});`);
		await untilOn(boards);
		await blackout(boards, 30_000);
		await untilOn(boards, PUMP, 15_000);
	});

	it("crashes from a driver's error that only looks like an outage's", async () => {
		const boards = await start(`Timer.set(async () => { throw new Error("device BUSY"); }, 1000);`, { boards: 1 });
		await boards.until(() => isInSafeMode(boards.all[0]));
	});

	const ON_A_HEALTHY_SITE = {
		"nine calls at once": `await Promise.all([..."123456789"].map((key) => cluster.put(key, "1")));`,
		"too short a timeout": `await sleep(3000); await cluster.read("k", { timeoutMs: 1 }).then(() => cluster.put("k", "v", { timeoutMs: 1 }));`,
	};
	for (const [name, code] of Object.entries(ON_A_HEALTHY_SITE))
		for (const options of ["", '{ radio: { address: "192.168.1.11" } }'])
			it(`gets into safe mode on a healthy site with ${name} ${options}`, async () => {
				const boards = await start(code, { boards: options ? 1 : 3 }, options);
				await boards.until(() => boards.all.every(isInSafeMode), 3 * MINUTE);
			});

	it("gets into safe mode with a full store", async () => {
		const boards = await start(`await sleep(20_000); await cluster.put("new", "1");`, { boards: 1 });
		await fillStore(boards, boards.all[0]);
		await boards.until(() => isInSafeMode(boards.all[0]), 3 * MINUTE);
	});

	it("never gets there in a long outage, whose further restarts write no setting", async () => {
		const boards = await start(`cluster.get("mode"); ${AWAITS}`);
		const [board, ...others] = boards.all;
		await boards.advance(10_000);
		for (const other of others) other.cutPower();
		await boards.until(() => board.boots === 2);
		const writes: string[] = [];
		const { nvs } = board.chip;
		nvs.set = (key, text) => {
			writes.push(key);
			return Map.prototype.set.call(nvs, key, text);
		};
		await boards.until(() => board.boots === 9, 10 * MINUTE);
		assert.deepEqual([writes, isInSafeMode(board)], [[], false]);
	});

	const OUTAGES = {
		"many short outages": (boards: Boards) => outage(boards, 12_000),
		"a link that only receives": async (boards: Boards) => {
			boards.all[0].setLink({ isMute: true });
			await boards.advance(MINUTE);
		},
	};
	for (const [name, strike] of Object.entries(OUTAGES))
		it(`never gets there through ${name}, although its calls pile up within a second`, async () => {
			const boards = await start(`Timer.repeat(async () => { await cluster.read("k"); }, 100);`);
			for (let round = 0; round < 7; round++) {
				await boards.advance(10_000);
				await strike(boards);
			}
			assert.ok(boards.all[0].boots > 6 && !boards.all.some(isInSafeMode), bootsOf(boards).join());
		});

	it("does not restart a blank board, which waits for its adoption", async () => {
		const boards = await start(`cluster.output(${OTHER}).write(1); await cluster.put("k", "v");`, { boards: 1 });
		const blank = boards.addBlank(2);
		blank.powerOn();
		await boards.until(() => blank.pin(OTHER) === 1, 1000);
		await boards.advance(MINUTE);
		assert.deepEqual([blank.boots, blank.pin(OTHER)], [1, 0]);
	});
});

describe("a call that nobody awaits", () => {
	const start = sites();
	const CALLS = `const queue = new Queue(cluster, "queue"); const counter = pulseCounter(cluster, "pulses");
		const clock = timeOfDay(cluster); const soon = { timeoutMs: 2000 };
		const calls = [
			() => cluster.put("a", "1"), () => cluster.put("b", "1", { ttlSeconds: 60 }), () => cluster.read("a"),
			() => cluster.put("c", "1", { ephemeral: true }), () => cluster.delete("d"), () => cluster.ready(soon),
			() => cluster.transaction({ put: { e: "1" } }), () => add(cluster, "f"), () => add(cluster, "f"),
			() => add(cluster, "f", 1, soon), () => update(cluster, "g", () => "1", soon), () => queue.push("1", soon),
			() => queue.take(soon), () => queue.retry(soon), () => { counter.add(); counter.flush(soon); },
			() => clock.set(1.8e12, soon), () => clock.ready(soon),
		];
		let at = 0;
		await sleep(20_000);
		Timer.repeat(() => calls[at++ % calls.length](), 700);`;

	it("is no crash in an outage", async () => {
		const boards = await start(CALLS);
		await outage(boards, 90_000);
		await boards.advance(20_000);
		await outage(boards, 40_000);
		assert.deepEqual(bootsOf(boards), [1, 1, 1]);
	});

	it("is no crash with a full store", async () => {
		const boards = await start(CALLS, { boards: 1 });
		await fillStore(boards, boards.all[0]);
		await boards.advance(MINUTE);
		assert.deepEqual(bootsOf(boards), [1]);
	});

	it("is listed if the cluster has no lease left for it", async () => {
		const puts = `for (let at = 0; at < 20; at++) { cluster.put("k" + at, "1", { ttlSeconds: 64 << at % 19 }); await sleep(500); }`;
		const boards = await start(puts, { boards: 1 });
		await boards.until(() => listed(boards.all[0]) === "WRITE_REFUSED");
		assert.deepEqual(bootsOf(boards), [1]);
	});

	it("is a crash if the call is a mistake", async () => {
		const boards = await start(`await cluster.put("n", "x"); add(cluster, "n");`, { boards: 1 });
		await boards.until(
			() => count(boards.all[0], /stopped: .*cannot be added|RangeError/) > 0 && boards.all[0].boots > 1,
		);
	});
});

describe("a board with a job that runs without a majority", () => {
	const start = sites();
	const OWN = 6;
	const SHARED = 7;
	const SUMP = `cluster.lead("sump", { allowManyHoldersAfterMs: 3000 }).output(${PUMP}).write(1);
		cluster.lead("heater").output(${OTHER}).write(1);
		cluster.output(${OWN}).follow(() => true);
		share(cluster, "fuse", { total: 9 }).output(${SHARED}).write(1);`;
	const pinsOf = (boards: Boards) => [PUMP, OTHER, OWN, SHARED].map((pin) => boards.all[0].pin(pin)).join("");

	it("keeps only that job through an outage, lists the crash, and restarts afterwards", async () => {
		const boards = await start(SUMP + AWAITS);
		const [board] = boards.all;
		await boards.until(() => board.pin(SHARED) === 1);
		boards.setWifi(false);
		await boards.advance(2 * MINUTE);
		assert.deepEqual([pinsOf(boards), board.boots], ["1000", 1]);
		assert.match(listed(board), /PROGRAM_ENDED/);
		boards.setWifi(true);
		await boards.until(() => bootsOf(boards).join() === "2,2,2" && board.pin(OWN) === 1);
		await untilOn(boards, OTHER);
	});

	it("does the same with a full store, until there is room", async () => {
		const boards = await start(`${SUMP} await sleep(20_000); await cluster.put("new", "1");`, { boards: 1 });
		const [board] = boards.all;
		await boards.until(() => pinsOf(boards) === "1111");
		await fillStore(boards, board);
		await boards.advance(2 * MINUTE);
		assert.deepEqual([pinsOf(boards), board.boots], ["1000", 1]);
		for (let at = 0; board.boots === 1; at++) {
			board.cluster.delete(`junk/${at}`);
			await boards.advance(300);
		}
		await boards.until(() => pinsOf(boards) === "1111");
	});

	it("never gets into safe mode from a full queue", async () => {
		const pushes = `const queue = new Queue(cluster, "q", { capacity: 1 }); for (;;) await queue.push("1");`;
		const boards = await start(SUMP + pushes, { boards: 1 });
		await boards.advance(6 * MINUTE);
		assert.deepEqual([bootsOf(boards), boards.all[0].pin(PUMP)], [[2], 1]);
	});

	it("waits only 15 s for the copy after such a restart", async () => {
		const boards = await start(SUMP + AWAITS);
		const [board] = boards.all;
		await outage(boards, 40_000);
		await boards.until(() => board.boots === 2);
		boards.setWifi(false);
		await boards.until(() => board.pin(PUMP) === 1, 16_000);
	});
});
