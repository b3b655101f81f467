/** The further runs of a thorough test. */
import type { Outcome } from "../run.ts";
import { tryLongDeaths, trySurvivors } from "./absences.ts";
import { tryBrownOuts } from "./brown-outs.ts";
import { tryDeaths } from "./deaths.ts";
import { tryDevices } from "./devices.ts";
import { tryDoubleFaults } from "./double-faults.ts";
import { tryHangs } from "./hangs.ts";
import { tryInputs } from "./inputs.ts";
import { Refusals } from "./refusals.ts";
import { trySettings } from "./settings.ts";
import { survey } from "./survey.ts";
import { failedWithout, type Trials } from "./trial.ts";
import { Writes } from "./writes.ts";

export class Thorough {
	readonly #trials: Trials;
	readonly #writes: Writes;
	readonly #refusals = new Refusals();

	constructor(trials: Omit<Trials, "keep">) {
		this.#trials = { ...trials, keep: (...given) => this.#refusals.keep(...given) };
		this.#writes = new Writes(this.#trials);
	}

	/**
	 * Follows up a seed that has passed. It builds only on that seed's run, so a failure repeats when the seed runs alone.
	 * @returns the first run that fails the test
	 */
	async follow(passed: Outcome, isFirst: boolean): Promise<Outcome | undefined> {
		this.#refusals.keep(passed);
		const failed = await (isFirst ? this.#tryAll(passed) : this.#writes.tryPlaces(passed));
		return failed ?? this.#refusals.tryKept(this.#trials);
	}

	async #tryAll(passed: Outcome): Promise<Outcome | undefined> {
		return (
			(await tryDeaths(this.#trials, passed)) ??
			(await this.#writes.tryPlaces(passed)) ??
			(await this.#writes.trySlowPlaces(passed)) ??
			(await trySettings(this.#trials, passed)) ??
			this.#tryHardware(passed)
		);
	}

	/** These faults are aimed by a survey of a run without faults. */
	async #tryHardware(passed: Outcome): Promise<Outcome | undefined> {
		const trials = this.#trials;
		const found = await survey(trials, passed);
		if (found.outcome.failure) return failedWithout("faults", found.outcome);
		return (
			(await tryDevices(trials, passed)) ??
			(await tryHangs(trials, passed.options, found)) ??
			(await tryLongDeaths(trials, passed, found)) ??
			(await trySurvivors(trials, passed, found)) ??
			(await tryBrownOuts(trials, passed, found)) ??
			(await tryDoubleFaults(trials, passed, found)) ??
			tryInputs(trials, passed, found)
		);
	}

	conclude(): void {
		const lines = this.#writes.unreached.join(", ");
		if (lines !== "")
			this.#trials.note(`no run has reached the write at ${lines}. Lead there with workload, model, date or extraMs`);
	}
}
