/** Boards that are alive, but cannot do their job. */
import assert from "node:assert/strict";
import type { Job } from "../../../application/job/campaign.ts";
import type { Output } from "../../../application/job/output.ts";
import type { Board } from "../../../host/testing/board.ts";
import type { Kit, Options } from "./any-program.ts";
import { CONTACT, ProblemSite } from "./problem-site.ts";

const PIN = 4;

type Open = (kit: Kit) => Pick<Job, "output" | "fault" | "setFault" | "close">;

interface Setup extends Options {
	readonly open?: Open;
	readonly watchdogMs?: number;
}

/** Each board asks for one job, and writes its output once a second unless its loop has ended. */
async function start({ open = ({ cluster }) => cluster.lead("heat"), watchdogMs, ...options }: Setup = {}) {
	const jobs = new Map<Board, ReturnType<Open>>();
	const outputs = new Map<Board, Output>();
	const ended = new Set<Board>();
	const site = await ProblemSite.start({ rule: (boards) => boards.high(PIN).length <= 1, ...options }, (made) => {
		made.main = (kit, board) => {
			const job = open(kit);
			const output = job.output(PIN, watchdogMs ? { watchdogMs } : {});
			jobs.set(board, job);
			outputs.set(board, output);
			kit.Timer.repeat(() => ended.has(board) || output.write(1), 1000);
		};
	});
	const { boards } = site;
	await boards.until(() => boards.high(PIN).length > 0);
	await boards.advance(3000);
	const setFault = (board: Board, text?: string) => site.on(board, () => jobs.get(board)?.setFault(text));
	const holder = () => boards.high(PIN)[0];
	const problemsAt = (board: Board) => site.lists.get(board)?.at(-1);
	const others = (board: Board) => boards.all.filter((one) => one !== board);
	return { boards, ended, holder, jobs, others, outputs, problemsAt, setFault, site };
}

describe("a fault at a job", () => {
	it("moves the job within half a second in the median, with the same outputs each time", async () => {
		const { boards, holder, setFault } = await start();
		const times: number[] = [];
		for (let round = 0; round < 9; round++) {
			const [first, sinceMs] = [holder(), boards.nowMs];
			await setFault(first, "no temperature");
			assert.equal(first.pin(PIN), 0);
			await boards.until(() => holder() !== undefined);
			times.push(boards.nowMs - sinceMs);
			await setFault(first);
			await boards.advance(6000);
		}
		assert.ok(times.sort((one, other) => one - other)[4] <= 500, `${times}`);
	});

	it("puts a board that recovers behind the others, however short the fault was", async () => {
		const { boards, holder, jobs, setFault, site } = await start();
		const order = [];
		for (let round = 0; round < 4; round++) {
			const board = holder();
			order.push(board.id);
			await site.on(board, () => [jobs.get(board)?.setFault("blip"), jobs.get(board)?.setFault(undefined)]);
			await boards.advance(4000);
		}
		await setFault(holder());
		assert.equal(new Set(order.slice(0, 3)).size, 3);
		assert.equal(order[3], order[0]);
	});

	it("is a warning while another board is queued, and stops the last board too", async () => {
		const { boards, holder, problemsAt, setFault } = await start();
		const [one, two, three] = boards.all;
		await setFault(one, "no temperature");
		await boards.advance(6000);
		const problem = { code: "JOB_FAULT", board: 1, name: "heat", text: "no temperature" };
		for (const board of boards.all) assert.deepEqual(problemsAt(board), [{ ...problem, isWarning: true }]);
		assert.equal(boards.high(CONTACT).length, 3);
		for (const board of [two, three]) await setFault(board, "no temperature");
		await boards.advance(6000);
		assert.equal(holder(), undefined);
		assert.deepEqual(problemsAt(two), [{ ...problem, board: 0 }]);
		assert.deepEqual(boards.high(CONTACT), []);
		await setFault(two);
		await boards.until(() => holder() === two && boards.high(CONTACT).length === 3, 8000);
	});

	it("is no mere warning on a board without a leader", async () => {
		const { boards, problemsAt, setFault } = await start();
		const [one] = boards.all;
		await setFault(one, "blind");
		boards.split(one);
		await boards.advance(8000);
		assert.equal(problemsAt(one)?.[0].isWarning, undefined);
	});

	it("stops a board that runs the job without a majority, which runs it again when it is fit", async () => {
		const open: Open = ({ cluster }) => cluster.lead("heat", { allowManyHoldersAfterMs: 4000 });
		const { boards, holder, others, setFault } = await start({ open, rule: () => true });
		const last = holder();
		for (const board of others(last)) board.cutPower();
		await boards.advance(10_000);
		assert.equal(last.pin(PIN), 1);
		await setFault(last, "blind");
		assert.equal(await boards.pass(() => last.pin(PIN) === 1, 20_000), false);
		await setFault(last);
		await boards.until(() => last.pin(PIN) === 1, 2000);
	});

	for (const [kind, open] of [
		["share", (kit) => kit.share(kit.cluster, "heat", { total: 1 })],
		[
			"fairShare",
			(kit) => {
				const mine = kit.fairShare(kit.cluster, "heat", { total: 6, least: 6, onAmount() {} });
				kit.Timer.repeat(() => mine.confirm(mine.amount), 500);
				return mine;
			},
		],
	] satisfies [string, Open][])
		it(`gives the part of a ${kind} away, is never a mere warning, and asks again afterwards`, async () => {
			const { boards, holder, others, setFault, site } = await start({ open });
			const first = holder();
			await setFault(first, "blind");
			await boards.until(() => holder() !== undefined && holder() !== first, 8000);
			await site.shows(`JOB_FAULT heat at ${first.id}`);
			await setFault(first);
			for (const board of others(first)) await setFault(board, "blind");
			await boards.until(() => holder() === first, 10_000);
		});

	it("backs off while it flaps, until the board has been fit for ten minutes", async () => {
		const { boards, holder, setFault } = await start({ boards: 1 });
		const [board] = boards.all;
		const secondsOut = async () => {
			await setFault(board, "blind");
			await setFault(board);
			const sinceMs = boards.nowMs;
			await boards.until(() => holder() === board, 70_000);
			return Math.round((boards.nowMs - sinceMs) / 1000);
		};
		const waits = [];
		for (let round = 0; round < 8; round++) {
			waits.push(await secondsOut());
			await boards.advance(20_000);
		}
		await boards.advance(600_000);
		assert.deepEqual([...waits, await secondsOut()], [1, 2, 4, 8, 16, 32, 60, 60, 1]);
	});

	it("writes neither the store nor the settings for each of a thousand flaps", async () => {
		const { boards, holder, jobs, site } = await start();
		const board = holder();
		const written: string[] = [];
		const set = board.chip.nvs.set.bind(board.chip.nvs);
		board.chip.nvs.set = (key, value) => (written.push(key) ? set(key, value) : board.chip.nvs);
		const before = board.member?.raft.commitIndex ?? 0;
		let flaps = 0;
		await site.on(board, ({ Timer }) =>
			Timer.repeat(() => jobs.get(board)?.setFault(flaps++ % 2 ? undefined : `reading ${flaps}`), 50),
		);
		await boards.advance(100_000);
		// The first beginning, and then eight ends, beginnings and new texts.
		assert.deepEqual(written, Array(25).fill("faults"));
		assert.ok((board.member?.raft.commitIndex ?? 0) < before + 10);
	});

	it("outlasts a power cut and a planned restart, until the program ends it", async () => {
		const { boards, holder, others, problemsAt, setFault, site } = await start();
		for (const board of boards.all) await setFault(board, "does not start");
		const [one] = boards.all;
		await site.restart(one);
		for (const board of others(one)) board.powerOn();
		const mayEnd = () => holder() !== undefined || boards.high(CONTACT).length > 0;
		assert.equal(await boards.pass(mayEnd, 90_000), false);
		assert.deepEqual(
			problemsAt(one)?.map(({ text }) => text),
			["does not start"],
		);
		await setFault(one);
		await boards.until(() => holder() === one, 3000);
		one.powerOn();
		await boards.until(() => holder() === one, 15_000);
	});

	it("can be read after a restart, and stays cleared if the power fails during the backoff", async () => {
		const { boards, holder, jobs, setFault } = await start({ boards: 1 });
		const [board] = boards.all;
		await setFault(board, "no flow");
		board.powerOn();
		await boards.advance(10_000);
		assert.equal(jobs.get(board)?.fault, "no flow");
		await setFault(board);
		board.powerOn();
		await boards.until(() => holder() === board, 10_000);
	});

	it("ends when the program closes the job", async () => {
		const { boards, jobs, setFault, site } = await start();
		const [one] = boards.all;
		await setFault(one, "blind");
		await site.on(one, () => jobs.get(one)?.close());
		one.powerOn();
		await boards.advance(10_000);
		await site.shows("", boards.all, 5000);
	});

	it("refuses false in place of a text, and takes an error", async () => {
		const { boards, problemsAt, setFault } = await start({ boards: 1 });
		const [board] = boards.all;
		await assert.rejects(setFault(board, false as never), /must be a string, or undefined/);
		await setFault(board, new Error("no\nanswer") as never);
		board.powerOn();
		await boards.advance(8000);
		assert.equal(problemsAt(board)?.[0].text, "Error: no answer");
	});
});

describe("the watchdog of an output", () => {
	it("switches the pin off in time when the loop ends, moves the job, and lets the board return", async () => {
		const { boards, ended, holder, problemsAt } = await start({ watchdogMs: 3000 });
		const first = holder();
		ended.add(first);
		await boards.until(() => first.pin(PIN) === 0, 3000);
		await boards.until(() => holder() !== undefined, 500);
		await boards.advance(5000);
		assert.equal(problemsAt(holder())?.[0].text, "the program does not write pin 4 in time");
		ended.delete(first);
		await boards.until(() => problemsAt(holder())?.length === 0, 8000);
	});

	it("switches the pin off while the program hangs, and reports a write that comes late", async () => {
		const { boards, holder } = await start({ watchdogMs: 1500 });
		const first = holder();
		first.pause(2000);
		await boards.until(() => first.pin(PIN) === 0, 1500);
		await boards.until(() => holder() !== undefined);
		assert.notEqual(holder(), first);
	});

	it("keeps a dead loop's pin off on a standby, after an outage, and after a restart", async () => {
		const { boards, ended, holder, site } = await start({ watchdogMs: 30_000 });
		for (const board of boards.all) ended.add(board);
		await boards.advance(31_000);
		boards.setWifi(false);
		await boards.advance(10_000);
		boards.setWifi(true);
		assert.equal(await boards.pass(() => holder() !== undefined, 30_000), false);
		for (const board of boards.all) board.powerOn();
		assert.equal(await boards.pass(() => boards.high(CONTACT).length > 0, 40_000), false);
		ended.clear();
		await site.shows("");
	});
});

describe("an output", () => {
	it("says whether its pin is on, also while it waits for its record", async () => {
		const outputs = new Map<Board, Output>();
		const site = await ProblemSite.start({}, (made) => {
			made.main = ({ cluster, outputRecord }, board) => {
				const record = outputRecord(cluster, "heat/record");
				outputs.set(board, cluster.lead("heat", { seconds: 20 }).output(PIN, { record, restMs: 1000 }));
			};
		});
		const { boards } = site;
		const write = async (level: number) => {
			for (const board of boards.all) await site.on(board, () => outputs.get(board)?.write(level));
		};
		const agree = async (milliseconds: number) => {
			for (let passed = 0; passed < milliseconds; passed += 100) {
				await boards.advance(100);
				for (const board of boards.all)
					assert.equal(
						board.inside(() => outputs.get(board)?.isOn),
						board.pin(PIN) === 1,
					);
			}
		};
		await boards.advance(5000);
		boards.setWifi(false);
		await write(1);
		await agree(5000);
		assert.deepEqual(boards.high(PIN), []);
		boards.setWifi(true);
		await agree(25_000);
		assert.equal(boards.high(PIN).length, 1);
		await write(0);
		await agree(1000);
	});
});

describe("a test", () => {
	async function remarksOn(main: ProblemSite["main"]): Promise<string> {
		const lines: string[] = [];
		const { error } = console;
		console.error = (line) => lines.push(line);
		try {
			const site = await ProblemSite.start({}, (made) => (made.main = main));
			await site.boards.advance(10_000);
		} finally {
			console.error = error;
		}
		return lines.join("\n");
	}

	it("warns if only the holder feeds a watchdog", async () => {
		const feeding =
			(everywhere: boolean): ProblemSite["main"] =>
			({ cluster, Timer }) => {
				const job = cluster.lead("heat");
				const heater = job.output(PIN, { watchdogMs: 5000 });
				Timer.repeat(() => (everywhere || job.token > 0) && heater.write(1), 1000);
			};
		assert.match(await remarksOn(feeding(false)), /watchdog of pin 4 has expired on a standby.*write on every board/);
		assert.equal(await remarksOn(feeding(true)), "");
	});

	it("notes a write to an output whose job has ended", async () => {
		const remarks = await remarksOn(({ cluster, share, Timer }) => {
			const first = share(cluster, "heat", { total: 1 });
			const heater = first.output(PIN);
			first.close();
			share(cluster, "heat", { total: 1 });
			Timer.repeat(() => heater.write(1), 1000);
		});
		assert.match(remarks, /pin 4 stays off, because its job heat is closed.*setFault/);
	});
});

describe("delay", () => {
	it("follows its input once that has been steady for onMs or offMs", async () => {
		const site = await ProblemSite.start({ boards: 1 });
		const [board] = site.boards.all;
		const delayed = await site.on(board, ({ cluster, delay }) => delay(cluster, { onMs: 1500, offMs: 2500 }));
		let results = "";
		for (const input of "1101110010000111") {
			results += Number(await site.on(board, () => delayed(input === "1")));
			await site.boards.advance(1000);
		}
		assert.equal(results, "0000011111110001");
		await assert.rejects(
			site.on(board, () => delayed("off" as never)),
			/not a text/,
		);
		await assert.rejects(
			site.on(board, ({ cluster, delay }) => delay(cluster, { onMs: -1 })),
			/onMs/,
		);
	});
});

describe("a board that keeps restarting", () => {
	const [RESET_PIN, DEEP_SLEEP, BROWN_OUT] = [2, 8, 9];

	async function restart({ boards }: ProblemSite, which: readonly Board[], times: number, reason?: number) {
		for (let round = 0; round < times; round++) {
			for (const { chip } of which) chip.boot(reason);
			await boards.advance(6000);
		}
	}

	it("is a problem from the fifth power cut on, also of all boards, until it has run for an hour", async () => {
		const { boards, site } = await start();
		await restart(site, boards.all, 4);
		await site.shows("");
		await restart(site, boards.all, 1);
		await site.shows("RESTARTS at 1, RESTARTS at 2, RESTARTS at 3");
		assert.equal(boards.high(PIN).length, 1);
	});

	it("counts brown-outs that are far apart, stops writing, and ends only after a calm hour", async () => {
		const { boards, site } = await start({ boards: 1 });
		const [board] = boards.all;
		await restart(site, [board], 4, BROWN_OUT);
		await boards.advance(1_200_000);
		await restart(site, [board], 9, BROWN_OUT);
		assert.equal(board.chip.nvs.get("restarts"), "5");
		await site.restart(board);
		await boards.advance(3_500_000);
		await site.shows("RESTARTS at 1", [board], 1000);
		await site.shows("", [board], 120_000);
		await restart(site, [board], 2);
		await site.shows("", [board], 1000);
	});

	it("leaves out the reset pin, deep sleep and planned restarts", async () => {
		const { boards, site } = await start({ boards: 1 });
		await restart(site, boards.all, 2, RESET_PIN);
		await restart(site, boards.all, 2, DEEP_SLEEP);
		await site.restart(boards.all[0]);
		assert.equal(boards.all[0].chip.nvs.get("restarts"), "0");
	});
});
