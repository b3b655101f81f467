/**
 * A board recovers by force while the power fails: at every operation of its flash, at every write of its settings, and
 * again at every operation of the next boot. Cells of the interrupted operation later change what they read as. The
 * board is then either the old member, unchanged, or the new member with all data of the old one.
 */
import assert from "node:assert/strict";
import { statusName } from "../../../core/journal/status.ts";
import { type Limits, PROFILE_M, PROFILE_S } from "../../../core/limits.ts";
import { RECOVERY_STEP, readSurvivor, type Survivor } from "../../../core/replica/recover.ts";
import { atOnce } from "../../../core/slices.ts";
import { journalOwner } from "../../../firmware/board/journal-owner.ts";
import { continueRecovery, objectionTo, recoverByForce, survey } from "../../../firmware/board/recovery.ts";
import { ADMITTED, admissionName, Settings, type TextStore } from "../../../firmware/board/settings.ts";
import { type MemoryFlash, NEVER, PowerCut } from "../../../sim/flash/memory-flash.ts";
import { SimulatedFlash } from "../../../sim/flash/simulated-flash.ts";
import { CALM } from "../../../sim/options/links.ts";
import { Random } from "../../../sim/random.ts";
import { World } from "../../../sim/world/world.ts";
import { CUTS, cutAt } from "../../core/journal/cuts.ts";
import { LoneFollower, put, register } from "../../core/replica/lone-follower.ts";

const LIMITS: Limits = { ...PROFILE_S, snapshotEvery: 96 };
const FLASH_BYTES = 128 * 1024;
const MAC = "240ac4000001";
const OLD = { clusterHigh: 1, clusterLow: 2, id: 1, incarnation: 1 };
const NEW = { clusterHigh: 7, clusterLow: 9, id: 1, incarnation: 2 };

/** Settings in which a write that a power cut interrupts has happened completely or not at all. */
class MemoryStore implements TextStore {
	readonly texts: Map<string, string>;
	writes = 0;
	cutAt = NEVER;

	constructor(texts: ReadonlyMap<string, string> = new Map()) {
		this.texts = new Map(texts);
	}
	read(key: string): string {
		return this.texts.get(key) ?? "";
	}
	write(key: string, value: string): void {
		if (this.writes++ === this.cutAt) throw new PowerCut();
		this.texts.set(key, value);
	}
}

/** What a board keeps without power. */
interface Kept {
	readonly flash: MemoryFlash;
	readonly texts: ReadonlyMap<string, string>;
}

function bound(flash: MemoryFlash): Kept {
	const store = new MemoryStore();
	new Settings(store).bind(OLD, MAC);
	return { flash, texts: store.texts };
}

/** @returns the flash of a follower that took this many snapshots, and whose last entry is not known to be committed */
function survivorWith(snapshots: number): MemoryFlash {
	const node = new LoneFollower(LIMITS, FLASH_BYTES);
	node.append(2, 3, [0, 0], 1, [register(3)]);
	let index = 1;
	while (node.member.snapshots.taken < snapshots) {
		const entry = put(3, 1, index, `key${index % 40}`, `${index}`.repeat(20));
		node.append(2, 3, [index, 3], index + 1, [entry]);
		node.settle();
		index++;
	}
	node.append(2, 4, [index, 3], index, [put(4, 1, index, "last", "in the log alone")]);
	node.settle();
	return node.flash;
}

function survivorOn(flash: MemoryFlash): Survivor {
	const found = readSurvivor(flash, LIMITS);
	return typeof found === "number" ? assert.fail(statusName(found)) : found;
}

/** All keys and values of a survivor, and the positions of its log. */
function contentsOf({ journal, store }: Survivor) {
	const { keys } = store;
	const pairs = [];
	for (let place = 0; place < keys.size; place++) {
		const slot = keys.sorted[place];
		if (keys.versions[slot] === 0) continue;
		const at = keys.offsets[slot];
		pairs.push(Buffer.from(keys.bytes.slice(at, at + keys.pairLengths[slot])).toString("latin1"));
	}
	return { pairs, revision: store.revision, term: journal.term, vote: journal.votedFor, lastIndex: journal.lastIndex };
}

type Contents = ReturnType<typeof contentsOf>;

/** Does what a board does before its node starts. @returns the member that the node then finds */
function boot(store: MemoryStore, flash: MemoryFlash): Survivor {
	const settings = new Settings(store);
	continueRecovery(settings, flash, LIMITS, MAC);
	assert.equal(settings.recovery, null);
	assert.equal(admissionName(settings.admit(journalOwner(flash), MAC)), admissionName(ADMITTED));
	return survivorOn(flash);
}

/**
 * Boots several times. Asserts that the board is the old or the new member, and stays the same. @returns true for the
 * new one
 */
function judge({ flash, texts }: Kept, before: Contents, where: string): boolean {
	const store = new MemoryStore(texts);
	let isNew = false;
	for (let count = 0; count < 3; count++) {
		const survivor = boot(store, flash);
		const found = contentsOf(survivor);
		if (count > 0) assert.equal(survivor.journal.incarnation === NEW.incarnation, isNew, where);
		isNew = survivor.journal.incarnation === NEW.incarnation;
		assert.equal(survivor.journal.clusterLow, isNew ? NEW.clusterLow : OLD.clusterLow, where);
		if (!isNew) assert.deepEqual(found, before, where);
		else {
			assert.deepEqual(found.pairs, before.pairs, where);
			assert.equal(found.revision, before.revision + RECOVERY_STEP, where);
			assert.equal(found.lastIndex, before.lastIndex + RECOVERY_STEP, where);
		}
	}
	return isNew;
}

/** Runs a function with a board and cuts its power at each operation and write. @returns what each cut leaves */
function* cuts(
	start: Kept,
	random: Random,
	run: (store: MemoryStore, flash: MemoryFlash) => unknown,
): Generator<{ kept: Kept; where: string }> {
	for (let write = 0; ; write++) {
		const store = new MemoryStore(start.texts);
		store.cutAt = write;
		const flash = start.flash.copy();
		try {
			run(store, flash);
			break;
		} catch (error) {
			if (!(error instanceof PowerCut)) throw error;
		}
		yield { kept: { flash, texts: store.texts }, where: `write ${write}` };
	}
	for (const cut of CUTS)
		for (let operation = 0; ; operation++) {
			const store = new MemoryStore(start.texts);
			const flash = new SimulatedFlash(start.flash.size, start.flash.sectorSize);
			flash.become(start.flash);
			if (!cutAt(flash, operation, cut, random, () => run(store, flash))) break;
			yield { kept: { flash, texts: store.texts }, where: `${cut}, operation ${operation}` };
		}
}

describe("recovery by force on a board", () => {
	for (const snapshots of [1, 2])
		it(`leaves the old or the new member, whenever the power fails, after ${snapshots} snapshots`, () => {
			const start = bound(survivorWith(snapshots));
			const before = contentsOf(survivorOn(start.flash.copy()));
			assert.ok(before.pairs.some((pair) => pair.includes("in the log alone")));
			const random = new Random(snapshots);
			const counts = { old: 0, new: 0, again: 0 };
			const recover = (store: MemoryStore, flash: MemoryFlash) =>
				atOnce(recoverByForce(new Settings(store), flash, LIMITS, NEW, MAC));
			for (const { kept, where } of cuts(start, random, recover)) {
				const isBegun = new Settings(new MemoryStore(kept.texts)).recovery !== null;
				if (isBegun)
					for (const again of cuts(kept, random, boot)) {
						counts.again++;
						assert.ok(judge(again.kept, before, `${where}, then ${again.where}`));
					}
				counts[judge(kept, before, where) ? "new" : "old"]++;
			}
			console.log(`      ${JSON.stringify(counts)}`);
			assert.ok(counts.old > 50 && counts.new > 30 && counts.again > 1000);
		});

	/** A board whose power fails when its flash no longer holds the old member and does not hold the new one yet. */
	function cutInside(start: Kept): Kept {
		const store = new MemoryStore(start.texts);
		const flash = start.flash.copy();
		const { erase } = flash;
		flash.erase = (offset) => {
			if (offset === 0) throw new PowerCut();
			erase.call(flash, offset);
		};
		assert.throws(() => atOnce(recoverByForce(new Settings(store), flash, LIMITS, NEW, MAC)), PowerCut);
		assert.throws(() => journalOwner(flash), /SUPERBLOCK_DAMAGED/);
		return { flash: flash.copy(), texts: store.texts };
	}

	it("does not touch an old image that a person has restored after a power cut", () => {
		const start = bound(survivorWith(1));
		const { texts } = cutInside(start);
		const before = contentsOf(survivorOn(start.flash.copy()));
		assert.equal(judge({ flash: start.flash, texts }, before, "written back"), false);
	});

	it("shows what a board holds, and refuses while the board hears a leader", () => {
		const world = new World({ seed: 2, nodes: 3, limits: PROFILE_M, flashBytes: 512 * 1024, network: CALM });
		for (const node of world.nodes) world.boot(node);
		world.run(10_000);
		const [node] = world.nodes;
		assert.ok(node.replica);
		assert.match(objectionTo(node.replica.member), /^node \d leads, so a majority lives/);
		assert.match(survey(node.replica).at(-1) ?? "", /leads, so a majority lives/);
		for (const other of world.nodes) if (other !== node) world.crash(other);
		world.run(30_000);
		assert.equal(objectionTo(node.replica.member), "");
		const lines = survey(node.replica);
		assert.match(lines[0], /^member 1\.1 of cluster [0-9a-f]{16}$/);
		assert.match(lines[1], /^log to index \d+ of term \d+; 0 keys at revision 0$/);
		assert.equal(lines[2], "members 1.1 2.1 3.1");
		assert.match(lines[3], /^no leader, 0 of 2 members answered/);
		assert.match(lines.at(-1) ?? "", /^Then: recover force [0-9a-f]{16}$/);
		assert.match(objectionTo(null), /no node runs here/);
	});
});
