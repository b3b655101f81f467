/** Programs that fail, on simulated chips with the real firmware. */
import assert from "node:assert/strict";
import * as wire from "../../../core/wire/records.ts";
import type { Board } from "../../../host/testing/board.ts";
import { Boards } from "../../../host/testing/boards.ts";

const MINUTE = 60_000;
const TASK_WATCHDOG = 6;
const program = new URL("./failing.program.js", import.meta.url);
const expectedErrors = /bad program|wacth|KEY_TOO_LARGE|ClusterError/;

// biome-ignore lint/suspicious/noExplicitAny: these programs make mistakes that types would forbid
type Parts = Record<"Analog" | "add" | "Cluster" | "Digital" | "Queue" | "Serial" | "SNTP" | "Timer", any>;
type Main = (parts: Parts, board: Board) => unknown;

function fail(): never {
	throw new RangeError("bad program");
}

const idle: Main = ({ Cluster }) => void new Cluster();
const count = ({ lines }: Board, pattern: RegExp) => lines.filter((line) => pattern.test(line)).length;
const failureOf = (board: Board) => board.inside(({ host }) => host.node?.status.ports.program?.failure);

/** Starts one member, or one client beside an idle member. A test may replace `main`, as an update does. */
async function start(main: Main, isClient = false) {
	const state = { main, runs: 0 };
	const behaviour = (board: Board) => (parts: Parts) => {
		if (isClient && board.id === 1) return idle(parts, board);
		state.runs++;
		return state.main(parts, board);
	};
	const clients = isClient && { clients: { program, prefix: "sensors/" } };
	const boards = await Boards.start({ program, boards: 1, modules: { behaviour }, expectedErrors, ...clients });
	return { boards, board: boards.clients[0] ?? boards.all[0], state };
}

describe("a member whose program brings the network", () => {
	it("draws other random numbers in each boot, although its hardware repeats them", async () => {
		const { board, boards } = await start(({ Cluster }) => new Cluster({ radio: { address: "10.0.0.7" } }));
		Object.assign(board.chip, { random: { next: () => 7 } });
		const [ofNode, ofCalls] = [new Set(), new Set()];
		for (let boot = 0; boot < 5; boot++) {
			await boards.advance(3000);
			ofNode.add(board.inside(({ host }) => host.node?.status.ports.entropy.random32()));
			ofCalls.add(board.inside(({ host }) => host.entropy.random32()));
			board.powerOn();
		}
		assert.deepEqual([ofNode.size, ofCalls.size], [5, 5]);
	});
});

describe("a member whose program fails", () => {
	const EARLY: Record<string, Main> = {
		throws: fail,
		rejects: async () => fail(),
		"throws in a timer": ({ Timer }) => Timer.set(fail, 50),
		"throws a text": () => {
			throw "bad program";
		},
	};
	for (const [name, main] of Object.entries(EARLY))
		it(`prints the error and leaves a program out, if it ${name} before it has a Cluster`, async () => {
			const { board, boards, state } = await start(main);
			await boards.advance(20_000);
			assert.deepEqual(
				[state.runs, count(board, /stack overflow/), failureOf(board)?.kind],
				[5, 0, wire.PROGRAM_LEFT_OUT],
			);
			assert.ok(count(board, /bad program/) >= 5);
			state.main = idle;
			await boards.until(() => state.runs === 6, 5 * MINUTE);
		});

	it("says what a dead strip is, and what to do", async () => {
		const { board, boards } = await start(({ Cluster, Timer }) => [new Cluster(), Timer.set(fail, 5000)]);
		const abort = board.chip.abort.bind(board.chip);
		board.chip.abort = (globals, ...rest) => abort({ abort: () => globals.abort?.("dead strip", undefined) }, ...rest);
		await boards.advance(9000);
		const explained = /dead strip: .* no module names\. Write .*debugging\.md\)/;
		assert.match(String(failureOf(board)?.error), explained);
		assert.ok(count(board, explained) > 0);
	});

	it("never runs its node without a program that brings the radio", async () => {
		const { board, boards, state } = await start(({ Cluster }) => new Cluster({ radio: { address: "" } }));
		await boards.advance(10_000);
		state.main = fail;
		board.lines.length = 0;
		board.powerOn();
		await boards.advance(6 * MINUTE);
		assert.deepEqual([count(board, /pauses for/), count(board, /node running/)], [2, 0]);
	});

	it("names only the frames of an error that say something", async () => {
		// As XS writes the frames of code without lines.
		const stack = "Error: bad program\n at ()\n at report ()\n at (main.js:7)";
		const thrown = Object.assign(new Error("bad program"), { stack });
		const { board, boards, state } = await start(({ Cluster, Timer }) => [
			new Cluster(),
			Timer.set(() => assert.fail(thrown), 8000),
		]);
		await boards.advance(7000);
		state.main = idle;
		await boards.advance(5000);
		assert.equal(failureOf(board)?.error, "Error: bad program, at report, at (main.js:7)");
	});

	it("reports a crash with its error, a hang without that error, and nothing after a planned restart", async () => {
		const { board, boards, state } = await start(({ Cluster, Timer }) => [new Cluster(), Timer.set(fail, 8000)]);
		await boards.advance(7000);
		assert.equal(failureOf(board), undefined);
		state.main = idle;
		await boards.advance(5000);
		assert.equal(failureOf(board)?.kind, wire.PROGRAM_CRASHED);
		assert.match(failureOf(board)?.error ?? "", /^RangeError: bad program, at fail/);
		board.chip.boot(TASK_WATCHDOG);
		await boards.advance(3000);
		assert.equal(failureOf(board)?.error, "restart by task watchdog");
		board.type("restart");
		await boards.advance(3000);
		assert.equal(failureOf(board), undefined);
	});

	it("reports the error of a program that is left out, also after the next try", async () => {
		const { board, boards } = await start(({ Cluster, Timer }) => [new Cluster(), Timer.set(fail, 6000)]);
		for (const waitMs of [MINUTE, 5 * MINUTE]) {
			await boards.advance(waitMs);
			assert.equal(failureOf(board)?.kind, wire.PROGRAM_LEFT_OUT);
			assert.match(failureOf(board)?.error ?? "", /bad program/);
		}
	});

	const misspelt: Main = async ({ Cluster }) => new Cluster().wacth("pump/");

	it("reports a program that has not made its Cluster after a minute, until it does", async () => {
		const { board, boards } = await start(({ Cluster, Timer }) => Timer.set(() => new Cluster(), 90_000));
		await boards.advance(MINUTE);
		assert.equal(failureOf(board), undefined);
		await boards.advance(10_000);
		assert.deepEqual(
			[failureOf(board)?.kind, failureOf(board)?.error],
			[wire.PROGRAM_ENDED, "it has not called new Cluster()"],
		);
		await boards.advance(30_000);
		assert.equal(failureOf(board), undefined);
	});

	it("restarts without a crash if its program brings the radio, although the build has not said so", async () => {
		const { board, boards } = await start(({ Cluster }) => new Cluster({ radio: { address: "" } }));
		await boards.advance(MINUTE);
		assert.deepEqual([board.boots, failureOf(board)], [2, undefined]);
	});

	it("prints where its main has rejected", async () => {
		const { board, boards } = await start(misspelt);
		await boards.advance(3000);
		assert.match(board.lines.join("\n"), /TypeError: .*wacth.*\n +at .*misspelt/);
	});

	it("reports another uncaught rejection, with at most 200 characters", async () => {
		const { board, boards } = await start(
			({ Cluster }) => void [new Cluster(), Promise.reject("bad program".repeat(50))],
		);
		await boards.advance(20_000);
		assert.deepEqual([failureOf(board)?.kind, failureOf(board)?.error.length], [wire.PROGRAM_LEFT_OUT, 200]);
	});

	it("reports nothing if a waiting call ends because the Cluster is closed", async () => {
		const { board, boards } = await start(({ Cluster, Queue }) => new Queue(new Cluster(), "jobs").take());
		await boards.advance(10_000);
		board.inside((runtime) => runtime.closeAll());
		await boards.until(() => count(board, /nobody has caught CLOSED/) > 0);
		assert.equal(failureOf(board), undefined);
	});

	const TRIALS: [name: string, main: Main, isKept: boolean][] = [
		["has a typing mistake in its async main", misspelt, false],
		["waits for a sensor before it has a Cluster", () => new Promise(() => {}), false],
		["leaves a rejection uncaught", ({ Cluster }) => void [new Cluster(), Promise.reject("bad program")], false],
		["makes a call that can never succeed", ({ Cluster }) => new Cluster().put("k".repeat(500), ""), false],
		["awaits a call that times out", ({ Cluster }) => new Cluster().put("k", "v", { timeoutMs: 1 }), false],
		["works", idle, true],
	];
	for (const [name, main, isKept] of TRIALS)
		it(`${isKept ? "keeps" : "gives up"} an image on trial that ${name}`, async () => {
			const { board, boards, state } = await start(idle);
			await boards.advance(10_000);
			// Any restart brings the old image back.
			state.main = (parts, own) => (state.runs === 2 ? main : idle)(parts, own);
			board.powerOn({ isOnTrial: true });
			await boards.advance(65_000);
			assert.equal(state.runs, isKept ? 2 : 3);
		});
});

describe("the network of a program", () => {
	it("has its IP stack before the program can open a socket", async () => {
		const stacks: boolean[] = [];
		const { boards } = await start((_, { chip }) => stacks.push(chip.radio.hasIpStack));
		await boards.until(() => stacks.length > 0);
		assert.deepEqual(stacks, [true]);
	});

	for (const given of ["", "10.9.9.9"])
		it(`resolves names with a fixed address, through ${given || "the gateway"}`, async () => {
			const { board, boards, state } = await start(idle);
			const { subnet } = boards.network;
			board.type(`ip ${subnet}.77 255.255.255.0 ${subnet}.254 ${given}`);
			await boards.advance(10_000);
			const answers: number[] = [];
			state.main = ({ Cluster, SNTP }) => [
				new Cluster(),
				new SNTP({ host: "time.test" }, (answer: number) => answers.push(answer) && "time.test"),
			];
			board.powerOn();
			await boards.until(() => answers.includes(1), 5000);
			assert.deepEqual([board.chip.address, board.chip.radio.nameServer], [`${subnet}.77`, given || `${subnet}.254`]);
		});
});

describe("a client board whose program fails", () => {
	const sensor: Main = async ({ Analog, Cluster, Serial }) => {
		const cluster = new Cluster();
		new Serial({ port: 1, baud: 9600, receive: 5 });
		await cluster.put("sensors/soil", String(new Analog({ pin: 0 }).read()));
		cluster.sleep(MINUTE);
	};

	async function asleep(main: Main) {
		const started = await start(main, true);
		await started.boards.until(() => started.board.isAsleep);
		return started;
	}

	/** Wakes the board at once. @returns the whole seconds of this waking, and the minutes of the sleep after it */
	async function waking(boards: Boards, board: Board): Promise<[number, number]> {
		const startMs = boards.nowMs;
		board.chip.wakeMs = startMs;
		await boards.advance(10);
		await boards.until(() => board.isAsleep);
		return [Math.round((boards.nowMs - startMs) / 1000), Math.round((board.chip.wakeMs - boards.nowMs) / MINUTE)];
	}

	it("sleeps ever longer while the access point is off, and then writes again", async () => {
		const { board, boards } = await asleep(sensor);
		for (const sleeps of [[1, 2, 4, 8, 16, 16], [1]]) {
			boards.setWifi(false);
			for (const minutes of sleeps) assert.deepEqual(await waking(boards, board), [10, minutes]);
			boards.setWifi(true);
			await boards.wait(boards.all[0].cluster.delete("sensors/soil"));
			await boards.until(({ all }) => all[0].chip.address !== "");
			await waking(boards, board);
			assert.equal(boards.all[0].cluster.get("sensors/soil"), "0");
		}
	});

	it("also sleeps if main has not returned the promise that rejects", async () => {
		const { board, boards } = await asleep((parts, own) => void sensor(parts, own));
		boards.setWifi(false);
		const [seconds, minutes] = await waking(boards, board);
		assert.deepEqual([seconds <= 12, minutes], [true, 1]);
	});

	it("restarts every 15 s in an outage with its outputs off in between, if it never sleeps", async () => {
		const { board, boards, state } = await start(async ({ Cluster }) => {
			const cluster = new Cluster();
			cluster.output(4).write(1);
			await cluster.put("sensors/soil", "0", { timeoutMs: 5000 });
		}, true);
		boards.setWifi(false);
		await boards.advance(8000);
		assert.deepEqual([board.pin(4), state.runs], [0, 1]);
		await boards.until(() => state.runs === 10 || board.isAsleep, 3 * MINUTE);
		assert.equal(state.runs, 10);
		boards.setWifi(true);
		await boards.until(({ all }) => all[0].cluster.get("sensors/soil") === "0" && board.pin(4) === 1, 25_000);
	});

	it("sleeps as long as it has asked in a finally, although the error is uncaught", async () => {
		const { board, boards } = await asleep(({ Cluster }) => {
			const cluster = new Cluster();
			return cluster.put("sensors/soil", "0").finally(() => cluster.sleep(7 * MINUTE));
		});
		boards.setWifi(false);
		assert.equal((await waking(boards, board))[1], 7);
	});

	it("ends a waking at awakeMs, although add would wait for the router", async () => {
		const { board, boards } = await asleep(async ({ add, Cluster }) => {
			const cluster = new Cluster({ awakeMs: 5000, retryMs: 3 * MINUTE });
			await add(cluster, "sensors/count", 1);
			cluster.sleep(MINUTE);
		});
		boards.setWifi(false);
		for (let tries = 0; tries < 2; tries++) assert.deepEqual(await waking(boards, board), [5, 3]);
		boards.setWifi(true);
		await boards.until(({ all }) => all[0].cluster.get("sensors/count") === "2", 4 * MINUTE);
	});

	for (const [name, main] of Object.entries({ throws: fail, rejects: async () => fail() }))
		it(`sleeps between tries, and stops writing its settings, if it ${name} before it has a Cluster`, async () => {
			const { board, boards, state } = await asleep(main);
			assert.equal(state.runs, 5);
			for (const minutes of [2, 4, 8]) assert.deepEqual(await waking(boards, board), [0, minutes]);
			board.chip.writesLeft = 1000;
			for (let tries = 0; tries < 100; tries++) assert.deepEqual(await waking(boards, board), [0, 16]);
			assert.deepEqual([state.runs, board.chip.writesLeft], [108, 1000]);
			state.main = sensor;
			assert.deepEqual(await waking(boards, board), [1, 1]);
		});

	it("sleeps if the watchdog keeps restarting it", async () => {
		const { board, boards } = await start(idle, true);
		for (let hangs = 0; hangs < 5; hangs++) board.chip.boot(TASK_WATCHDOG);
		await boards.until(() => board.isAsleep, 1000);
	});

	it("restarts at once after each rare crash, if it never sleeps", async () => {
		const { board, boards, state } = await start(
			({ Cluster, Timer }) => [new Cluster(), Timer.set(fail, 310_000)],
			true,
		);
		boards.all[0].cutPower();
		await boards.until(() => state.runs === 7 || board.isAsleep, 35 * MINUTE);
		assert.equal(state.runs, 7);
	});

	it("refuses wrong options, as a member refuses those of a client", async () => {
		for (const [options, isClient, message] of [
			[{ awakeMs: "5000" }, true, /awakeMs must be a whole number/],
			[{ retryMs: 0 }, true, /retryMs must be a whole number/],
			[{ commands: {} }, true, /takes no options but/],
			[{ awakeMs: 5000 }, false, /a member must stay awake/],
		] as const) {
			const { boards } = await start(({ Cluster }) => new Cluster(options), isClient);
			await assert.rejects(boards.advance(3000), message);
		}
	});
});
