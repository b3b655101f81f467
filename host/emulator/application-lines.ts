/** What a board with an application prints besides its node's events (firmware/emulated, firmware/board/abort.ts). */

const START = "firmware: starts the application";
const STOP = "firmware: stops the application";
const OWN = /^application:(?: (.*))?$/s;
const FRAME = /^application: +at /;
const PIN = /^pin (\d+) is ([01](?:\.\d+)?)$/;
const REST = /^pin (\d+) rests at ([01])$/;
/** The exception and its stack follow in the next lines. */
const CRASH = /^(application: )?stopped: unhandled exception$/;

/** @returns true for a line that a board prints at each boot, on the way to the state of its node */
export function isBootLine(line: string): boolean {
	return /^(balsa on \w+, started by|the radio starts;|node starting$|joined the network as )/.test(line);
}

/** By pin: the level of each output that the program has opened, or its duty cycle from 0 to 1. */
export type PinLevels = Readonly<Record<number, number>>;

/** @returns a line of the program without its mark, or that of a pin as it is; undefined for any other */
export function applicationText(line: string): string | undefined {
	const own = OWN.exec(line);
	// A value from the store must not steer the terminal.
	if (own !== null) return (own[1] ?? "").replace(/\p{Cc}/gu, " ");
	return PIN.test(line) ? line : undefined;
}

/** The pins of one board, and the last line of its program. */
export class ApplicationOutput {
	readonly pins: Record<number, number> = {};
	lastLine = "";
	hasStarted = false;
	/** By pin: its level while nothing drives it. A load that is active low has a pull-up resistor. */
	readonly #restLevels: Record<string, number> = {};
	readonly #say: (line: string) => void;
	/** What the next line tells of a crash. */
	#awaited: "exception" | "frame" | undefined;

	/** @param say gets the console's lines; of a pin it gets each change, also those that a reset makes */
	constructor(say: (line: string) => void) {
		this.#say = say;
	}

	/** As `pins`, but 1 means that the load is on, also where it is active low. */
	get loads(): PinLevels {
		const entries = Object.entries(this.pins);
		return Object.fromEntries(entries.map(([pin, level]) => [pin, this.#restLevels[pin] ? 1 - level : level]));
	}

	hear(line: string): void {
		if (this.#tellsCrash(line)) return;
		const rest = REST.exec(line);
		if (rest !== null) this.#restLevels[rest[1]] = Number(rest[2]);
		const pin = rest ?? PIN.exec(line);
		if (pin !== null) return this.#set(Number(pin[1]), Number(pin[2]));
		this.hasStarted ||= line === START;
		if (line === START || line === STOP) return this.reset();
		// The exception says more than the last frame of its stack.
		if (!FRAME.test(line)) this.lastLine = applicationText(line) ?? this.lastLine;
		this.#say(line);
	}

	/** Passes a crash on in the engine's own words, so that all crashes look alike. @returns false for any other line */
	#tellsCrash(line: string): boolean {
		const text = (applicationText(line) ?? line).trim();
		const awaited = this.#awaited;
		this.#awaited = undefined;
		if (CRASH.test(line)) this.#awaited = "exception";
		else if (awaited === "exception" || (awaited === "frame" && text.startsWith("at "))) {
			this.#awaited = "frame";
			this.#say(awaited === "frame" ? text : `uncaught exception: ${text}`);
		}
		return this.#awaited !== undefined;
	}

	/** A board that restarts, sleeps or has no power drives no pin. */
	reset(): void {
		for (const pin of Object.keys(this.pins)) this.#set(Number(pin), this.#restLevels[pin] ?? 0);
	}

	#set(pin: number, level: number): void {
		if (this.pins[pin] === level) return;
		this.pins[pin] = level;
		this.#say(`pin ${pin} is ${level}`);
	}
}
