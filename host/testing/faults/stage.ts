/** One run of `tryFaults`: lets time pass under the workload, checks the goal, and keeps the timeline. */
import { LEASE_SECONDS } from "../../../core/application/lease";
import { Random } from "../../../sim/random";
import type { Board } from "../board";
import { ask, type Boards, type Rule } from "../boards";

const STEP_MS = 100;
/** The longest time between two calls of the workload. */
const WORKLOAD_MS_MAX = 2000;
/** The boards have joined the network again by then, however long it was away. */
const REJOIN_MS = 60_000;
/** How many of the programs' last events the timeline has. */
const EVENTS = 10;
const LEASE_MS = 1000 * LEASE_SECONDS;

export interface StageOptions {
	/**
	 * A condition that the boards must reach. It must hold whenever a majority has been able to communicate for `goalMs`
	 * without a new fault.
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
	/** Gets each line that a board prints, and a line for each fault. */
	readonly log?: (line: string) => void;
}

interface Line {
	readonly atMs: number;
	readonly text: string;
}

export class Stage {
	readonly boards: Boards;
	readonly goalMs: number;
	readonly pauseMs: number;
	readonly #options: StageOptions;
	readonly #random: Random;
	readonly #faults: Line[] = [];
	readonly #events: Line[] = [];
	/** The last time at which a fault or an outage excused the boards from the goal. */
	#calmMs = 0;
	#workloadMs = 0;

	constructor(boards: Boards, seed: number, options: StageOptions) {
		this.boards = boards;
		// The lease of `lead` by default, and three of the longest election timeouts.
		this.goalMs = options.goalMs ?? LEASE_MS + 3 * 2400;
		this.pauseMs = options.pauseMs ?? 500;
		this.#options = options;
		this.#random = new Random(seed);
		boards.hooks.onEvent = ({ id }, text) => {
			if (this.#events.push({ atMs: boards.nowMs, text: `  board ${id}: ${text}` }) > EVENTS) this.#events.shift();
		};
	}

	/** All faults, and between them the last things that the programs did. */
	get timeline(): string[] {
		const lines = [...this.#faults, ...this.#events].sort((one, other) => one.atMs - other.atMs);
		return lines.map(({ atMs, text }) => `  ${seconds(atMs)}: ${text}`);
	}

	/** Records a fault or a repair that begins now. */
	record(text: string): void {
		this.#calmMs = this.boards.nowMs;
		this.#faults.push({ atMs: this.#calmMs, text });
		this.#options.log?.(`${seconds(this.#calmMs)}: ${text}`);
	}

	repair(): void {
		const { boards } = this;
		const { all, network } = boards;
		const isWhole = all.every(({ chip }) => chip.isOn && chip.writesLeft === Infinity) && network.apart.size === 0;
		if (!isWhole || !network.hasMajority) this.record("power and network are back");
		boards.heal();
		boards.setWifi(true);
		network.lossPerMille = 0;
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
		const powered = () => boards.all.filter(({ isOn }) => isOn).length;
		for (const endMs = boards.nowMs + milliseconds; boards.nowMs < endMs && !isOver(); ) {
			const before = powered();
			if (boards.nowMs >= this.#workloadMs) this.#work();
			await boards.advance(STEP_MS);
			if (!boards.network.hasMajority || powered() < before) this.#calmMs = boards.nowMs;
			if (this.#isCalm()) this.#check("the goal", this.#options.goal);
		}
	}

	/** Ends the faults and the workload, and waits until the goal is due. */
	async finish(): Promise<void> {
		this.repair();
		this.#calmMs = this.boards.nowMs;
		this.#workloadMs = Infinity;
		await this.pass(REJOIN_MS + this.goalMs + STEP_MS, () => this.#isCalm());
		if (!this.#isCalm()) throw new Error("the boards do not return to the network");
		this.#check("atEnd", this.#options.atEnd);
	}

	#work(): void {
		const random = this.#random;
		this.#workloadMs = this.boards.nowMs + random.below(WORKLOAD_MS_MAX);
		this.#options.workload?.(this.boards, (bound) => random.below(bound));
	}

	#isCalm(): boolean {
		return this.boards.nowMs > this.#calmMs + this.goalMs;
	}

	#check(name: string, rule: Rule | undefined): void {
		const { nowMs } = this.boards;
		if (rule && ask(rule, this.boards) === false)
			throw new Error(`${name} does not hold at ${nowMs} ms, ${nowMs - this.#calmMs} ms after a fault: ${rule}`);
	}
}

export function seconds(milliseconds: number): string {
	return `${(milliseconds / 1000).toFixed(2)} s`;
}
