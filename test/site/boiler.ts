/** A boiler with a burner at each board. Its program has no safety option (thermostat.ts). */
export const MODE = "boiler/mode";
/** A mode on which the program's watch throws. */
export const BAD_MODE = "{";

/** In °C: the thermostat keeps the water between LOW and HIGH, and the owner complains beyond COLD and HOT. */
export const [ROOM, COLD, LOW, HIGH, HOT] = [40, 50, 58, 62, 70];
/** For one degree, with a burner and without one. */
export const HEATING_MS = 4000;
const COOLING_MS = 10_000;
export const PURGE_MS = 3000;

export const WRITES = ["in each round", "on each change", "with follow", "after a purge"] as const;

/** How the program is written. */
export interface Habits {
	/** The pause of its loop. */
	readonly periodMs: number;
	readonly writes: (typeof WRITES)[number];
	/** If true, it keeps the mode in a variable, which a watch sets. Otherwise it asks `get` in each round. */
	readonly keepsMode?: boolean;
	/** If true, its loop logs each change in the store, and awaits that without `catch`. */
	readonly awaits?: boolean;
}

export class Boiler {
	celsius = LOW - 1;
	/** Since when the store has had the mode "off"; Infinity once the owner asks for another one. */
	offMs = Infinity;
	/** True from the owner's first try to switch it off until another mode is stored. */
	mayBeOff = false;
	/** The boards whose loop awaits a write to the store in each round. */
	readonly logging = new Set<number>();
	/** The boards whose loop has ended, because an outage or a full store has rejected a write, and has not begun again. */
	readonly ended = new Set<number>();
	/** The boards whose failure the owner has yet to hear of. */
	readonly untold = new Set<number>();
	/** The last time at which a promise has waited for the boards to cope. */
	awaitedMs = 0;

	step(isHeated: boolean, stepMs: number): void {
		this.celsius = Math.max(ROOM, this.celsius + (isHeated ? stepMs / HEATING_MS : -stepMs / COOLING_MS));
	}
}
