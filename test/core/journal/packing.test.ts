/**
 * Boots that end soon leave sectors of the log nearly empty. When none is free, a boot packs the last ones, so there is
 * room for an entry as long as the entries themselves fit. The lives of cuts.ts cut each operation of a packing.
 */
import assert from "node:assert/strict";
import { beginPacking } from "../../../core/journal/boot/packing.ts";
import type { Journal } from "../../../core/journal/journal.ts";
import { planLayout, RECORD_HEADER_BYTES, SECTOR_HEADER_BYTES } from "../../../core/journal/medium/layout.ts";
import { atOnce } from "../../../core/slices.ts";
import { recordsOf } from "../../../sim/faults/rot-strikes.ts";
import { PowerCut } from "../../../sim/flash/memory-flash.ts";
import { SimulatedFlash } from "../../../sim/flash/simulated-flash.ts";
import { Random } from "../../../sim/random.ts";
import { append, entry, formatted, LIMITS, Model, opened, SECTOR } from "./model.ts";

/** Appends an entry, sometimes in place of the last ones, as a new leader does. */
function write(journal: Journal, model: Model, random: Random, payloadMax: number): void {
	const back = random.below(5) === 0 ? random.below(Math.min(model.lastIndex, 3) + 1) : 0;
	const index = model.lastIndex + 1 - back;
	const entries = [entry(model.termAt(model.lastIndex) + 1, index, back, random.below(payloadMax + 1))];
	append(journal, index, entries);
	model.append(index, entries);
}

describe("journal without a free sector", () => {
	it("has room for the entry of one more boot, again and again", () => {
		const flash = formatted();
		const model = new Model();
		const random = new Random(3);
		const before = flash.erases.slice();
		const boots = 300;
		for (let boot = 0; boot < boots; boot++) {
			const journal = opened(flash);
			assert.equal(model.difference(journal), "", `boot ${boot}`);
			assert(journal.roomBytes > 0, `boot ${boot}`);
			write(journal, model, random, 0);
		}
		assert.equal(model.difference(opened(flash)), "");
		const layout = planLayout(flash, LIMITS);
		const worn = flash.erases.map((count, sector) => count - before[sector]);
		assert(worn[layout.spare] <= boots / 3, `the spare sector was erased ${worn[layout.spare]} times`);
	});

	it("is packed although one of its sectors is worn out", () => {
		const full = formatted();
		const model = new Model();
		for (let isFull = false; !isFull;) {
			const journal = opened(full);
			write(journal, model, new Random(1), 0);
			isFull = journal.log.ring.freeSectors === 0;
		}
		const { log, sectors } = planLayout(full, LIMITS);
		for (let stuck = log; stuck < sectors; stuck++) {
			const flash = new SimulatedFlash(full.size, SECTOR);
			flash.become(full);
			flash.stuck.add(stuck);
			assert(opened(flash).roomBytes > 0, `sector ${stuck}`);
			assert.equal(model.difference(opened(flash)), "", `sector ${stuck}`);
		}
	});

	it("is packed although the header of one of its sectors has rotted", () => {
		// The first sector has no record, from which a boot could restore its header.
		for (let rotten = 2; rotten <= planLayout(formatted(), LIMITS).logSectors; rotten++) {
			const [flash, model] = [formatted(), new Model()];
			for (let boot = 0, hasRotted = false; boot < 40; boot++) {
				const journal = opened(flash);
				assert.equal(model.difference(journal), "");
				assert(journal.roomBytes > 0, `sector ${rotten}, boot ${boot}`);
				write(journal, model, new Random(1), 0);
				if (hasRotted || journal.log.ring.freeSectors > 0) continue;
				flash.bytes[journal.log.ring.placeOf(rotten) + 8] ^= 1;
				hasRotted = true;
			}
		}
	});

	it("continues in its last sector when the others are full", () => {
		const flash = formatted();
		const model = new Model();
		let journal = opened(flash);
		while (journal.log.ring.freeSectors > 0) {
			const index = model.lastIndex + 1;
			const entries = [entry(1, index, 0, 200)];
			append(journal, index, entries);
			model.append(index, entries);
		}
		for (let boot = 0; boot < 20; boot++) {
			journal = opened(flash);
			assert(journal.roomBytes > 0, `boot ${boot}`);
			write(journal, model, new Random(1), 0);
			assert.equal(model.difference(opened(flash)), "");
		}
	});

	it("finds its entries although the note of a packing fades after the sectors were erased", () => {
		const flash = formatted();
		const model = new Model();
		const random = new Random(3);
		const layout = planLayout(flash, LIMITS);
		const { program } = flash;
		/** Cuts a boot off at its first program that `isLast` accepts. @returns its place, or -1 if there is none */
		const cut = (isLast: (offset: number, source: Uint8Array) => boolean): number => {
			let place = -1;
			flash.program = (offset, source, at, length) => {
				program.call(flash, offset, source, at, length);
				if (!isLast(offset, source)) return;
				place = offset;
				throw new PowerCut();
			};
			try {
				opened(flash);
			} catch (error) {
				assert(error instanceof PowerCut);
			}
			flash.program = program;
			return place;
		};
		let packings = 0;
		for (let boot = 0; boot < 100; boot++) {
			// Only copy A of the hard state has the note.
			const isNote = (offset: number, source: Uint8Array) =>
				offset < layout.hardStateB * SECTOR && new DataView(source.buffer).getUint32(40, true) !== 0xffffffff;
			const note = cut(isNote);
			if (note >= 0) {
				packings++;
				assert(cut((offset) => offset >= layout.log * SECTOR) >= 0);
				flash.bytes.fill(0xff, note, note + 64);
			}
			const journal = opened(flash);
			assert.equal(model.difference(journal), "", `boot ${boot}`);
			write(journal, model, random, 0);
		}
		assert(packings > 2, `${packings}`);
	});

	// Seed 640904: a boot never packed a log with repairs. The log filled up, and no node could lead any more.
	it("keeps the repairs of rotten entries, and has room for more of them", () => {
		const flash = formatted();
		const model = new Model();
		// They are too long to be packed themselves.
		const entries = [1, 2, 3].map((index) => entry(1, index, 0, 250));
		for (const journal = opened(flash); journal.lastIndex < 3;)
			append(journal, journal.lastIndex + 1, [entries[journal.lastIndex]]);
		model.append(1, entries);
		for (let boot = 0; boot < 100; boot++) {
			const journal = opened(flash);
			const rotten = journal.firstFaulty();
			if (rotten !== Infinity) {
				const bytes = entries[rotten - 1];
				assert(journal.repair(rotten, bytes, 0, bytes.length) > 0, `boot ${boot} has no room for a repair`);
			}
			assert.equal(model.difference(journal), "", `boot ${boot}`);
			assert(journal.roomBytes > 0, `boot ${boot}`);
			const next = [entry(boot + 2, 4, 0, 0)];
			append(journal, 4, next);
			model.append(4, next);
			if (boot % 4 > 0) continue;
			for (const { first, place } of recordsOf(journal, flash))
				if (first === 1) flash.bytes[place + RECORD_HEADER_BYTES] ^= 1;
		}
	});

	it("stays as it is if the header of a sector no longer reads as it did", () => {
		const flash = formatted();
		append(opened(flash), 1, [entry(1, 1, 0, 10)]);
		const journal = opened(flash);
		append(journal, 2, [entry(1, 2, 0, 10)]);
		const { ring } = journal.log;
		for (let sector = ring.tailSequence; sector <= ring.headSequence; sector++)
			flash.bytes.fill(0, ring.placeOf(sector), ring.placeOf(sector) + SECTOR_HEADER_BYTES);
		const image = flash.bytes.slice();
		assert.equal(atOnce(beginPacking(journal, planLayout(flash, LIMITS), LIMITS)), false);
		assert.deepEqual(flash.bytes, image);
	});
});
