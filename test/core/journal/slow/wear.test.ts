/** How long the flash lasts, as a node reports it. */
import assert from "node:assert/strict";
import { ERASES_MAX, eraseCycles, flashDays } from "../../../../core/journal/wear.ts";
import { PROFILE_M } from "../../../../core/limits.ts";
import { STATUS_FLASH_DAYS } from "../../../../core/wire/status.ts";
import { countYears, WEAR_LOADS, WearingNode } from "../../../../sim/bench/wear.ts";
import { followerOf, memberOf, statusOf } from "../../replica/asked-world.ts";
import { Compared } from "../../replica/compared.ts";

const HOUR_MS = 3_600_000;

/** Boots the node and lets it work for so many seconds. Its forecast must be within bounds of the counted erases. */
function assertForecast(node: WearingNode, work: () => number, least: number, most: number): void {
	node.boot();
	const before = node.flash.erases.slice();
	const seconds = work();
	const { journal, treeWear } = node.member;
	const days = flashDays(journal.log.ring, journal.snapshots, journal.hardState, seconds * 1000, treeWear);
	const bySector = Array.from(node.flash.erases, (now, at) => ((ERASES_MAX - now) * seconds) / (now - before[at]));
	const counted = Math.min(...bySector) / 86_400;
	assert.ok(days >= least * counted && days <= most * counted, `${days} days, and ${counted} by the chip`);
	const cycles = eraseCycles(journal.log.ring, journal.snapshots, journal.hardState, treeWear);
	const erases = Math.max(...node.flash.erases);
	assert.ok(cycles >= 0.7 * erases && cycles <= 1.1 * erases, `${cycles} erases, and ${erases} by the chip`);
}

function putting(node: WearingNode, work: () => void): () => number {
	return () => {
		work();
		return node.puts;
	};
}

describe("the flash of profile M, at one small write a second", () => {
	for (const load of WEAR_LOADS.filter(({ profile, valueBytes }) => profile === "M" && valueBytes < 256))
		it(`has no sector with 100,000 erases in 15 years${load.opensSessions ? ", each in a new session" : ""}`, () => {
			const years = countYears(new WearingNode(load));
			assert.ok(Math.min(...Object.values(years)) >= 15 && years.log < 50, JSON.stringify(years));
		});
});

describe("the forecast agrees with the erases that the flash counted", () => {
	const load = { profile: "M", valueBytes: 200, keys: 20 } as const;
	const often = { ...PROFILE_M, snapshotEvery: PROFILE_M.logEntries };

	it("if a small, crowded ring keeps the slots from moving on", () => {
		const node = new WearingNode(load, PROFILE_M, 512 * 1024);
		node.goRound(50);
		assertForecast(
			node,
			putting(node, () => node.goRound(50)),
			0.85,
			1.15,
		);
	});

	it("if the log wears first", () => {
		const node = new WearingNode(load, { ...PROFILE_M, snapshotEvery: 700 });
		assertForecast(
			node,
			putting(node, () => node.move(42)),
			0.85,
			1.1,
		);
	});

	it("if slots that stay wear first", () => {
		const node = new WearingNode({ ...load, level: 1 }, often);
		assertForecast(
			node,
			putting(node, () => node.goRound(6)),
			0.95,
			1.05,
		);
	});

	it("if slots that move take many snapshots", () => {
		const node = new WearingNode(load, often);
		// From here on, 40 moves take both slots once round the ring.
		node.move(2);
		assertForecast(
			node,
			putting(node, () => node.move(40)),
			0.9,
			1.1,
		);
	});

	it("if the hard state wears first", () => {
		const node = new WearingNode({ ...load, level: 1 });
		const vote = () => {
			for (let term = 10; term < 5000; term++) node.member.journal.writeHardState(term, 1, 1);
			return 5000;
		};
		assertForecast(node, vote, 0.95, 1.05);
	});

	it("if the tree wears first", () => {
		// Where slots move, a few rounds wear the windows that have had a slot more than the tree.
		const node = new WearingNode({ profile: "F", level: 1, valueBytes: 256, keys: 1200 });
		assertForecast(
			node,
			putting(node, () => node.goRound(8)),
			0.7,
			1.1,
		);
	});
});

describe("the projected life of the flash", () => {
	it("is unknown in the first hour, and then agrees with the erases of the chip", () => {
		const world = new Compared(3);
		const node = followerOf(world);
		for (let i = 0; i < 1500; i++) world.put(`key ${i % 20}`, "x".repeat(400));
		assert.equal(statusOf(node)[STATUS_FLASH_DAYS], 0);
		world.crash(node);
		world.boot(node);
		const before = node.flash.erases.slice();
		const bootedMs = world.nowMs;
		for (let i = 0; i < 400; i++) world.put(`key ${i % 20}`, "y".repeat(400));
		world.run(bootedMs + HOUR_MS + 1000);
		const days = statusOf(node)[STATUS_FLASH_DAYS];
		const worn = Math.max(...node.flash.erases.map((count, at) => count - before[at]));
		const expected = 100_000 / worn / 24;
		assert.ok(worn > 0 && days > expected / 2 && days < expected * 2, `${days} days, and ${expected} by the chip`);
		// An idle node wears nothing. Cells lose their charge in time.
		world.crash(node);
		world.boot(node);
		world.run(world.nowMs + 2 * HOUR_MS);
		assert.equal(statusOf(node)[STATUS_FLASH_DAYS], 36_500);
		assert.ok(memberOf(node).journal.lastIndex > 1800);
	});
});
