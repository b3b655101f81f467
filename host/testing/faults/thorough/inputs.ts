/** Lets digital inputs bounce, and sends each analog input to either end of its range, as a broken or shorted wire does. */
import { Board } from "../../board.ts";
import { type Outcome, run } from "../run.ts";
import type { Stage } from "../stage.ts";
import { approach } from "./absences.ts";
import { busiestOf, type Impairment, impair, tryImpairment } from "./impairment.ts";
import type { Analog, Survey } from "./survey.ts";
import { cycleMsOf, firstFailure, judged, quiet, type Trials } from "./trial.ts";

const BOUNCE_MS = 20;
/** Enough for a workload to press each button a few times. */
const BOUNCING_MS_MIN = 120_000;
const BOUNCE_ADVICE = `a contact bounces for ${BOUNCE_MS} ms at each change, so accept a level only once it has lasted (docs/sensors.md#pulses). If the signal is electronic, let the test's conditions excuse a board whose impairment is "bounce"`;
const SUPPLY_VOLTS = 3.3;
/** A reading within this share of the range from an end counts as that end. */
const END_SHARE = 0.05;

/** After each change, an input returns to its old level for one turn of the board. A further change ends that. */
function letBounce({ boards }: Stage, board: Board): void {
	const wiring = Board.wiringOf(board);
	const [level, setPin] = [wiring.level.bind(wiring), wiring.setPin.bind(wiring)];
	const changes = new Map<number, { readonly endMs: number; isBack: boolean }>();
	wiring.level = (pin, isPulledUp) => {
		const change = changes.get(pin);
		return level(pin, isPulledUp) ^ Number(change?.isBack === true && boards.nowMs <= change.endMs);
	};
	wiring.setPin = (pin, given) => {
		// Only a pin that the test has never set follows its pull-up.
		const [before, isFirst] = [changes.get(pin), level(pin, false) !== level(pin, true)];
		if (!isFirst && level(pin, false) === Number(Boolean(given))) return;
		const change = { endMs: boards.nowMs + BOUNCE_MS, isBack: false };
		changes.set(pin, change);
		setPin(pin, given);
		if (isFirst || !board.isOn || boards.nowMs <= (before?.endMs ?? -1)) return;
		const flip = () => {
			if (changes.get(pin) !== change) return;
			change.isBack = !change.isBack;
			setPin(pin, given);
			if (change.isBack) board.chip.timers.set(flip);
		};
		board.chip.timers.set(flip);
	};
	impair(board, "bounce");
}

/** A correct program does not notice the bouncing, so all conditions of the test are judged. */
async function tryBouncing(trials: Trials, { options, stage: first }: Outcome): Promise<Outcome | undefined> {
	const wait = (stage: Stage) => stage.pass(Math.max(BOUNCING_MS_MIN, Math.min(cycleMsOf(first), first.hourMs)));
	const outcome = await run(options, trials.programs, () => [], {
		async play(stage) {
			stage.record("from now on, each change of a digital input bounces");
			for (const board of stage.boards.network.boards) letBounce(stage, board);
			await wait(stage);
		},
	});
	const control = () => run(quiet(options), trials.programs, () => [], { play: wait });
	return judged(trials, outcome, { fault: "a bouncing input", advice: BOUNCE_ADVICE, control });
}

function stuckAt(volts: number, { ids, least, most, pin }: Analog, survey: Survey, done: number): Impairment {
	return {
		kind: "analog",
		fault: `${volts} V at analog input ${pin}`,
		remedy: "a broken or shorted wire reads as an end of the range. Treat such a value as a missing reading",
		// No program can tell the fault from a value that the input also has otherwise.
		judgesRule: volts === 0 ? least > END_SHARE : most < 1 - END_SHARE,
		async aim(stage) {
			await approach(stage, survey, done);
			return [busiestOf(stage, [...ids])];
		},
		begin(stage, [board]) {
			const wiring = Board.wiringOf(board);
			const voltsAt = wiring.volts.bind(wiring);
			stage.record(`board ${board.id}: analog input ${pin} stays at ${volts} V, whatever the test sets`);
			wiring.volts = (number) => (number === pin ? volts : voltsAt(number));
			return undefined;
		},
	};
}

export async function tryInputs(trials: Trials, passed: Outcome, survey: Survey): Promise<Outcome | undefined> {
	const { analogs, digitals } = survey;
	const ends = analogs.flatMap((analog) => [0, SUPPLY_VOLTS].map((volts) => ({ analog, volts })));
	trials.tried.inputs = analogs.length + digitals.size;
	return (
		(digitals.size > 0 ? await tryBouncing(trials, passed) : undefined) ??
		firstFailure(ends, ({ analog, volts }, done) => tryImpairment(trials, passed, stuckAt(volts, analog, survey, done)))
	);
}
