/**
 * The power fails at every program and erase in the life of a journal, in four ways each. Then the node boots. In
 * further cases the power fails again at every operation of that boot, in the same four ways.
 *
 * In each case everything acknowledged is there, and anything else is there as a whole or not at all. After the first
 * cut, and in a quarter of the further cases, the node then goes on.
 *
 * Each case has a name, for example 7/123/prefix/3/bits: life 7, operation 123, which ended after some bytes; then
 * operation 3 of the boot, which changed some of its bits.
 */
import assert from "node:assert/strict";
import { PowerCut } from "../../../sim/flash/memory-flash.ts";
import type { SimulatedFlash, TornFault } from "../../../sim/flash/simulated-flash.ts";
import { Random } from "../../../sim/random.ts";
import { type Model, opened, same } from "./model.ts";
import { goOn, judge, live, type Operation, WatchedFlash } from "./steps.ts";

/** Steps of a life: the ring goes round several times. */
const STEPS = 80;

/** What the operation in flight leaves: nothing, its first bytes, some of its bits, or bits that change later. */
export const CUTS = ["nothing", "prefix", "bits", "unstable"] as const;
export type Cut = (typeof CUTS)[number];

const PROGRAM_FAULTS: { readonly [cut in Cut]: TornFault } = {
	nothing: "lost program",
	prefix: "torn program",
	bits: "unfinished program",
	unstable: "unsettled program",
};

export interface CutCase {
	readonly life: number;
	readonly operation: number;
	readonly cut: Cut;
	/** The operation of the boot that is cut too, counted from 0; undefined if the boot is not cut. */
	readonly again?: number;
	readonly then?: Cut;
}

export function nameOf({ again, cut, life, operation, then }: CutCase): string {
	return [life, operation, cut, ...(again === undefined ? [] : [again, then])].join("/");
}

/** @returns the case with this name; null if no case can have it */
export function caseNamed(name: string): CutCase | null {
	const match = /^(\d+)\/(\d+)\/(\w+)(?:\/(\d+)\/(\w+))?$/.exec(name);
	if (match === null) return null;
	const [, life, operation, cut, again, then] = match;
	const isCut = (text: string): text is Cut => (CUTS as readonly string[]).includes(text);
	if (!isCut(cut)) return null;
	const first = { life: Number(life), operation: Number(operation), cut };
	if (again === undefined) return first;
	return isCut(then) ? { ...first, again: Number(again), then } : null;
}

/** A case that did not end as it must. Its message begins with the name of the case. */
export class CutFailure extends Error {
	override readonly name = "CutFailure";
	readonly failed: CutCase;

	constructor(failed: CutCase, cause: unknown) {
		super(`${nameOf(failed)}: ${cause instanceof Error ? cause.message : String(cause)}`, { cause });
		this.failed = failed;
	}
}

/** Counts of everything that was tried. */
export class CutSums {
	lives = 0;
	operations = 0;
	cases = 0;
	/** Cases in which the boot was cut too. */
	again = 0;
	/** Cases in which all of the interrupted step was there, although nobody was told so. */
	whole = 0;
	/** Moves of snapshot slots in the lives themselves. */
	moves = 0;
}

/** @returns random numbers that depend only on the case */
function randomOf({ again = -1, cut, life, operation, then = "nothing" }: CutCase): Random {
	const ways = CUTS.indexOf(cut) * CUTS.length + CUTS.indexOf(then);
	return new Random(life * 0x1000000 + operation * 0x1000 + (again + 1) * 0x10 + ways);
}

/** Lets the power fail in the operation that is about to happen. */
function fail(flash: SimulatedFlash, cut: Cut, isErase: boolean, random: Random): void {
	const eraseFault = cut === "unstable" ? "unsettled erase" : "torn erase";
	flash.arm(random, isErase ? eraseFault : PROGRAM_FAULTS[cut], 0);
	if (cut !== "nothing") return;
	flash.isOff = true;
	throw new PowerCut();
}

/**
 * Lets the power fail in an operation of `run`. The flash is on again afterwards.
 * @param number of the program or erase, counted from 0
 * @returns false if `run` ended before
 */
export function cutAt(flash: SimulatedFlash, number: number, cut: Cut, random: Random, run: () => void): boolean {
	let count = 0;
	flash.onOperation = (isErase) => {
		if (count++ === number) fail(flash, cut, isErase, random);
	};
	const { stackTraceLimit } = Error;
	// The trace of a power cut would take a tenth of the time of all cases.
	Error.stackTraceLimit = 0;
	try {
		run();
		return false;
	} catch (error) {
		if (!(error instanceof PowerCut)) throw error;
		flash.powerOn();
		return true;
	} finally {
		Error.stackTraceLimit = stackTraceLimit;
		flash.onOperation = null;
	}
}

/** Lets the power fail in an operation of a life. @param image becomes the flash as the cut leaves it */
export function interrupt(image: SimulatedFlash, operation: Operation, cut: Cut, random: Random): void {
	const { bytes, flash, offset } = operation;
	image.become(flash);
	cutAt(image, 0, cut, random, () => {
		if (bytes === null) image.erase(offset);
		else image.program(offset, bytes, 0, bytes.length);
	});
}

class Cutter {
	private readonly sums: CutSums;
	private readonly life: number;
	private readonly only: CutCase | undefined;
	/** Used again for each case, because a new one costs more than a boot reads. */
	private image: WatchedFlash | undefined;
	private secondImage: WatchedFlash | undefined;

	constructor(life: number, sums: CutSums, only: CutCase | undefined) {
		this.life = life;
		this.sums = sums;
		this.only = only;
	}

	/** Runs all cases that begin at this operation. */
	cut(operation: Operation): void {
		const { only } = this;
		if (only !== undefined && only.operation !== operation.number) return;
		this.sums.operations++;
		for (const cut of CUTS) {
			if (only !== undefined && only.cut !== cut) continue;
			const first: CutCase = { life: this.life, operation: operation.number, cut };
			const found = this.attempt(first, () => this.boot(first, operation));
			this.cutBoot(first, operation, found);
		}
	}

	/** Names the case in which something failed. */
	private attempt<Result>(now: CutCase, run: () => Result): Result {
		try {
			return run();
		} catch (error) {
			throw new CutFailure(now, error);
		}
	}

	/** @returns the flash as the first cut has left it, always the same */
	private crashed(first: CutCase, operation: Operation): WatchedFlash {
		const { sectorSize, size } = operation.flash;
		this.image ??= new WatchedFlash(size, sectorSize);
		interrupt(this.image, operation, first.cut, randomOf(first));
		return this.image;
	}

	/** The node boots after the first cut. @returns what it finds */
	private boot(first: CutCase, operation: Operation): Model {
		const isSettled = first.cut !== "unstable";
		let twin: Uint8Array | undefined;
		if (isSettled) {
			const flash = this.crashed(first, operation);
			opened(flash);
			twin = flash.bytes.slice();
		}
		const flash = this.crashed(first, operation);
		const journal = opened(flash);
		const found = judge(journal, operation.outcomes);
		this.sums.cases++;
		if (found === operation.outcomes.at(-1) && operation.outcomes.length > 1) this.sums.whole++;
		if (twin !== undefined) assert(same(flash.bytes, twin), "two boots of one image leave different images");
		const { freeSectors } = journal.log.ring;
		const programs = flash.programs;
		assert.equal(found.difference(opened(flash)), "", "the second boot finds something else");
		// With one free sector, the last one may have been opened by the interrupted operation; then the log may be packed.
		if (freeSectors > 1) assert.equal(flash.programs, programs + 2, "the second boot writes more than its boot count");
		goOn(flash, opened(flash), found, randomOf(first), isSettled ? 1 : 3);
		return found;
	}

	/** Cuts each operation of the boot too, in all ways, on a copy of the flash. */
	private cutBoot(first: CutCase, operation: Operation, found: Model): void {
		const { only } = this;
		const flash = this.crashed(first, operation);
		let again = 0;
		flash.watch = (offset, bytes) => {
			for (const then of CUTS) {
				if (only !== undefined && (again !== only.again || then !== only.then)) continue;
				const now = { ...first, again, then };
				this.attempt(now, () => this.bootAgain(now, { ...operation, offset, bytes, flash }, found));
				this.sums.cases++;
				this.sums.again++;
			}
			again++;
		};
		opened(flash);
		flash.watch = () => {};
	}

	/** @param operation of the boot after the first cut */
	private bootAgain(now: Required<CutCase>, operation: Operation, found: Model): void {
		this.secondImage ??= new WatchedFlash(operation.flash.size, operation.flash.sectorSize);
		const flash = this.secondImage;
		const random = randomOf(now);
		interrupt(flash, operation, now.then, random);
		const journal = opened(flash);
		// Cells that settled give each boot the same content. Other cells may have changed since the first boot.
		const isSettled = now.cut !== "unstable";
		const model = judge(journal, isSettled ? [found] : operation.outcomes);
		// To go on costs more than all the rest, so only some of these cases do it.
		if (random.chance(250)) goOn(flash, journal, model, random, flash.isUnsettled ? 2 : 1);
	}
}

/**
 * Runs all cases of a life, and adds them to `sums`.
 * @param only runs just this case, and the boot before it
 * @throws CutFailure
 */
export function cutLife(life: number, sums: CutSums, only?: CutCase): void {
	const cutter = new Cutter(life, sums, only);
	sums.moves += live(life, STEPS, (operation) => cutter.cut(operation));
	sums.lives++;
}
