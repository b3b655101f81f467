/** Watches one boot of a program from inside. */
import type { Timers } from "../../../platform/simulated/timers.ts";
import { differenceOfAssignment, differenceOfCall, noteAt } from "../language/differences.ts";
import type { Flash } from "../language/preloading.ts";
import type { Probe } from "../language/probes.ts";
import type { Program } from "../program.ts";
import { onlyAppendsTo } from "./bounds.ts";
import { SLOT_BYTES, Variables } from "./memory.ts";
import { ProgramTimers } from "./timers.ts";
import type { Usage } from "./usage.ts";

/** A timer keeps its object and its callback. */
const TIMER_BYTES = 4 * SLOT_BYTES;
/** So many rounds of loops in one turn count as a hang. */
const ROUNDS_MAX = 2_000_000;

interface Setting {
	readonly program: Program;
	readonly usage: Usage;
	readonly freeBytes: number;
	nowMs(): number;
	onCrash(error: unknown): void;
}

export class Monitor implements Probe {
	readonly timers: ProgramTimers;
	readonly setting: Setting;
	readonly #flash: Flash;
	readonly #variables: Variables;
	/** By the name of a figure: its last value, and how often it has risen since it last fell. */
	readonly #figures = new Map<string, { readonly value: number; readonly rises: number }>();
	#fits = true;
	#turn = { atMs: 0, rounds: 0 };

	/** @param standIns what the test has given to the program */
	constructor(setting: Setting, timers: Timers, flash: Flash, standIns: readonly unknown[]) {
		this.timers = new ProgramTimers(timers, setting.usage, () => setting.program.lineIn(new Error().stack ?? ""));
		this.setting = setting;
		this.#flash = flash;
		this.#variables = new Variables(standIns, setting.program.texts);
	}

	variable(name: string, read: () => unknown): void {
		this.#flash.declare(name, read);
		this.#variables.declare(name, read);
	}

	class(made: { prototype: unknown }): void {
		this.#variables.declareClass(made);
	}

	buffer(where: string, made: Uint8Array): unknown {
		const isInFlash = this.#flash.isPreloading || this.#flash.has(made.buffer);
		if (!isInFlash) this.#checkFit(made.byteLength, where);
		return made;
	}

	round(where: string): void {
		const atMs = this.setting.nowMs();
		if (atMs !== this.#turn.atMs) this.#turn = { atMs, rounds: 0 };
		if (this.#flash.isPreloading || ++this.#turn.rounds < ROUNDS_MAX) return;
		const error = new Error(`the program hangs: the loop at ${where} has not ended after ${ROUNDS_MAX} rounds`);
		// The program may catch the error.
		this.setting.onCrash(error);
		throw error;
	}

	key(where: string, key: unknown): unknown {
		this.#note(where, differenceOfCall(key, this.setting.program.names ?? new Set()));
		return key;
	}

	assign(where: string, target: unknown, name: string): void {
		if (this.#flash.isPreloading) return;
		this.#note(
			where,
			differenceOfAssignment(target, name, (value) => this.#flash.has(value)),
		);
	}

	#note(where: string, difference: string | undefined): void {
		if (difference !== undefined) this.setting.usage.note(noteAt(where, difference));
	}

	noteStart(job: string, id: number): void {
		const { usage } = this.setting;
		const repeating = [...this.timers.running.keys()].filter(({ repeatMs }) => repeatMs > 0);
		usage.noteStart(job, id);
		if (this.#risesOf(`timers of ${job}`, repeating.length) >= 2)
			usage.warn(`each start of the job ${job} leaves another repeating timer behind. Clear it in onStop`);
	}

	#risesOf(name: string, value: number): number {
		const last = this.#figures.get(name);
		const rises = last && value >= last.value ? last.rises + Number(value > last.value) : 0;
		this.#figures.set(name, { value, rises });
		return rises;
	}

	/** @returns by name, the bytes of everything that may grow */
	sizes(): [string, number][] {
		const variables = this.#variables
			.measure()
			.map(({ bytes, name }): [string, number] => [`the variable ${name}`, bytes]);
		return [...variables, ["the memory of running timers", TIMER_BYTES * this.timers.running.size]];
	}

	/** Warns if the variables do not fit into a chip, and notes those that grow. */
	checkMemory(): void {
		if (!this.#fits) return;
		const all = this.#variables
			.measure((value) => this.#flash.has(value))
			.sort((one, other) => other.bytes - one.bytes);
		const { program, usage } = this.setting;
		for (const { bytes, isRepeated, name } of all)
			if (!isRepeated && this.#risesOf(name, bytes) === 3 && onlyAppendsTo(program, name.split(" ")[0]))
				usage.appended.add(name);
		// The variables of functions that run repeatedly need not exist at the same time.
		const counted = all.filter(({ isRepeated }, at) => at === 0 || !isRepeated);
		const bytes = counted.reduce((sum, each) => sum + each.bytes, 0);
		if (all.length > 0) this.#checkFit(bytes, all[0].name.replace(/^\S+ at /, ""));
	}

	#checkFit(bytes: number, where: string): void {
		const { freeBytes, usage } = this.setting;
		if (bytes <= freeBytes) return;
		this.#fits = false;
		usage.warn(
			`the program does not fit into a chip: its data takes ${bytes} bytes or more, and at most ${freeBytes} are free. ` +
				`The largest part is made at ${where}. Keep less, and check with \`balsa esp32 memory\``,
		);
	}
}
