/** A boot reads the log from its snapshot on. It keeps the sectors of the older snapshot, and the scrubber reads them. */
import assert from "node:assert/strict";
import { ENTRY_COMMAND, writeEntryHeader } from "../../../core/entry.ts";
import { format } from "../../../core/journal/boot/format.ts";
import {
	RECORD_HEADER_BYTES,
	SECTOR_HEADER_BYTES,
	SNAPSHOT_HEADER_BYTES,
} from "../../../core/journal/medium/layout.ts";
import { SNAPSHOT_NEEDED, WHOLE } from "../../../core/journal/scrubber.ts";
import { MemoryFlash } from "../../../sim/flash/memory-flash.ts";
import {
	append,
	entry,
	FIRST_STREAM,
	IDENTITY,
	LIMITS,
	Model,
	opened,
	SECTOR,
	stream,
	writeSnapshot,
} from "./model.ts";

const EVERY = 100;

/** Counts the reads of each sector behind its header. */
class WatchedFlash extends MemoryFlash {
	readonly parsed = new Set<number>();

	override read(offset: number, target: Uint8Array, targetOffset: number, length: number): void {
		if (offset % SECTOR > SECTOR_HEADER_BYTES || length > SECTOR_HEADER_BYTES)
			this.parsed.add(Math.floor(offset / SECTOR));
		super.read(offset, target, targetOffset, length);
	}
}

/** Single appends until the ring has wrapped, with a snapshot after each hundred, and 50 behind the last. */
function aged(sectors: number) {
	const flash = new WatchedFlash(sectors * SECTOR, SECTOR);
	format(flash, LIMITS, IDENTITY, FIRST_STREAM, 0xabcd);
	const journal = opened(flash);
	const model = new Model();
	let older = model.copy();
	for (let index = 1; index <= 25 * EVERY + 50; index++) {
		const bytes = entry(1, index, 0, 20);
		if (index % 70 !== 0) writeEntryHeader(bytes, 0, ENTRY_COMMAND, 20, 1);
		append(journal, index, [bytes]);
		for (const twin of [model, older]) twin.append(index, [bytes]);
		if (index % EVERY !== 0) continue;
		older = model.copy();
		writeSnapshot(journal, index, 1, stream(index, 200));
		model.install(index, 1, stream(index, 200));
	}
	assert(journal.log.ring.headSequence > journal.log.ring.sectors, "the ring has not wrapped");
	flash.parsed.clear();
	return { flash, journal, model, older };
}

function scrub(journal: ReturnType<typeof opened>): number {
	let found = WHOLE;
	while (found === WHOLE && journal.scrubber.passes === 0) found = journal.scrubber.step();
	return found;
}

describe("a boot with a wrapped ring", () => {
	it("reads the records of no more sectors in a long ring than in a short one", () => {
		const parsed = [60, 180].map((sectors) => {
			const { flash, model } = aged(sectors);
			const journal = opened(flash);
			const { size } = flash.parsed;
			assert.equal(model.difference(journal), "");
			model.checkOutline(journal);
			return size;
		});
		assert.equal(parsed[0], parsed[1]);
		assert(parsed[0] < 20, `it read ${parsed[0]} sectors`);
	});

	it("keeps the log of the older snapshot while it writes on, and needs it when the newest one rots", () => {
		const { flash, journal: before, older } = aged(60);
		const journal = opened(flash);
		const { ring } = journal.log;
		assert(ring.keptSequence < ring.tailSequence);
		assert.equal(ring.freeSectors, before.log.ring.freeSectors);
		while (ring.freeSectors > 0) {
			const next = [entry(1, journal.lastIndex + 1, 0, 100)];
			older.append(journal.lastIndex + 1, next);
			append(journal, journal.lastIndex + 1, next);
		}
		flash.bytes[journal.snapshots.offsetOf(journal.snapshots.newestSlot) + SNAPSHOT_HEADER_BYTES] ^= 1;
		assert.equal(older.difference(opened(flash)), "");
	});

	it("reads that log if the ring is nearly full, and goes without a damaged sector of it", () => {
		const { flash, journal, model } = aged(60);
		const { ring } = journal.log;
		while (ring.freeSectors > 0) {
			const next = [entry(1, journal.lastIndex + 1, 0, 100)];
			model.append(journal.lastIndex + 1, next);
			append(journal, journal.lastIndex + 1, next);
		}
		const damaged = ring.tailSequence + 2;
		const records = ring.placeOf(damaged) + SECTOR_HEADER_BYTES;
		flash.bytes.fill(0, records, records + 200);
		const booted = opened(flash);
		assert.equal(model.difference(booted), "");
		assert(booted.log.ring.keptSequence > damaged);
	});

	it("frees that log with the next snapshot", () => {
		const journal = opened(aged(60).flash);
		writeSnapshot(journal, journal.lastIndex, 1, stream(1, 200));
		assert.equal(journal.log.ring.keptSequence, journal.log.ring.tailSequence);
	});

	it("leaves that log to the scrubber, which finds it whole", () => {
		const { flash } = aged(60);
		const journal = opened(flash);
		const { ring } = journal.log;
		assert.equal(scrub(journal), WHOLE);
		for (let sector = ring.keptSequence; sector <= ring.headSequence; sector++)
			assert(flash.parsed.has(ring.placeOf(sector) / SECTOR), `sector ${sector} was not read`);
	});

	for (const [what, offset] of [
		["an entry", SECTOR_HEADER_BYTES + RECORD_HEADER_BYTES],
		["the header of a sector", 5],
	] as const)
		it(`lets the scrubber order a snapshot when ${what} has rotted there`, () => {
			const { flash, journal: before, model } = aged(60);
			const { ring } = before.log;
			flash.bytes[ring.placeOf(ring.tailSequence + 2) + offset] ^= 1;
			const journal = opened(flash);
			assert.equal(model.difference(journal), "");
			assert.equal(scrub(journal), SNAPSHOT_NEEDED);
		});
});

describe("the scrubber", () => {
	it("marks no rotten entry that a truncation has removed", () => {
		const flash = new MemoryFlash(60 * SECTOR, SECTOR);
		format(flash, LIMITS, IDENTITY, FIRST_STREAM, 0xabcd);
		const journal = opened(flash);
		const entries = [1, 2].map((index) => entry(1, index, 0, 20));
		for (const [at, bytes] of entries.entries()) append(journal, 1 + at, [bytes]);
		journal.truncate(2);
		flash.bytes[Buffer.from(flash.bytes).indexOf(entries[1]) + 12] ^= 0xff;
		const found = scrub(journal);
		assert.deepEqual([journal.firstFaulty(), found], [Infinity, WHOLE]);
	});
});
