/** `cluster.output`: a pin of one board, without a job. */
import assert from "node:assert/strict";
import type { Cluster } from "../../../application/cluster.ts";
import type { Output, OutputOptions, OutputRecord } from "../../../application/job/output.ts";
import { Configuration, ROLE_VOTER } from "../../../core/configuration.ts";
import type { Board } from "../../../host/testing/board.ts";
import { Boards } from "../../../host/testing/boards.ts";
import { start as startAlertSite } from "./alert-site.ts";
import type { Kit } from "./any-program.ts";
import { PIN, startSite } from "./output-site.ts";

/** The first board has the output, and a timer writes `wish.level` to it. */
async function start(options: OutputOptions = {}, hasRecord = false) {
	const wish: { level: number | undefined; act?: ((kit: Kit, output: Output) => unknown) | undefined } = { level: 1 };
	const records = new Map<Board, OutputRecord>();
	const site = await startSite((kit, board) => {
		if (hasRecord) records.set(board, kit.outputRecord(kit.cluster, "door/record"));
		if (board.id !== 1) return;
		const record = records.get(board);
		const strike = kit.cluster.output(PIN, record ? { ...options, record } : options);
		kit.Timer.repeat(() => {
			const { act, level } = wish;
			wish.act = undefined;
			if (level !== undefined) strike.write(level);
			act?.(kit, strike);
		}, 100);
	});
	function act(work: NonNullable<typeof wish.act>): Promise<void> {
		wish.act = work;
		return site.boards.until(() => !wish.act);
	}
	return { ...site, act, door: site.boards.all[0], records, wish };
}

describe("an output of this board", () => {
	it("follows the program at once without a majority, and neither stores a key nor lists a problem of its own", async () => {
		const { act, blackout, boards, door, holds, isOn, problems, wish } = await start();
		await boards.advance(10_000);
		assert.equal(door.member?.store.keys.size, 0);
		await blackout(2000);
		boards.setWifi(false);
		// The program starts 15 s after the boot.
		await boards.until(() => isOn(), 13_500);
		assert.ok(await holds(isOn, 60_000));
		assert.match(problems(), /^NO_MAJORITY[^\n]*$/);
		wish.level = 0;
		await act((_, strike) => assert.deepEqual([strike.isOn, door.pin(PIN)], [false, 0]));
		wish.level = 1;
		await act((_, strike) => assert.deepEqual([strike.isOn, door.pin(PIN)], [true, 1]));
	});

	it("goes off for good when its board is removed, also after a boot", async () => {
		const { boards, door, holds, isOn } = await start();
		await boards.until(() => isOn());
		const leader = boards.all.find(({ cluster }) => cluster.isLeader) ?? assert.fail();
		const { raft, requests } = leader.member ?? assert.fail();
		const { addresses, index, ports } = raft.configuration;
		const next = new Configuration(raft.limits.members);
		next.copyNumbers(raft.configuration);
		for (const { id } of boards.all.slice(1)) next.add(id, 1, ROLE_VOTER, addresses[id - 1], ports[id - 1]);
		assert.ok(leader.inside(() => requests.changeConfiguration(next, index)) > 0);
		await boards.until(() => !isOn(), 2000);
		assert.ok(await holds(() => !isOn(), 10_000));
		door.cutPower();
		door.powerOn();
		assert.ok(await holds(() => !isOn(), 30_000));
	});

	it("goes off in a crash, and when the Cluster is closed", async () => {
		const { act, boards, holds, isOn } = await start({ activeLow: false });
		await act(() => assert.fail("planted"));
		await boards.until(() => !isOn(), 1000);
		await boards.until(() => isOn());
		await act(({ cluster }) => {
			cluster.close();
			assert.throws(() => cluster.output(6), { code: "CLOSED" });
		});
		assert.ok(await holds(() => !isOn(), 10_000));
	});

	it("goes off with its watchdog in a hang and when the writes end, and the owner is told", async () => {
		const { boards, door, isOn, problems, wish } = await start({ watchdogMs: 2000 });
		const isTold = () => problems(boards.all[1]) === "JOB_FAULT pin 4: the program does not write pin 4 in time";
		await boards.advance(10_000);
		door.pause(4000);
		await boards.until(() => !isOn(), 2100);
		await boards.until(() => isOn() && isTold(), 10_000);
		await boards.until(() => problems() === "");
		wish.level = undefined;
		await boards.until(() => !isOn(), 2100);
		await boards.advance(120_000);
		assert.ok(isTold() && !isOn());
		wish.level = 1;
		await boards.until(() => isOn(), 200);
	});

	it("goes off in a hang without a watchdog too, and returns after it", async () => {
		const { boards, door, isOn } = await start();
		await boards.advance(5000);
		door.pause(8000);
		await boards.until(() => !isOn(), 5100);
		await boards.until(() => isOn(), 5000);
	});

	it("rests after each stop: by a write, by a hang, and by a power cut", async () => {
		const { act, boards, door, holds, isOn, wish } = await start({ restMs: 5000, watchdogMs: 1000 });
		const stops = [
			async () => {
				wish.level = 0;
				await act((_, strike) => assert.ok(strike.isResting));
				wish.level = 1;
			},
			() => door.pause(1500),
			() => door.powerOn(),
		];
		for (const stop of stops) {
			await boards.until(() => isOn(), 8000);
			await stop();
			await boards.until(() => !isOn(), 1100);
			assert.ok(await holds(() => !isOn(), 5000));
		}
	});

	it("keeps a record, which lags without a majority, and is unknown once the board has died", async () => {
		const { boards, door, isOn, records, wish } = await start({}, true);
		const seen = () => records.get(boards.all[1]) as OutputRecord;
		await boards.until(() => seen()?.state === "on" && seen().starts === 1, 15_000);
		boards.split(door);
		for (const level of [0, 1, 0, 1, 0]) {
			wish.level = level;
			await boards.advance(18_000);
			assert.deepEqual([isOn(), records.get(door)?.state], level ? [true, "on"] : [false, "off"]);
		}
		assert.deepEqual([seen().state, seen().starts], ["unknown", 1]);
		boards.heal();
		await boards.until(() => seen().state === "off" && seen().starts === 3);
		assert.ok(3600 * (seen().hours ?? 0) >= 36 && 3600 * (seen().hours ?? 0) < 52, `${seen().hours}`);
		wish.level = 1;
		await boards.until(() => seen().state === "on");
		door.cutPower();
		await boards.until(() => seen().state === "unknown", 15_000);
	});

	it("is shown on the page of another board as on, but not after its board has died", async () => {
		function more({ cluster, outputRecord }: Kit): void {
			if (cluster.id === 1) cluster.output(PIN, { record: outputRecord(cluster, "door/record") }).write(1);
		}
		const { boards } = await startAlertSite({}, { entities: { "door/record": { type: "output" } }, more });
		const [door, other] = boards.all;
		await boards.advance(10_000);
		assert.deepEqual(await boards.usePage(other), { "door/record": "on" });
		door.cutPower();
		await boards.advance(20_000);
		assert.deepEqual(await boards.usePage(other), { "door/record": "unknown" });
	});

	it("shares a record with the same output of other boards, without fighting for it", async () => {
		let open: number[] = [];
		let record!: OutputRecord;
		const { boards } = await startSite(({ cluster, outputRecord, Timer }, { id }) => {
			record = outputRecord(cluster, "door/record");
			const strike = cluster.output(PIN, { record });
			Timer.repeat(() => strike.write(open.includes(id)), 500);
		});
		await boards.advance(10_000);
		open = [1, 2, 3];
		await boards.until(() => record.starts === 3);
		open = [2];
		await boards.advance(30_000);
		assert.match(boards.all[0].cluster.get("door/record") ?? "", /^on /);
		open = [];
		await boards.advance(30_000);
		const revision = boards.all[0].member?.store.revision;
		await boards.advance(120_000);
		assert.deepEqual([record.starts, boards.all[0].member?.store.revision], [3, revision]);
	});

	it("shares no pin with a job or a contact", async () => {
		const { act, door } = await start();
		await act(({ cluster, faultContact }, strike) => {
			const job = cluster.lead("fan");
			const old = job.output(6);
			faultContact(cluster, 7);
			assert.equal(cluster.output(PIN), strike);
			assert.throws(() => cluster.output(PIN, { restMs: 5 }), /another restMs/);
			assert.throws(() => cluster.output(99), /pin 99/);
			assert.throws(() => job.output(PIN), /pin 4 is an output of this board/);
			assert.throws(() => faultContact(cluster, PIN), /pin 4 is an output of this board/);
			assert.throws(() => cluster.output(6), /pin 6 is an output of another job/);
			assert.throws(() => cluster.output(7), /pin 7 is a fault contact/);
			job.close();
			cluster.output(6, { activeLow: true }).write(1);
			old.write(1);
		});
		assert.deepEqual([door.pin(PIN), door.pin(6)], [1, 0]);
	});

	it("works on a client board, and goes off before that sleeps", async () => {
		const program = new URL("../../../examples/pump/main.js", import.meta.url);
		const boards = await Boards.start({ program, clients: { program: new URL("./idle.program.js", import.meta.url) } });
		const [client] = boards.clients;
		const cluster: Cluster = client.cluster;
		cluster.output(6).write(1);
		await boards.advance(30_000);
		assert.equal(client.pin(6), 1);
		cluster.sleep(60_000);
		assert.equal(client.pin(6), 0);
	});
});
