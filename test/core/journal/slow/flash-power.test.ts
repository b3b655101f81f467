/** Faults of docs/internals/flash-faults.md that a power cut causes, each with its outcome. `npm run check -- power-cuts` mixes them all. */
import assert from "node:assert/strict";
import { planLayout, SNAPSHOT_HEADER_BYTES } from "../../../../core/journal/medium/layout.ts";
import {
	RECORD_ENTRIES,
	RECORD_MAGIC,
	RECORD_RESTART,
	RECORD_TRUNCATION,
	TRAILER_MAGIC,
} from "../../../../core/journal/medium/record.ts";
import { SimulatedFlash } from "../../../../sim/flash/simulated-flash.ts";
import { Random } from "../../../../sim/random.ts";
import { CUTS, type Cut, cutAt, interrupt } from "../cuts.ts";
import { append, entry, formatted, LIMITS, type Model, opened } from "../model.ts";
import { judge, live, type Operation } from "../steps.ts";

const STEPS = 120;

/** What an operation is for. */
interface Purpose {
	readonly what: "erase" | "hard state A" | "hard state B" | "record" | "trailer" | "sector" | "snapshot" | "header";
	/** Of a record or trailer: its type. */
	readonly type: number;
}

function purposeOf({ bytes, flash, offset }: Operation): Purpose {
	const { hardStateB, log, snapshots, snapshotSectors, spare } = planLayout(flash, LIMITS);
	const sector = Math.floor(offset / flash.sectorSize);
	if (bytes === null) return { what: "erase", type: 0 };
	if (sector < hardStateB) return { what: "hard state A", type: 0 };
	if (sector < log) return { what: "hard state B", type: 0 };
	if (sector >= snapshots && sector < spare) {
		const inSlot =
			offset - (snapshots + (sector < snapshots + snapshotSectors ? 0 : snapshotSectors)) * flash.sectorSize;
		return { what: inSlot < SNAPSHOT_HEADER_BYTES ? "header" : "snapshot", type: 0 };
	}
	if (bytes[0] === RECORD_MAGIC) return { what: "record", type: bytes[1] };
	return bytes[0] === TRAILER_MAGIC ? { what: "trailer", type: bytes[1] } : { what: "sector", type: 0 };
}

/**
 * Cuts the power in all operations of a journal's life that `selects` names. After each cut the journal must hold all
 * of the interrupted step, or nothing of it.
 * @returns the number of cuts
 */
function cutEach(
	cuts: readonly Cut[],
	selects: (purpose: Purpose) => boolean,
	check: (found: Model, operation: Operation) => void = () => undefined,
): number {
	let count = 0;
	const random = new Random(7);
	for (const seed of [1, 2, 3]) {
		let image: SimulatedFlash | undefined;
		live(seed, STEPS, (operation) => {
			if (!selects(purposeOf(operation))) return;
			image ??= new SimulatedFlash(operation.flash.size, operation.flash.sectorSize);
			for (const cut of cuts) {
				interrupt(image, operation, cut, random);
				check(judge(opened(image), operation.outcomes), operation);
				// Cells between two states may read differently at the next boot.
				if (cut === "unstable") for (let boot = 0; boot < 3; boot++) judge(opened(image), operation.outcomes);
				count++;
			}
		});
	}
	return count;
}

function isProgram({ what }: Purpose): boolean {
	return what !== "erase";
}

describe("a power cut", () => {
	it("before or after any program loses nothing acknowledged", () => {
		assert(cutEach(["nothing"], isProgram) > 500);
	});

	it("after the first bytes of a program leaves nothing half there", () => {
		assert(cutEach(["prefix"], isProgram) > 500);
	});

	it("after some bits of a program leaves nothing half there", () => {
		assert(cutEach(["bits"], isProgram) > 500);
	});

	it("that leaves cells between two states changes nothing at later boots", () => {
		assert(cutEach(["unstable"], isProgram) > 500);
	});

	it("in the middle of an erase harms neither the old content that counts nor the new one", () => {
		assert(cutEach(["prefix", "bits", "unstable"], ({ what }) => what === "erase") > 100);
	});

	it("between a record and its trailer drops the record, which nobody has acknowledged", () => {
		const isEntries = ({ what, type }: Purpose) => what === "trailer" && type === RECORD_ENTRIES;
		const count = cutEach(["nothing"], isEntries, ({ lastIndex }, { bytes, outcomes }) => {
			assert(bytes !== null);
			const last = new DataView(bytes.slice().buffer).getUint32(4, true);
			// An entry that replaces others leaves these.
			if (last > outcomes[0].lastIndex) assert(lastIndex < last);
		});
		assert(count > 100);
	});

	it("right after a trailer keeps the entries, although the client got no answer", () => {
		let count = 0;
		live(5, STEPS, (operation) => {
			const { what, type } = purposeOf(operation);
			if (what !== "trailer" || type !== RECORD_ENTRIES) return;
			const { bytes, flash, offset } = operation;
			assert(bytes !== null);
			const image = flash.copy();
			image.program(offset, bytes, 0, bytes.length);
			const { lastIndex } = judge(opened(image), operation.outcomes);
			assert.equal(lastIndex, new DataView(bytes.slice().buffer).getUint32(4, true));
			count++;
		});
		assert(count > 50);
	});

	it("between the two copies of the hard state keeps the newer one", () => {
		const count = cutEach(
			CUTS,
			({ what }) => what === "hard state B",
			({ term, votedFor }, { bytes }) => {
				assert(bytes !== null);
				const view = new DataView(bytes.slice().buffer);
				assert.deepEqual([term, votedFor], [view.getUint32(8, true), view.getUint8(5)]);
			},
		);
		assert(count > 100);
	});

	it("in a truncation leaves the old log or the shorter one", () => {
		assert(cutEach(CUTS, ({ type }) => type === RECORD_TRUNCATION) > 20);
	});

	it("anywhere in a snapshot leaves the old one in force", () => {
		const count = cutEach(
			["nothing", "prefix", "bits"],
			({ what }) => what === "snapshot",
			(found, { outcomes }) => {
				assert.equal(found.snapshotIndex, outcomes[0].snapshotIndex);
			},
		);
		assert(count > 100);
		assert(cutEach(CUTS, ({ what }) => what === "header") > 50);
	});

	it("between a whole snapshot and the restart of the log keeps the snapshot", () => {
		const count = cutEach(
			CUTS,
			({ type }) => type === RECORD_RESTART,
			(found, { outcomes }) => {
				assert.equal(found, outcomes[outcomes.length - 1]);
			},
		);
		assert(count > 10);
	});

	it("at a random point of each of 100 boots never lowers the count of boots, and hardly wears", () => {
		const start = formatted();
		append(opened(start), 1, [entry(1, 1, 0, 20)]);
		const image = new SimulatedFlash(start.size, start.sectorSize);
		image.become(start);
		const random = new Random(35);
		let epoch = 0;
		for (let boot = 0; boot < 100; boot++) {
			cutAt(image, random.below(4), CUTS[random.below(CUTS.length)], random, () => {
				const { bootEpoch, lastIndex } = opened(image);
				assert(bootEpoch > epoch && lastIndex === 1);
				epoch = bootEpoch;
			});
		}
		assert(epoch > 20);
		assert(Math.max(...image.erases) <= 100 / 6, `${image.erases}`);
	});
});
