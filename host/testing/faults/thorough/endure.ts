/**
 * Decides how long a long fault lasts. A pressure vessel bridges a minute and a cold room an hour, so the fault goes on
 * until the test's model has settled: no number in `boards.notes` leaves the range that it has covered under the fault.
 */
import { Board } from "../../board.ts";
import { HOUR_MS } from "../duration.ts";
import type { Stage } from "../stage.ts";
import { cycleMsOf } from "./trial.ts";

/** The numbers must stay in their ranges for a cycle of the outputs, within these two bounds. */
export const LONG_MS_MIN = 300_000;
const SETTLED_MS_MAX = 1_800_000;
const SAMPLE_MS = 5000;
/** A steady cycle exceeds its range by a little now and then. */
const TOLERANCE = 0.01;
const DEPTH_MAX = 3;
/** A rule may note until when it excuses the boards. */
const AHEAD_MS = 60_000;

function* numbersIn(value: unknown, path = "", depth = 0): Generator<[path: string, value: number]> {
	if (Number.isFinite(value)) yield [path, value as number];
	if (typeof value !== "object" || value === null || value instanceof Board || depth === DEPTH_MAX) return;
	const inner = value instanceof Map ? [...value.values()] : value;
	for (const [name, each] of Object.entries(inner)) yield* numbersIn(each, `${path}.${name}`, depth + 1);
}

class Ranges {
	/** When a number has last left its range. */
	movedMs: number;
	readonly #ranges = new Map<string, { readonly least: number; readonly most: number }>();
	/** The notes that hold a time. Their age counts, so that one which follows the clock is at rest. */
	readonly #times = new Set<string>();

	constructor(nowMs: number) {
		this.movedMs = nowMs;
	}

	get isEmpty(): boolean {
		return this.#ranges.size === 0;
	}

	sample(notes: object, nowMs: number): void {
		for (const [path, noted] of numbersIn(notes)) {
			if (noted > nowMs - SAMPLE_MS && noted <= nowMs + AHEAD_MS) this.#times.add(path);
			const value = this.#times.has(path) ? nowMs - noted : noted;
			const { least, most } = this.#ranges.get(path) ?? { least: Infinity, most: -Infinity };
			const margin = TOLERANCE * Math.max(0, most - least);
			if (value >= least - margin && value <= most + margin) continue;
			this.#ranges.set(path, { least: Math.min(least, value), most: Math.max(most, value) });
			this.movedMs = nowMs;
		}
	}
}

/**
 * Lets time pass under a fault that has just begun.
 * @param first the seed's ordinary run
 * @param isOver is called every 100 ms, and can end the time early
 */
export async function endure(stage: Stage, first: Stage, isOver = () => false): Promise<void> {
	const { boards, extraMs, hasModel, hasWorkload } = stage;
	const settledMs = Math.min(Math.max(cycleMsOf(first), LONG_MS_MIN), SETTLED_MS_MAX);
	const left = stage.budget(Math.max(extraMs / 2, HOUR_MS));
	const ranges = new Ranges(boards.nowMs);
	// Without a model, the notes of a workload only count what it has done.
	const notes = hasWorkload && !hasModel ? {} : boards.notes;
	// A model that keeps its numbers elsewhere gets all the time.
	const hasSettled = () => boards.nowMs >= ranges.movedMs + settledMs && !(hasModel && ranges.isEmpty);
	let sampleMs = boards.nowMs;
	await stage.pass(Infinity, () => {
		if (boards.nowMs >= sampleMs) {
			ranges.sample(notes, boards.nowMs);
			sampleMs += SAMPLE_MS;
		}
		return isOver() || left() <= 0 || hasSettled();
	});
}
