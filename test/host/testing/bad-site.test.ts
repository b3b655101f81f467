/** The job keeps running, and the healthy boards keep writing, while other boards are sick but not dead. */
import assert from "node:assert/strict";
import type { Board } from "../../../host/testing/board.ts";
import type { Boards } from "../../../host/testing/boards.ts";
import { type Imports, leaderOf, type Options, startBare } from "./any-program.ts";

const PIN = 4;
const MINUTE = 60_000;

type Behaviour = (parts: Imports & { pump: { write(level: number): void } }, board: Board) => unknown;

function start(behave: Behaviour, options: Options = {}): Promise<Boards> {
	const main = (imports: Imports, board: Board) =>
		void behave({ ...imports, pump: { write: (level) => imports.Digital.write(PIN, level) } }, board);
	return startBare(main, { rule: (boards) => boards.high(PIN).length <= 1, ...options });
}

function pumping(options: object = {}): Behaviour {
	return ({ Cluster, pump }) =>
		new Cluster().lead("pump", { onStart: () => pump.write(1), onStop: () => pump.write(0), ...options });
}

const hasPump = (boards: Boards) => boards.high(PIN).length === 1;
const idle: Behaviour = ({ Cluster }) => new Cluster();

async function settled(behave: Behaviour, options: Options = {}): Promise<Boards> {
	const boards = await start(behave, options);
	await boards.advance(5000);
	return boards;
}

/** @returns for how many of so many seconds no pump runs */
async function dryIn(boards: Boards, seconds: number): Promise<number> {
	let dry = 0;
	await boards.pass(() => {
		if (boards.nowMs % 100 === 0 && !hasPump(boards)) dry++;
		return false;
	}, 1000 * seconds);
	return dry / 10;
}

/** Lets boards write in a loop. No write may fail. @returns how many writes they commit, and the time of the slowest */
async function writeFor(boards: Boards, writers: readonly Board[], ms: number, value = "1") {
	const endMs = boards.nowMs + ms;
	const result = { count: 0, slowestMs: 0 };
	const failures: string[] = [];
	const write = async (board: Board) => {
		while (boards.nowMs < endMs) {
			const startMs = boards.nowMs;
			await board.cluster.put(`sensor/${board.id}`, value);
			result.count++;
			result.slowestMs = Math.max(result.slowestMs, boards.nowMs - startMs);
		}
	};
	for (const board of writers) write(board).catch((error) => failures.push(String(error)));
	await boards.advance(ms);
	assert.deepEqual(failures, []);
	return { ...result };
}

describe("a job on a bad site", () => {
	for (const delayMs of [400, 800, 1200, 3000, 5000])
		it(`stops for a lease and an election at most if its board gets ${delayMs} ms of delay each way`, async () => {
			const boards = await settled(pumping());
			boards.high(PIN)[0].setLink({ delayMs });
			const dry = await dryIn(boards, 60);
			assert.ok(dry <= 5 + 2.4, `${dry} s`);
		});

	it("runs with 400 ms of delay between any two boards", async () => {
		for (const seconds of [5, 60]) {
			const boards = await start(pumping({ seconds }), { boards: 5 });
			for (const board of boards.all) board.setLink({ delayMs: 200 });
			await boards.advance(30_000);
			assert.equal(await dryIn(boards, 120), 0, `seconds: ${seconds}`);
		}
	});

	it("is not delayed by a standby that browns out, and finds a lease", async () => {
		const boards = await settled(pumping({ seconds: 120 }));
		const [standby, other] = boards.all.filter((board) => board.pin(PIN) === 0);
		for (let boot = 0; boot < 25; boot++) {
			standby.powerOn();
			await boards.advance(4000);
		}
		other.cluster.lead("fan", { onStart() {}, onStop() {} });
		await boards.until(() => other.jobs.has("fan"), 1000);
	});

	it("moves as soon as its board has booted again, however long its lease is", async () => {
		const boards = await settled(pumping({ seconds: 120 }));
		boards.high(PIN)[0].powerOn();
		await boards.until(hasPump, 6000);
		for (const board of boards.all) board.powerOn();
		await boards.until(hasPump, 6000);
	});
});

describe("a crash in the turn in which a loop wakes up", () => {
	it("keeps that loop away from the outputs of the next boot", async () => {
		const loop: Behaviour = async ({ Cluster, Timer }, { boots }) => {
			const output = new Cluster().lead("pump").output(PIN + 1);
			if (boots > 1) return;
			await new Promise<void>((resolve) =>
				Timer.set(() => {
					resolve();
					throw new Error("on purpose");
				}, 8000),
			);
			output.write(1);
		};
		const boards = await start(loop, { boards: 1, expectedErrors: /on purpose/ });
		await boards.advance(15_000);
		assert.deepEqual([boards.all[0].boots, boards.high(PIN + 1)], [2, []]);
	});
});

describe("a restart from the console", () => {
	it("keeps the promises of the old boot away from the new one", async () => {
		const boards = await settled(({ Cluster, Queue }) => {
			const queue = new Queue(new Cluster(), "doses");
			queue.work(() => {});
		});
		const [board] = boards.all;
		board.cutPower();
		board.chip.flash.bytes.fill(0xff);
		board.chip.nvs.clear();
		board.chip.config = {};
		board.powerOn();
		await boards.advance(2000);
		board.type("restart");
		await boards.advance(5000);
		assert.equal(board.boots, 3);
	});
});

describe("a planned handover", () => {
	const rampingDown: Behaviour = (parts, board) => {
		const onStop = () =>
			new Promise<void>((resolve) => parts.Timer.set(() => resolve(), 400)).then(() => parts.pump.write(0));
		pumping({ onStop })(parts, board);
	};

	for (const [name, stop] of [
		["close", (board: Board) => board.cluster.close()],
		["a restart from the console", (board: Board) => board.type("restart")],
	] as const)
		it(`awaits an asynchronous onStop: ${name}`, async () => {
			const boards = await settled(rampingDown);
			const [first] = boards.high(PIN);
			stop(first);
			await boards.advance(350);
			assert.deepEqual(boards.high(PIN), [first]);
			await boards.until(() => hasPump(boards) && first.pin(PIN) === 0, 6000);
		});

	it("awaits it before an image on trial gives up", async () => {
		const boards = await start(rampingDown, { boards: 1 });
		const [board] = boards.all;
		await boards.until(hasPump);
		board.powerOn({ isOnTrial: true });
		await boards.until(hasPump);
		const restarts = () => board.lines.filter((line) => line.includes("started by software")).length;
		assert.deepEqual([board.cluster.declareUnhealthy("test"), board.cluster.declareUnhealthy("again")], [true, false]);
		await boards.advance(350);
		assert.deepEqual([board.pin(PIN), restarts()], [1, 0]);
		await boards.until(() => restarts() > 0, 500);
	});
});

describe("a board that is out of reach", () => {
	const crashing =
		(afterMs: number, isBad: () => boolean, options?: object): Behaviour =>
		({ Cluster, pump, Timer }) => {
			const crash = () => assert.ok(!isBad(), "bad program");
			if (afterMs === 0) crash();
			new Cluster(options).lead("pump", { onStart: () => pump.write(1), onStop: () => pump.write(0) });
			Timer.repeat(crash, afterMs || MINUTE);
		};
	const areReady = ({ all }: Boards) => all.every(({ chip, cluster }) => chip.address !== "" && cluster.isReady);
	const said = ({ all }: Boards, pattern: RegExp) => all.every(({ lines }) => lines.some((line) => pattern.test(line)));

	for (const afterMs of [70_000, 0])
		it(`runs its member without a program that crashes after ${afterMs} ms, and then tries it again`, async () => {
			let isBad = false;
			const boards = await settled(
				crashing(afterMs, () => isBad),
				{ expectedErrors: /bad program/ },
			);
			isBad = true;
			for (const board of boards.all) board.powerOn();
			await boards.until(() => said(boards, /left out for 300 s/), 7 * MINUTE);
			await boards.advance(10_000);
			for (let minute = 0; minute < 4; minute++, await boards.advance(MINUTE)) assert.ok(areReady(boards));
			for (const { lines } of boards.all) lines.length = 0;
			await boards.until(() => said(boards, /left out for 300 s/), 3 * MINUTE);
			isBad = false;
			await boards.until(hasPump, 6 * MINUTE);
		});

	it("starts a new image at once", async () => {
		let isBad = true;
		const boards = await start(
			crashing(2000, () => isBad),
			{ boards: 1, expectedErrors: /bad program/ },
		);
		await boards.until(() => said(boards, /left out/));
		isBad = false;
		boards.all[0].powerOn({ isOnTrial: true });
		await boards.until(hasPump, 10_000);
	});

	it("outlives the exceptions of a program that brings its own radio, and ends its jobs", async () => {
		const boards = await start(
			crashing(8000, () => true, { radio: { address: "" } }),
			{ boards: 1, expectedErrors: /bad program/ },
		);
		const [board] = boards.all;
		await boards.until(() => said(boards, /its jobs end and the board stays on/));
		board.lines.length = 0;
		await boards.advance(4 * MINUTE);
		assert.deepEqual([board.lines.filter((line) => /started by/.test(line)), board.pin(PIN)], [[], 0]);
		await boards.until(hasPump, 2 * MINUTE);
	});

	it("joins again if the access point has forgotten it", async () => {
		const boards = await settled(pumping());
		for (const { chip } of boards.all) chip.forget();
		await boards.advance(10_000);
		assert.ok(!hasPump(boards));
		await boards.until(hasPump, 4 * MINUTE);
	});

	it("stays in the network while it hears another member, even without a majority", async () => {
		const boards = await settled(idle, { boards: 5 });
		for (const board of boards.all.slice(2)) board.cutPower();
		await boards.advance(5 * MINUTE);
		assert.ok(boards.all.every(({ lines }) => !lines.includes("left the network")));
	});
});

describe("the writes of healthy boards", () => {
	it("may be eight at once while the board leads", async () => {
		const boards = await settled(pumping());
		const [board] = boards.high(PIN);
		assert.ok((await writeFor(boards, Array(8).fill(board), 5000)).count > 50);
	});

	it("do not wait for a follower whose slow link cannot carry their long values", async () => {
		const boards = await settled(idle, { boards: 5 });
		const weak = boards.all.find((board) => board !== leaderOf(boards)) as Board;
		const others = boards.all.filter((board) => board !== weak);
		weak.setLink({ delayMs: 100 });
		const { count, slowestMs } = await writeFor(boards, others, MINUTE, "x".repeat(128));
		assert.ok(count > 4000 && slowestMs < 500, `${count} writes, the slowest in ${slowestMs} ms`);
	});

	const ILLS: Record<string, (board: Board) => void> = {
		dead: (board) => board.cutPower(),
		"100 ms of delay": (board) => board.setLink({ delayMs: 100 }),
		"30 % of loss": (board) => board.setLink({ loss: 0.3 }),
	};

	for (const role of ["follower", "leader"])
		it(`are nearly as many with a weak ${role} as with a dead one, and the weak one catches up`, async () => {
			const counts: Record<string, number> = {};
			for (const [name, befall] of Object.entries(ILLS)) {
				const boards = await settled(idle, { boards: 5 });
				const leader = leaderOf(boards);
				const weak = role === "leader" ? leader : (boards.all.find((board) => board !== leader) as Board);
				const others = boards.all.filter((board) => board !== weak);
				befall(weak);
				counts[name] = (await writeFor(boards, others, MINUTE)).count;
				assert.ok(counts[name] >= 0.8 * counts["dead"], JSON.stringify(counts));
				await boards.wait(others[0].cluster.put("last", "1"));
				if (weak.isOn) await boards.until(() => weak.cluster.get("last") === "1");
			}
		});
});
