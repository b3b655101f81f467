/** The spare path with the real firmware on simulated chips. The router is up and forwards nothing, so no board scans. */
import assert from "node:assert/strict";
import type { Network } from "../../../core/ports.ts";
import { LEADER } from "../../../core/raft/data/role.ts";
import { RECEIVER_AT, SENDER_AT } from "../../../core/wire/frame.ts";
import { parseKey } from "../../../firmware/board/key.ts";
import type { Board } from "../../../host/testing/board.ts";
import { Boards } from "../../../host/testing/boards.ts";
import type { Datagram } from "../../../host/testing/esp32/air.ts";
import { addressNumber } from "../../../platform/node/drivers/network.ts";
import { Random } from "../../../sim/random.ts";
import { Bench, CLUSTER, KEY } from "./bench.ts";

const PUMP = new URL("../../../examples/pump/main.js", import.meta.url);
const PIN = 4;
const [PROBE, ANSWER] = [0xb1, 0xb2];
const LAPTOP_PORT = 50_000;
const STRANGER = "020000000099";

interface Frame {
	readonly mac: string;
	readonly bytes: Uint8Array;
}

async function start(count = 3): Promise<Boards> {
	const rule = (boards: Boards) => boards.high(PIN).length <= 1;
	const boards = await Boards.start({ program: PUMP, boards: count, spareChannel: 6, rule });
	await boards.advance(20_000);
	return boards;
}

async function assertPumps(boards: Boards, milliseconds: number): Promise<void> {
	assert.ok(!(await boards.pass(() => boards.high(PIN).length === 0, milliseconds)), "the pump has stopped");
}

async function shown(boards: Boards, board: Board): Promise<string> {
	board.type("show");
	await boards.advance(100);
	return board.lines.filter((line) => line.startsWith("spare path")).at(-1) ?? "";
}

/** @returns the frames that a board hears from now on */
function record({ chip }: Pick<Board, "chip">): Frame[] {
	const frames: Frame[] = [];
	const hear = chip.hearFrame.bind(chip);
	chip.hearFrame = (mac, bytes) => {
		frames.push({ mac, bytes });
		hear(mac, bytes);
	};
	return frames;
}

/** Lets a board hear frames, so slowly that none is lost. */
async function play(boards: Boards, { chip }: Board, frames: readonly Frame[]): Promise<void> {
	for (const { bytes, mac } of frames) {
		chip.radio.espNow.hear(mac, bytes);
		await boards.advance(10);
	}
}

const isData = ({ bytes }: Frame) => bytes[0] < PROBE;
const leads = ({ member }: Board) => Number(member?.raft.role === LEADER);
const leaderFirst = ({ all }: Boards) => [...all].sort((one, other) => leads(other) - leads(one));

function stateOf({ chip, member }: Board): unknown {
	return [chip.flash.operations, member?.raft.term, member?.raft.log.lastIndex, member?.addresses.moves];
}

describe("the spare path", () => {
	it("carries the cluster while UDP is silent, and only probes before and after", async () => {
		const boards = await start();
		const frames = record(boards.all[0]);
		assert.match(await shown(boards, boards.all[0]), /reaches 2 3; meeting channel 6, now on 6; .* 0 dropped$/);
		for (const isolates of [false, true, false]) {
			boards.network.isolates = isolates;
			await assertPumps(boards, 1000);
			frames.length = 0;
			await assertPumps(boards, 20_000);
			assert.equal(frames.some(isData), isolates);
		}
	});

	for (const [delayMs, riseMs] of [
		[650, 0],
		[950, 0],
		[800, 30_000],
	])
		it(`carries the cluster while the router's delay rises to ${delayMs} ms within ${riseMs} ms, and no longer`, async () => {
			const boards = await start();
			const { network, nowMs } = boards;
			const [send, deliver] = [network.send.bind(network), network.deliver.bind(network)];
			const [queue, random] = [[] as { dueMs: number; datagram: Datagram }[], new Random(1)];
			network.send = (datagram) => {
				const part = Math.min(1, (boards.nowMs - nowMs + 1) / riseMs);
				const jitterMs = part < 1 ? random.below(100) : 0;
				queue.push({ datagram, dueMs: boards.nowMs + part * delayMs + jitterMs });
			};
			network.deliver = () => {
				while (queue[0]?.dueMs <= boards.nowMs) send((queue.shift() ?? assert.fail()).datagram);
				deliver();
			};
			await assertPumps(boards, 90_000);
			network.send = send;
			await assertPumps(boards, 10_000);
			const frames = record(leaderFirst(boards)[0]);
			await assertPumps(boards, 10_000);
			assert.ok(!frames.some(isData));
		});

	it("throttles UDP while only ESP-NOW brings anything, also for a laptop, and until one datagram arrives", async () => {
		const boards = await start();
		const [leader] = leaderFirst(boards);
		const { network } = boards;
		const [send, ports] = [network.send.bind(network), [] as number[]];
		network.send = (datagram) => {
			if (datagram.from === addressNumber(leader.chip.address)) ports.push(datagram.toPort);
			send(datagram);
		};
		const path: Network = leader.inside(({ host }) => Reflect.get(host, "network"));
		const sentIn4s = async (port: number) => {
			ports.length = 0;
			for (let count = 0; count < 100; count++) {
				if (port === LAPTOP_PORT) leader.inside(() => path.send(1, port, new Uint8Array(50), 50));
				await boards.advance(40);
			}
			return ports.filter((one) => one === port).length;
		};
		network.isolates = true;
		await boards.advance(1000);
		const [copies, others] = [await sentIn4s(7000), await sentIn4s(LAPTOP_PORT)];
		assert.ok(copies >= 3 && copies <= 4 && others >= 20 && others <= 25, `${copies} and ${others}`);
		network.isolates = false;
		await boards.advance(1500);
		assert.equal(await sentIn4s(LAPTOP_PORT), 100);
	});

	it("does not throttle an election when ESP-NOW has failed too", async () => {
		const boards = await start();
		const [leader] = leaderFirst(boards);
		for (const { chip } of boards.all) chip.radio.espNow.hasNoMemory = true;
		leader.cutPower();
		assert.ok(await boards.pass(() => boards.all.some(leads), 2500));
	});

	it("returns to UDP when all addresses have changed, also without multicast", async () => {
		const boards = await start();
		for (const { chip } of boards.all) {
			const hear = chip.hear.bind(chip);
			chip.hear = (datagram) => void (datagram.toPort === 7000 && hear(datagram));
		}
		for (const board of boards.all) board.disconnect(100 + board.id);
		await boards.advance(30_000);
		const frames = record(boards.all[0]);
		await assertPumps(boards, 10_000);
		assert.ok(!frames.some(isData));
	});

	it("names a dead board, spares it the radio's retries, and lets it catch up by long frames", async () => {
		const boards = await start(5);
		const [leader, dead, other] = leaderFirst(boards);
		boards.network.isolates = true;
		dead.cutPower();
		const overheard = record(other);
		await boards.advance(21_000);
		assert.match(await shown(boards, leader), new RegExp(`, but not ${dead.id};`));
		assert.ok(overheard.some((frame) => isData(frame) && frame.bytes[RECEIVER_AT] === dead.id));
		for (let count = 0; count < 600; count++)
			await boards.wait(other.cluster.put(`k${count % 30}`, String(count).padEnd(200)));
		const frames = record(dead);
		dead.powerOn();
		await assertPumps(boards, 15_000);
		assert.equal(dead.cluster.get("k29"), "599".padEnd(200));
		assert.ok(frames.some(({ bytes }) => bytes.length > 1000));
	});

	it("goes on through each step of a change of the cluster key", async () => {
		const boards = await start();
		const [old, next] = [parseKey(KEY), parseKey(`2 ${"cd".repeat(32)}`)];
		boards.network.isolates = true;
		for (const secrets of [[old, next], [next, old], [next]])
			for (const board of boards.all) {
				board.inside(({ host }) => host.node?.status.sealed?.setKeys(secrets));
				await assertPumps(boards, 8000);
			}
		assert.match(await shown(boards, boards.all[0]), /reaches 2 3;/);
	});

	for (const fault of ["hasNoMemory", "losesCallbacks"] as const)
		it(`loses only frames while the driver ${fault}`, async () => {
			const boards = await start();
			boards.network.isolates = true;
			for (const { chip } of boards.all) chip.radio.espNow[fault] = true;
			await boards.advance(30_000);
			boards.network.isolates = false;
			await boards.advance(15_000);
			await assertPumps(boards, 10_000);
			for (const { chip } of boards.all) chip.radio.espNow[fault] = false;
			boards.network.isolates = true;
			await assertPumps(boards, 20_000);
			for (const { member } of boards.all) assert.equal(member?.journal.bootEpoch, 1);
		});

	it("is not disturbed by frames that are replayed, damaged, random or too long, from any MAC address", async () => {
		const boards = await start();
		const [leader] = leaderFirst(boards);
		const frames = record(leader);
		boards.network.isolates = true;
		await boards.advance(11_000);
		const random = new Random(1);
		const macs = [STRANGER, ...boards.all.map(({ chip }) => chip.mac)];
		const bad = frames.flatMap(({ bytes }) => [
			bytes,
			bytes.map((byte) => (random.chance(30) ? random.below(256) : byte)),
			bytes.subarray(0, random.below(bytes.length)),
			new Uint8Array(random.chance(100) ? 1471 : random.below(1471)).map((_, at) => bytes[at] ?? random.below(256)),
		]);
		const before = boards.all.map(stateOf);
		await play(
			boards,
			leader,
			bad.map((bytes) => ({ bytes, mac: macs[random.below(macs.length)] })),
		);
		await assertPumps(boards, 10_000);
		assert.deepEqual(boards.all.map(stateOf), before);
	});

	it("believes no answer that is old, or that has the right nonce and a wrong tag", async () => {
		const boards = await start();
		const [one, two, three] = boards.all;
		const [atOne, atThree] = [record(one), record(three)];
		await boards.advance(11_000);
		const answer = atOne.find(({ bytes }) => bytes[0] === ANSWER && bytes[SENDER_AT] === 2) as Frame;
		two.cutPower();
		await boards.advance(21_000);
		atThree.length = 0;
		const probe = () => atThree.find(({ bytes }) => bytes[0] === PROBE && bytes[SENDER_AT] === 1);
		await boards.until(probe);
		const forged = answer.bytes.slice();
		forged.set((probe() as Frame).bytes.subarray(10, 18), 10);
		await play(boards, one, [answer, { ...answer, bytes: forged }]);
		assert.match(await shown(boards, one), /reaches 3, but not 2;/);
	});

	it("answers few replays of a probe, and none of another cluster with the same key and ids", async () => {
		const boards = await start();
		const [one] = boards.all;
		const others = new Bench(3).form("0123456789abcdef");
		const [own, foreign] = [record(one), record({ chip: others.chips[0] })];
		for (const chip of others.chips) others.type(chip, "spare 6\rrestart", 3000);
		await boards.advance(11_000);
		const answersTo = async (frames: Frame[]) => {
			const probe = frames.find(({ bytes }) => bytes[0] === PROBE && bytes[RECEIVER_AT] === 1) as Frame;
			const heard = record(boards.all[probe.bytes[SENDER_AT] - 1]);
			await play(boards, one, new Array(70).fill(probe));
			return heard.filter(({ bytes }) => String(bytes.subarray(10, 18)) === String(probe.bytes.subarray(10, 18)))
				.length;
		};
		assert.equal(await answersTo(foreign), 0);
		const answers = await answersTo(own);
		assert.ok(answers >= 4 && answers <= 8, `${answers} answers`);
	});
});

describe("the console's command spare", () => {
	it("switches the path on and off at a restart; it is off by default", () => {
		const bench = new Bench(2).form();
		const [one, two] = bench.chips;
		assert.match(bench.type(one, "show"), /spare path off/);
		for (const wrong of ["", "0", "12", "6.5", "06", "on", "6 7"])
			assert.match(bench.type(one, `spare ${wrong}`), /refused: give a channel from 1 to 11/);
		assert.match(bench.type(one, "spare 11\rshow"), /spare path does not work: it waits for the restart/);
		bench.type(one, "restart", 5000);
		assert.match(bench.type(one, "show"), /reaches nobody, but not 2; meeting channel 11, now on 6/);
		assert.equal(two.radio.espNow.sentFrames, 0);
		bench.type(two, "spare 11\rrestart", 5000);
		assert.match(bench.type(one, "spare off\rshow"), /reaches 2; .* a change waits for the restart/);
		bench.type(one, "restart", 5000);
		assert.equal(one.radio.espNow.sentFrames, 0);
	});

	it("is refused without a key and with integrityOnly, where a stored setting does nothing either", () => {
		const keyless = new Bench(1, { ssid: "barn" });
		keyless.type(keyless.chips[0], `format ${CLUSTER} 1 1=10.0.0.1 2=10.0.0.2 --no-key\rrestart`, 5000);
		for (const [bench, reason] of [
			[keyless, "it needs a cluster key"],
			[new Bench(2, { integrityOnly: "1" }).form(), "with integrityOnly"],
		] as const) {
			const [chip] = bench.chips;
			assert.match(bench.type(chip, "spare 6", 5000), new RegExp(`refused: no spare path: ${reason}`));
			chip.nvs.set("spare", "6");
			bench.type(chip, "restart", 5000);
			assert.match(bench.type(chip, "show"), new RegExp(`spare path does not work: ${reason}`));
			assert.equal(chip.radio.espNow.sentFrames, 0);
		}
	});
});
