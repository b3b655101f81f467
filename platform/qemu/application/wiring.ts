/** The wiring of the emulated board. An output is a line on the console, and the host gives the inputs and the time. */
import { Timers } from "../../simulated/timers";
import { Wiring } from "../../simulated/wiring";
import { milliseconds, print } from "../board";
import { hostSeconds, inputLevel, inputMillivolts, outputLevel, outputOpen } from "./natives";

/** How often the board looks for edges, while the program waits for one. */
const POLL_MS = 10;

/** Holds up the whole board, as on a chip. */
function delay(delayMs: number): void {
	for (const endMs = milliseconds() + delayMs; milliseconds() < endMs; );
}

export class BoardWiring extends Wiring {
	/** @param say prints a line of the application */
	constructor(say: (line: string) => void) {
		const bootMs = 1000 * hostSeconds() - milliseconds();
		const told = new Set<string>();
		super({
			timers: new Timers({ milliseconds: () => milliseconds(), delay }),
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

	/** Looks for edges of the inputs. @returns milliseconds until it must look again */
	poll(): number {
		if (this.listeners.size === 0) return Infinity;
		this.notify();
		return POLL_MS;
	}
}
