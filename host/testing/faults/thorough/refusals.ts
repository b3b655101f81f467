/**
 * Lets each call that a run has reached fail once, as an outage or a full store would, and sees whether that ends a function.
 * A run refuses all calls that are left, so most programs need only one.
 */
import { type Outcome, run, type Sequel } from "../run.ts";
import type { Stage } from "../stage.ts";
import { quiet, type Trials, unjudged } from "./trial.ts";

export class Refusals {
	/** The names of the places whose call has been refused. */
	readonly #refused = new Set<string>();
	/** The same for those that `#waiting` leads to. */
	readonly #known = new Set<string>();
	readonly #waiting: (readonly [Outcome, (() => Sequel) | undefined])[] = [];

	/**
	 * Keeps a run that has reached a new call. Runs are deterministic, so repeating it leads there again.
	 * @param again makes the run's sequel once more
	 */
	keep(outcome: Outcome, again?: () => Sequel): Outcome {
		const { size } = this.#known;
		for (const name of outcome.stage.calls.keys()) this.#known.add(name);
		if (this.#known.size > size) this.#waiting.push([outcome, again]);
		return outcome;
	}

	/** Tries the calls of the runs that are kept. @returns the first run that fails the test */
	async tryKept(trials: Trials): Promise<Outcome | undefined> {
		for (const [base, again] of this.#waiting.splice(0))
			while (this.#leftIn(base).length > 0) {
				const { size } = this.#refused;
				const outcome = await this.#run(trials, base, again?.());
				for (const warning of outcome.stage.boards.usage.ended.values()) trials.warn(warning);
				// A run whose timers fire early may fail anyway.
				if (outcome.failure && !base.failure) return outcome;
				if (this.#refused.size > size) continue;
				for (const line of this.#leftIn(base))
					trials.note(`a failure of the call at ${line} is not tested, because the run has not come there again`);
				break;
			}
		return undefined;
	}

	/** @returns the lines of a run's calls that have not been refused yet */
	#leftIn({ stage }: Outcome): string[] {
		return [...stage.calls.values()].flatMap(({ lines, name }) => (this.#refused.has(name) ? [] : lines[0]));
	}

	#run({ programs }: Trials, base: Outcome, sequel?: Sequel): Promise<Outcome> {
		const prepare = (stage: Stage) => {
			sequel?.prepare?.(stage);
			stage.refuses = ({ name }) => {
				if (this.#refused.has(name)) return false;
				this.#refused.add(name);
				if (this.#leftIn(base).length === 0) stage.interrupt();
				return true;
			};
		};
		return run(quiet(unjudged(base.options)), programs, () => base.steps, {
			prepare,
			play: async (stage, random) => sequel?.play(stage, random),
		});
	}
}
