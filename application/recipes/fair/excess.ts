/**
 * The time for which a load has drawn too much, as a leaky bucket. A short peak is forgiven, but a load cannot escape by
 * obeying for a moment now and then. An overflow locks the load out for a while, and is reported as the problem
 * LOAD_EXCEEDS.
 */
import type { Finding } from "../../../core/wire/problems.ts";
import { doubled } from "../../runtime/background-request.ts";
import type { ProblemSource } from "../../runtime/problem-sources.ts";

/** One second in which a load draws too much is forgiven after this many seconds within its limit. */
const LEAK = 10;
const BAR_MS_MIN = 60_000;
const BAR_MS_MAX = 960_000;
/**
 * This long after a load's lockout for drawing too much has ended, the problem LOAD_EXCEEDS clears and the next lockout
 * is the shortest again.
 */
const PROBATION_MS = 600_000;

export class Excess implements ProblemSource, Finding {
	readonly code = "LOAD_EXCEEDS";
	readonly name: string;
	text = "";
	/** When the problem LOAD_EXCEEDS clears. A load that draws too much after that gets the shortest lockout again. */
	untilMs = 0;
	/**
	 * When the leaky bucket that counts an electrical load's time above its limit will overflow, which locks the load
	 * out; Infinity while the load stays within its limit.
	 */
	overflowsMs = Infinity;
	private readonly capacityMs: number;
	/** When the leaky bucket that counts a load's time above its limit will be empty, if the load obeys from now on. */
	private emptyMs = 0;
	private barMs = 0;

	constructor(name: string, capacityMs: number) {
		this.name = name;
		this.capacityMs = capacityMs;
	}

	/**
	 * Starts or stops counting the time that an electrical load spends above its limit. Does nothing once the allowed
	 * time is used up.
	 */
	note(isTooHigh: boolean, nowMs: number): void {
		const { capacityMs, emptyMs, overflowsMs } = this;
		if (isTooHigh === overflowsMs < Infinity || nowMs >= overflowsMs) return;
		this.overflowsMs = isTooHigh ? nowMs + capacityMs - Math.ceil(Math.max(0, emptyMs - nowMs) / LEAK) : Infinity;
		if (!isTooHigh) this.emptyMs = nowMs + LEAK * (capacityMs - (overflowsMs - nowMs));
	}

	/**
	 * Records that a load has drawn too much for too long, and resets the leaky bucket that counts this time.
	 * @param isOn false if the load draws although its outputs are off, so that there is nothing to lock out
	 * @returns when the load may be switched on again
	 */
	overflow(text: string, isOn: boolean, nowMs: number): number {
		if (nowMs >= this.untilMs) this.barMs = 0;
		if (isOn) this.barMs = doubled(this.barMs, BAR_MS_MIN, BAR_MS_MAX);
		const returnsMs = isOn ? nowMs + Math.max(this.barMs, LEAK * this.capacityMs) : nowMs;
		this.untilMs = Math.max(this.untilMs, returnsMs + PROBATION_MS);
		this.text = text;
		this.overflowsMs = Infinity;
		this.emptyMs = 0;
		return returnsMs;
	}

	problem(): Finding {
		return this;
	}
}
