/** The wiring of a chip whose image runs on the emulated board. Its time is simulated, and its inputs change by themselves. */
import { Timers } from "../../simulated/timers.ts";
import { Wiring } from "../../simulated/wiring.ts";
import { print } from "../board";

/** A program takes most of its memory when something happens. So all inputs change at this interval. */
export const INPUT_MS = 10_000;
const HIGH_VOLTS = 3;
const START_DATE_MS = Date.UTC(2026, 5, 1, 12);

class RestlessWiring extends Wiring {
	readonly clock: { nowMs: number };
	/** The pins that a simulated device drives. */
	private readonly driven: number[] = [];
	private isActive = false;

	constructor() {
		const clock = { nowMs: 0 };
		const raised: number[] = [];
		const ticks = () => clock.nowMs;
		super({
			timers: new Timers({ milliseconds: ticks, delay: (delayMs) => (clock.nowMs += delayMs) }),
			ticks,
			dateMs: () => START_DATE_MS + clock.nowMs,
			onOutput(pin, level) {
				if (level === 0 || raised.includes(pin)) return;
				raised.push(pin);
				print(`chip: pin ${pin}`);
			},
			// The project's test reports them.
			onMistake() {},
		});
		this.clock = clock;
	}

	changeInputs(): void {
		this.isActive = !this.isActive;
		this.notify();
	}

	override setPin(pin: number, level: number): void {
		if (!this.driven.includes(pin)) this.driven.push(pin);
		super.setPin(pin, level);
	}

	override level(pin: number, isPulledUp: boolean): number {
		return super.level(pin, isPulledUp) ^ Number(this.isActive && !this.driven.includes(pin));
	}

	override volts(pin: number): number {
		return super.volts(pin) || (this.isActive ? HIGH_VOLTS : 0);
	}
}

let wiring: RestlessWiring;

/** The wiring that the modules see while they are preloaded is frozen into flash, so the boot needs a new one. */
export function rewire(): void {
	wiring = new RestlessWiring();
}

rewire();

export { wiring as default };
