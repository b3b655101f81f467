/** Lets a board brown out whenever one of its outputs goes on, as it does if a motor's start pulls its supply down. */
import { RESETS } from "../../../../core/text/resets.ts";
import type { Outcome } from "../run.ts";
import { type Impairment, tryImpairment } from "./impairment.ts";
import type { Start, Survey } from "./survey.ts";
import { firstFailure, type Trials } from "./trial.ts";

const BOARDS_PER_PIN = 3;
/** Boots are slow to simulate. */
const BOOTS_MAX = 100;

function brownOutsAt({ atMs, pin }: Start, ids: readonly number[]): Impairment {
	return {
		kind: "brown-out",
		fault: `a brown-out at pin ${pin}`,
		remedy:
			"each brown-out clears the board's variables and timers. Let a board that has just booted leave the work to the others, and store what must not be repeated before the output goes on",
		judgesRule: true,
		async aim(stage) {
			await stage.pass(atMs - stage.boards.nowMs);
			return stage.boards.all.filter(({ id }) => ids.includes(id));
		},
		begin(stage, boards) {
			let boots = 0;
			stage.record(`board ${ids.join(", ")}: from now on, a brown-out comes whenever pin ${pin} goes on`);
			return () => {
				for (const board of boards.filter((one) => stage.states.activePins(one).includes(pin))) {
					board.chip.boot(RESETS.indexOf("brown-out"));
					boots++;
				}
				return boots >= BOOTS_MAX;
			};
		},
	};
}

/** For each output, single boards have a weak supply, and then all of them have. */
export function tryBrownOuts(trials: Trials, passed: Outcome, { starts }: Survey) {
	const allIds = passed.stage.boards.all.map(({ id }) => id);
	const pins = new Set(starts.map(({ pin }) => pin));
	const impairments = [...pins].flatMap((pin) => {
		const ofPin = starts.filter((start) => start.pin === pin);
		const singles = ofPin.slice(0, allIds.length > 1 ? BOARDS_PER_PIN : 0);
		return [...singles.map((start) => brownOutsAt(start, [start.id])), brownOutsAt(ofPin[0], allIds)];
	});
	trials.tried.brownOuts = pins.size;
	return firstFailure(impairments, (impairment) => tryImpairment(trials, passed, impairment));
}
