/** The life of a journal, step by step, and what its flash may hold at each moment: for tests that cut the power. */
import assert from "node:assert/strict";
import { format } from "../../../core/journal/boot/format.ts";
import type { Journal } from "../../../core/journal/journal.ts";
import { sectorRoomBytes } from "../../../core/journal/medium/layout.ts";
import type { MemoryFlash } from "../../../sim/flash/memory-flash.ts";
import { SimulatedFlash } from "../../../sim/flash/simulated-flash.ts";
import { Random } from "../../../sim/random.ts";
import { append, entry, FIRST_STREAM, IDENTITY, LIMITS, Model, opened, stream, writeSnapshot } from "./model.ts";

/** The longest entry, with its header. */
const ENTRY_BYTES = 208;
const ENTRIES = 6;
/** A steady node takes a snapshot when the log has less room than this. */
const STEADY_ROOM_BYTES = 1200;
/** Number of steps after which the node may begin another mode of life. */
const MODE_STEPS = 25;
/**
 * Partitions as tiny as a journal can have: the log has 6 or 8 sectors. Most lives have small sectors: their ring goes
 * round more often, and they are quicker.
 */
const PARTITIONS = [
	{ sectorSize: 1024, sectors: 20 },
	{ sectorSize: 2048, sectors: 18 },
	{ sectorSize: 2048, sectors: 20 },
	...Array.from({ length: 12 }, () => ({ sectorSize: 1024, sectors: 20 })),
];
/** In every fourth life the slots move. Their ring has four windows, and up to four more sectors. */
const MOVING_EVERY = 4;
const MOVING_SECTORS = 26;
/** A steady node of those lives takes a snapshot when its log has more sectors, so that the windows are free. */
const MOVING_USED_SECTORS = 3;
/** The most steps before the first cut: the slots may have gone round the ring by then. */
const MOVING_AGE_STEPS = 800;

/** A program or an erase that is about to happen. */
export interface Operation {
	/** Counted from 0 on, from the first boot. */
	readonly number: number;
	readonly offset: number;
	/** The bytes to program; null for an erase. */
	readonly bytes: Uint8Array | null;
	/** The flash before the operation. */
	readonly flash: MemoryFlash;
	/** What the flash may hold if the power fails now: from "nothing of the step" (first) to "all of it" (last). */
	readonly outcomes: readonly Model[];
}

/** Flash that tells about each program and erase before it happens. */
export class WatchedFlash extends SimulatedFlash {
	watch: (offset: number, bytes: Uint8Array | null) => void = () => {};

	override program(offset: number, source: Uint8Array, sourceOffset: number, length: number): void {
		this.watch(offset, source.subarray(sourceOffset, sourceOffset + length));
		super.program(offset, source, sourceOffset, length);
	}

	override erase(offset: number): void {
		this.watch(offset, null);
		super.erase(offset);
	}
}

/** A snapshot that is written in pieces, while the node appends and votes. */
interface Pending {
	readonly index: number;
	readonly term: number;
	readonly bytes: Uint8Array;
	written: number;
}

/** Only the lives with moves have so many sectors. */
function allowMoves(journal: Journal): void {
	if (journal.log.ring.layout.sectors >= MOVING_SECTORS) journal.allowMoves();
}

/** A journal, what it must hold, and what it may hold while it writes. */
class Life {
	readonly model: Model;
	outcomes: readonly Model[];
	/** Moves of slots when a snapshot of its own began. */
	moves = 0;
	private readonly flash: MemoryFlash;
	private readonly random: Random;
	private journal: Journal;
	private pending: Pending | null = null;

	constructor(flash: MemoryFlash, random: Random, journal: Journal, model: Model) {
		allowMoves(journal);
		this.flash = flash;
		this.random = random;
		this.journal = journal;
		this.model = model;
		this.outcomes = [model.copy()];
	}

	/** @returns the room that the log has with so many sectors in use */
	roomWith(sectors: number): number {
		return (this.journal.log.ring.sectors - sectors) * sectorRoomBytes(LIMITS, this.flash.sectorSize);
	}

	restart(): void {
		this.journal = opened(this.flash);
		allowMoves(this.journal);
		this.model.checkOutline(this.journal);
		this.pending = null;
	}

	/** Changes journal and model in the same way. @param outcomes what the flash may hold at each moment of `run` */
	private change(outcomes: readonly Model[], run: () => void): void {
		this.outcomes = outcomes;
		run();
		this.outcomes = [this.model.copy()];
		assert.equal(this.model.difference(this.journal), "");
	}

	/** @param roomBytes the node takes a snapshot when the log has less room */
	step(salt: number, roomBytes: number): void {
		const { journal, model, random } = this;
		if (random.chance(667)) journal.prepare();
		const room = journal.roomBytes;
		if (room < Math.max(roomBytes, ENTRY_BYTES)) {
			this.pending ??= this.begin(model.lastIndex, stream(salt, 300));
			while (this.pending !== null) this.continueSnapshot();
			return;
		}
		if (this.pending !== null) this.continueSnapshot();
		// The entries in a snapshot are committed.
		const open = model.lastIndex - Math.max(model.snapshotIndex, this.pending?.index ?? 0);
		const kind = random.below(16);
		if (kind < 8 || open === 0) {
			const count = 1 + random.below(Math.min(ENTRIES, Math.floor(room / ENTRY_BYTES)));
			this.append(salt, count, random.chance(250) ? random.below(open + 1) : 0);
		} else if (kind < 9) this.truncate(model.lastIndex - random.below(open));
		else if (kind < 13) this.vote(salt);
		else if (this.pending === null) {
			const bytes = stream(salt, 1 + random.below(1500));
			if (random.chance(200)) this.install(bytes);
			else this.pending = this.begin(model.lastIndex - random.below(Math.min(open, 3)), bytes);
		}
	}

	/** Appends entries, and replaces the last `back` ones, as a new leader does. */
	private append(salt: number, count: number, back: number): void {
		const { model, random } = this;
		const before = model.copy();
		const first = model.lastIndex + 1 - back;
		const term = Math.max(model.termAt(model.lastIndex), 1) + random.below(2);
		// Entries of a later term are a record of their own.
		const same = random.chance(250) ? random.below(count) : count;
		const entries = Array.from({ length: count }, (_, i) =>
			entry(i < same ? term : term + 1, first + i, salt, random.below(201)),
		);
		const outcomes = [before];
		for (let kept = 1; kept <= count; kept++) {
			const part = before.copy();
			part.append(first, entries.slice(0, kept));
			outcomes.push(part);
		}
		model.append(first, entries);
		this.change(outcomes, () => append(this.journal, first, entries));
	}

	private truncate(from: number): void {
		const before = this.model.copy();
		this.model.append(from, []);
		this.change([before, this.model.copy()], () => this.journal.truncate(from));
	}

	private vote(salt: number): void {
		const { model, random } = this;
		const before = model.copy();
		model.term += random.below(3);
		model.votedFor = random.below(5);
		model.votedIncarnation = salt % 65536;
		this.change([before, model.copy()], () =>
			this.journal.writeHardState(model.term, model.votedFor, model.votedIncarnation),
		);
	}

	/** A leader sends a snapshot that is ahead of the log. */
	private install(bytes: Uint8Array): void {
		const { model, random } = this;
		const before = model.copy();
		const index = model.lastIndex + 1 + random.below(5);
		const term = model.termAt(model.lastIndex) + random.below(2);
		model.install(index, term, bytes);
		this.change([before, model.copy()], () => writeSnapshot(this.journal, index, term, bytes));
	}

	private begin(index: number, bytes: Uint8Array): Pending {
		const term = this.model.termAt(index);
		const { moves } = this.journal.hardState;
		this.journal.beginSnapshot(index, term);
		if (this.journal.hardState.moves !== moves) this.moves++;
		return { index, term, bytes, written: 0 };
	}

	/** Writes a piece of the snapshot under way, or finishes it. */
	private continueSnapshot(): void {
		const { journal, model, pending } = this;
		assert(pending !== null);
		const { bytes, index, term } = pending;
		journal.prepare();
		pending.written += journal.writeSnapshot(bytes, pending.written, Math.min(400, bytes.length - pending.written));
		if (pending.written < bytes.length) return;
		const before = model.copy();
		model.install(index, term, bytes);
		this.change([before, model.copy()], () => assert(journal.finishSnapshot(bytes.length, index)));
		this.pending = null;
	}

	/** The node writes an entry, a vote and perhaps a snapshot. */
	goOn(): void {
		const { journal, model, random } = this;
		journal.prepare();
		if (random.chance(250) || journal.roomBytes < ENTRY_BYTES) {
			this.pending = this.begin(model.lastIndex, stream(7, 40));
			while (this.pending !== null) this.continueSnapshot();
		}
		if (journal.roomBytes >= ENTRY_BYTES) this.append(5, 1, 0);
		this.vote(3);
	}
}

/**
 * Runs a new journal on a tiny partition. At times it is steady, and at times its boots soon end, so that the log gets
 * full and is packed.
 * @param watch is called before each program and erase
 * @returns how often the slots have moved
 */
export function live(seed: number, steps: number, watch: (operation: Operation) => void): number {
	const random = new Random(seed);
	const moves = seed % MOVING_EVERY === 0;
	const { sectors, sectorSize } = moves
		? { sectorSize: 1024, sectors: MOVING_SECTORS + ((seed / MOVING_EVERY) % 5) }
		: PARTITIONS[seed % PARTITIONS.length];
	const flash = new WatchedFlash(sectors * sectorSize, sectorSize);
	format(flash, LIMITS, IDENTITY, FIRST_STREAM, 0xabcd);
	const life = new Life(flash, random, opened(flash), new Model());
	const roomBytes = moves ? life.roomWith(MOVING_USED_SECTORS) : STEADY_ROOM_BYTES;
	for (let age = moves && random.chance(700) ? random.below(MOVING_AGE_STEPS) : 0; age > 0; age--)
		life.step(age, roomBytes);
	life.moves = 0;
	let number = 0;
	flash.watch = (offset, bytes) => watch({ number: number++, offset, bytes, flash, outcomes: life.outcomes });
	let isSteady = true;
	for (let step = 1; step <= (moves ? 2 * steps : steps); step++) {
		if (step % MODE_STEPS === 0) isSteady = random.chance(600);
		if (random.chance(isSteady ? 80 : 700)) life.restart();
		life.step(step, isSteady ? roomBytes : 0);
	}
	return life.moves;
}

/** @returns the outcome that the journal matches */
export function judge(journal: Journal, outcomes: readonly Model[]): Model {
	const differences: string[] = [];
	for (const outcome of outcomes) {
		const difference = outcome.difference(journal);
		if (difference === "") {
			outcome.checkOutline(journal);
			return outcome;
		}
		differences.push(difference);
	}
	assert.fail(`the journal holds something else: ${differences.join(" | ")}`);
}

/** The node continues: it must find an entry, a vote and perhaps a snapshot again after the next boots. */
export function goOn(flash: MemoryFlash, journal: Journal, found: Model, random: Random, boots: number): void {
	const life = new Life(flash, random, journal, found.copy());
	life.goOn();
	for (let boot = 1; boot <= boots; boot++) {
		const difference = life.model.difference(opened(flash));
		assert.equal(difference, "", `boot ${boot} after the recovery`);
	}
}
