/**
 * What the LSM tree of profile F costs when it is full: memory, writes and reads. One store applies commands as a replica
 * does, without consensus. Every 1,024 entries it flushes and holds its runs, as for a snapshot.
 */
import { Command, PUT, REGISTER } from "../../core/command.ts";
import { ENTRY_COMMAND } from "../../core/entry.ts";
import { PROFILE_F } from "../../core/limits.ts";
import { FLUSHES_PER_MERGE, levelTables } from "../../core/lsm/compaction.ts";
import { PRESENT, SNAPSHOTS } from "../../core/lsm/runs.ts";
import { BLOCK_BYTES } from "../../core/lsm/tables.ts";
import { Tree } from "../../core/lsm/tree.ts";
import { DONE } from "../../core/reasons.ts";
import { TreeEngine } from "../../core/store/lsm/engine.ts";
import { Store } from "../../core/store/store.ts";
import { MemoryFlash } from "../flash/memory-flash.ts";
import { Random } from "../random.ts";
import type { Meter } from "./run.ts";

const KEY_BYTES = 9;
/** With its key and both heads a pair has 14 to 64 bytes, and 39 on average: 10,000 of them are nearly 384 KiB. */
const VALUE_BYTES_MIN = 3;
const VALUE_BYTES_MAX = 52;
const SECTOR_BYTES = 4096;
const SECTORS = PROFILE_F.treeSectors ?? 0;
/** A prime, so that the keys are created in an order that is not their own. */
const STRIDE = 5003;

/** The keys of the benchmark: all once, and then at random. */
class KeyDraw {
	readonly key = new Uint8Array([0x6b, 0x65, 0x79, 0x2f, 0, 0, 0, 0, 0]);
	valueBytes = 0;
	private readonly keys: number;
	private readonly random = new Random(1);
	private drawn = 0;

	constructor(keys: number) {
		this.keys = keys;
	}

	/** Draws "key/" and an even number. @param isMissing true for the odd number after it, which no key has */
	next(isMissing = false): void {
		const { keys } = this;
		const number = this.drawn < keys ? (this.drawn++ * STRIDE) % keys : this.random.below(keys);
		this.valueBytes = VALUE_BYTES_MIN + (number % (VALUE_BYTES_MAX - VALUE_BYTES_MIN + 1));
		for (let at = KEY_BYTES - 1, rest = 2 * number + (isMissing ? 1 : 0); at >= 4; at--, rest = Math.floor(rest / 10))
			this.key[at] = 48 + (rest % 10);
	}
}

class CountingFlash extends MemoryFlash {
	readBytes = 0;
	/** Reads of an index or of a block, as opposed to those of a filter's line. */
	blockReads = 0;

	override read(offset: number, target: Uint8Array, targetOffset: number, length: number): void {
		this.readBytes += length;
		if (length > 32) this.blockReads++;
		super.read(offset, target, targetOffset, length);
	}
}

function rounded(number: number): number {
	return Math.round(100 * number) / 100;
}

/** @returns bytes of the buffers that a thing reaches, each once; a flash is not part of it */
function bufferBytes(thing: unknown, seen = new Set<unknown>()): number {
	if (typeof thing !== "object" || thing === null || thing instanceof MemoryFlash || seen.has(thing)) return 0;
	seen.add(thing);
	if (thing instanceof ArrayBuffer) return thing.byteLength;
	if (ArrayBuffer.isView(thing)) return bufferBytes(thing.buffer, seen);
	return Object.values(thing).reduce((sum: number, part) => sum + bufferBytes(part, seen), 0);
}

/**
 * A record is written once by its flush. A level that grows in r steps until it is full is written (r + 1) / 2 times on
 * average. The last level is written once for each level before it that is full. This counts neither index, filter and
 * checksums, which add an eighth, nor the records that a merge finds hidden, which take more away.
 */
function formula(tree: Tree): number {
	const first = levelTables(1, SECTORS);
	const second = levelTables(2, SECTORS);
	return 1 + (first / FLUSHES_PER_MERGE + 1) / 2 + (second / first + 1) / 2 + tree.tablesFor(tree.liveBytes) / second;
}

export class StoreBench {
	readonly flash = new CountingFlash(SECTORS * SECTOR_BYTES, SECTOR_BYTES);
	readonly tree = new Tree(this.flash, 0, PROFILE_F, 1, 0);
	private readonly store = new Store(PROFILE_F, new TreeEngine(PROFILE_F, this.tree));
	private readonly draw = new KeyDraw(PROFILE_F.keys);
	private readonly command = new Command();
	private readonly entry = new Uint8Array(128);
	private readonly value = new Uint8Array(VALUE_BYTES_MAX);
	/** The stack that the next snapshot takes. */
	private slot = 0;
	private pairBytes = 0;
	/** Sums over all lookups: of those that find their key, and of the others. */
	private readonly reads = new Float64Array(8);

	constructor() {
		const { command } = this;
		command.operation = REGISTER;
		command.session = this.apply().session;
		command.operation = PUT;
		command.keyLength = KEY_BYTES;
		for (let key = 0; key < PROFILE_F.keys; key++) this.put();
	}

	private apply() {
		const { command, entry, store, tree } = this;
		command.sequence++;
		const length = command.write(entry, 0, entry.length, this.draw.key, this.value);
		while (!store.admits(ENTRY_COMMAND, entry, 0, length)) if (!tree.step(true)) this.snapshot();
		const reply = store.apply(store.appliedIndex + 1, ENTRY_COMMAND, entry, 0, length);
		if (reply.reason !== DONE) throw new Error("a command was refused");
		if (store.appliedIndex % 2 === 0) tree.step(true);
		if (store.appliedIndex % PROFILE_F.snapshotEvery === 0 || tree.wantsSnapshot) this.snapshot();
		return reply;
	}

	private snapshot(): void {
		this.tree.flush();
		this.tree.runs.copy(PRESENT, SNAPSHOTS + this.slot);
		this.slot = 1 - this.slot;
	}

	private put(): void {
		this.draw.next();
		this.command.valueLength = this.draw.valueBytes;
		this.pairBytes += KEY_BYTES + this.draw.valueBytes;
		this.apply();
	}

	/** @param at 0 for a key that is there, 4 for one that is not */
	private get(meter: Meter, at: number): void {
		const { draw, flash, reads } = this;
		const { blockReads, readBytes, reads: calls } = flash;
		draw.next(at > 0);
		const start = meter.ticks();
		if (this.store.view.get(draw.key, 0, KEY_BYTES, 0) !== (at === 0)) throw new Error("a get has the wrong answer");
		reads[at] += meter.ticks() - start;
		reads[at + 1] += flash.reads - calls;
		reads[at + 2] += flash.readBytes - readBytes;
		reads[at + 3] += flash.blockReads - blockReads;
	}

	/**
	 * Overwrites random keys. After every eighth it looks for a key that is there and for one that is not, so lookups meet
	 * the tree in all its shapes.
	 * @param cost turns the meter's ticks for one operation into a number
	 * @returns a line of JSON
	 */
	measure(meter: Meter, puts: number, unit: string, cost: (ticks: number) => number): string {
		const { flash, reads, store, tree } = this;
		const { programmedBytes } = flash;
		const { pairBytes } = this;
		const [{ putBytes }, { erases }] = [tree, tree.runs];
		const [slots, chunkBytes, start] = [meter.slots(), meter.chunkBytes(), meter.ticks()];
		const before = meter.slots() - slots + meter.chunkBytes() - chunkBytes;
		for (let put = 0; put < puts; put++) {
			this.put();
			if (put % 8 === 0) for (let at = 0; at <= 4; at += 4) this.get(meter, at);
		}
		const allocated = meter.slots() - slots + meter.chunkBytes() - chunkBytes - before;
		const ticks = meter.ticks() - start - reads[0] - reads[4];
		const gets = Math.ceil(puts / 8);
		const lookup = (at: number) => ({
			[unit]: cost(reads[at] / gets),
			flash_reads: rounded(reads[at + 1] / gets),
			of_them_index_or_block: rounded(reads[at + 3] / gets),
			bytes_in_blocks_of_256: rounded(reads[at + 2] / gets / BLOCK_BYTES),
		});
		const written = flash.programmedBytes - programmedBytes;
		return JSON.stringify({
			bench: "store",
			runtime: meter.runtime,
			keys: store.keys.count,
			live_bytes: store.keys.used,
			tables: tree.runs.tablesOf(PRESENT),
			buffer_bytes: bufferBytes(tree),
			puts,
			write_amplification: rounded(written / (tree.putBytes - putBytes)),
			formula: rounded(formula(tree)),
			written_per_byte_of_key_and_value: rounded(written / (this.pairBytes - pairBytes)),
			erases_per_1000_puts: rounded((1000 * (tree.runs.erases - erases)) / puts),
			put: { [unit]: cost(ticks / puts) },
			get: lookup(0),
			miss: lookup(4),
			...(meter.runtime === "node" ? {} : { allocated }),
		});
	}
}
