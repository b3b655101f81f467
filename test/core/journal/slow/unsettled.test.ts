/**
 * A power cut during an erase or a program leaves cells between 0 and 1. They may read as blank, as complete or as
 * anything else, and differently at each later read. Even so, no acknowledged entry is lost, no node stops, and the
 * journal programs no sector whose erase was interrupted.
 */
import assert from "node:assert/strict";
import { type Layout, planLayout } from "../../../../core/journal/medium/layout.ts";
import { REGION_HARD_STATE, REGION_LOG } from "../../../../core/journal/medium/medium.ts";
import { SUPERBLOCK_BYTES } from "../../../../core/journal/superblock.ts";
import { type MemoryFlash, PowerCut } from "../../../../sim/flash/memory-flash.ts";
import { SimulatedFlash } from "../../../../sim/flash/simulated-flash.ts";
import { Random } from "../../../../sim/random.ts";
import { type Cut, cutAt } from "../cuts.ts";
import { append, entry, FIRST_STREAM, formatted, LIMITS, opened } from "../model.ts";
import { statusOn } from "../ready.ts";
import { live } from "../steps.ts";

describe("journal on unsettled cells", () => {
	it("erases a sector again before it programs it, if a power cut interrupted its erase and it reads as blank", () => {
		const regions = new Map<string, number>();
		const regionOf = (layout: Layout, sector: number) => {
			if (sector < layout.hardStateB) return "hard state A";
			if (sector < layout.log) return "hard state B";
			if (sector < layout.snapshots) return "log";
			return sector < layout.snapshots + layout.snapshotSectors ? "snapshot 0" : "snapshot 1";
		};
		let erases = 0;
		live(3, 120, ({ bytes, flash, offset }) => {
			const layout = planLayout(flash, LIMITS);
			const { sectorSize } = flash;
			const sector = offset / sectorSize;
			// A packing writes the spare sector again before it counts.
			if (bytes !== null || sector >= layout.spare) return;
			const image = flash.copy();
			// The sector reads as blank until it is programmed.
			image.bytes.fill(0xff, offset, offset + sectorSize);
			image.unsettle(offset, new Uint8Array(sectorSize).fill(0xff), true);
			const again = useUp(image, offset);
			assert.equal(again, "erased", `erase ${++erases}: the sector at ${offset} was ${again}`);
			const region = regionOf(layout, sector);
			regions.set(region, (regions.get(region) ?? 0) + 1);
		});
		console.log(`      ${JSON.stringify(Object.fromEntries(regions))}`);
		assert.deepEqual([...regions.keys()].sort(), ["hard state A", "hard state B", "log", "snapshot 0", "snapshot 1"]);
	});

	it("keeps a vote after power cuts in the first writes of two boots, whatever the cells say later", () => {
		const random = new Random(5);
		const flash = formatted();
		opened(flash);
		const image = new SimulatedFlash(flash.size, flash.sectorSize);
		const cut = (way: Cut) => assert(cutAt(image, 0, way, random, () => opened(image)));
		for (let draw = 0; draw < 5000; draw++) {
			image.become(flash);
			cut("unstable");
			cut("unstable");
			opened(image).writeHardState(7, 2, 1);
			for (let boot = 0; boot < 3; boot++) assert.equal(opened(image).votedFor, 2, `draw ${draw}, boot ${boot}`);
		}
	});

	it("keeps a vote although an earlier write of the hard state fades, and a later one comes to light again", () => {
		const flash = formatted();
		opened(flash);
		const { program } = flash;
		/** Cuts off the first write of a boot. @returns its place and bytes */
		const cut = (): [number, Uint8Array] => {
			let [place, written] = [0, new Uint8Array(0)];
			flash.program = (offset, source, at, length) => {
				[place, written] = [offset, source.slice(at, at + length)];
				throw new PowerCut();
			};
			assert.throws(() => opened(flash), PowerCut);
			flash.program = program;
			return [place, written];
		};
		const [faded, whole] = cut();
		flash.bytes.set(whole, faded);
		const [hidden, bytes] = cut();
		flash.bytes.fill(0xff, faded, faded + whole.length);
		opened(flash).writeHardState(7, 2, 1);
		if (flash.bytes[hidden] === 0xff) flash.bytes.set(bytes, hidden);
		assert.equal(opened(flash).votedFor, 2);
	});

	it("never programs a torn slot of the hard state again, although the slots before it read as blank", () => {
		const flash = formatted();
		opened(flash);
		const ahead = flash.copy();
		const programs: number[] = [];
		const program = ahead.program.bind(ahead);
		ahead.program = (offset, ...bytes) => {
			programs.push(offset);
			program(offset, ...bytes);
		};
		opened(ahead).writeHardState(6, 1, 1);
		// The slot of the vote in copy A. The next boot would take it for its own vote.
		const torn = programs[programs.length - 2];
		flash.bytes[torn] = 0;
		opened(flash).writeHardState(7, 2, 1);
		assert.deepEqual([...flash.bytes.subarray(torn, torn + 4)], [0, 0xff, 0xff, 0xff]);
		assert.equal(opened(flash).votedFor, 2);
	});

	it("begins no incarnation whose format may have been cut off", () => {
		const [flash, lived] = [formatted(), formatted()];
		opened(lived);
		// The confirmation behind the superblock is the last program.
		for (const { bytes } of [flash, lived]) bytes.fill(0xff, SUPERBLOCK_BYTES, SUPERBLOCK_BYTES + 16);
		assert.equal(statusOn(flash, LIMITS), "SUPERBLOCK_DAMAGED");
		assert.equal(statusOn(lived, LIMITS), "READY");
	});

	it("needs, for many boots that write no entry, only the erases of its boot count", () => {
		const flash = formatted();
		append(opened(flash), 1, [entry(1, 1, 0, 20)]);
		opened(flash).prepare();
		const before = flash.erases.slice();
		const boots = 320;
		let ahead = 0;
		for (let boot = 0; boot < boots; boot++) {
			const journal = opened(flash);
			while (journal.prepare()) ahead++;
			assert.equal(journal.medium.erases[REGION_LOG], 0);
		}
		assert.equal(ahead, 0);
		// Each boot takes two slots of 64 bytes. A sector of 1,024 bytes lasts for 8 boots, and each copy has two
		// sectors.
		const worn = flash.erases.map((count, sector) => count - before[sector]);
		assert(Math.max(...worn) <= boots / 16 + 1, `${worn}`);
	});

	it("erases at most three sectors of the log for a boot that writes an entry, and wears them evenly", () => {
		const flash = formatted();
		const layout = planLayout(flash, LIMITS);
		let index = 0;
		const boots = 100;
		for (let boot = 0; boot < boots; boot++) {
			const journal = opened(flash);
			while (journal.prepare());
			append(journal, ++index, [entry(1, index, 0, 20)]);
			while (journal.prepare());
			assert(journal.medium.erases[REGION_LOG] <= 3);
			assert(journal.medium.erases[REGION_HARD_STATE] <= 2);
			if (!journal.log.ring.isCrowded) continue;
			for (let i = 0; i < 2; i++) {
				journal.beginSnapshot(index, 1);
				journal.prepare();
				journal.writeSnapshot(FIRST_STREAM, 0, 10);
				assert(journal.finishSnapshot(10, 0));
			}
		}
		const wear = [...flash.erases.subarray(layout.log, layout.snapshots)];
		assert(Math.max(...wear) - Math.min(...wear) <= 3, `the ring wears unevenly: ${wear}`);
	});
});

/**
 * Runs the journal until it uses the sector again. @returns "erased" or "programmed", whichever came first; else "not
 * used"
 */
function useUp(image: MemoryFlash, place: number): string {
	let first = "not used";
	const { program, erase } = image;
	image.program = (offset, source, sourceOffset, length) => {
		if (first === "not used" && offset >= place && offset < place + image.sectorSize) first = "programmed";
		program.call(image, offset, source, sourceOffset, length);
	};
	image.erase = (offset) => {
		if (first === "not used" && offset === place) first = "erased";
		erase.call(image, offset);
	};
	const journal = opened(image);
	for (let turn = 0; turn < 200 && first === "not used"; turn++) {
		journal.prepare();
		const index = journal.lastIndex + 1;
		append(journal, index, [entry(journal.lastTerm + 1, index, 0, 150)]);
		journal.writeHardState(journal.term, 1, 1);
		journal.beginSnapshot(index, journal.lastTerm);
		const stream = new Uint8Array(2500);
		for (let at = 0; at < stream.length;) {
			journal.prepare();
			at += journal.writeSnapshot(stream, at, stream.length - at);
		}
		assert(journal.finishSnapshot(stream.length, 0));
	}
	return first;
}
