/** The records of the cluster's keys never run out, and no power cut brings back an earlier key. */
import assert from "node:assert/strict";
import { crc32c } from "../../../core/bytes.ts";
import { openJournal } from "../../../core/journal/boot/open.ts";
import { completeFormat, isOldImage, noteOldImage } from "../../../core/journal/boot/remains.ts";
import { Medium } from "../../../core/journal/medium/medium.ts";
import { changeSecrets, readSecrets, SECRET_PLACE, type Secrets, settleSecrets } from "../../../core/journal/secret.ts";
import { SUPERBLOCK_DAMAGED, statusName } from "../../../core/journal/status.ts";
import { RETURNED } from "../../../core/journal/superblock.ts";
import { PROFILE_S } from "../../../core/limits.ts";
import { formatNode, joiningConfiguration } from "../../../core/replica/format.ts";
import { PowerCut } from "../../../sim/flash/memory-flash.ts";
import { cutsErase, SimulatedFlash, TORN_FAULTS, type TornFault } from "../../../sim/flash/simulated-flash.ts";
import { Random } from "../../../sim/random.ts";
import { cases, IS_QUICK } from "../../cases.ts";

const SECTOR = 4096;
const RECORD = 80;
const RECORDS = 44;
const IDENTITY = { clusterHigh: 1, clusterLow: 2, id: 1, incarnation: 1 };

function key(number: number) {
	const bytes = new Uint8Array(32).fill(number);
	bytes[0] = number >> 8;
	return { id: (number % 255) + 1, bytes };
}

/** @returns the live keys after so many steps: add, use, remove, add, … */
function keysAfter(steps: number): Secrets {
	const [old, next] = [key(Math.floor(steps / 3)), key(Math.floor(steps / 3) + 1)];
	return [[old], [old, next], [next, old]][steps % 3];
}

function blank(): SimulatedFlash {
	return new SimulatedFlash(128 * 1024, SECTOR);
}

function copyOf(flash: SimulatedFlash): SimulatedFlash {
	const copy = blank();
	copy.become(flash);
	return copy;
}

/** @returns the flash after the loss of either sector */
function halvesOf(flash: SimulatedFlash): SimulatedFlash[] {
	return [0, SECTOR].map((sector) => {
		const half = copyOf(flash);
		half.bytes.fill(0, sector, sector + SECTOR);
		return half;
	});
}

/** Does with the flash what a member's start does. */
function boot(flash: SimulatedFlash): Medium {
	const journal = openJournal(flash, PROFILE_S);
	if (typeof journal === "number") assert.fail(statusName(journal));
	settleSecrets(journal.medium);
	return journal.medium;
}

/** @returns a flash after so many steps, which were written as commit 2337fb36 did: it only added records */
function afterSteps(steps: number): SimulatedFlash {
	const flash = blank();
	formatNode(flash, PROFILE_S, IDENTITY, joiningConfiguration(IDENTITY), 0, keysAfter(0));
	boot(flash);
	for (let step = 1; step <= steps; step++) {
		const record = Buffer.alloc(RECORD);
		record[0] = 1;
		record.writeUInt32LE(step, 4);
		for (const [at, { bytes, id }] of keysAfter(step).entries()) {
			record[1 + at] = id;
			record.set(bytes, 8 + 32 * at);
		}
		record.writeUInt32LE(crc32c(0, record, 0, 76), 76);
		for (const sector of [0, SECTOR]) flash.program(sector + SECRET_PLACE + step * RECORD, record, 0, RECORD);
	}
	return flash;
}

/** Lets the power fail in one of the operations of `work`. @returns false if `work` has fewer operations */
function cut(flash: SimulatedFlash, random: Random, kind: TornFault, skip: number, work: () => void): boolean {
	flash.arm(random, kind, skip);
	try {
		work();
		return false;
	} catch (error) {
		if (!(error instanceof PowerCut)) throw error;
		return true;
	} finally {
		flash.powerOn();
	}
}

/** Checks the keys, however the cells of a cut operation read. */
function assertKeys(flash: SimulatedFlash, ...allowed: Secrets[]): void {
	const text = (secrets: Secrets) => secrets.map(({ bytes, id }) => `${id} ${bytes}`).join();
	for (const cells of [null, 0, 0xff]) {
		const stirred = copyOf(flash);
		if (cells !== null) stirred.stir(() => cells);
		stirred.settle();
		const found = text(readSecrets(stirred));
		assert.ok(allowed.map(text).includes(found), `the flash has the keys "${found}"`);
	}
}

describe("the records of the cluster's keys", () => {
	const rotations = cases(1000);
	it(`last for ${rotations} rotations with power cuts, also during the boots after them`, () => {
		const random = new Random(9);
		const flash = afterSteps(0);
		let medium = boot(flash);
		const seen = new Set<string>();
		const cutSomewhere = (work: () => void) => {
			const kind = TORN_FAULTS[random.below(TORN_FAULTS.length)];
			const isCut = cut(flash, random, kind, random.below(cutsErase(kind) ? 2 : 12), work);
			if (isCut) seen.add(kind);
			return isCut;
		};
		for (let step = 1; step <= 3 * rotations; step++) {
			while (cutSomewhere(() => assert.ok(changeSecrets(medium, keysAfter(step))))) {
				do assertKeys(flash, keysAfter(step - 1), keysAfter(step));
				while (cutSomewhere(() => void (medium = boot(flash))));
			}
			assertKeys(flash, keysAfter(step));
		}
		if (!IS_QUICK) assert.equal(seen.size, TORN_FAULTS.length);
	});

	for (const [name, steps] of [
		["nearly full", RECORDS - 3],
		["full, as commit 2337fb36 leaves them", RECORDS - 1],
	] as const)
		it(`are renewed with a power cut in each operation: ${name}`, () => {
			const start = afterSteps(steps);
			const changeTwice = (medium: Medium, progress: { done: number }) => {
				for (; progress.done < steps + 2; progress.done++)
					assert.ok(changeSecrets(medium, keysAfter(progress.done + 1)));
			};
			for (let seed = 1; seed <= cases(5); seed++)
				for (const kind of TORN_FAULTS) {
					const random = new Random(seed);
					for (let skip = 0; ; skip++) {
						const flash = copyOf(start);
						const progress = { done: steps };
						const medium = new Medium(flash, SECTOR);
						if (!cut(flash, random, kind, skip, () => changeTwice(medium, progress))) {
							assert.equal(skip, cutsErase(kind) ? 2 : medium.programs);
							break;
						}
						assertKeys(flash, keysAfter(progress.done), keysAfter(progress.done + 1));
						// A superblock is written only behind a key.
						if (!cutsErase(kind))
							for (const half of halvesOf(flash))
								assert.ok(readSecrets(half).length > 0 || typeof openJournal(half, PROFILE_S) === "number");
						const booted = boot(flash);
						if (!flash.isUnsettled) assert.deepEqual(...(halvesOf(flash).map(readSecrets) as [Secrets, Secrets]));
						changeTwice(booted, progress);
						for (const half of halvesOf(flash)) {
							assertKeys(half, keysAfter(steps + 2));
							boot(half);
						}
					}
				}
		});

	it("cost a running member at most one erase for a change", () => {
		const flash = afterSteps(0);
		const medium = boot(flash);
		const erases = () => flash.erases[0] + flash.erases[1];
		const first = erases();
		for (let step = 1; step <= 200; step++) {
			const before = erases();
			assert.ok(changeSecrets(medium, keysAfter(step)));
			assert.ok(erases() - before <= 1);
		}
		assert.ok(erases() - first <= 10);
	});

	it("keep the notes of a forgetful node when they are renewed", () => {
		const flash = afterSteps(RECORDS - 1);
		const medium = boot(flash);
		noteOldImage(medium, 1);
		assert.ok(changeSecrets(medium, [key(99)]));
		assert.ok(isOldImage(medium));
	});

	it("stay in one sector if the other one takes nothing", () => {
		for (const stuck of [0, 1]) {
			const flash = afterSteps(RECORDS - 1);
			const medium = boot(flash);
			flash.stuck.add(stuck);
			for (let i = 0; i < RECORDS; i++) assert.equal(changeSecrets(medium, [key(99)]), false);
			boot(flash);
			assertKeys(flash, keysAfter(RECORDS - 1), [key(99)]);
		}
	});

	it("give no earlier key to a node whose power fails while it formats itself again", () => {
		const start = afterSteps(30);
		const next = { ...IDENTITY, incarnation: 2 };
		const format = (flash: SimulatedFlash) =>
			formatNode(flash, PROFILE_S, next, joiningConfiguration(next), RETURNED, readSecrets(flash));
		for (let seed = 1; seed <= 20; seed++) {
			const flash = copyOf(start);
			// The erase of copy 0 is the last one. If it is torn, the sector's first records may stay.
			flash.onOperation = (isErase, offset) => {
				if (isErase && offset === 0) flash.arm(new Random(seed), "torn erase", 0);
			};
			assert.throws(() => format(flash), PowerCut);
			flash.onOperation = null;
			flash.powerOn();
			if (openJournal(flash, PROFILE_S) === SUPERBLOCK_DAMAGED) completeFormat(flash, PROFILE_S);
			assertKeys(flash, keysAfter(30));
		}
	});
});
