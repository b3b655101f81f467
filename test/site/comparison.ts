/** Lets two firmwares live through the same night, and says where the later one is clearly worse. */
import { PATIENCE_MS } from "./owner.ts";
import type { Plan } from "./plan.ts";
import type { Outcome } from "./run.ts";

/** An alarm that returns sooner needs no post of its own. */
const GAP_SECONDS = 150;

/** @returns by alarm: the time until the owner heard of it, or until the end of the run */
function delaysOf({ night }: Plan, { figures, messages }: Outcome): Map<string, number> {
	const alarms = night?.spells.filter(([kind]) => kind === "alarm") ?? [];
	const delays = new Map<string, number>();
	for (const [, sensor, from, to] of alarms) {
		if (alarms.some((other) => other[1] === sensor && other[2] < from && other[3] + GAP_SECONDS > from)) continue;
		const subject = sensor === 0 ? "smoke" : `room${sensor - 1}`;
		const [fromMs, toMs] = [from, to].map((seconds) => figures.duskMs + 1000 * seconds);
		const first = messages.find(
			(one) => one.subject === subject && one.atMs >= (one.state === "begun" ? fromMs : toMs),
		);
		delays.set(`the ${subject} of ${Math.round(fromMs / 1000)} s`, (first?.atMs ?? figures.simulatedMs) - fromMs);
	}
	return delays;
}

/** The margins are above what other timing alone can cause, such as another leader or another phase of a backoff. */
export function* setbacks(plan: Plan, before: Outcome, after: Outcome): Generator<string> {
	const seconds = (ms: number) => `${Math.round(ms / 1000)} s`;
	const [old, now] = [before.figures, after.figures];
	for (const [figure, work] of [
		["pumpMs", "the pump runs"],
		["sumpMs", "a sump pump runs"],
		["chargingMs", "a car charges"],
	] as const)
		if (now[figure] < 0.95 * old[figure] - 60_000)
			yield `${work} for ${seconds(now[figure])} instead of ${seconds(old[figure])}`;
	const oldDelays = [...delaysOf(plan, before).values()];
	for (const [at, [alarm, delayMs]] of [...delaysOf(plan, after)].entries())
		if (delayMs > oldDelays[at] + PATIENCE_MS)
			yield `${alarm} stays untold for ${seconds(delayMs)} instead of ${seconds(oldDelays[at])}`;
	if (now.boots > 1.5 * old.boots + 5) yield `the boards boot ${now.boots} times instead of ${old.boots}`;
	if (now.flashWrites > 1.5 * old.flashWrites + 100 * plan.boards)
		yield `the boards write to flash ${now.flashWrites} times instead of ${old.flashWrites}`;
}
