/** The board's time of day. `Date` reads it, and the module `time` sets it. */
import wiring from "./wiring";

export const clock = {
	/** The time at tick 0. With null, the clock is the platform's. */
	bootMs: null as number | null,
	/** Seconds east of UTC. With null, the zone is the platform's. */
	zoneSeconds: null as number | null,
	dstSeconds: 0,
};

export function nowMs(): number {
	const { calendar } = wiring;
	return Math.floor(
		clock.bootMs === null ? (calendar.unsetMs?.() ?? calendar.dateMs()) : clock.bootMs + calendar.ticks(),
	);
}

export function setNowMs(dateMs: number): void {
	clock.bootMs = dateMs - wiring.platform.ticks();
}

/** @returns what local time is ahead of UTC at a time */
export function zoneMs(dateMs: number): number {
	return 1000 * ((clock.zoneSeconds ?? wiring.calendar.zoneSeconds?.(dateMs) ?? 0) + clock.dstSeconds);
}
