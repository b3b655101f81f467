/** `timeOfDay` on simulated boards. Their clocks are up to 1 % off. */
import assert from "node:assert/strict";
import type { promise } from "../../../application/calls/promised.ts";
import type { TimeOfDay } from "../../../application/recipes/all.ts";
import { writeIntegers } from "../../../core/bytes.ts";
import { OPERATION_TIME } from "../../../core/wire/client-messages.ts";
import type { Board } from "../../../host/testing/board.ts";
import { Boards, type BoardsOptions } from "../../../host/testing/boards.ts";
import { libraryOf } from "../../../host/testing/library.ts";
import { Random } from "../../../sim/random.ts";
import { projects } from "./project.ts";

const [MINUTE, HOUR] = [60_000, 3_600_000];
const START_MS = Date.UTC(2026, 5, 1, 4);

describe("the time of day", () => {
	const project = projects();
	const programOf = (body: string) =>
		project(`import { timeOfDay } from "balsa/recipes"; import show from "show";
			export default async function () { const cluster = new Cluster(); ${body} }`);
	const clocks = new Map<Board, TimeOfDay>();
	let boards: Boards;

	async function start(options: Partial<BoardsOptions> = {}, body = "show(timeOfDay(cluster));") {
		const modules = { show: (board: Board) => (clock: TimeOfDay) => clocks.set(board, clock) };
		boards = await Boards.start({ program: programOf(body), date: START_MS, modules, strict: true, ...options });
		await boards.advance(10_000);
	}
	const withClock = <Result>(board: Board, act: (clock: TimeOfDay) => Result) =>
		board.inside(() => act(clocks.get(board) ?? assert.fail()));
	const timeOf = (board: Board) => withClock(board, (clock) => clock.now()?.utcMs);
	const leader = () =>
		boards.all.find(({ member }) => member && member.raft.leader === member.raft.self) ?? assert.fail();
	const follower = () => boards.all.find((board) => board !== leader()) ?? assert.fail();

	function assertRight(board: Board, withinMs = 200 + boards.nowMs / 100, startMs = START_MS): void {
		const errorMs = Number(timeOf(board)) - startMs - boards.nowMs;
		assert.ok(Math.abs(errorMs) <= withinMs, `board ${board.id} is ${errorMs} ms off at ${boards.nowMs} ms`);
	}

	async function restart(board: Board, withinMs = 10_000): Promise<void> {
		clocks.delete(board);
		board.powerOn();
		await boards.until(() => clocks.has(board) && timeOf(board), withinMs);
	}

	it("outlasts restarts of each board without the internet, under loss", async () => {
		await start({ wire: ({ chip }) => (chip.clockRate = 1) });
		boards.setInternet(false);
		const random = new Random(1);
		for (const board of boards.all) board.setLink({ loss: 0.05, delayMs: 20 });
		for (let round = 0; round < 60; round++) {
			await restart(boards.all[random.below(3)], MINUTE);
			for (const board of boards.all) assertRight(board, 1000);
		}
	});

	it("comes over a slow link", async () => {
		await start();
		boards.setInternet(false);
		follower().setLink({ delayMs: 400 });
		await restart(follower(), 30_000);
		assertRight(follower());
	});

	it("comes over the spare path while the router is off", async () => {
		await start({ spareChannel: 6 });
		boards.setWifi(false);
		await boards.advance(15_000);
		for (const board of boards.all) await restart(board, 20_000);
		for (const board of boards.all) assertRight(board);
	});

	it("is unknown after a common power cut, says so, and returns with the internet", async () => {
		await start();
		boards.setInternet(false);
		for (const board of boards.all) board.powerOn();
		await boards.advance(5 * MINUTE);
		for (const board of boards.all) {
			assert.deepEqual(
				withClock(board, (clock) => [clock.now(), clock.ageMs]),
				[undefined, Infinity],
			);
			assert.equal(board.lines.filter((line) => line.includes("time of day is unknown")).length, 1);
		}
		await assert.rejects(boards.wait(withClock(leader(), (clock) => clock.ready({ timeoutMs: 500 }))), {
			code: "TIMEOUT",
		});
		boards.setInternet(true);
		await boards.until(() => boards.all.every(timeOf), 2 * MINUTE);
		for (const board of boards.all) assertRight(board, 300);
	});

	it("never runs backwards, writes nothing, and asks the server once an hour", async () => {
		await start({ key: false, wire: ({ chip, id }) => (chip.clockRate = 1.01 - id / 500) });
		await boards.advance(6 * MINUTE);
		// The next write to the flash or the settings would cut the power.
		for (const { chip } of boards.all) chip.writesLeft = 0;
		for (let before = [0, 0, 0]; boards.nowMs < HOUR + 2 * MINUTE; await boards.advance(5000)) {
			const times = boards.all.map(timeOf).map(Number);
			assert.ok(times.every((utcMs, at) => utcMs >= before[at]));
			assert.ok(boards.nowMs > 59 * MINUTE || Math.max(...times) - Math.min(...times) < 500, "the boards agree");
			before = times;
		}
		for (const board of boards.all) assertRight(board, 2000);
		assert.ok(boards.all.every(({ chip }) => chip.isOn && chip.timeRequests <= 2));
	});

	it("costs a program that does not use it no request and no field", async () => {
		await start({}, "");
		const { requests, responder } = leader().member ?? assert.fail();
		const before = responder.requests;
		await boards.advance(2 * MINUTE);
		assert.deepEqual([leader().chip.timeRequests, responder.requests, "timeStampMs" in requests], [0, before, false]);
	});

	it("takes the latest `set`, also backwards, and shares one keeper among all calls", async () => {
		await start({}, 'Timer.repeat(() => show(timeOfDay(cluster, { server: "" })), 1000);');
		for (const [board, startMs] of [
			[follower(), START_MS + HOUR],
			[leader(), START_MS - HOUR],
		] as const) {
			await boards.wait(withClock(board, (clock) => clock.set(startMs + boards.nowMs)));
			await boards.advance(MINUTE + 1000);
			for (const one of boards.all) assertRight(one, 1000, startMs);
		}
		assert.ok(
			boards.all.every(
				(board) => board.chip.timeRequests === 0 && board.inside(({ activities }) => activities.length < 3),
			),
		);
	});

	it("can be set to the same value twice", async () => {
		await start({ boards: 1 });
		for (let round = 0; round < 2; round++, await boards.advance(2 * MINUTE)) {
			await boards.wait(withClock(leader(), (clock) => clock.set(START_MS)));
			assertRight(leader(), 200, START_MS - boards.nowMs);
		}
	});

	it("takes a late offer at its true age, and no offer that is wrong", async () => {
		await start({ boards: 1 }, 'show(timeOfDay(cluster, { server: "" }));');
		const { nowMs, term } = leader().member?.raft ?? assert.fail();
		const stampMs = START_MS + boards.nowMs;
		const offer = (...row: number[]) => {
			const bytes = new Uint8Array(50);
			const length = writeIntegers(bytes, 0, 50, new DataView(Float64Array.from(row).buffer), 0, row.length);
			const call = libraryOf("A")["promise"] as typeof promise;
			return boards.wait(
				leader().inside((runtime) =>
					call(runtime, {
						subject: "",
						result() {},
						verb: (client, number) => client.ask(number, client.question(OPERATION_TIME).withFirst(bytes, 0, length)),
					}),
				),
			);
		};
		for (const row of [[], [0, 5, 0], [0, stampMs, 2 ** 52], [HOUR, stampMs, 0], [0, stampMs, 0, 0]])
			await assert.rejects(offer(term, ...row), { code: "BAD_REQUEST" });
		await offer(term + 1, nowMs, stampMs, 0);
		await boards.advance(20_000);
		assert.equal(timeOf(leader()), undefined);
		await offer(term, nowMs, stampMs, 0);
		await offer(term, nowMs, stampMs + HOUR, 1);
		await boards.advance(6000);
		assertRight(leader(), 1000);
	});

	it("reaches a sensor from the leader, and the sensor cannot set it for others", async () => {
		const program = programOf(`const clock = timeOfDay(cluster, { zone: "IST-5:30" });
			const { hour } = await clock.ready();
			await clock.set(2e12).catch(({ code }) => trace(hour, " ", code, "\\n"));
			cluster.sleep(20_000);`);
		await start({ clients: { program, prefix: "sensors/" } });
		await boards.advance(MINUTE);
		const [{ chip, lines }] = boards.clients;
		assert.deepEqual([lines.filter((line) => line === "9 FORBIDDEN").length, chip.timeRequests], [3, 0]);
		for (const board of boards.all) assertRight(board);
	});

	it("reaches a sensor from the server if no member has it, and does not keep a failed one awake", async () => {
		const program = programOf('throw new Error("at " + (await timeOfDay(cluster).ready()).hour);');
		await start({ clients: { program, prefix: "sensors/" }, expectedErrors: /at 4|has ended/ }, "");
		await boards.until(() => boards.clients[0].isAsleep, 15_000);
	});
});
