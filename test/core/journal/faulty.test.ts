/**
 * Random lives of a journal whose records rot. The journal always knows index and term of every entry, returns no wrong
 * byte, and keeps repairs across boots, snapshots, truncations and power cuts.
 */
import assert from "node:assert/strict";
import type { Journal } from "../../../core/journal/journal.ts";
import { RECORD_HEADER_BYTES } from "../../../core/journal/medium/layout.ts";
import { RECORD_PACKED } from "../../../core/journal/medium/record.ts";
import { recordsOf } from "../../../sim/faults/rot-strikes.ts";
import { type MemoryFlash, PowerCut } from "../../../sim/flash/memory-flash.ts";
import { Random } from "../../../sim/random.ts";
import { append, entry, formatted, Model, opened, RESERVE_BYTES, same, stream, writeSnapshot } from "./model.ts";

/** Changes one byte of a record that is whole. @returns false if there is none */
function rot(journal: Journal, flash: MemoryFlash, random: Random): boolean {
	const records = recordsOf(journal, flash).filter(({ isWhole, type }) => isWhole && type !== RECORD_PACKED);
	if (records.length === 0) return false;
	const { bytes, place } = records[random.below(records.length)];
	flash.bytes[place + random.below(bytes)] ^= 1 << random.below(8);
	return true;
}

/** Checks every entry. @returns how many cannot be read */
function check(journal: Journal, model: Model, where: string): number {
	assert.deepEqual([journal.lastIndex, journal.snapshotIndex], [model.lastIndex, model.snapshotIndex], where);
	const target = new Uint8Array(200);
	let faulty = 0;
	for (let index = model.snapshotIndex + 1; index <= model.lastIndex; index++) {
		const bytes = model.entries[index - model.snapshotIndex - 1];
		assert.equal(journal.termAt(index), model.termAt(index), `${where}, term of ${index}`);
		const length = journal.read(index, target, 0, bytes.length);
		if (length === 0) faulty++;
		else assert(same(target.subarray(0, length), bytes), `${where}, entry ${index}`);
	}
	assert.equal(journal.firstFaulty() !== Infinity, faulty > 0, where);
	return faulty;
}

/** Repairs entries until all are whole or there is no room. */
function mend(journal: Journal, model: Model): void {
	for (let index = journal.firstFaulty(); index !== Infinity; index = journal.firstFaulty()) {
		const bytes = model.entries[index - model.snapshotIndex - 1];
		if (journal.repair(index, bytes, 0, bytes.length) === 0) return;
	}
}

describe("rotten records", () => {
	it("do not end a sector early if a repair has the name of the record that it repairs (seed 196003971)", () => {
		const [flash, model] = [formatted(4096), new Model()];
		let journal = opened(flash);
		function add(): void {
			const first = model.lastIndex + 1;
			const entries = [entry(1, first, 0, 4)];
			append(journal, first, entries);
			model.append(first, entries);
		}
		for (let count = 0; count < 16; count++) add();
		flash.bytes[recordsOf(journal, flash)[0].place + RECORD_HEADER_BYTES] ^= 1;
		assert.equal(check(journal, model, "before the repair"), 1);
		mend(journal, model);
		const names = recordsOf(journal, flash).map(({ bytes, place }) =>
			flash.bytes.slice(place + bytes - 4, place + bytes),
		);
		assert.deepEqual([names.length, names[16]], [17, names[0]]);
		journal = opened(flash);
		add();
		assert.equal(check(opened(flash), model, "after two boots"), 0);
	});

	it("hide no index and no term, and their repairs last", () => {
		const counts = { rotten: 0, found: 0, cuts: 0, boots: 0 };
		for (let seed = 1; seed <= 60; seed++) {
			const random = new Random(seed);
			const flash = formatted();
			const model = new Model();
			let journal = opened(flash);
			for (let step = 0; step < 120; step++) {
				const where = `seed ${seed}, step ${step}`;
				const choice = random.below(10);
				if (choice < 4 && journal.roomBytes > RESERVE_BYTES) {
					const back = random.below(4) === 0 ? random.below(Math.min(5, model.lastIndex - model.snapshotIndex + 1)) : 0;
					const first = model.lastIndex + 1 - back;
					const entries: Uint8Array[] = [];
					let term = Math.max(1, model.termAt(model.lastIndex)) + (back > 0 ? 1 : 0);
					for (let i = random.below(3); i >= 0; i--) {
						entries.push(entry(term, first + entries.length, step, random.below(60)));
						term += random.below(3) === 0 ? 1 : 0;
					}
					append(journal, first, entries);
					model.append(first, entries);
				} else if (choice < 6) {
					if (rot(journal, flash, random)) counts.rotten++;
				} else if (choice === 6) {
					flash.cutAt = random.below(3) === 0 ? flash.operations + random.below(6) : -1;
					try {
						mend(journal, model);
					} catch (error) {
						if (!(error instanceof PowerCut)) throw error;
						counts.cuts++;
						flash.isOff = false;
						journal = opened(flash);
					}
					flash.cutAt = -1;
				} else if (choice === 7) {
					counts.boots++;
					journal = opened(flash);
				} else if (choice === 8 && journal.firstFaulty() === Infinity && model.lastIndex > model.snapshotIndex) {
					const index = model.snapshotIndex + 1 + random.below(model.lastIndex - model.snapshotIndex);
					const term = model.termAt(index);
					writeSnapshot(journal, index, term, stream(index, 300));
					model.install(index, term, stream(index, 300));
				}
				counts.found += check(journal, model, where);
			}
			for (let tries = 0; tries < 2; tries++) mend(journal, model);
			if (!journal.log.faulty.isFull && journal.roomBytes > 0)
				assert.equal(model.difference(journal), "", `seed ${seed}`);
		}
		console.log(`      ${JSON.stringify(counts)}`);
		assert(counts.found > 1000 && counts.cuts > 20);
	});
});
