/** Snapshot slots move through the ring, and the journal keeps its promises. `npm run check -- power-cuts` cuts each operation. */
import assert from "node:assert/strict";
import { format } from "../../../../core/journal/boot/format.ts";
import { openJournal } from "../../../../core/journal/boot/open.ts";
import { salvageJournal } from "../../../../core/journal/boot/salvage.ts";
import type { Journal } from "../../../../core/journal/journal.ts";
import { gapEnd, movesMax } from "../../../../core/journal/slot-moves.ts";
import { isForgetful } from "../../../../core/journal/status.ts";
import { SimulatedFlash } from "../../../../sim/flash/simulated-flash.ts";
import { Random } from "../../../../sim/random.ts";
import {
	append,
	entry,
	FIRST_STREAM,
	formatted,
	IDENTITY,
	LIMITS,
	Model,
	opened,
	SECTOR,
	stream,
	trySnapshot,
} from "../model.ts";

/** A ring of 20 sectors: six windows, and two more sectors. */
const SECTORS = 6 + 20 + 6 + 2;

class Mover {
	readonly flash = new SimulatedFlash(SECTORS * SECTOR, SECTOR);
	readonly model = new Model();
	journal!: Journal;
	/** Moves so far; the journal's own count starts again. */
	moves = 0;
	private readonly random: Random;

	constructor(seed = 1) {
		this.random = new Random(seed);
		format(this.flash, LIMITS, IDENTITY, FIRST_STREAM, 0xabcd);
		this.boot();
	}

	get ring() {
		return this.journal.log.ring;
	}

	boot(): void {
		this.journal = opened(this.flash);
		this.journal.allowMoves();
	}

	/** Appends an entry, takes a snapshot now and then, and ends the turn. */
	step(): void {
		const { journal, model, random } = this;
		const entries = [entry(1, model.lastIndex + 1, 0, 150)];
		append(journal, model.lastIndex + 1, entries);
		model.append(model.lastIndex + 1, entries);
		if (model.entries.length > 15 || random.chance(150)) this.snapshot();
		while (journal.prepare());
	}

	private snapshot(): void {
		const { journal, model, random } = this;
		const { moves } = journal.hardState;
		if (random.chance(300)) {
			// This leaves erased sectors in the slot.
			journal.beginSnapshot(model.lastIndex, 1);
			while (!journal.reserveSnapshot(2500)) journal.prepare();
			journal.abandonSnapshot();
		}
		if (random.chance(800) || model.entries.length > 15) {
			const bytes = stream(model.lastIndex, 1 + random.below(2500));
			while (!trySnapshot(journal, model.lastIndex, 1, bytes));
			model.install(model.lastIndex, 1, bytes);
		}
		if (journal.hardState.moves !== moves) this.moves++;
	}

	/** Steps until the slots have been everywhere, and a little longer. */
	goRound(look: () => void): void {
		for (let steps = 0; this.moves < movesMax(this.ring.layout) + 4; steps++) {
			assert.ok(steps < 10_000, "the slots have stopped");
			this.step();
			look();
		}
	}
}

describe("snapshot slots that move", () => {
	it("go round the ring, and each boot finds everything", () => {
		for (let seed = 1; seed <= 4; seed++) {
			const mover = new Mover(seed);
			const places = new Set<number>();
			mover.goRound(() => {
				places.add(mover.journal.snapshots.offsetOf(0)).add(mover.journal.snapshots.offsetOf(1));
				assert.equal(mover.model.difference(opened(mover.flash.copy())), "");
				if (mover.model.lastIndex % (40 * seed) === 0) mover.boot();
			});
			assert.equal(places.size, mover.ring.layout.windows + 2);
		}
	});

	it("make no write wait for an erase", () => {
		const mover = new Mover();
		while (mover.journal.prepare());
		mover.step();
		const { erasesInWrites } = mover.journal.medium;
		mover.goRound(() => assert.equal(mover.journal.medium.erasesInWrites, erasesInWrites));
	});

	it("stay at home in a ring that is too small", () => {
		const journal = opened(formatted());
		journal.allowMoves();
		assert.equal(journal.slotsMove, false);
	});

	it("do not hide a head that has its old content again, in the gap or elsewhere", () => {
		const mover = new Mover();
		const { flash, journal, ring } = mover;
		const old = new Map<number, Uint8Array>();
		const erase = flash.erase.bind(flash);
		flash.erase = (offset) => {
			old.set(offset, flash.bytes.slice(offset, offset + SECTOR));
			erase(offset);
		};
		let inGap = 0;
		mover.goRound(() => {
			// In the first round, old content is blank.
			if (ring.headSequence <= ring.sectors) return;
			const place = ring.placeOf(ring.headSequence);
			const copy = flash.copy();
			copy.bytes.set(old.get(place)!, place);
			const status = openJournal(copy, LIMITS);
			assert.ok(typeof status === "number" && isForgetful(status), `head ${ring.headSequence}`);
			if (ring.headSequence >= journal.hardState.gapStart && ring.headSequence < gapEnd(ring.layout, journal.hardState))
				inGap++;
		});
		assert.ok(inGap > 100);
	});

	it("let the spare sector replace any worn one", () => {
		for (let stuck = 6; stuck < SECTORS - 2; stuck++) {
			const mover = new Mover(stuck);
			while (mover.moves < 3) mover.step();
			mover.flash.stuck.add(stuck);
			mover.goRound(() => {});
			assert.equal(6 + mover.journal.hardState.wornSector, stuck);
			assert.equal(mover.model.difference(opened(mover.flash)), "", `sector ${stuck}`);
		}
	});

	it("are found by a salvage without any hard state, and so is the whole log", () => {
		const mover = new Mover();
		mover.goRound(() => {
			if (mover.model.lastIndex % 3 !== 0) return;
			const copy = mover.flash.copy();
			copy.bytes.fill(0xff, 2 * SECTOR, 6 * SECTOR);
			const journal = salvageJournal(copy, LIMITS);
			assert.ok(typeof journal !== "number");
			assert.equal(mover.model.difference(journal), "", `at entry ${mover.model.lastIndex}`);
		});
	});

	it("are at home again after a format", () => {
		const mover = new Mover();
		while (mover.moves < 5) mover.step();
		format(mover.flash, LIMITS, IDENTITY, FIRST_STREAM, 0xabcd);
		const journal = opened(mover.flash);
		assert.deepEqual([journal.slotsMove, new Model().difference(journal)], [false, ""]);
	});
});
