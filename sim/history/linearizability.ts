/**
 * Checks whether a history is linearizable (Herlihy and Wing 1990): whether its operations can be ordered so that a
 * store that carries them out one after the other gives exactly these answers, with their values, versions and
 * revisions. No operation may come before one that had returned when it was called.
 *
 * There are three checks; each one examines what the one before left open:
 * - `timeline.ts`: revisions never go back in real time, and each belongs to one write;
 * - `statements.ts`: every value that was read was written, once, at the revision that the read reports;
 * - `search.ts`: for every key and revision the answers are right. Writes with an unknown outcome are placed where they
 * must have happened.
 */
import { Random } from "../random.ts";
import type { Operation } from "./history.ts";
import { Search } from "./search.ts";
import { Statements } from "./statements.ts";
import { Timeline, type Violation } from "./timeline.ts";

/** The steps of one search: a fraction of a second. */
const STEPS_MAX = 200_000;

export interface Verdict {
	/** `undecided`: the search gave up, which proves nothing. */
	readonly verdict: "linearizable" | "not linearizable" | "undecided";
	/** The contradiction; null unless the verdict is `not linearizable`. */
	readonly violation: Violation | null;
	/** Number of revisions that the search tried. */
	readonly steps: number;
}

/**
 * @param operations in any order; the check is fastest if each value is written only once
 * @param initialRevision revision of the empty store at the beginning
 * @param stepsMax number of steps after which the search gives up
 */
export function judge(operations: readonly Operation[], initialRevision = 0, stepsMax = STEPS_MAX): Verdict {
	const timeline = new Timeline(initialRevision);
	const statements = new Statements(timeline);
	const violation = timeline.build(operations) ?? statements.collect(operations);
	if (violation !== null) return { verdict: "not linearizable", violation, steps: 0 };
	const order = timeline.unknown.map((_, position) => position);
	let steps = 0;
	do {
		const search = new Search(timeline, statements, Math.min(STEPS_MAX, stepsMax - steps), order);
		const found = search.run();
		steps += search.steps;
		if (found === true) return { verdict: "linearizable", violation: null, steps };
		if (found === false) return { verdict: "not linearizable", violation: search.violation, steps };
		// An early wrong guess can cost more steps than there is memory for, so start again with other guesses.
		new Random(steps).shuffle(order);
	} while (steps < stepsMax);
	return { verdict: "undecided", violation: null, steps };
}
