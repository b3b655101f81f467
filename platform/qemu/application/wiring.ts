/** The wiring of the emulated board. An output is a line on the console, and the host gives the inputs and the time. */
import { SimulatedTimeServer } from "../../simulated/time-server.ts";
import { Timers } from "../../simulated/timers.ts";
import { Wiring } from "../../simulated/wiring.ts";
import { milliseconds, print, restart } from "../board";
import { hostSeconds, inputLevel, inputMillivolts, outputLevel, outputOpen } from "./natives";

/** How often the board looks for edges, while the program waits for one. */
const POLL_MS = 10;

/** Holds up the whole board, as on a chip. */
function delay(delayMs: number): void {
	for (const endMs = milliseconds() + delayMs; milliseconds() < endMs;);
}

/** Prints lines that the launcher shows as the program's own (host/emulator/application-lines.ts). */
export function say(text: string): void {
	for (const line of text.split("\n")) print(`application: ${line}`);
}

class BoardWiring extends Wiring {
	readonly timeServer = new SimulatedTimeServer(this.platform);

	constructor() {
		const bootMs = 1000 * hostSeconds() - milliseconds();
		const told = new Set<string>();
		super({
			timers: new Timers({ milliseconds, delay }),
			restart,
			ticks: () => Math.floor(milliseconds()),
			dateMs: () => bootMs + milliseconds(),
			onOutput: (pin, level, isNew) => isNew && print(`pin ${pin} is ${Math.ceil(level * 1000) / 1000}`),
			onMistake(explanation) {
				// A program that polls would fill the console, and one with many mistakes the memory.
				if (!told.has(explanation) && told.size < 8) say(`mistake: ${explanation}`);
				if (told.size < 8) told.add(explanation);
			},
		});
	}

	override level(pin: number, isPulledUp: boolean): number {
		const level = inputLevel(pin);
		return level >= 0 ? level : super.level(pin, isPulledUp);
	}

	override volts(pin: number): number {
		const millivolts = inputMillivolts(pin);
		return millivolts >= 0 ? millivolts / 1000 : super.volts(pin);
	}

	override duty(pin: number): number {
		return outputLevel(pin) || super.duty(pin);
	}

	override openForJob(pin: number, offLevel: number): void {
		super.openForJob(pin, offLevel);
		outputOpen(pin, offLevel);
	}

	/** Looks for edges of the inputs, and calls the timers that are due. */
	poll(): void {
		if (this.listeners.size > 0) this.notify();
		this.platform.timers.fire();
	}

	/** Milliseconds until the next `poll` at the latest. */
	get idleMs(): number {
		return Math.min(this.platform.timers.idleMs, this.listeners.size > 0 ? POLL_MS : Infinity);
	}
}

/** What a module makes at its top level is frozen into flash, so each boot makes its wiring. */
export let wiring: BoardWiring;

export function connectWiring(): void {
	wiring = new BoardWiring();
}
