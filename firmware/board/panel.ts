/** A board's LED and button. Boards have them at different pins, so the build names them: `ledPin=2 buttonPin=0`. */
import config from "mc/config";
import Digital from "pins/digital";

// What the LED shows: one bit for each of the 16 steps of two seconds.

/** One second on, one second off. */
export const LIGHT_NO_NODE = 0x00ff;
/** Four flashes a second. */
export const LIGHT_NO_LEADER = 0x5555;
/** One flash in two seconds. */
export const LIGHT_FOLLOWER = 0x0001;
export const LIGHT_LEADER = 0xffff;
export const LIGHT_STEP_MS = 125;
const STEPS = 16;

const HOLD_MS = 10_000;

function openPin(value: unknown, mode: number): Digital | null {
	if (value === undefined) return null;
	if (!/^[0-9]{1,2}$/.test(String(value))) throw new Error(`not the number of a pin: ${value}`);
	return new Digital(Number(value), mode);
}

export class Panel {
	private readonly led: Digital | null;
	/** 1 while the LED is on, 0 while it is off, and -1 at first. */
	private lit = -1;
	/** It connects its pin to the ground. */
	private readonly button: Digital | null;
	/** When the button will have been held long enough. A pin that is low from the start never counts. */
	private heldMs = Infinity;

	/** @throws Error if a pin does not exist */
	constructor() {
		this.led = openPin(config["ledPin"], Digital.Output);
		this.button = openPin(config["buttonPin"], Digital.InputPullUp);
	}

	/** @param light one of the patterns above */
	show(light: number, nowMs: number): void {
		const lit = (light >> (Math.floor(nowMs / LIGHT_STEP_MS) % STEPS)) & 1;
		if (lit === this.lit) return;
		this.lit = lit;
		this.led?.write(config["ledActiveLow"] === "1" ? 1 - lit : lit);
	}

	/** Looks at the button. @returns true once for each press of ten seconds */
	wasHeld(nowMs: number): boolean {
		if (this.button?.read() !== 0) this.heldMs = nowMs + HOLD_MS;
		if (nowMs < this.heldMs) return false;
		this.heldMs = Infinity;
		return true;
	}
}
