/**
 * Time on Node.js: milliseconds since this object was made, suspended time included.
 *
 * `performance.now` is monotonic, but on Linux it stops while the machine is suspended (CLOCK_MONOTONIC). `os.uptime`
 * counts that time (CLOCK_BOOTTIME or /proc/uptime), in steps of 10 ms. A suspend moves the wall clock further than the
 * monotonic clock. Then the uptime says how much time really passed.
 *
 * A person or NTP may have moved only the wall clock, and this changes nothing here. But a machine whose uptime does not
 * count its sleep looks the same, so `stood` reports both cases. A lease that ends too early costs only one round.
 */
import { uptime } from "node:os";
import { performance } from "node:perf_hooks";
import type { Clock } from "../../../core/ports.ts";

/** Smaller differences come from rounding, and from NTP that slews the clock. */
const SLEEP_MS_MIN = 250;

/** The sources of time, from the system or from a test. All are in milliseconds. */
export interface TimeSources {
	monotonic(): number;
	wall(): number;
	/** Counts suspended time too. */
	uptime(): number;
}

const SYSTEM: TimeSources = Object.freeze({
	monotonic: () => performance.now(),
	wall: () => Date.now(),
	uptime: () => uptime() * 1000,
});

export class NodeClock implements Clock {
	private readonly sources: TimeSources;
	private readonly start: number;
	/** Suspended time so far, in milliseconds. */
	private slept = 0;
	/** How far wall clock and uptime were ahead of the monotonic clock at the last comparison. */
	private wallAhead: number;
	private uptimeAhead: number;
	private mayHaveStood = false;

	constructor(sources: TimeSources = SYSTEM) {
		this.sources = sources;
		this.start = sources.monotonic();
		this.wallAhead = sources.wall() - this.start;
		this.uptimeAhead = sources.uptime() - this.start;
	}

	milliseconds(): number {
		const now = this.sources.monotonic();
		const wallAhead = this.sources.wall() - now;
		if (Math.abs(wallAhead - this.wallAhead) >= SLEEP_MS_MIN) {
			const wentOn = wallAhead > this.wallAhead;
			this.wallAhead = wallAhead;
			const uptimeAhead = this.sources.uptime() - now;
			const slept = uptimeAhead - this.uptimeAhead;
			if (slept >= SLEEP_MS_MIN) {
				this.slept += slept;
				this.uptimeAhead = uptimeAhead;
			} else if (wentOn) this.mayHaveStood = true;
		}
		return now - this.start + this.slept;
	}

	/** @returns how long the machine has slept since this object was made */
	sleptMs(): number {
		this.milliseconds();
		return this.slept;
	}

	/** @returns true if time may have passed since the last call that the clock did not count: then call `Replica.paused` */
	stood(): boolean {
		this.milliseconds();
		const stood = this.mayHaveStood;
		this.mayHaveStood = false;
		return stood;
	}
}
