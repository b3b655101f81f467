import assert from "node:assert/strict";
import { salvageJournal } from "../../../core/journal/boot/salvage.ts";
import { planLayout } from "../../../core/journal/medium/layout.ts";
import { SNAPSHOT_DAMAGED } from "../../../core/journal/status.ts";
import { recordsOf } from "../../../sim/faults/rot-strikes.ts";
import { append, entry, formatted, joined, LIMITS, opened, SECTOR, same, stream, writeSnapshot } from "./model.ts";

const ENTRIES = 24;
const SNAPSHOT = 7;

describe("a salvaged journal", () => {
	const whole = formatted();
	const written = opened(whole);
	const entries = Array.from({ length: ENTRIES }, (_, at) => entry(1, at + 1, 0, 100));
	for (const [at, bytes] of entries.entries()) append(written, at + 1, [bytes]);
	writeSnapshot(written, SNAPSHOT, 1, stream(1, 50));
	const { hardStateA, log, snapshots } = planLayout(whole, LIMITS);

	/** Zeroes bytes of the flash, and checks that the rest has only right entries. @returns the last index */
	function lastIndexWithout(from: number, to: number): number {
		const flash = whole.copy();
		flash.bytes.fill(0, from, to);
		const journal = salvageJournal(flash, LIMITS);
		assert(typeof journal !== "number");
		const found: Uint8Array[] = [];
		journal.visitEntries((_index, bytes, at) => found.push(bytes.slice(at, at + entries[0].length)));
		assert(same(joined(found), joined(entries.slice(SNAPSHOT, journal.lastIndex))));
		assert.equal(flash.operations, 0);
		return journal.lastIndex;
	}

	it("has the whole log without any hard state", () => {
		assert.equal(lastIndexWithout(hardStateA * SECTOR, log * SECTOR), ENTRIES);
	});

	it("ends before a record that has rotted, or is gone", () => {
		for (const { bytes, first, place } of recordsOf(written, whole).slice(SNAPSHOT)) {
			assert.equal(lastIndexWithout(place + 40, place + 50), first - 1);
			assert.equal(lastIndexWithout(place, place + bytes), first - 1);
		}
	});

	it("has at least the snapshot if sectors of the log are gone", () => {
		for (let sector = log; sector < snapshots; sector++)
			assert(lastIndexWithout(sector * SECTOR, (sector + 1) * SECTOR) >= SNAPSHOT);
		assert.equal(lastIndexWithout(log * SECTOR, snapshots * SECTOR), SNAPSHOT);
	});

	it("does not exist without a snapshot", () => {
		const flash = whole.copy();
		flash.bytes.fill(0, snapshots * SECTOR);
		assert.equal(salvageJournal(flash, LIMITS), SNAPSHOT_DAMAGED);
	});
});
