/** One simulated ESP32 with an application, as a test sees it. */
import type { Cluster } from "../../core/application/cluster";
import { FIRMWARE_PHASE, PHASE_ON_TRIAL } from "../../core/ports";
import type { Chip } from "./esp32/chip";
import type { Modules } from "./esp32/firmware";
import type { Timers } from "./esp32/timers";
import { type Boot, enter, libraryOf, on, type ProfileName } from "./library";
import { Pins } from "./pins";
import type { Program } from "./program";

const LINES_MAX = 1000;
/** As platform/native/update.c waits before a restart. */
const RESTART_MS = 100;

/** What all boards of a test share. */
export interface Bench {
	readonly profile: ProfileName;
	readonly program: Program;
	readonly modules: Readonly<Record<string, (board: Board) => unknown>>;
	onLine(board: Board, line: string): void;
	onPin(): void;
	/** The program has thrown an exception that would restart a real board. */
	onCrash(error: unknown): void;
}

export class Board {
	/** The id of its node, from 1 on. */
	readonly id: number;
	/** The last thousand lines of its console and of `trace`. */
	readonly lines: string[] = [];
	/** The simulated hardware. It is no part of the stable interface. */
	readonly chip: Chip;
	readonly #bench: Bench;
	readonly #pins = new Pins();
	#boot: Boot = { modules: {}, globals: {} };
	#partLine = "";
	#startsTrial = false;

	constructor(id: number, chip: Chip, bench: Bench) {
		this.id = id;
		this.chip = chip;
		this.#bench = bench;
		chip.onOutput = (bytes) => this.#print(bytes.toString());
		chip.start = (modules) => this.#start(modules);
	}

	get isOn(): boolean {
		return this.chip.isOn;
	}

	/** The object that the program has made with `new Cluster()`. Give the promise of a call to `Boards.wait`. */
	get cluster(): Cluster {
		const boot = this.#boot;
		const cluster = boot.globals["balsa"];
		if (!this.isOn || cluster === undefined) throw new Error(`board ${this.id} is off, or has not made its Cluster`);
		return entering(cluster as Cluster, boot);
	}

	/** @returns the level that the program has written to a pin: 0 or 1. It is 0 without power, and after a boot */
	pin(number: number): number {
		return this.isOn ? (this.#pins.outputs.get(number) ?? 0) : 0;
	}

	/** Drives an input, as a button or a sensor does. The level stays until the next call. */
	setPin(number: number, level: number): void {
		this.#pins.inputs.set(number, level ? 1 : 0);
	}

	/** Types a line on the console. The answer comes to `lines` as time passes. */
	type(line: string): void {
		this.chip.type(Buffer.from(`${line}\r`));
	}

	cutPower(): void {
		this.chip.cutPower();
	}

	/** Boots the board, also if it is on. @param options `isOnTrial` makes it the boot after `balsa update` */
	powerOn(options: { readonly isOnTrial?: boolean } = {}): void {
		this.#startsTrial = options.isOnTrial === true;
		this.chip.writesLeft = Infinity;
		this.chip.boot();
	}

	/** Drops the board from the access point, which it then joins again. @param host the last byte of its next address */
	disconnect(host?: number): void {
		enter(this.#boot);
		this.chip.disconnect(host);
	}

	/** Does what is due. `Boards` calls it. @returns false if nothing was */
	run(): boolean {
		enter(this.#boot);
		return this.chip.run();
	}

	#start(modules: Modules): void {
		const { onCrash, onPin, profile, program } = this.#bench;
		const timer = modules["timer"] as Timers;
		const { restart } = modules["natives"] as { restart(): void };
		const phase = this.#startsTrial ? PHASE_ON_TRIAL : 0;
		const update = {
			state: (which: number) => (which === FIRMWARE_PHASE ? phase : 0),
			restart: () => timer.set(restart, RESTART_MS),
			limitTrial: () => {},
		};
		const boot = { modules: { ...modules, update }, globals: {} };
		this.#startsTrial = false;
		this.#boot = boot;
		enter(boot);
		const provided = {
			balsa: libraryOf(profile),
			"mc/config": { default: modules["config"] },
			"pins/digital": { default: this.#pins.boot(onPin) },
			timer: { default: timer },
			...Object.fromEntries(Object.entries(this.#bench.modules).map(([name, make]) => [name, { default: make(this) }])),
		};
		const trace = (...texts: unknown[]) => this.#print(texts.join(""));
		// In a turn of the board, so that what follows an `await` runs on this board too.
		timer.set(() => program(provided, trace, Object.create(globalThis)).catch(onCrash));
	}

	#print(text: string): void {
		const lines = (this.#partLine + text).split(/\r?\n/);
		this.#partLine = lines.pop() ?? "";
		for (const line of lines) {
			if (this.lines.push(line) > LINES_MAX) this.lines.shift();
			this.#bench.onLine(this, line);
		}
	}
}

/** @returns the object for a test. Each use of it, and of a watch or a campaign that it returns, acts on its board */
function entering<Target extends object>(target: Target, boot: Boot): Target {
	const get = (_: Target, name: string | symbol) => {
		const member = on(boot, () => Reflect.get(target, name));
		if (typeof member !== "function") return member;
		return (...given: unknown[]) => {
			const result = on(boot, () => member.apply(target, given));
			return typeof result?.close === "function" ? entering(result, boot) : result;
		};
	};
	return new Proxy(target, { get });
}
