/**
 * Fails a write at each place that a run has reached. Runs are deterministic, so repeating one leads to the place again,
 * however late that is and whichever fault it takes.
 */
import { duration } from "../duration.ts";
import type { Fault } from "../kinds.ts";
import { type Outcome, run } from "../run.ts";
import { FailingWrite, type Target, WATCH_MS_MIN, writeAt } from "./failing-write.ts";
import { GAPS, hasten, judged, quiet, ROUND_MS, STUCK_MS, type Trials, unjudged } from "./trial.ts";

/** Enough for an hourly timer that counts to a day. */
const HASTENED_ROUNDS = 32;

const fireTimers: Fault = async (stage) => {
	stage.record("from now on, slow timers fire early");
	for (let round = 0; round < HASTENED_ROUNDS; round++) {
		await stage.pass(ROUND_MS);
		hasten(stage);
	}
};

/** Each method that tries something returns the first run that fails the test. */
export class Writes {
	readonly #trials: Trials;
	/** By name of a place that was tried: its line. */
	readonly #tried = new Map<string, string>();

	constructor(trials: Trials) {
		this.#trials = trials;
	}

	/** The lines that look like a write, and that no run has reached. */
	get unreached(): string[] {
		const reached = new Set(this.#tried.values());
		return this.#trials.programs.flatMap((one) => [...(one?.writes ?? [])]).filter((line) => !reached.has(line));
	}

	/** Tries the new places of a run. */
	async tryPlaces(base: Outcome, isHastened = false): Promise<Outcome | undefined> {
		const quietMs = GAPS * Math.max(0, ...base.stage.gapsMs.values());
		const targets = this.#targetsIn(base, {
			places: [],
			loss: undefined,
			patienceMs: WATCH_MS_MIN,
			quietMs,
			isHastened,
		});
		for (const target of targets) {
			const { failed, outcome } = await this.#try(base, target);
			if (failed) return failed;
			// The handler of an error may write too.
			targets.push(...this.#targetsIn(outcome, target));
		}
		return undefined;
	}

	/** Tries the places behind timers that are too slow for a run, such as a daily one. */
	async trySlowPlaces({ options, stage }: Outcome): Promise<Outcome | undefined> {
		if (stage.boards.usage.timers.size === 0) return undefined;
		const steps = [{ fault: fireTimers, seed: 0, isExtra: false }];
		const hastened = await run(quiet(unjudged(options)), this.#trials.programs, () => steps);
		return this.tryPlaces(this.#trials.keep(hastened), true);
	}

	#targetsIn({ stage }: Outcome, before: Target): Target[] {
		const places = [...stage.places.values()].filter(({ name }) => !this.#tried.has(name));
		return places.flatMap((place) => {
			this.#tried.set(place.name, place.lines[0]);
			this.#trials.tried.writes++;
			const patienceMs = Math.max(before.patienceMs, GAPS * (stage.gapsMs.get(place.name) ?? 0));
			const losses = before.loss ? [before.loss] : (["request", "answer"] as const);
			return losses.map((loss) => ({ ...before, places: [...before.places, place], loss, patienceMs }));
		});
	}

	async #run({ options, steps }: Outcome, target: Target) {
		const write = new FailingWrite(target);
		return { ...(await run(target.loss ? options : quiet(options), this.#trials.programs, () => steps, write)), write };
	}

	async #try(base: Outcome, target: Target): Promise<{ outcome: Outcome; failed?: Outcome | undefined }> {
		const { isHastened, patienceMs, places } = target;
		const what = writeAt(places[places.length - 1]);
		const control = (quietMs = target.quietMs) => this.#run(base, { ...target, quietMs, loss: undefined });
		const outcome = await this.#run(base, target);
		this.#trials.keep(outcome, () => new FailingWrite(target));
		// Timers that fire early cause warnings of their own, such as a full store.
		const found = isHastened ? { ...outcome, warnings: [], notes: [] } : outcome;
		const failed = await judged(this.#trials, found, { fault: `a failure of ${what}`, control, isHastened });
		const { isReached, resumedMs } = outcome.write;
		if (!isReached) this.#trials.note(`a failure of ${what} is not tested, because the run has not come there again`);
		if (outcome.failure || !isReached || resumedMs > 0) return { outcome, failed };
		if ((await control(0)).write.resumedMs < patienceMs / 2) return { outcome };
		if (patienceMs < STUCK_MS) return this.#try(base, { ...target, patienceMs: STUCK_MS });
		const time = isHastened ? "" : ` within ${duration(patienceMs)}`;
		this.#trials.warn(
			`${what} has failed once, and the program has not written there again${time}, as it otherwise does. ` +
				"Look for a flag that stays set, or a loop or a timer that ends",
		);
		return { outcome };
	}
}
