/** Steps that wait for what a program does only after minutes or hours, and aim faults at those moments. */
import type { Random } from "../../../sim/random.ts";
import type { Board } from "../board.ts";
import type { TimerKind } from "../usage/usage.ts";
import { cutOff, type Fault, leaseOf, overLease, powerCut, strike, TAKEOVER } from "./kinds.ts";
import { LEASE_MS, type Stage } from "./stage.ts";

const STEPS_MAX = 30;

interface Pending {
	readonly board: Board;
	readonly kind: TimerKind;
	readonly inMs: number;
	readonly repeats: boolean;
}

/** @returns the slow timers that are due within a time, the shortest first. Among equals, a job's holder comes first */
export function pending({ boards }: Stage, withinMs: number): Pending[] {
	const all = boards.all.flatMap((board) =>
		[...(board.monitor?.timers.running ?? [])].flatMap(([{ dueMs, repeatMs }, kind]) => {
			const inMs = (dueMs - board.chip.uptimeMs) / board.chip.clockRate;
			return kind !== null && inMs < withinMs ? [{ board, kind, inMs, repeats: repeatMs > 0 }] : [];
		}),
	);
	return all.sort((one, other) => one.kind.delayMs - other.kind.delayMs || other.board.jobs.size - one.board.jobs.size);
}

/**
 * @param offsetOf the time from the timer to the fault
 * @param begin starts the fault on the timer's board. Without it, the step only waits
 */
function aim(offsetOf: (leaseMs: number, random: Random) => number, begin?: typeof cutOff) {
	return (name: string): Fault =>
		async (stage, random) => {
			const timer = pending(stage, stage.leftMs).find(({ kind }) => kind.name === name);
			if (timer === undefined) return;
			const { board, inMs, kind } = timer;
			const offsetMs = offsetOf(leaseOf(board), random);
			await stage.pass(inMs + offsetMs, () => stage.leftMs <= 0);
			if (begin === undefined || stage.leftMs <= 0) return;
			const when = `shortly ${offsetMs < 0 ? "before" : "after"} its timer at ${kind.where} is due`;
			await strike(stage, board, `${when}, ${begin(board, stage)}`, overLease(leaseOf(board), random));
			await stage.pass(stage.goalMs);
		};
}

const justAfter = (_: number, random: Random) => random.between(100, 2000);
const WAIT = aim(() => LEASE_MS);
/** The board loses its job first, so a timer that `onStop` has not cleared still fires. */
const BEFORE = aim((leaseMs, random) => -leaseMs - random.below(3000), cutOff);
/** The board loses its job with whatever the timer has switched on. */
const AFTER = aim(justAfter, cutOff);
/** Each step waits for the timer again, and so shows what the previous fault has done. */
const AIMS = [BEFORE, AFTER, aim(justAfter, powerCut), aim((_, random) => -random.between(200, 500), cutOff), WAIT];

/**
 * Chooses each step when the previous one has ended, because one timer may set the next.
 * @param faults how many faults it may cause: 0, 1 or Infinity
 */
export function* followTimers(stage: Stage, seed: number, faults: number): Generator<Fault> {
	// A timer that the workload has started fires only once, so the seeds differ in their first aim.
	const aims = faults === Infinity ? AIMS.slice(1 - (seed % 2)) : [WAIT];
	const done = new Map<TimerKind, number>();
	const isOpen = (kind: TimerKind) => (done.get(kind) ?? 0) < aims.length;
	if (faults === 1) {
		const timer = pending(stage, stage.leftMs / 2).sort((one, other) => +one.repeats - +other.repeats)[0];
		yield timer === undefined ? TAKEOVER : (seed % 2 === 1 ? AFTER : BEFORE)(timer.kind.name);
	}
	for (let steps = 0, misses = 0; steps < STEPS_MAX; steps++) {
		const timers = pending(stage, stage.leftMs);
		const kind = timers.map((timer) => timer.kind).find(isOpen);
		if (kind !== undefined) {
			const count = done.get(kind) ?? 0;
			done.set(kind, count + 1);
			misses = 0;
			yield aims[count](kind.name);
			continue;
		}
		// A timer that is not running now may follow another timer, or the start of a job.
		const isMissing = [...stage.boards.usage.timers.values()].some((one) => isOpen(one) && one.delayMs < stage.leftMs);
		const earlier = timers.find(({ repeats }) => !repeats);
		if (!isMissing || faults < Infinity || ++misses > 3) return;
		if (misses === 3) yield TAKEOVER;
		else if (earlier !== undefined) yield WAIT(earlier.kind.name);
	}
}
