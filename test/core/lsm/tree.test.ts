import assert from "node:assert/strict";
import { manifestBytesMax, openRuns, readManifest, writeManifest } from "../../../core/lsm/manifest.ts";
import { LAST_LEVEL, PRESENT, RUNS_MAX, SNAPSHOTS } from "../../../core/lsm/runs.ts";
import { FLASH_WORN_TEXT } from "../../../core/ports.ts";
import { WORK_BLOCK, WORK_RECORD } from "../../../core/work.ts";
import { measureFilter } from "../../../sim/bench/filter.ts";
import { SimulatedFlash } from "../../../sim/flash/simulated-flash.ts";
import { Random } from "../../../sim/random.ts";
import { LIMITS, SECTOR_BYTES, Shelf } from "./shelf.ts";

const KEYS = 700;
const SHAPES: { readonly [title: string]: (number: number) => string } = {
	"short keys, some the prefix of others": (number) => number.toString(4).replaceAll("0", "\0"),
	"keys with one long prefix": (number) => `${"sensor/".repeat(5)}${number}`,
	"keys with several long prefixes": (number) => `${"abc"[number % 3].repeat(30)}${number}\xff`,
};
const plain = (number: number) => `key ${String(number).padStart(4, "0")}`;

function valueFor(random: Random): string | null {
	if (random.chance(200)) return null;
	return `${random.next()}`.padEnd(random.chance(15) ? random.between(200, 300) : 0, "v");
}

/** Puts as a replica does: it gives the tree steps until it admits the record, and now and then one more. */
function putPaced(shelf: Shelf, random: Random, key: string, value: string | null): void {
	while (!shelf.admits(key, value)) assert.ok(shelf.tree.step(true), "a record waits, and the tree does nothing");
	shelf.put(key, value);
	if (random.chance(300)) shelf.tree.step(true);
}

function filled(puts = 3000, shelf = new Shelf()): Shelf {
	const random = new Random(5);
	for (let put = 0; put < puts; put++) putPaced(shelf, random, plain(random.below(KEYS)), valueFor(random));
	shelf.tree.flush();
	return shelf;
}

function manifestOf({ tree }: Shelf): Uint8Array {
	const bytes = new Uint8Array(manifestBytesMax(tree.runs.sectors.length));
	return bytes.subarray(0, writeManifest(tree.runs, PRESENT, bytes, 0));
}

/** @returns a tree that starts from a manifest and a copy of the flash; null if it does not accept them */
function restarted({ flash }: Shelf, manifest: Uint8Array): Shelf | null {
	const other = new Shelf();
	other.flash.become(flash);
	const isRead = readManifest(other.tree.runs, PRESENT, manifest, 0, manifest.length);
	return isRead && openRuns(other.tree, PRESENT) ? other : null;
}

function lastTableOf({ tree }: Shelf): number {
	return tree.tables.offsetOf(tree.runs.sectorAt(tree.runs.tablesOf(PRESENT) - 1));
}

describe("core/lsm", () => {
	for (const [title, keyOf] of Object.entries(SHAPES))
		it(`does what a Map does, with ${title}`, () => {
			const shelf = new Shelf();
			const random = new Random(1);
			const levels = new Set<number>();
			for (let put = 0; put < 4000; put++) {
				putPaced(shelf, random, keyOf(random.below(KEYS)), valueFor(random));
				const key = keyOf(random.below(KEYS + 50));
				assert.equal(shelf.get(key), shelf.twin.get(key));
				if (put % 40 > 0) continue;
				const from = [key, key.slice(0, random.below(key.length)), `${key.slice(0, 3)}\xff`][random.below(3)];
				assert.deepEqual(shelf.scan(from, PRESENT, 12), shelf.expected(from).slice(0, 12));
				const { heights, levels: byRun, stacks } = shelf.tree.runs;
				for (let place = 0; place < heights[PRESENT]; place++) levels.add(byRun[stacks[place]]);
			}
			assert.deepEqual(shelf.scan(), shelf.expected());
			assert.ok(levels.has(2), "no run came below level 1");
		});

	it("reads no more for a key beyond all others than one table, although a filter errs", () => {
		const shelf = new Shelf();
		const random = new Random(1);
		for (let number = 0; number < KEYS; number++) putPaced(shelf, random, plain(number), "value");
		const { work } = shelf.tree.tables;
		const workFor = (key: string) => {
			work.left = 0;
			assert.equal(shelf.get(key), undefined);
			return -work.left;
		};
		// These keys lack the prefix of each run, so the fences may select its first table.
		const mostBeyond = Math.max(...Array.from({ length: 5000 }, (_, number) => workFor(`later!!!!!!${number}`)));
		assert.ok(mostBeyond < (KEYS / 4) * WORK_RECORD, `a lookup has cost ${mostBeyond}`);
	});

	it("makes room by itself for a caller that gives it no step", () => {
		const shelf = new Shelf();
		const random = new Random(2);
		for (let put = 0; put < 3000; put++) shelf.put(plain(random.below(KEYS)), valueFor(random));
		assert.deepEqual(shelf.scan(), shelf.expected());
	});

	it("erases one sector in a step at most, and none for a record that it has admitted", () => {
		const shelf = new Shelf();
		const { flash, tree } = shelf;
		const random = new Random(3);
		for (let put = 0; put < 2000; put++) {
			const [key, value] = [plain(random.below(KEYS)), valueFor(random)];
			while (!shelf.admits(key, value)) {
				const [{ erases }, { programmedBytes }] = [tree.runs, flash];
				const mayErase = random.chance(700);
				tree.step(mayErase);
				assert.ok(tree.runs.erases - erases <= (mayErase ? 1 : 0));
				assert.ok(flash.programmedBytes - programmedBytes <= SECTOR_BYTES);
			}
			const { operations } = flash;
			shelf.put(key, value);
			assert.equal(flash.operations, operations);
		}
	});

	it("admits a long deletion with two free places in its stack, because the tombstones make one run", () => {
		const shelf = filled();
		const { compaction, runs } = shelf.tree;
		shelf.settle();
		while (runs.heights[PRESENT] < RUNS_MAX - 2) {
			shelf.put(plain(KEYS), "last");
			shelf.tree.flush();
		}
		const [{ merges }, keys] = [compaction, 80];
		assert.ok(!shelf.tree.admits(keys, 40 * keys, true));
		while (!shelf.tree.admits(keys, 40 * keys, true)) shelf.tree.writer.erase();
		assert.ok(!shelf.tree.admits(keys, 40 * keys), "keys in any order need more places");
		const { erases } = runs;
		for (let key = 0; key < keys; key++) shelf.put(plain(key), null);
		assert.deepEqual([compaction.merges, runs.erases, runs.heights[PRESENT]], [merges, erases, RUNS_MAX - 1]);
		assert.ok(runs.counts[runs.stacks[0]] > 2);
		for (let key = 0; key < 2 * keys; key++) assert.equal(shelf.get(plain(key)), shelf.twin.get(plain(key)));
		shelf.tree.flush();
		assert.deepEqual(restarted(shelf, manifestOf(shelf))?.scan(), shelf.expected());
	});

	it("finishes the half-written table of a merge before it flushes", () => {
		const shelf = filled();
		const { tree } = shelf;
		shelf.settle();
		for (let key = 0; !tree.compaction.isBusy; key++) {
			shelf.put(plain(key), "merged");
			tree.flush();
		}
		const { left } = tree.work;
		while (!tree.compaction.isWriting) {
			tree.work.left = 0;
			assert.ok(tree.step(true), "no merge has paused within a table");
		}
		tree.work.left = left;
		shelf.put(plain(0), "flushed");
		tree.flush();
		shelf.settle();
		assert.deepEqual(shelf.scan(), shelf.expected());
	});

	it("continues no run that a snapshot has, or that has a higher key", () => {
		const shelf = new Shelf();
		const { runs } = shelf.tree;
		const putFrom = (first: number, value: string) => {
			for (let key = first; key < first + 60; key++) shelf.put(plain(key), value);
		};
		shelf.put(plain(0), "kept");
		shelf.tree.flush();
		runs.copy(PRESENT, SNAPSHOTS);
		putFrom(1, "first");
		putFrom(30, "second");
		assert.deepEqual(shelf.scan("", SNAPSHOTS), [[plain(0), "kept"]]);
		assert.deepEqual(shelf.scan(), shelf.expected());
	});

	it("goes on with a search without a read of flash, unless more than a put has used the tree meanwhile", () => {
		const shelf = filled();
		const { work } = shelf.tree;
		const meanwhile: { [what: string]: (key: string) => unknown } = {
			nothing: () => {},
			"a put": (key) => shelf.put(`${key} new`, "value"),
			"a get from the memtable": () => shelf.get("z"),
			"a flush": () => shelf.tree.flush(),
			"a merge": () => shelf.tree.step(true),
		};
		for (const [what, use] of Object.entries(meanwhile)) {
			shelf.put("z", what);
			const [key] = shelf.expected()[100];
			shelf.scan(key, PRESENT, 0);
			use(key);
			work.left = 100_000;
			shelf.scan(key, PRESENT, 0);
			if (what === "nothing" || what === "a put") assert.ok(100_000 - work.left < WORK_BLOCK, what);
			work.left = Infinity;
			assert.deepEqual(shelf.scan(key), shelf.expected(key), what);
		}
	});

	it("makes room in a hurry by merging flushes alone, until they are as large as a level", () => {
		const shelf = filled(3000, new Shelf({ ...LIMITS, treeSectors: 400 }));
		const { compaction, runs } = shelf.tree;
		shelf.settle();
		const deeper = () => [...runs.stacks.subarray(0, runs.heights[PRESENT])].filter((run) => runs.levels[run] > 0);
		const before = deeper();
		const { merges } = compaction;
		compaction.isInHurry = true;
		let put = 0;
		const putUntil = (isDone: () => boolean) => {
			while (!isDone()) {
				const key = plain((37 * put++) % KEYS);
				while (!shelf.admits(key, "value")) shelf.tree.step(true);
				shelf.put(key, "value");
			}
		};
		putUntil(() => compaction.merges > merges);
		assert.deepEqual(deeper(), before);
		putUntil(() => put > KEYS);
		assert.notDeepEqual(deeper(), before);
		assert.deepEqual(shelf.scan(), shelf.expected());
	});

	it("drops tombstones in the last run: keys that come and go leave nothing behind", () => {
		const shelf = new Shelf();
		const random = new Random(4);
		for (let put = 0; put < 9000; put++) {
			putPaced(shelf, random, `key ${put}`, "some value");
			if (put >= 300) putPaced(shelf, random, `key ${put - 300}`, null);
		}
		shelf.tree.flush();
		shelf.tree.compaction.beginFull();
		shelf.settle();
		assert.deepEqual(shelf.scan(), shelf.expected());
		assert.ok(shelf.tree.runs.used <= shelf.tree.tablesFor(shelf.tree.liveBytes), `${shelf.tree.runs.used} tables`);
	});

	it("keeps the runs of a snapshot while the present state is merged again and again, and frees them after it", () => {
		const shelf = filled();
		const { runs } = shelf.tree;
		const before = shelf.expected();
		runs.copy(PRESENT, SNAPSHOTS);
		for (const key of shelf.twin.keys()) shelf.put(key, "other");
		filled(6000, shelf);
		assert.deepEqual(shelf.scan("", SNAPSHOTS), before);
		assert.ok(shelf.tree.pinned > 10);
		runs.clear(SNAPSHOTS);
		assert.equal(shelf.tree.pinned, 0);
		assert.deepEqual(shelf.scan(), shelf.expected());
	});

	it("merges all runs when hidden records leave no room for a second state", () => {
		const shelf = new Shelf({ ...LIMITS, treeSectors: 74, valueBytes: 12 });
		const random = new Random(6);
		let fullMerges = 0;
		for (let put = 0; put < 6000; put++) {
			const key = plain(random.below(700));
			for (let steps = 0; !shelf.admits(key, "twelve bytes"); steps++) {
				assert.ok(shelf.tree.step(true) && steps < 1000);
				if (shelf.tree.compaction.isFull) fullMerges++;
			}
			shelf.put(key, "twelve bytes");
			const room = 74 - shelf.tree.runs.tablesOf(PRESENT);
			assert.ok(room >= shelf.tree.tablesFor(shelf.tree.liveBytes) + 18, `room for ${room} tables`);
		}
		assert.ok(fullMerges > 0);
		assert.deepEqual(shelf.scan(), shelf.expected());
	});

	it("wears all sectors alike", () => {
		const { erases } = filled(12_000).flash;
		const mean = erases.reduce((sum, each) => sum + each, 0) / erases.length;
		assert.ok(Math.max(...erases) <= 1.4 * mean, `most ${Math.max(...erases)}, mean ${mean}`);
	});

	it("has no false negative in its filters, and as many false positives as the formula says", () => {
		const { falseNegatives, falsePositiveRate, formula } = measureFilter(100_000);
		assert.equal(falseNegatives, 0);
		assert.ok(Math.abs(falsePositiveRate / formula - 1) < 0.2, `${falsePositiveRate}, not ${formula}`);
	});

	it("reads a line of a filter in each run, an index and a block for a key, and hardly a block for a missing one", () => {
		const shelf = filled();
		const { flash, tree, twin } = shelf;
		const readsOf = (keys: readonly string[]) => {
			const { reads } = flash;
			for (const key of keys) shelf.get(key);
			return (flash.reads - reads) / keys.length;
		};
		const height = tree.runs.heights[PRESENT];
		assert.ok(readsOf([...twin.keys()]) < height + 3);
		assert.ok(readsOf([...twin.keys()].map((key) => `${key}x`)) < height + 0.6);
		const { reads } = flash;
		assert.deepEqual(shelf.scan("z"), []);
		assert.equal(flash.reads - reads, height, "a seek behind all keys reads the first block of each run");
	});
});

describe("core/lsm on a flash that fails", () => {
	it("starts from a manifest with the same keys and levels, and goes on", () => {
		const shelf = filled(6000);
		const other = restarted(shelf, manifestOf(shelf));
		assert.ok(other);
		assert.deepEqual(manifestOf(other), manifestOf(shelf));
		for (const [key, value] of shelf.twin) assert.equal(other.get(key), value);
		for (let put = 0; put < 500; put++) other.put(`more ${put}`, "x");
		assert.deepEqual(other.scan().slice(0, shelf.twin.size), shelf.expected());
		assert.ok(other.tree.runs.levels.includes(LAST_LEVEL - 1));
	});

	it("does not start with a rotten block, and stops if it meets one later", () => {
		const shelf = filled();
		shelf.flash.bytes[lastTableOf(shelf) + 9] ^= 4;
		assert.equal(restarted(shelf, manifestOf(shelf)), null);
		assert.throws(() => shelf.scan(), /TABLE_DAMAGED/);
	});

	it("does not start with an earlier table in the place of one that the manifest names", () => {
		const shelf = filled();
		const place = lastTableOf(shelf);
		const old = shelf.flash.bytes.slice(place, place + SECTOR_BYTES);
		const random = new Random(8);
		const isInUse = () => shelf.tree.runs.sectors.indexOf(place / SECTOR_BYTES) < shelf.tree.runs.used;
		for (const wanted of [false, true])
			while (isInUse() !== wanted) {
				putPaced(shelf, random, plain(random.below(KEYS)), valueFor(random));
				shelf.settle();
			}
		assert.ok(restarted(shelf, manifestOf(shelf)));
		shelf.flash.bytes.set(old, place);
		assert.equal(restarted(shelf, manifestOf(shelf)), null);
	});

	it("does not believe the table of another sector", () => {
		const shelf = filled();
		const first = shelf.tree.tables.offsetOf(shelf.tree.runs.sectorAt(0));
		shelf.flash.bytes.copyWithin(lastTableOf(shelf), first, first + SECTOR_BYTES);
		assert.throws(() => shelf.scan(), /TABLE_DAMAGED/);
	});

	it("finds every key although indexes and filters have rotted", () => {
		const shelf = filled();
		const { dataBytes } = shelf.tree.tables;
		for (let place = 0; place < shelf.flash.size; place += SECTOR_BYTES) {
			shelf.flash.bytes[place + dataBytes + 10] ^= 0x40;
			shelf.flash.bytes.fill(0, place + SECTOR_BYTES - 32, place + SECTOR_BYTES - 16);
		}
		for (const [key, value] of shelf.twin) assert.equal(shelf.get(key), value);
	});

	it("leaves out sectors that keep nothing, and stops after four", () => {
		const flash = new SimulatedFlash(160 * SECTOR_BYTES, SECTOR_BYTES);
		// The first two are blank, so they fail when they are programmed. The third fails when it is erased.
		flash.bytes[60 * SECTOR_BYTES] = 0;
		for (const sector of [3, 40, 60]) flash.stuck.add(sector);
		const shelf = filled(3000, new Shelf(LIMITS, flash));
		assert.deepEqual(shelf.scan(), shelf.expected());
		assert.equal(shelf.tree.runs.end, 157);
		for (let sector = 100; sector < 120; sector++) flash.stuck.add(sector);
		// With the words of the journal: a restart may mend it.
		assert.throws(
			() => filled(3000, shelf),
			(error: Error) => error.message.endsWith(FLASH_WORN_TEXT),
		);
	});

	it("writes a table of a merge again if a program of it was lost", () => {
		const shelf = filled();
		const { compaction, runs, writer } = shelf.tree;
		compaction.beginFull();
		for (let table = 0; table < 3; table++) {
			writer.erase();
			if (table === 1) shelf.flash.loseNext();
			compaction.step();
		}
		shelf.settle();
		assert.equal(runs.end, 159);
		assert.deepEqual(shelf.scan(), shelf.expected());
	});

	it("refuses a manifest that is cut, or names a sector twice", () => {
		const shelf = filled();
		const manifest = manifestOf(shelf);
		assert.equal(restarted(shelf, manifest.subarray(0, manifest.length - 2)), null);
		manifest.copyWithin(manifest.length - 2, manifest.length - 4, manifest.length - 2);
		assert.equal(readManifest(new Shelf().tree.runs, PRESENT, manifest, 0, manifest.length), false);
	});
});
