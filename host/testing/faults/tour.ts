/**
 * Takes a run through the states of its outputs, and tries each fault that matters in each of them. It waits for a
 * state, strikes, and waits again, so the wait for the next state also shows what the previous fault has done.
 */
import type { Random } from "../../../sim/random.ts";
import type { Board } from "../board.ts";
import { cutOff, type Fault, leaseOf, overLease, powerCut, strike } from "./kinds.ts";
import { RECOVERY_MS, type Stage } from "./stage.ts";
import { isBeforeWork, type State } from "./states.ts";

const STRIKES_MAX = 30;
/** No fault begins with less extra time than this, because it would outlast that time. */
const STRIKE_MS = 60_000;
/** After a fault, a state may come somewhat later than it did before. */
export const PATIENCE = 1.2;
const DWELL_MS_MIN = 500;
const SEEDS_PER_EARLY_TOUR = 5;

/** @param when names the state for the timeline */
type Strike = (stage: Stage, random: Random, holder: Board, when: string) => Promise<void>;

function atHolder(begin: typeof cutOff): Strike {
	return (stage, random, holder, when) =>
		strike(stage, holder, `${when}, ${begin(holder, stage)}`, overLease(leaseOf(holder), random));
}

const routerOutage: Strike = (stage, random, holder, when) => {
	stage.boards.setWifi(false);
	return strike(stage, null, `${when}, the router is off`, overLease(leaseOf(holder), random) + random.below(15_000));
};

const blackout: Strike = (stage, random, _, when) => {
	stage.boards.setWifi(false);
	for (const board of stage.boards.network.boards) board.cutPower();
	return strike(stage, null, `${when}, the power of the whole site fails`, random.between(1000, 10_000));
};

/** Each seed begins at another place in this list, because a state may come only once in a run. */
const STRIKES = [atHolder(cutOff), routerOutage, blackout, atHolder(powerCut)];

/** Lets time pass, and ends early when the condition holds. */
export type Wait = (stage: Stage, isOver: () => boolean) => Promise<void>;

/** What a step knows of the steps before it. It keeps that when a shrunk run leaves those steps out. */
interface Progress {
	/** By name of a state: how many faults it has met. */
	readonly counts: ReadonlyMap<string, number>;
	readonly last: State | undefined;
	readonly leftMs: number;
}

/**
 * Says whether a seed tours the program's states without delay, so as not to miss one that occurs only once. Such a seed
 * injects the faults that follow timers last, and does not let the cluster settle before it strikes in a new state.
 */
export function hurries(seed: number): boolean {
	return seed % 3 === 0;
}

/**
 * @param share a random number from 0 to 1
 * @returns how long a state goes on before its fault. While its length is unknown, each order of magnitude is as likely
 */
function dwellMs({ states }: Stage, share: number): number {
	const { name, reachMs } = states.current;
	const lengthMs = states.lengthsMs.get(name);
	return lengthMs === undefined ? DWELL_MS_MIN * (reachMs / DWELL_MS_MIN) ** share : 0.9 * share * lengthMs;
}

/** @returns a condition that holds when the current state is ready for its next fault */
function readiness(stage: Stage, random: Random, seed: number, { counts, last, leftMs }: Progress): () => boolean {
	const { boards, goalMs, states } = stage;
	const [startMs, left, share] = [boards.nowMs, stage.budget(leftMs), random.below(1000) / 1000];
	// Another board may need as long to reach the last state, and a further fault would hide what happens then.
	const settledMs = last ? startMs - RECOVERY_MS + goalMs + PATIENCE * (last.reachMs + last.headStartMs) : 0;
	return () => {
		const state = states.current;
		if ((counts.get(state.name) ?? 0) >= STRIKES.length || isBeforeWork(state) || left() < STRIKE_MS) return false;
		const isNews = state.isLate && state.sinceMs > startMs && (state.name === last?.name || hurries(seed));
		return (isNews || boards.nowMs > settledMs) && boards.nowMs >= state.sinceMs + dwellMs(stage, share);
	};
}

/** @returns a board with an output that is on, or else any member. Among equals, a job's holder comes first */
function holderOf({ boards, states }: Stage, random: Random): Board {
	const rank = (board: Board) => 2 * Number(states.isWorking(board)) + Number(board.jobs.size > 0);
	return random.shuffle([...boards.all]).sort((one, other) => rank(other) - rank(one))[0];
}

/**
 * Chooses each step when the previous one has ended. The last step is a wait in which no state has needed a fault.
 * @param allowedMs no fault begins after this much time
 */
export function* tour(first: Stage, seed: number, allowedMs: number, wait: Wait): Generator<Fault> {
	const counts = new Map<string, number>();
	const left = first.budget(allowedMs);
	for (let strikes = 0, last: State | undefined; ; strikes++) {
		const progress = { counts: new Map(counts), leftMs: strikes < STRIKES_MAX ? left() : 0, last };
		let struck = undefined as State | undefined;
		yield async (stage, random) => {
			const isReady = readiness(stage, random, seed, progress);
			await wait(stage, isReady);
			if (!isReady()) return;
			const { name, outputs } = (struck = stage.states.current);
			const begin = STRIKES.at((seed - 1 - (progress.counts.get(name) ?? 0)) % STRIKES.length) as Strike;
			stage.hasToured = true;
			await begin(stage, random, holderOf(stage, random), `while ${outputs}`);
			await stage.recover();
		};
		if (struck === undefined) return;
		counts.set(struck.name, (counts.get(struck.name) ?? 0) + 1);
		last = struck;
	}
}

/** What the tours of one call of `tryFaults` share. */
export interface Tours {
	/** The longest time that a state has taken to begin in the runs so far. */
	slowestMs: number;
	/** The time that the tours of later runs may still take together. */
	leftMs: number;
}

/** The tour of a run after the first one. It waits only for as long as the known states have needed. */
export function* laterTour(first: Stage, seed: number, allowedMs: number, tours: Tours): Generator<Fault> {
	const { slowestMs } = tours;
	// If all states occur in the first minute, the random faults hit them anyway. Then only a few seeds make this tour.
	if (slowestMs < STRIKE_MS && seed % SEEDS_PER_EARLY_TOUR !== 0) return;
	const waitMs = first.goalMs + PATIENCE * slowestMs + Math.min(slowestMs, STRIKE_MS);
	const left = first.budget(tours.leftMs);
	const wait: Wait = (stage, isOver) => stage.pass(Math.min(waitMs, stage.hourMs), isOver);
	for (const fault of tour(first, seed, allowedMs, wait)) {
		if (left() <= 0) break;
		yield fault;
	}
	first.touredMs = tours.leftMs - left();
}
