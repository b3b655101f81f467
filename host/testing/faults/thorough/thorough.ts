/** The further runs of the option `thorough`. */
import type { Outcome } from "../run";
import { tryDeaths } from "./deaths";
import { trySettings } from "./settings";
import type { Trials } from "./trial";
import { Writes } from "./writes";

export class Thorough {
	readonly #trials: Trials;
	readonly #writes: Writes;

	constructor(trials: Trials) {
		this.#trials = trials;
		this.#writes = new Writes(trials);
	}

	/**
	 * Follows up a seed that has passed. It builds only on that seed's run, so a failure repeats when the seed runs alone.
	 * @returns the first run that fails the test
	 */
	async follow(passed: Outcome, isFirst: boolean): Promise<Outcome | undefined> {
		if (!isFirst) return this.#writes.tryPlaces(passed);
		return (
			(await tryDeaths(this.#trials, passed)) ??
			(await this.#writes.tryPlaces(passed)) ??
			(await this.#writes.trySlowPlaces(passed)) ??
			trySettings(this.#trials, passed)
		);
	}

	conclude(): void {
		const lines = this.#writes.unreached.join(", ");
		if (lines !== "")
			this.#trials.note(`no run has reached the write at ${lines}. Lead there with workload, model, date or extraMs`);
	}
}
