/** One run of `tryFaults`: lets time pass under the workload, checks the goal, and keeps the timeline. */
import { LEASE_SECONDS } from "../../../core/application/lease";
import { Random } from "../../../sim/random";
import type { Board } from "../board";
import { ask, type Boards, type BoardsOptions, type Rule } from "../boards";
import { HOUR_MS, seconds } from "./duration";
import { Timeline } from "./timeline";

const STEP_MS = 100;
/** The longest time between two calls of the workload. */
const WORKLOAD_MS_MAX = 2000;
/** The boards have joined the network again by then, however long it was away. */
const REJOIN_MS = 60_000;
export const EXTRA_MS = 4 * HOUR_MS;
/** A busy program takes longer to simulate. So a write, and a call of a timer, use up at least so much extra time. */
const WRITE_MS = 500;
const TIMER_CALL_MS = 5;
export const LEASE_MS = 1000 * LEASE_SECONDS;

export interface StageOptions {
	/**
	 * A condition that the boards must reach. It must hold whenever a majority has been able to communicate for `goalMs`
	 * without a new fault. A result such as 0 or `null` counts as `false`, but `undefined` does not.
	 */
	readonly goal?: Rule;
	/**
	 * How long the boards may take to reach the goal. By default 12,200 ms: a lease of five seconds, and three election
	 * timeouts.
	 */
	readonly goalMs?: number;
	/**
	 * Exercises the program, for example by pressing buttons. It is called about once a second while there are faults.
	 * @param random returns a whole number below its argument. The same seed gives the same numbers
	 */
	readonly workload?: (boards: Boards, random: (bound: number) => number) => unknown;
	/**
	 * A condition that must hold at the end of each run, `goalMs` after the last fault and the last call of the workload.
	 */
	readonly atEnd?: Rule;
	/**
	 * The longest time for which a fault stalls a board's program. By default 500 ms, which is within the bounds that
	 * `lead` relies on.
	 */
	readonly pauseMs?: number;
	/**
	 * The extra time that a run may spend after its ordinary faults, to follow the program's slow timers. By default four
	 * hours, without the workload. If you give this option, the workload goes on during that time. 0 ends each run early.
	 */
	readonly extraMs?: number;
	/** Gets each line that a board prints, and a line for each fault. */
	readonly log?: (line: string) => void;
}

export class Stage {
	readonly boards: Boards;
	readonly goalMs: number;
	readonly pauseMs: number;
	readonly extraMs: number;
	/** The length of the time without faults in which costs are measured. An hourly timer fires in it despite the drift. */
	readonly hourMs: number;
	readonly timeline = new Timeline();
	/** True once the ordinary faults are over. */
	isExtra = false;
	readonly #options: StageOptions & BoardsOptions;
	readonly #random: Random;
	readonly #missed = new Set<string>();
	#allowance = { milliseconds: 0, nowMs: 0, writes: 0, timerCalls: 0 };
	/** True if no fault and no workload has followed the last check of `atEnd`. */
	#isFinished = false;
	/** The last time at which a fault or an outage excused the boards from the goal. */
	#calmMs = 0;
	#workloadMs = 0;

	constructor(boards: Boards, options: StageOptions & BoardsOptions) {
		this.boards = boards;
		// The lease of `lead` by default, and three of the longest election timeouts.
		this.goalMs = options.goalMs ?? LEASE_MS + 3 * 2400;
		this.pauseMs = options.pauseMs ?? 500;
		this.#options = options;
		this.extraMs = options.extraMs ?? EXTRA_MS;
		this.hourMs = Math.min(this.extraMs, 1.02 * HOUR_MS);
		this.#random = new Random(options.seed ?? 1);
		boards.hooks.onEvent = ({ id }, text) => this.timeline.addEvent(boards.nowMs, id, text);
	}

	/** True if the test's conditions may be meant only for the date that it has given, and that time is over. */
	get #isPastDate(): boolean {
		const { read, shared } = this.boards.usage.clock;
		return this.isExtra && this.#options.date !== undefined && (read || shared);
	}

	/** The simulated time so far, or more for a busy program. */
	get effortMs(): number {
		return this.#effortSince({ nowMs: 0, writes: 0, timerCalls: 0 });
	}

	/** What is left of the time that `allow` has given. */
	get leftMs(): number {
		return this.#allowance.milliseconds - this.#effortSince(this.#allowance);
	}

	allow(milliseconds: number): void {
		const { nowMs, usage } = this.boards;
		this.#allowance = { milliseconds, nowMs, writes: usage.writes, timerCalls: usage.timerCalls };
	}

	#effortSince(start: Record<"nowMs" | "timerCalls" | "writes", number>): number {
		const { nowMs, usage } = this.boards;
		const ofCalls = TIMER_CALL_MS * (usage.timerCalls - start.timerCalls);
		return Math.max(nowMs - start.nowMs, WRITE_MS * (usage.writes - start.writes), ofCalls);
	}

	/** Records a fault or a repair that begins now. */
	record(text: string): void {
		this.#calmMs = this.boards.nowMs;
		this.#isFinished = false;
		this.timeline.addFault(this.#calmMs, text);
		this.#options.log?.(`${seconds(this.#calmMs)}: ${text}`);
	}

	repair(): void {
		const { boards } = this;
		const { all, network } = boards;
		const isWhole = all.every(({ chip }) => chip.isOn && chip.writesLeft === Infinity) && network.apart.size === 0;
		if (!isWhole || !network.hasMajority || network.outOfRange.size > 0) this.record("power and network are back");
		boards.heal();
		boards.setWifi(true);
		network.lossPerMille = 0;
		network.isolates = false;
		network.outOfRange.clear();
		for (const board of all) {
			board.chip.writesLeft = Infinity;
			if (!board.isOn) board.powerOn();
		}
		for (const board of boards.clients) if (!board.isOn && !board.isAsleep) board.powerOn();
	}

	/**
	 * Repairs everything, and waits until the cluster works.
	 * @returns a board that leads a job, and its lease; for a program without jobs, any board
	 */
	async leader(random: Random): Promise<{ readonly board: Board; readonly leaseMs: number }> {
		const { all } = this.boards;
		const leaders = () => all.filter(({ jobs }) => jobs.size > 0);
		this.repair();
		await this.pass(REJOIN_MS, () => all.every(({ chip }) => chip.address !== ""));
		await this.pass(this.goalMs, () => leaders().length > 0);
		await this.pass(random.below(3000));
		const [board] = random.shuffle(leaders().length > 0 ? leaders() : [...all]);
		return { board, leaseMs: random.shuffle([...board.jobs.values()])[0] ?? LEASE_MS };
	}

	/** Lets time pass, or less of it if a condition holds earlier. */
	async pass(milliseconds: number, isOver = () => false): Promise<void> {
		const { boards } = this;
		const endMs = boards.nowMs + milliseconds;
		const powered = () => boards.all.reduce((count, { isOn }) => count + Number(isOn), 0);
		while (boards.nowMs < endMs && !isOver()) {
			let before = powered();
			let stepMs = boards.nowMs + STEP_MS;
			if (boards.nowMs >= this.#workloadMs) this.#work();
			await boards.pass(() => {
				if (boards.nowMs < stepMs) return false;
				if (!boards.network.hasMajority || powered() < before) this.#calmMs = boards.nowMs;
				if (this.#isCalm()) this.#check("the goal", this.#options.goal);
				before = powered();
				stepMs += STEP_MS;
				return boards.nowMs >= Math.min(endMs, this.#workloadMs) || isOver();
			}, Infinity);
		}
	}

	/** Ends the ordinary part of the run. */
	async beginExtra(): Promise<void> {
		await this.finish();
		this.isExtra = true;
		this.allow(this.extraMs);
		if (this.#options.extraMs && this.#options.workload) this.#workloadMs = 0;
	}

	/** Ends the faults and the workload, and waits until the goal is due. */
	async finish(): Promise<void> {
		if (!this.#isFinished) {
			this.repair();
			this.#calmMs = this.boards.nowMs;
			this.#workloadMs = Infinity;
			await this.pass(REJOIN_MS + this.goalMs + STEP_MS, () => this.#isCalm());
			if (!this.#isCalm()) throw new Error("the boards do not return to the network");
			this.#check("atEnd", this.#options.atEnd);
			this.#isFinished = true;
		}
		// It throws a warning of a strict test.
		await this.boards.advance(0);
	}

	#work(): void {
		const random = this.#random;
		this.#workloadMs = this.boards.nowMs + random.below(WORKLOAD_MS_MAX);
		this.#isFinished = false;
		this.#options.workload?.(this.boards, (bound) => random.below(bound));
	}

	#isCalm(): boolean {
		return this.boards.nowMs > this.#calmMs + this.goalMs;
	}

	/** In the extra time it only warns, because the test may have been written for the first minutes. */
	#check(name: "the goal" | "atEnd", rule: Rule | undefined): void {
		const { nowMs, usage } = this.boards;
		if (rule === undefined || this.#isPastDate || this.#missed.has(name)) return;
		try {
			const answer = ask(rule, this.boards);
			if (answer || answer === undefined) return;
			// `atEnd` may only note a figure, as in `(boards) => (total += boards.notes.count)`.
			if (answer !== false && name === "atEnd") return usage.warn(`atEnd gives ${answer}; let it give true or false`);
			throw new Error(`${name} does not hold at ${nowMs} ms, ${nowMs - this.#calmMs} ms after a fault: ${rule}`);
		} catch (error) {
			if (!this.isExtra) throw error;
			this.#missed.add(name);
			usage.warn(`in the extra time of seed ${this.#options.seed}: ${messageOf(error)}`);
		}
	}
}

export function messageOf(error: unknown): string {
	return error instanceof Error ? error.message : String(error);
}
