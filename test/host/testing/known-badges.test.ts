/** What `lastKnown` has after a power cut, and what it costs the flash. */
import assert from "node:assert/strict";
import type { Board } from "../../../host/testing/board.ts";
import { Boards } from "../../../host/testing/boards.ts";
import { leaderOf } from "./any-program.ts";

const program = new URL("./door.program.js", import.meta.url);
const [BADGE, VISITOR] = [4, 5];
const MINUTE_MS = 60_000;
/** A program waits so long for a copy of the store. */
const START_MS = 15_000;

async function doors(options: { profile?: "A" | "F"; boards?: number } = {}) {
	const boards = await Boards.start({ program, key: false, ...options });
	await boards.until(() => boards.all.every((board) => board.member && board.cluster.isReady));
	const leader = leaderOf(boards);
	return { boards, leader };
}

/** Boots a board that reaches nobody. @returns the levels that the pin has had since */
async function bootAlone(boards: Boards, door: Board, pin: number): Promise<number[]> {
	const levels = new Set<number>();
	boards.split(door);
	door.powerOn();
	await boards.pass(() => levels.add(door.pin(pin)).size > 2, START_MS + 5000);
	return [...levels];
}

describe("lastKnown after a boot", () => {
	it("has a revocation that followed 25 other changes, and never shows the badge", async () => {
		const { boards, leader: door } = await doors();
		for (let badge = 0; badge < 25; badge++) {
			await boards.wait(door.cluster.put(`badges/${badge}`, "yes"));
			await boards.advance(21_000);
		}
		await boards.wait(door.cluster.put("badges/visitor", "yes"));
		await boards.wait(door.cluster.delete("badges/7"));
		await boards.advance(MINUTE_MS);
		assert.deepEqual([await bootAlone(boards, door, BADGE), door.pin(VISITOR)], [[0], 1]);
	});

	for (const profile of ["A", "F"] as const)
		it(`shows no older state while it replays a long log, in profile ${profile}`, async () => {
			const { boards, leader: door } = await doors({ profile });
			await boards.wait(door.cluster.put("badges/7", "yes"));
			for (let count = 0; count < 150; count++) await boards.wait(door.cluster.put("count", String(count)));
			await boards.wait(door.cluster.transaction({ put: { "badges/visitor": "yes" }, delete: ["badges/7"] }));
			await boards.advance(20_000);
			assert.deepEqual([await bootAlone(boards, door, BADGE), door.pin(VISITOR)], [[0], 1]);
		});

	for (const profile of ["A", "F"] as const)
		it(`has a change from just before a restart on purpose, in profile ${profile}`, async () => {
			const { boards } = await doors({ profile });
			const [typed, updated] = boards.all;
			updated.powerOn({ isOnTrial: true });
			await boards.until(() => boards.all.every(({ cluster }) => cluster.isReady));
			await boards.wait(typed.cluster.put("badges/7", "yes"));
			await boards.until(() => boards.high(BADGE).length === 3);
			boards.setWifi(false);
			typed.type("restart");
			assert.equal(updated.cluster.declareUnhealthy("a test"), true);
			await boards.advance(START_MS + 5000);
			for (const board of [typed, updated]) assert.deepEqual([board.cluster.isReady, board.pin(BADGE)], [false, 1]);
		});

	it("lacks a write that is in the log, and was not committed", async () => {
		const { boards, leader: door } = await doors();
		await boards.wait(door.cluster.put("badges/visitor", "yes"));
		const lastIndex = door.member?.journal.lastIndex ?? Infinity;
		boards.split(door);
		door.cluster.put("badges/7", "yes").catch(() => {});
		await boards.advance(MINUTE_MS);
		assert.equal(door.member?.journal.lastIndex, lastIndex + 1);
		assert.deepEqual([await bootAlone(boards, door, BADGE), door.pin(VISITOR)], [[0], 1]);
	});

	it("ignores a note from an earlier life of the board, whose index is now that of an uncommitted write", async () => {
		const earlier = await doors();
		await earlier.boards.wait(earlier.leader.cluster.put("badges/1", "yes"));
		await earlier.boards.wait(earlier.leader.cluster.put("badges/2", "yes"));
		await earlier.boards.advance(20_000);
		const note = earlier.leader.chip.nvs.get("committed") ?? "";
		const { boards, leader: door } = await doors();
		await boards.wait(door.cluster.put("badges/1", "yes"));
		boards.split(door);
		door.cluster.put("badges/7", "yes").catch(() => {});
		await boards.advance(20_000);
		assert.equal(door.member?.journal.lastIndex, Number.parseInt(note, 10));
		door.chip.nvs.set("committed", note);
		assert.deepEqual(await bootAlone(boards, door, BADGE), [0]);
		assert.equal(door.chip.nvs.get("committed")?.startsWith(note) ?? false, false);
	});

	it("does not revive a value that expires, and drops it when the board is cut off", async () => {
		const { boards, leader } = await doors();
		const [door] = boards.all.filter((board) => board !== leader);
		await boards.wait(leader.cluster.put("badges/7", "yes"));
		await boards.wait(leader.cluster.put("badges/visitor", "yes", { ttlSeconds: 60 }));
		await boards.advance(25_000);
		assert.deepEqual([await bootAlone(boards, door, VISITOR), door.pin(BADGE)], [[0], 1]);
		boards.heal();
		await boards.until(() => door.pin(VISITOR) === 1, 10_000);
		boards.split(door);
		await boards.advance(125_000);
		assert.deepEqual([door.pin(VISITOR), door.pin(BADGE)], [0, 1]);
	});
});

describe("the flash of a board with lastKnown", () => {
	/** ESP-IDF's NVS has 126 entries in a sector. A text takes one, and another for each 32 bytes with its final zero. */
	const entriesOf = (text: string) => 1 + Math.ceil((text.length + 1) / 32);
	const [ENTRIES_PER_SECTOR, ERASES_MAX, TEN_YEARS_MS] = [126, 100_000, 3653 * 24 * 60 * MINUTE_MS];

	it("lasts ten years if two prefixes change all the time", async () => {
		const { boards, leader } = await doors({ boards: 1 });
		const { nvs } = leader.chip;
		let entries = 0;
		nvs.set = (key, text) => {
			// An index of a restored cluster has up to 15 digits.
			entries += entriesOf(key === "committed" ? text.replace(/^\d+/, "9".repeat(15)) : text);
			return Map.prototype.set.call(nvs, key, text);
		};
		const change = async (minutes: number) => {
			for (const endMs = boards.nowMs + minutes * MINUTE_MS; boards.nowMs < endMs; await boards.advance(15_000)) {
				const text = String(boards.nowMs);
				await boards.wait(leader.cluster.transaction({ put: { "badges/1": text, "settings/a": text } }));
			}
		};
		await change(12);
		entries = 0;
		await change(18);
		// The settings have four sectors. Even one of them could take all these erases.
		const erases = ((entries / ENTRIES_PER_SECTOR) * TEN_YEARS_MS) / (18 * MINUTE_MS);
		assert.ok(erases > 0 && erases < ERASES_MAX, `${erases}`);
		assert.equal(leader.member?.snapshots.taken, 0);
	});
});
