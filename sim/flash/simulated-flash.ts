/**
 * The flash of a simulated board: NOR flash in memory whose operations take time. Its power can fail in the middle
 * of an operation, with the same results as on real chips.
 */
import { isFilled } from "../../core/bytes.ts";
import type { Random } from "../random.ts";
import { MemoryFlash, NEVER } from "./memory-flash.ts";

const BLANK = 0xff;

/** What a cut operation leaves, by the names under which the faults are counted. */
export type TornFault =
	"lost program" | "torn program" | "unfinished program" | "unsettled program" | "torn erase" | "unsettled erase";
export const TORN_FAULTS: readonly TornFault[] = Object.freeze([
	"lost program",
	"torn program",
	"unfinished program",
	"unsettled program",
	"torn erase",
	"unsettled erase",
]);

/** @returns true for a fault that cuts an erase, false for one that cuts a program */
export function cutsErase(fault: string): boolean {
	return fault === "torn erase" || fault === "unsettled erase";
}

export function cutsProgram(fault: string): boolean {
	return isTear(fault) && !cutsErase(fault);
}

/** True for a power cut in the middle of a flash operation. */
export function isTear(fault: string): fault is TornFault {
	return (TORN_FAULTS as readonly string[]).includes(fault);
}

/** Faults of a program that nobody reports. */
export type SilentFault = "misdirected write" | "lost write" | "stuck sector";

/** Where a misdirected program may go, among those that are tried. */
const TRIES_MAX = 50;
const UNIT = 16;
/** Unsettled cells change their value after at most this many reads, repeatedly: amid a recovery, or long after. */
const READS_UNTIL_STIRRED_MAX: readonly number[] = Object.freeze([100, 1000, 10_000]);

export class SimulatedFlash extends MemoryFlash {
	/** Duration of each operation, in milliseconds. */
	programMs = 0;
	eraseMs = 0;
	/** Time that operations took since this was set to 0. */
	busyMs = 0;
	/** What the last cut left, or "" when no operation was cut. */
	torn: TornFault | "" = "";
	/** What the next cut will leave, and the number of operations before it. */
	private armed: TornFault | "" = "";
	private skip = 0;
	/** Called before each program and erase: it may arm a cut for this very operation. */
	onOperation: ((isErase: boolean, offset: number) => void) | null = null;
	/** Called when a silent fault happens. */
	onSilentFault: ((fault: SilentFault) => void) | null = null;
	/** Sectors that ignore programs and erases. */
	readonly stuck = new Set<number>();
	/** The next program is lost. */
	private losesNext = false;
	/** The next program goes astray between two of these offsets; empty if it does not. */
	private regions: readonly number[] = [];
	/** Units with bytes of misdirected programs, by their offsets. */
	private readonly strays = new Set<number>();
	private random: Random | null = null;
	/** Number of reads until unsettled cells change their value. */
	private readsUntilStirred = 0;

	/** Cells that change later in `other` also change here. */
	override become(other: MemoryFlash): void {
		super.become(other);
		if (!(other instanceof SimulatedFlash)) return;
		for (const stray of other.strays) this.strays.add(stray);
		this.random = other.random;
		this.readsUntilStirred = other.readsUntilStirred;
	}

	override read(offset: number, target: Uint8Array, targetOffset: number, length: number): void {
		const { random } = this;
		if (random !== null && this.isUnsettled && this.readsUntilStirred-- <= 0) {
			this.calm(random);
			const mood = random.below(3);
			this.stir(() => (mood === 0 ? random.next() : mood === 1 ? BLANK : 0));
		}
		super.read(offset, target, targetOffset, length);
	}

	override program(offset: number, source: Uint8Array, sourceOffset: number, length: number): void {
		this.busyMs += this.programMs;
		this.onOperation?.(false, offset);
		if (this.armed !== "" && !cutsErase(this.armed) && this.skip-- === 0) this.cutAt = this.operations;
		if (this.isIgnored(offset)) return;
		if (this.losesNext) {
			this.losesNext = false;
			this.onSilentFault?.("lost write");
			return;
		}
		if (this.strays.size > 0 && !this.isOff && this.programsOver(offset, source, sourceOffset, length)) return;
		super.program(this.regions.length === 0 ? offset : this.astray(offset, length), source, sourceOffset, length);
	}

	override erase(offset: number): void {
		this.busyMs += this.eraseMs;
		this.onOperation?.(true, offset);
		if (cutsErase(this.armed) && this.skip-- === 0) this.cutAt = this.operations;
		if (this.isIgnored(offset)) return;
		for (const stray of this.strays) if (stray >= offset && stray < offset + this.sectorSize) this.strays.delete(stray);
		super.erase(offset);
	}

	/** Programs cells of a misdirected program, which clears more of their bits. @returns false if there are none */
	private programsOver(offset: number, source: Uint8Array, sourceOffset: number, length: number): boolean {
		let isStray = false;
		for (let at = offset; at < offset + length; at += UNIT) if (this.strays.has(at)) isStray = true;
		if (isStray) for (let i = 0; i < length; i++) this.bytes[offset + i] &= source[sourceOffset + i];
		return isStray;
	}

	private isIgnored(offset: number): boolean {
		if (this.stuck.size === 0 || this.isOff || !this.stuck.has(Math.floor(offset / this.sectorSize))) return false;
		this.onSilentFault?.("stuck sector");
		return true;
	}

	/** @returns a blank place in the same region, or the intended place if none was found */
	private astray(offset: number, length: number): number {
		const { random, regions } = this;
		const above = regions.findIndex((start) => start > offset);
		if (random === null || above < 1) return offset;
		const units = (regions[above] - regions[above - 1] - length) / UNIT;
		for (let i = 0; i < TRIES_MAX; i++) {
			const place = regions[above - 1] + random.below(units + 1) * UNIT;
			if (place === offset || !isFilled(this.bytes, place, length, BLANK)) continue;
			if (this.isHalfErased(place, length)) continue;
			this.regions = [];
			for (let at = place; at < place + length; at += UNIT) this.strays.add(at);
			this.onSilentFault?.("misdirected write");
			return place;
		}
		return offset;
	}

	/** The next program reports success and does nothing. */
	loseNext(): void {
		this.losesNext = true;
	}

	/** The next program goes to another blank place of its region. @param regions where each begins, and the end */
	misdirect(random: Random, regions: readonly number[]): void {
		this.random = random;
		this.regions = regions;
	}

	/**
	 * Lets the power fail during a later program or erase.
	 * @param skip number of operations that complete before it
	 */
	arm(random: Random, kind: TornFault, skip: number): void {
		this.armed = kind;
		this.skip = skip;
		this.random = random;
		this.tear = (before, after, target) => this.leave(random, before, after, target);
	}

	/** Power is back. */
	powerOn(): void {
		this.isOff = false;
		this.disarm();
	}

	/** Cancels planned cuts and misdirected programs; stuck sectors stay stuck. */
	disarm(): void {
		this.losesNext = false;
		this.regions = [];
		this.cutAt = NEVER;
		this.armed = "";
		this.torn = "";
		this.busyMs = 0;
	}

	/** Makes all cells blank, as on a new chip. */
	wipe(): void {
		this.bytes.fill(BLANK);
		this.settle();
	}

	private leave(random: Random, before: Uint8Array, after: Uint8Array, target: Uint8Array): void {
		this.torn = this.armed;
		if (this.armed === "lost program") return target.set(before);
		if (this.armed === "unsettled program" || this.armed === "unsettled erase")
			return this.leaveUnsettled(random, before, after, target);
		if (this.armed === "torn program") {
			// The operation came this far; the rest is untouched.
			const end = random.between(1, target.length);
			for (let i = 0; i < target.length; i++) target[i] = i < end ? after[i] : before[i];
			return;
		}
		// A sector is erased unevenly: its front may still hold its old content.
		if (this.armed === "torn erase" && random.chance(500)) {
			const start = random.below(target.length);
			for (let i = 0; i < target.length; i++) target[i] = i < start ? before[i] : after[i];
			return;
		}
		leaveBits(random, before, after, target);
	}

	/** The bytes now read as if the operation had ended, had never begun, or anything between. */
	private leaveUnsettled(random: Random, before: Uint8Array, after: Uint8Array, target: Uint8Array): void {
		const looks = random.below(4);
		if (looks === 0) leaveBits(random, before, after, target);
		else target.set(looks === 1 ? after : new Uint8Array(target.length).fill(BLANK));
		// Changing cells, and sometimes others of a sector: some chips program all cells before they erase them.
		const isAll = this.armed === "unsettled erase" && random.chance(500);
		const bits = new Uint8Array(target.length);
		for (let i = 0; i < bits.length; i++) bits[i] = (isAll ? 0xff : before[i] ^ after[i]) & random.next();
		this.unsettle(target.byteOffset - this.bytes.byteOffset, bits, cutsErase(this.armed));
		this.calm(random);
	}

	/** Unsettled cells keep their values for a while. */
	private calm(random: Random): void {
		this.readsUntilStirred = random.below(READS_UNTIL_STIRRED_MAX[random.below(READS_UNTIL_STIRRED_MAX.length)]);
	}
}

/** Decides for each bit whether it has changed yet. */
function leaveBits(random: Random, before: Uint8Array, after: Uint8Array, target: Uint8Array): void {
	for (let i = 0; i < target.length; i++) {
		const changed = random.next();
		target[i] = (after[i] & changed) | (before[i] & ~changed);
	}
}
