/** Adds up the runs of `tryFaults`, and describes them. */
import type { Boards } from "../boards.ts";
import { kindOf, type TimerKind } from "../usage/usage.ts";
import { type Costs, YEARS_MAX } from "./calm.ts";
import { duration, YEAR_MS } from "./duration.ts";

/** The result of `tryFaults`: what the runs have exercised, and what the program costs. */
export interface FaultReport extends Costs {
	/** The number of runs. */
	readonly runs: number;
	/** The simulated time of all runs together. */
	readonly simulatedMs: number;
	/** How often a job has moved to another board. */
	readonly handovers: number;
	/** The writes that the programs have begun. */
	readonly writes: number;
	/** The further writes that jobs and recipes have made by themselves. `tryFaults` always sets it. */
	readonly recipeWrites?: number;
	/**
	 * What the further runs have tried: the long power cuts, the places with a failed write, the settings of entities, the
	 * devices that have failed, the hangs, the members that were the last one alive, the outputs at which a board has
	 * browned out, and the inputs that have bounced or gone to the ends of their range. It is missing with `thorough: false`.
	 */
	readonly thorough?: {
		readonly deaths: number;
		readonly writes: number;
		readonly settings: number;
		readonly devices: number;
		readonly hangs: number;
		readonly survivors: number;
		readonly brownOuts: number;
		readonly inputs: number;
	};
	/** The pins of the outputs that have never changed. */
	readonly idleOutputs: readonly number[];
	/** The timers of 10 s or more that have never fired, each with the file and line that sets it. */
	readonly unreachedTimers: readonly { readonly where: string; readonly delayMs: number }[];
	/** The lines of the calls whose failure has ended a function in a run with random faults, such as "main.js:12". */
	readonly ended: readonly string[];
	/** What is probably wrong with the program or the test. It is empty unless the test has `strict: false`. */
	readonly warnings: readonly string[];
	/** What is worth a look, but may be intended. Unlike a warning, a note never fails a strict test. `tryFaults` always sets it. */
	readonly notes?: readonly string[];
}

export class Totals {
	readonly #sums = { runs: 0, simulatedMs: 0, handovers: 0, writes: 0, recipeWrites: 0 };
	readonly #clock = { set: false, read: false };
	/** By pin: whether it has changed. */
	readonly #outputs = new Map<number, boolean>();
	readonly #timers = new Map<string, TimerKind>();
	readonly #ended = new Set<string>();
	readonly #warnings = new Map<string, string>();
	readonly #notes = new Set<string>();
	#hasJobs = false;

	add({ nowMs, usage }: Boards, notes: readonly string[]): void {
		for (const text of notes) this.#notes.add(text);
		this.#sums.runs++;
		this.#sums.simulatedMs += nowMs;
		this.#sums.handovers += usage.handovers;
		this.#sums.writes += usage.writes;
		this.#sums.recipeWrites += Math.max(0, usage.applied.all - usage.applied.own);
		this.#clock.set ||= usage.clock.set;
		this.#clock.read ||= usage.clock.read;
		this.#hasJobs ||= usage.holders.size > 0;
		for (const [pin, { hasChanged }] of usage.outputs) if (!this.#outputs.get(pin)) this.#outputs.set(pin, hasChanged);
		for (const [name, kind] of usage.timers) if (!this.#timers.get(name)?.hasFired) this.#timers.set(name, kind);
		for (const what of usage.ended.keys()) this.#ended.add(what);
	}

	note(text: string): void {
		this.#notes.add(text);
	}

	warn(text: string): void {
		if (!this.#warnings.has(kindOf(text))) this.#warnings.set(kindOf(text), text);
	}

	/** @returns the warnings that only all runs together justify */
	*conclusions(): Generator<string> {
		const changes = [...this.#outputs.values()];
		if (this.#clock.read && !this.#clock.set)
			yield "the program goes by the date or the time of day, but never sets the clock, so a chip would be in 1970. Get the time with SNTP, and call Time.set, or use timeOfDay of balsa/recipes in place of Date";
		if (!changes.includes(true) && (this.#hasJobs ? changes.length > 0 : this.#sums.writes === 0))
			yield "no output has ever changed, so the test may have exercised nothing. Give the program its inputs with wire or workload, or more time with extraMs";
	}

	report(costs: Costs): FaultReport {
		const unreached = [...this.#timers.values()].filter(({ hasFired }) => !hasFired);
		return {
			...this.#sums,
			...costs,
			idleOutputs: [...this.#outputs].flatMap(([pin, hasChanged]) => (hasChanged ? [] : [pin])),
			unreachedTimers: unreached.map(({ delayMs, where }) => ({ where, delayMs })),
			ended: [...this.#ended],
			warnings: [...this.#warnings.values()],
			notes: [...this.#notes],
		};
	}
}

function counted(count: number, noun: string): string {
	return `${Math.round(count)} ${noun}${Math.round(count) === 1 ? "" : "s"}`;
}

function thoroughText(tried: Required<FaultReport>["thorough"]): string {
	return [
		`further runs: ${counted(tried.deaths, "long power cut")}`,
		`failed writes at ${counted(tried.writes, "place")}`,
		counted(tried.settings, "setting"),
		counted(tried.devices, "failing device"),
		counted(tried.hangs, "hang"),
		counted(tried.survivors, "lone survivor"),
		`brown-outs at ${counted(tried.brownOuts, "output")}`,
		counted(tried.inputs, "disturbed input"),
	].join(", ");
}

export function reportText(report: FaultReport): string {
	const { flashYears, handovers, recipeWrites, runs, simulatedMs, store, thorough, writes } = report;
	const listed = (title: string, items: readonly string[]) =>
		items.length > 0 ? [`${title}: ${items.join(", ")}`] : [];
	const size = (keys: number, bytes: number) => `${counted(keys, "key")} and ${counted(bytes, "byte")}`;
	const growth =
		store.bytesPerHour > 0
			? `grows by ${size(store.keysPerHour, store.bytesPerHour)} an hour`
			: "does not grow by itself";
	const life = `the flash lasts ${flashYears < YEARS_MAX ? "about" : "more than"} ${duration(flashYears * YEAR_MS)}`;
	const further = recipeWrites ? ` of the program and ${recipeWrites} of its jobs and recipes` : "";
	return [
		`tryFaults: ${counted(runs, "run")}, ${duration(simulatedMs)} of simulated time, ${counted(handovers, "handover")}, ${counted(writes, "write")}${further}`,
		...(thorough ? [thoroughText(thorough)] : []),
		...(Number.isNaN(flashYears) ? [] : [`the store has ${size(store.keys, store.bytes)}, and ${growth}`, life]),
		...listed(
			"outputs that never changed",
			report.idleOutputs.map((pin) => `pin ${pin}`),
		),
		...listed(
			"timers that never fired",
			report.unreachedTimers.map(({ delayMs, where }) => `${duration(delayMs)} at ${where}`),
		),
		...report.warnings.map((warning) => `warning: ${warning}`),
		...(report.notes ?? []).map((note) => `note: ${note}`),
	].join("\n  ");
}
