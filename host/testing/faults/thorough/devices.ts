/** Lets each simulated device fail. The rule is not judged, because no program can control a machine that it cannot see. */
import { isExpected } from "../../boards.ts";
import { type Outcome, type RunOptions, run } from "../run.ts";
import type { Stage } from "../stage.ts";
import { FailingDevice, type Target } from "./failing-device.ts";
import { cycleMsOf, failedWithout, firstFailure, quiet, reasonOf, type Trials, unjudged } from "./trial.ts";

/** For a device that the first run has not used. */
const GAP_MS = 60_000;
const GAP_MS_MIN = 1000;
const CYCLE_MS_MAX = 900_000;

/** A short first run has not shown which of the slow timers ask the device. */
function gapMsOf({ boards, deviceGapsMs, extraMs }: Stage, device: string): number {
	const delaysMs = [...boards.usage.timers.values()].map(({ delayMs }) => delayMs);
	const unseenMs = delaysMs.filter((delayMs) => 2 * delayMs > extraMs && delayMs <= CYCLE_MS_MAX);
	return Math.max(GAP_MS_MIN, deviceGapsMs.get(device) ?? GAP_MS, ...unseenMs);
}

async function tryDevice(trials: Trials, options: RunOptions, target: Target): Promise<Outcome | undefined> {
	const { note, programs } = trials;
	const [faulty, healthy] = [new FailingDevice(target), new FailingDevice(target)];
	const outcome = await run(options, programs, () => [], faulty);
	trials.keep(outcome, () => new FailingDevice(target));
	if (!outcome.failure) {
		if (!faulty.isReached) note(`${target.device} has not failed, because the program has not used it`);
		else if (!faulty.isComplete) note(`${target.device} has met only some of its faults. Raise extraMs for the others`);
		return undefined;
	}
	const control = await run(quiet(options), programs, () => [], {
		prepare: (stage) => healthy.prepare(stage),
		play: (stage) => healthy.control(stage, outcome.stage.boards.nowMs),
	});
	// A program may need its device only for a while, and a goal may be written for the first minutes.
	if (healthy.missed === "polls" || (faulty.missed === "polls" && isExpected(reasonOf(outcome), options)))
		return tryDevice(trials, options, { ...target, mustPoll: false });
	if (healthy.missed === "goal") {
		note(`the goal is not checked after a fault of ${target.device}, because the run also misses it without one`);
		return tryDevice(trials, options, { ...target, goal: undefined });
	}
	return control.failure ? failedWithout("faults", control) : outcome;
}

/** @returns the first run that fails the test */
export function tryDevices(trials: Trials, { options, stage: first }: Outcome): Promise<Outcome | undefined> {
	const all = new Set(first.boards.network.boards.flatMap(({ deviceNames }) => [...deviceNames]));
	const common = { cycleMs: Math.min(cycleMsOf(first), CYCLE_MS_MAX), goal: options.goal, mustPoll: true };
	trials.tried.devices = all.size;
	return firstFailure([...all], (device) =>
		tryDevice(trials, unjudged(options), { ...common, device, gapMs: gapMsOf(first, device) }),
	);
}
