/** The recipe `readings`: how soon the others see a reading, and that they never see an old one. */
import assert from "node:assert/strict";
import type { Readings } from "../../../application/recipes/all.ts";
import type { Board } from "../../../host/testing/board.ts";
import { type Kit, leaderOf, type Options, startBoards } from "./any-program.ts";

const MAX_AGE_MS = 30_000;
const THIRD_MS = MAX_AGE_MS / 3;

/** Each reading is the true time of its `set`, so a rule can check the age of all that any board gets. */
async function house(options: Options = {}) {
	const handles = new Map<Board, Readings>();
	const kits = new Map<Board, Kit>();
	/** The boards that set a reading each second. */
	const sensing = new Set<number>();
	const give = (board: Board, value: unknown) => board.inside(() => handles.get(board)?.set(value as number));
	const fresh = (board: Board) => board.inside(() => handles.get(board)?.fresh() ?? []);
	function set(board: Board): number {
		give(board, boards.nowMs);
		return boards.nowMs;
	}
	const boards = await startBoards((kit, board) => {
		handles.set(board, kit.readings(kit.cluster, "celsius", { maxAgeMs: MAX_AGE_MS }));
		kits.set(board, kit);
		kit.Timer.repeat(() => sensing.has(board.id) && set(board), 1000);
		kit.Timer.repeat(() => {
			for (const { value } of fresh(board)) oldestMs = Math.max(oldestMs, boards.nowMs - value);
		}, 50);
	}, options);
	let oldestMs = 0;
	checks.push(() => assert.ok(oldestMs < MAX_AGE_MS, `a reading of ${oldestMs} ms was fresh`));
	await boards.until(() => handles.size === boards.all.length);
	const leader = leaderOf(boards);
	const [writer, reader] = boards.all.filter((board) => board !== leader);
	const seen = (by: Board, of: Board) => fresh(by).find(({ id }) => id === of.id)?.value;
	async function boot(...all: Board[]): Promise<void> {
		for (const board of all) handles.delete(board);
		for (const board of all) board.powerOn();
		await boards.until(() => all.every((board) => handles.has(board)));
	}
	return { boards, boot, fresh, give, kits, leader, reader, seen, sensing, set, writer };
}

const checks: (() => void)[] = [];

describe("readings", () => {
	afterEach(() => {
		for (const check of checks.splice(0)) check();
	});

	it("shows each change of a noisy sensor within a third of the age, and writes no more often than that needs", async () => {
		const { boards, fresh, leader, reader, seen, sensing, set, writer } = await house({ boards: 7 });
		for (const { id } of boards.all) sensing.add(id);
		await boards.advance(THIRD_MS + 1000);
		const revision = () => leader.member?.machine.revision ?? 0;
		const before = revision();
		for (let round = 0; round < 12; round++) {
			const setMs = set(writer);
			await boards.until(() => (seen(reader, writer) ?? 0) >= setMs, THIRD_MS);
			assert.deepEqual(
				fresh(reader).map(({ id }) => id),
				[1, 2, 3, 4, 5, 6, 7],
			);
		}
		assert.ok(revision() - before <= 7 * 13, `${revision() - before} writes`);
	});

	it("counts the age from the set, also if the write had to wait, and writes nothing without a set", async () => {
		const { boards, leader, reader, seen, set, writer } = await house();
		await boards.advance(60_000);
		boards.split(writer);
		const setMs = set(writer);
		assert.equal(seen(writer, writer), setMs);
		await boards.advance(12_000);
		boards.heal();
		await boards.until(() => seen(reader, writer) === setMs, THIRD_MS);
		await boards.advance(setMs + 0.8 * MAX_AGE_MS - boards.nowMs);
		assert.deepEqual([seen(reader, writer), seen(writer, writer)], [setMs, setMs]);
		const revision = leader.member?.machine.revision;
		await boards.advance(120_000);
		assert.deepEqual([seen(reader, writer), leader.member?.machine.revision], [undefined, revision]);
	});

	it("counts the time that a write has spent on its way", async () => {
		const { boards, reader, seen, set, writer } = await house();
		await boards.advance(20_000);
		const setMs = set(writer);
		writer.setLink({ delayMs: 4000 });
		await boards.until(() => seen(reader, writer) === setMs);
		assert.ok(boards.nowMs - setMs >= 4000);
		await boards.advance(MAX_AGE_MS);
	});

	it("shows the first reading after a quiet hour for most of its time", async () => {
		const { boards, reader, seen, set, writer } = await house();
		await boards.advance(3_600_000);
		const setMs = set(writer);
		await boards.until(() => seen(reader, writer) === setMs, 1000);
		assert.equal(await boards.pass(() => seen(reader, writer) !== setMs, 0.8 * MAX_AGE_MS), false);
		await boards.advance(MAX_AGE_MS);
	});

	it("has no reading from before a power cut, and the new ones within a third of the age", async () => {
		const { boards, boot, fresh, sensing } = await house();
		for (const { id } of boards.all) sensing.add(id);
		await boards.advance(20_000);
		for (const board of boards.all) board.cutPower();
		sensing.delete(3);
		await boards.advance(600_000);
		await boot(boards.all[0], boards.all[1]);
		await boards.advance(1000 + THIRD_MS);
		for (const board of boards.all.slice(0, 2))
			assert.deepEqual(
				fresh(board).map(({ id }) => id),
				[1, 2],
			);
	});

	it("gives a board without a sensor the readings within a third of the age after its boot or its outage", async () => {
		const { boards, boot, reader, seen, sensing, writer } = await house();
		sensing.add(writer.id);
		for (let round = 0; round < 4; round++) {
			await boards.advance(20_000 + 2300 * round);
			await boot(reader);
			await boards.until(() => seen(reader, writer), THIRD_MS);
			boards.split(reader);
			await boards.advance(60_000 + 2300 * round);
			assert.equal(seen(reader, writer), undefined);
			boards.heal();
			await boards.until(() => !reader.isCutOff && reader.runtime?.isCutOff === false);
			await boards.until(() => seen(reader, writer), THIRD_MS + 1000);
		}
	});

	it("has its own reading after a boot without a majority, which costs no restart", async () => {
		const { boards, boot, fresh, reader, seen, set, writer } = await house();
		boards.split(writer);
		await boot(writer);
		const value = set(writer);
		assert.deepEqual(fresh(writer), [{ id: writer.id, value }]);
		boards.heal();
		await boards.until(() => seen(reader, writer) === value);
		await boards.advance(MAX_AGE_MS);
		assert.equal(writer.boots, 2);
	});

	it("withdraws the reading for anything that is no number, and ignores other values in its keys", async () => {
		const { boards, give, leader, reader, seen, set, writer } = await house();
		for (const none of [undefined, null, Number.NaN, Infinity, "21", {}]) {
			set(writer);
			await boards.until(() => seen(reader, writer), THIRD_MS);
			give(writer, none);
			assert.equal(seen(writer, writer), undefined);
			await boards.until(() => !seen(reader, writer), THIRD_MS);
		}
		for (const text of ["21", "a b c", `21 ${2 ** 50} 0`, "21 1"]) {
			await boards.wait(reader.cluster.put(`balsa/readings/celsius/${writer.id}`, text));
			assert.deepEqual([seen(reader, writer), seen(leader, writer)], [undefined, undefined]);
		}
	});

	it("lists a full store as a problem, and goes on when there is room", async () => {
		const { boards, kits, leader, reader, seen, sensing, writer } = await house();
		const { cluster, problems } = kits.get(leader) as Kit;
		let codes: string[] = [];
		leader.inside(() => problems(cluster, (list) => (codes = list.map(({ code }) => code))));
		await boards.advance(5000);
		await boards.wait(leader.cluster.delete(`balsa/readings/celsius/${writer.id}`));
		const fill = (at: number) =>
			boards.wait(
				leader.cluster.put(`fill/${at}`, "").then(
					() => true,
					() => false,
				),
			);
		for (let at = 0; await fill(at); at++);
		sensing.add(writer.id);
		await boards.until(() => codes.includes("WRITE_REFUSED"));
		assert.deepEqual([seen(reader, writer), typeof seen(writer, writer)], [undefined, "number"]);
		await boards.wait(leader.cluster.delete("fill/0"));
		await boards.until(() => seen(reader, writer), THIRD_MS);
		assert.equal(writer.boots, 1);
	});

	it("refuses wrong arguments at the start, and nothing after the Cluster is closed", async () => {
		const { kits, writer } = await house();
		const { cluster, readings } = kits.get(writer) as Kit;
		assert.throws(() => readings(cluster, "celsius", { maxAgeMs: MAX_AGE_MS }), /call readings once/);
		assert.throws(() => readings(cluster, "bar", { maxAgeMs: 90 }), /maxAgeMs must be a whole number from 30000/);
		assert.throws(() => readings(cluster, "bar", undefined as never), /needs a name and options/);
		assert.throws(() => readings(cluster, "b".repeat(46), { maxAgeMs: MAX_AGE_MS }), /KEY_TOO_LARGE/);
		writer.inside(() => {
			const longest = readings(cluster, "b".repeat(45), { maxAgeMs: MAX_AGE_MS });
			cluster.close();
			longest.set(7);
			assert.equal(JSON.stringify(longest.fresh()), `[{"id":${writer.id},"value":7}]`);
		});
	});
});
