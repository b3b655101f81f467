/** One simulated board: its flash, which outlives it, its clock, and the replica while it has power. */
import type { Limits } from "../../core/limits.ts";
import type { Clock } from "../../core/ports.ts";
import { BUILD, type Build } from "../../core/raft/data/levels.ts";
import type { Replica } from "../../core/replica/replica.ts";
import type { SimulatedFlash } from "../flash/simulated-flash.ts";
import type { TreeLimits } from "../options/engines.ts";
import type { Oddity } from "../options/names.ts";
import type { SimulatedNetwork } from "./network.ts";

/** The world's time, which no node sees. */
export interface WorldTime {
	readonly nowMs: number;
}

/**
 * Milliseconds since boot as this board counts them: at its own rate, with jumps, and including the time that
 * calls of the flash take.
 */
export class NodeClock implements Clock {
	/** The clock's rate; only `setRate` changes it. */
	ratePermille = 1000;
	private readonly time: WorldTime;
	private readonly flash: SimulatedFlash;
	/** It showed `baseMs` when the world's clock showed `originMs`. */
	private baseMs = 0;
	private originMs = 0;
	/** World time from which the clock stands still. */
	private standsFromMs = Infinity;

	constructor(time: WorldTime, flash: SimulatedFlash) {
		this.time = time;
		this.flash = flash;
	}

	milliseconds(): number {
		return Math.floor(this.exact());
	}

	private exact(): number {
		const passedMs = this.toldMs() - this.originMs;
		return this.baseMs + (passedMs * this.ratePermille) / 1000;
	}

	private toldMs(): number {
		return Math.min(this.time.nowMs + this.flash.busyMs, this.standsFromMs);
	}

	/** True while the clock stands still, in a pause that it does not count. */
	get stands(): boolean {
		return this.standsFromMs < Infinity;
	}

	/** Stops the clock. @param fromMs by the world's clock */
	stand(fromMs: number): void {
		this.standsFromMs = Math.min(this.standsFromMs, fromMs);
	}

	/** Lets the clock go on from the time at which it stopped. @param fromMs by the world's clock */
	goOn(fromMs: number): void {
		const shown = this.exact();
		if (fromMs > this.standsFromMs) {
			this.baseMs = shown;
			this.originMs = fromMs;
		}
		this.standsFromMs = Infinity;
	}

	/** A boot begins: the clock shows `startMs`. */
	start(startMs: number): void {
		this.baseMs = startMs;
		this.originMs = this.time.nowMs;
		this.standsFromMs = Infinity;
	}

	setRate(permille: number): void {
		// Rounding to whole milliseconds at each change would lose more than any crystal does.
		const shown = this.exact();
		this.baseMs = shown;
		this.originMs = this.toldMs();
		this.ratePermille = permille;
	}

	/** Advances the clock at once, as after a sleep that was counted. */
	jump(milliseconds: number): void {
		this.baseMs += milliseconds;
	}

	/** @returns the world time in which this clock advances by `milliseconds` */
	inWorldTime(milliseconds: number): number {
		return Math.ceil((milliseconds * 1000) / this.ratePermille);
	}
}

export class SimulatedNode {
	readonly id: number;
	/** The node's address when it joined the network, which the configuration names. */
	readonly home: number;
	readonly network: SimulatedNetwork;
	readonly flash: SimulatedFlash;
	readonly clock: NodeClock;
	/** null while the node has no power. */
	replica: Replica | null = null;
	/** World time of the planned turn; it replaces any earlier plan. */
	wakeMs = Infinity;
	/** The node takes no turn until then: its flash is busy, or the node was paused. */
	resumeMs = 0;
	/** Until then the node can hardly help the others, even if it has power. */
	impairedUntilMs = 0;
	/** True while a fault, not an operator, makes the node drain. */
	drainsByFault = false;
	/** The hints of the board's program and radio (core/replica/placement). */
	holdsJob = false;
	hasRouter = true;
	boots = 0;
	/** Limits of the node's firmware, if they differ from those of the others. */
	limits: Limits | null = null;
	/** The node's LSM tree; null if it keeps its keys in an arena. */
	readonly tree: TreeLimits | null;
	/** How the node's format differs from that of the others; "" when it may take part (faults/odd-boards.ts). */
	oddity: Oddity | "" = "";
	/** The levels that the node's firmware speaks. */
	build: Build = BUILD;
	/** The node's incarnation: each time its flash is formatted again, it grows by one. */
	incarnation = 1;
	/** True if this incarnation was formatted as a witness. */
	isWitness = false;
	/** True once the node was formatted to be added to the cluster. */
	joins = false;
	/** False until the first turn after a boot. */
	hasTurned = false;
	/** Last index of the node's log when it last lost power. */
	lastIndex = 0;
	/** True once a fault erased the node's flash: the node must stay UNFORMATTED. */
	isWiped = false;
	/** True from the moment at which a fault erased the node's promises until its next incarnation votes. */
	isForgetful = false;
	/** True from the moment at which a program may go astray until a boot has judged the flash. */
	hasStrays = false;
	/** True if a fault of the flash allows one stop with FLASH_WORN. The next boot must get further. */
	mayStop = false;
	/** The incarnation whose promises were erased, or 0. */
	forgotten = 0;
	/** True if the node's newest snapshot has rotted, so that it may start from the older one. */
	lostSnapshot = false;
	/** True while the node's flash has an old image of itself. */
	isOldImage = false;
	/** The message of the assertion that stopped the node, if any. */
	failure = "";

	constructor(
		id: number,
		address: number,
		network: SimulatedNetwork,
		time: WorldTime,
		flash: SimulatedFlash,
		tree: TreeLimits | null = null,
	) {
		this.id = id;
		this.tree = tree;
		this.home = address;
		this.network = network;
		this.flash = flash;
		this.clock = new NodeClock(time, this.flash);
	}

	/** The node's present address, which the router assigns (router.ts). */
	get address(): number {
		return this.network.address;
	}

	set address(address: number) {
		this.network.address = address;
	}

	/** @returns the limits of the node's firmware in a cluster with the given ones */
	limitsIn(cluster: Limits): Limits {
		const limits = this.limits ?? cluster;
		return this.tree === null ? limits : { ...limits, ...this.tree };
	}

	/** A fault impairs the node until then. */
	impair(untilMs: number): void {
		this.impairedUntilMs = Math.max(this.impairedUntilMs, untilMs);
	}
}
