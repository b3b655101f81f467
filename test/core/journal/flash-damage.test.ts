/** Faults of docs/internals/flash-faults.md in which a flash loses or invents content, each with its outcome. */
import assert from "node:assert/strict";
import { crc32c } from "../../../core/bytes.ts";
import { format } from "../../../core/journal/boot/format.ts";
import { openJournal } from "../../../core/journal/boot/open.ts";
import type { Journal } from "../../../core/journal/journal.ts";
import { planLayout, RECORD_HEADER_BYTES, SECTOR_HEADER_BYTES } from "../../../core/journal/medium/layout.ts";
import { changeSecrets, readSecrets, SECRET_BYTES } from "../../../core/journal/secret.ts";
import { statusName } from "../../../core/journal/status.ts";
import { type FlashRecord, recordsOf } from "../../../sim/faults/rot-strikes.ts";
import { type MemoryFlash, PowerCut } from "../../../sim/flash/memory-flash.ts";
import { SimulatedFlash } from "../../../sim/flash/simulated-flash.ts";
import { Random } from "../../../sim/random.ts";
import {
	append,
	entry,
	FIRST_STREAM,
	formatted,
	IDENTITY,
	joined,
	LIMITS,
	Model,
	opened,
	readLog,
	readSnapshot,
	SECTOR,
	same,
	stream,
	trySnapshot,
	writeSnapshot,
} from "./model.ts";
import { statusOn } from "./ready.ts";

const ENTRIES = 20;

interface Written {
	readonly flash: MemoryFlash;
	readonly entries: Uint8Array[];
	readonly records: readonly FlashRecord[];
	readonly journal: Journal;
}

/** A journal with 20 entries in several sectors, a record for each. */
function written(): Written {
	const flash = formatted();
	const journal = opened(flash);
	const entries: Uint8Array[] = [];
	for (let index = 1; index <= ENTRIES; index++) {
		entries.push(entry(1, index, 0, 100));
		append(journal, index, entries.slice(-1));
	}
	return { flash, entries, journal, records: recordsOf(journal, flash) };
}

/** Checks that the journal has lost just the content of one entry, and takes it back from another member. */
function assertRepaired(flash: MemoryFlash, entries: readonly Uint8Array[], index: number): void {
	const journal = opened(flash);
	assert.deepEqual([journal.lastIndex, journal.termAt(index), journal.firstFaulty()], [ENTRIES, 1, index]);
	assert.equal(journal.read(index, new Uint8Array(200), 0, 200), 0);
	assert(journal.repair(index, entries[index - 1], 0, entries[index - 1].length) > 0);
	assertWhole(flash, entries);
}

function assertWhole(flash: MemoryFlash, entries: readonly Uint8Array[]): void {
	assert(same(readLog(opened(flash), 1), joined(entries)));
}

/** @returns a flash that is about to misbehave, with its journal */
function misbehaving(prepare: (flash: SimulatedFlash, journal: Journal) => void): [SimulatedFlash, Journal] {
	const { flash } = written();
	const image = new SimulatedFlash(flash.size, flash.sectorSize);
	image.become(flash);
	const journal = opened(image);
	append(journal, ENTRIES + 1, [entry(1, ENTRIES + 1, 0, 10)]);
	prepare(image, journal);
	return [image, journal];
}

describe("a flash that loses its content", () => {
	it("costs nothing if a trailer has rotted, in the middle or at the end", () => {
		for (const at of [6, ENTRIES - 1]) {
			const { flash, entries, records } = written();
			flash.bytes[records[at].place + records[at].bytes - 3] ^= 1;
			assertWhole(flash, entries);
		}
	});

	it("costs nothing if headers of sectors have rotted, of one or of all", () => {
		const { flash, entries, journal } = written();
		const { ring } = journal.log;
		assert(ring.headSequence - ring.tailSequence >= 2);
		for (let sequence = ring.tailSequence; sequence <= ring.headSequence; sequence++) {
			const rotten = flash.copy();
			rotten.bytes.fill(0, ring.placeOf(sequence), ring.placeOf(sequence) + SECTOR_HEADER_BYTES);
			assertWhole(rotten, entries);
		}
		// Only one header is left: without any, nothing says where the ring begins.
		for (let sequence = ring.tailSequence + 1; sequence <= ring.headSequence; sequence++)
			flash.bytes[ring.placeOf(sequence) + 9] ^= 1;
		assertWhole(flash, entries);
	});

	it("stops no node that has a whole superblock, and any without", () => {
		for (const damage of ["rot", "blank", "zeros"])
			for (const copy of [0, 1]) {
				const { flash, entries, journal } = written();
				const secret = { id: 7, bytes: new Uint8Array(SECRET_BYTES).fill(9) };
				assert(changeSecrets(journal.medium, [secret]));
				const spoil = (place: number) => {
					if (damage === "rot") flash.bytes[place + 4] ^= 1;
					else flash.bytes.fill(damage === "blank" ? 0xff : 0, place, place + SECTOR);
				};
				spoil(copy * SECTOR);
				assertWhole(flash, entries);
				// That boot has written the copy again, so the other one may rot now.
				spoil((1 - copy) * SECTOR);
				assertWhole(flash, entries);
				assert.deepEqual(readSecrets(flash), [secret]);
				flash.bytes.fill(0, 0, 2 * SECTOR);
				assert.equal(statusOn(flash, LIMITS), "SUPERBLOCK_DAMAGED");
			}
	});

	it("may only be hard to read for a moment: then nothing is repaired", () => {
		const { flash, entries, journal, records } = written();
		const { place } = records[6];
		flash.bytes[place + RECORD_HEADER_BYTES + 30] ^= 1;
		assert.equal(journal.read(7, new Uint8Array(200), 0, 200), 0);
		flash.bytes[place + RECORD_HEADER_BYTES + 30] ^= 1;
		assert.equal(journal.firstFaulty(), Infinity);
		assert(same(readLog(journal, 1), joined(entries)));
	});

	it("after a write was read back makes the node AMNESIA, never its log shorter", () => {
		for (const at of [6, ENTRIES - 2]) {
			const { flash, records } = written();
			flash.bytes.fill(0xff, records[at].place, records[at].place + records[at].bytes);
			assert.equal(statusOn(flash, LIMITS), "RECORD_DAMAGED");
		}
	});

	it("in any one unit of a record that was acknowledged never makes the log shorter", () => {
		const { flash, entries, records } = written();
		const { place, bytes } = records[6];
		for (let at = place; at < place + bytes - 16; at += 16) {
			const lost = flash.copy();
			lost.bytes.fill(0xff, at, at + 16);
			assertRepaired(lost, entries, 7);
		}
	});
});

describe("a flash that does not do what it is told", () => {
	it("gets a record again in another sector if it ignores a program", () => {
		const [image, journal] = misbehaving((flash) => flash.loseNext());
		append(journal, ENTRIES + 2, [entry(1, ENTRIES + 2, 0, 10)]);
		assert.equal(journal.medium.readBacksFailed, 1);
		assert(same(readLog(opened(image), ENTRIES + 2), entry(1, ENTRIES + 2, 0, 10)));
	});

	// Seed 773965: the trailer was written, and the entry looked like one that had rotted. Nobody else had it.
	it("leaves no entry behind that nobody acknowledged, if it ignores a program and then loses its power", () => {
		const [image, journal] = misbehaving((flash) => flash.loseNext());
		image.onOperation = () => {
			if (journal.medium.readBacksFailed > 0) throw new PowerCut();
		};
		assert.throws(() => append(journal, ENTRIES + 2, [entry(1, ENTRIES + 2, 0, 10)]), PowerCut);
		image.onOperation = null;
		assert.deepEqual([opened(image).lastIndex, opened(image).firstFaulty()], [ENTRIES + 1, Infinity]);
	});

	/**
	 * Writes some rounds through the log, with a start after every few entries.
	 * @param from round of the log in which the sector wears out; later than 0, it keeps the records of an earlier round
	 */
	function wearOut(stuck: number, from: number, bootEvery: number): void {
		const { logSectors } = planLayout(formatted(), LIMITS);
		const [image, first] = misbehaving((flash) => from === 0 && flash.stuck.add(stuck));
		const model = new Model();
		let journal = first;
		model.append(1, [...written().entries, entry(1, ENTRIES + 1, 0, 10)]);
		let rounds = 0;
		for (let index = ENTRIES + 2; index < 400; index++) {
			journal.prepare();
			const entries = [entry(1 + (index >> 5), index, 0, 100)];
			append(journal, index, entries);
			model.append(index, entries);
			if (journal.roomBytes < 1500) {
				for (let times = 0; times < 2; times++) writeSnapshot(journal, index, model.termAt(index), stream(index, 20));
				model.install(index, model.termAt(index), stream(index, 20));
			}
			rounds = Math.max(rounds, journal.log.ring.headSequence / logSectors);
			if (rounds > from && from > 0) image.stuck.add(stuck);
			if (index % bootEvery !== 0) continue;
			journal = opened(image);
			assert.equal(model.difference(journal), "", `sector ${stuck}, entry ${index}`);
		}
		assert(rounds > 4, `${rounds}`);
	}

	it("loses nothing if a sector of the log is worn out, wherever it is", () => {
		const { log, logSectors } = planLayout(formatted(), LIMITS);
		for (let stuck = log; stuck < log + logSectors; stuck++) wearOut(stuck, 0, 13);
	});

	it("loses nothing if a worn sector keeps the records of an earlier round", () => {
		const { log, logSectors } = planLayout(formatted(), LIMITS);
		for (let stuck = log; stuck < log + logSectors; stuck++)
			for (const bootEvery of [1, 2, 3, 5, 7]) wearOut(stuck, 1, bootEvery);
	});

	it("loses nothing if a sector of a snapshot is worn out, blank or not", () => {
		const { snapshots, spare } = planLayout(formatted(), LIMITS);
		const bytes = stream(1, 2 * SECTOR + 100);
		for (let stuck = snapshots; stuck < spare; stuck++) {
			const [image, journal] = misbehaving((flash) => flash.stuck.add(stuck));
			for (let index = 1; index <= 4; index++) {
				while (!trySnapshot(journal, index, 1, bytes));
				const found = opened(image.copy());
				assert.equal(found.snapshotIndex, index, `sector ${stuck}`);
				assert(same(readSnapshot(found), bytes));
			}
			assert(opened(image).medium.isWorn);
		}
	});

	it("can be formatted although a sector is worn out", () => {
		const { log, sectors } = planLayout(formatted(), LIMITS);
		for (let stuck = log; stuck < sectors; stuck++) {
			const flash = new SimulatedFlash(sectors * SECTOR, SECTOR);
			flash.stuck.add(stuck);
			format(flash, LIMITS, IDENTITY, FIRST_STREAM, 0xabcd);
			assert.equal(new Model().difference(opened(flash)), "", `sector ${stuck}`);
		}
	});

	// Seed 779103: the write went on in the next slot, and two power cuts made the gap look like a lost vote.
	it("gets the hard state again in the same slot if it ignores a program, in either copy", () => {
		for (const lost of [0, 1]) {
			let programs = 0;
			const [image, journal] = misbehaving((flash) => {
				flash.onOperation = () => programs++ === lost && flash.loseNext();
			});
			const { sequence } = journal.hardState;
			journal.writeHardState(5, 1, 1);
			assert.deepEqual([journal.hardState.sequence, opened(image).term], [sequence + 1, 5]);
		}
	});

	it("stops the node by name if it is worn out", () => {
		const [image, journal] = misbehaving((flash) => {
			for (let sector = 0; sector < flash.size / SECTOR; sector++) flash.stuck.add(sector);
		});
		assert.throws(() => append(journal, ENTRIES + 2, [entry(1, 1, 0, 10)]), /FLASH_WORN/);
		assert.throws(() => journal.writeHardState(5, 1, 1), /FLASH_WORN/);
		image.stuck.clear();
		assert.deepEqual([opened(image).term, opened(image).lastIndex], [0, ENTRIES + 1]);
	});

	it("gets a record again in another sector if it programs another place", () => {
		const { log, snapshots } = planLayout(formatted(), LIMITS);
		let kept = 0;
		for (let seed = 1; seed <= 100; seed++) {
			const [image, journal] = misbehaving((flash) =>
				flash.misdirect(new Random(seed), [log * SECTOR, snapshots * SECTOR, flash.size]),
			);
			try {
				append(journal, ENTRIES + 2, [entry(1, ENTRIES + 2, 0, 10)]);
			} catch (error) {
				// The bytes went where the journal wanted to program next, which the simulated chip refuses.
				assert(error instanceof RangeError);
				continue;
			}
			kept++;
			assert.equal(journal.medium.readBacksFailed, 1);
			assert(same(readLog(opened(image), ENTRIES + 2), entry(1, ENTRIES + 2, 0, 10)), `seed ${seed}`);
		}
		assert(kept > 50, `${kept}`);
	});
});

describe("a flash with impossible content", () => {
	it("never makes the node read outside of it", () => {
		const { flash, journal, records } = written();
		const { ring } = journal.log;
		const statuses = new Set<string>();
		for (const { place } of records)
			for (const length of [0, 1, 5000, 65535]) {
				const image = flash.copy();
				const view = new DataView(image.bytes.buffer);
				let sequence = ring.tailSequence;
				while (place - ring.placeOf(sequence) >= SECTOR || place < ring.placeOf(sequence)) sequence++;
				const seed = (journal.log.seedOf(sequence) ^ (place - ring.placeOf(sequence))) >>> 0;
				view.setUint16(place + 10, length, true);
				view.setUint32(place + 28, crc32c(seed, image.bytes, place, 28), true);
				const { read } = image;
				image.read = (offset, target, at, count) => {
					assert(offset >= 0 && count >= 0 && offset + count <= image.size && at + count <= target.length);
					read.call(image, offset, target, at, count);
				};
				statuses.add(statusOn(image, LIMITS));
			}
		assert(statuses.has("RECORD_DAMAGED"), [...statuses].join(" "));
	});

	it("and with numbers that are used up stops by name", () => {
		const { journal } = written();
		journal.log.ring.headSequence = 0xffffffff;
		assert.throws(() => {
			for (let index = ENTRIES + 1; ; index++) append(journal, index, [entry(1, index, 0, 100)]);
		}, /sector numbers are used up/);
		journal.hardState.sequence = 0xfffffffe;
		assert.throws(() => journal.writeHardState(2, 1, 1), /writes are used up/);
	});
});

describe("a boot without enough memory", () => {
	it("fails before it writes anything, and a later one succeeds", () => {
		const { flash, entries } = written();
		const { Uint8Array: real } = globalThis;
		let failed = 0;
		for (let allowed = 0; ; allowed++) {
			const image = flash.copy();
			let left = allowed;
			globalThis.Uint8Array = new Proxy(real, {
				construct(target, values) {
					if (left-- === 0) throw new RangeError("Array buffer allocation failed");
					// Arrays of the proxy would each have a shape of their own, and V8 would run all later tests slowly.
					return Reflect.construct(target, values);
				},
			});
			let status = "";
			try {
				const found = openJournal(image, LIMITS, IDENTITY);
				status = typeof found === "number" ? statusName(found) : "READY";
			} catch (error) {
				assert(error instanceof RangeError);
				failed++;
			} finally {
				globalThis.Uint8Array = real;
			}
			assertWhole(image, entries);
			if (status === "READY") break;
			assert.equal(status, "");
		}
		assert(failed > 5);
	});
});
