/** Runs an application under random faults, once for each seed. */
import { checkOptions, checkRange } from "../../core/application/data";
import { Random } from "../../sim/random";
import type { Board } from "./board";
import { BOARDS_OPTIONS, Boards, type BoardsOptions, programOf, type Rule } from "./boards";

const SEEDS = 20;
const FAULTS = 6;
/** The lease of `lead` by default, and three of the longest election timeouts. */
const GOAL_MS = 5000 + 3 * 2400;
const STEP_MS = 100;
/** The boards have joined the network again by then, however long it was away. */
const REJOIN_MS = 60_000;

export interface FaultOptions extends BoardsOptions {
	/** How many seeds to run, from `seed` on. By default 20; or 1 if `seed` is given. */
	readonly seeds?: number;
	/** Faults in each run, by default 6. */
	readonly faults?: number;
	/** Must hold whenever most boards have been able to talk for `goalMs`, and no fault has come in that time. */
	readonly goal?: Rule;
	/** By default 12,200: five seconds of a lease, and three election timeouts. */
	readonly goalMs?: number;
}

/** A run has failed. Its message has the faults that came before. */
export class RuleBroken extends Error {
	override readonly name = "RuleBroken";
	readonly seed: number;

	constructor(seed: number, story: readonly string[], cause: unknown) {
		const what = cause instanceof Error ? cause.message : String(cause);
		super(
			[`seed ${seed}: ${what}`, ...story, `Repeat it with the options seed: ${seed}, log: console.log`].join("\n"),
			{
				cause,
			},
		);
		this.seed = seed;
	}
}

/** Does something to the boards. @returns it in words */
type Fault = (boards: Boards, random: Random) => string;

function some(boards: Boards, random: Random): Board[] {
	return random.shuffle([...boards.all]).slice(0, random.between(1, Math.ceil(boards.all.length / 2)));
}

function named(boards: readonly Board[]): string {
	return `board ${boards.map(({ id }) => id).join(", ")}`;
}

function repair(boards: Boards): string {
	boards.heal();
	boards.setWifi(true);
	boards.network.lossPerMille = 0;
	for (const board of boards.all) {
		board.chip.writesLeft = Infinity;
		if (!board.isOn) board.powerOn();
	}
	return "power and network are back";
}

const KINDS: readonly Fault[] = [
	(boards, random) => {
		const chosen = some(boards, random);
		for (const board of chosen) board.cutPower();
		return `${named(chosen)}: the power fails`;
	},
	(boards, random) => {
		const chosen = some(boards, random);
		for (const { chip } of chosen) chip.writesLeft = random.below(4);
		return `${named(chosen)}: the power will fail during a write to flash`;
	},
	(boards, random) => {
		const chosen = some(boards, random);
		boards.split(...chosen);
		return `${named(chosen)}: split from the others`;
	},
	(boards) => {
		for (const board of boards.all) board.powerOn();
		return "all boards restart";
	},
	(boards) => {
		boards.setWifi(false);
		for (const board of boards.all) board.powerOn();
		return "all boards restart, and the network is late";
	},
	(boards) => {
		boards.renumber();
		return "all boards get other addresses";
	},
	(boards, random) => {
		boards.network.lossPerMille = random.between(50, 300);
		return `the network loses and delays ${boards.network.lossPerMille / 5} % of the datagrams`;
	},
];

class Run {
	readonly story: string[] = [];
	private readonly boards: Boards;
	private readonly random: Random;
	private readonly options: FaultOptions;
	private readonly goalMs: number;
	/** Since when nothing has happened that excuses the goal. */
	private calmMs = 0;

	constructor(boards: Boards, random: Random, options: FaultOptions) {
		this.boards = boards;
		this.random = random;
		this.options = options;
		this.goalMs = options.goalMs ?? GOAL_MS;
	}

	async all(): Promise<void> {
		const { boards, goalMs, random } = this;
		// A board that loses power during its very first format needs a person.
		await boards.until(() => boards.all.every(({ chip }) => chip.nvs.has("identity")));
		await this.pass(random.below(8000));
		for (let left = this.options.faults ?? FAULTS; left > 0; left--) {
			this.apply(KINDS[random.below(KINDS.length)]);
			await this.pause();
			if (random.chance(400)) continue;
			this.apply(repair);
			await this.pause();
		}
		this.apply(repair);
		for (
			const endMs = boards.nowMs + REJOIN_MS + goalMs;
			boards.nowMs <= this.calmMs + goalMs;
			await this.pass(STEP_MS)
		)
			if (boards.nowMs > endMs) throw new Error("the boards do not return to the network");
	}

	private apply(fault: Fault): void {
		const line = `${(this.boards.nowMs / 1000).toFixed(2)} s: ${fault(this.boards, this.random)}`;
		this.story.push(`  ${line}`);
		this.options.log?.(line);
		this.calmMs = this.boards.nowMs;
	}

	/** Most faults come before the boards have recovered from the last one. */
	private pause(): Promise<void> {
		return this.pass(this.random.chance(250) ? this.goalMs + 1000 : this.random.below(6000));
	}

	private async pass(milliseconds: number): Promise<void> {
		const { boards, goalMs } = this;
		const { goal } = this.options;
		const powered = () => boards.all.filter(({ isOn }) => isOn).length;
		for (const endMs = boards.nowMs + milliseconds; boards.nowMs < endMs; ) {
			const before = powered();
			await boards.advance(STEP_MS);
			if (!boards.network.hasMajority || powered() < before) this.calmMs = boards.nowMs;
			if (boards.nowMs >= this.calmMs + goalMs && goal?.(boards) === false)
				throw new Error(
					`the goal does not hold at ${boards.nowMs} ms, ${boards.nowMs - this.calmMs} ms after a fault: ${goal}`,
				);
		}
	}
}

/**
 * Cuts power, splits the network, makes it late or lossy, restarts all boards and changes their addresses. Clocks drift.
 * @throws RuleBroken for the first seed in which the rule or the goal does not hold, or the program throws
 */
export async function tryFaults(options: FaultOptions): Promise<void> {
	checkOptions(options, { ...BOARDS_OPTIONS, seeds: "number", faults: "number", goal: "function", goalMs: "number" });
	const {
		faults = FAULTS,
		goalMs = GOAL_MS,
		seed: first = 1,
		seeds = options.seed === undefined ? SEEDS : 1,
	} = options;
	checkRange(seeds, "seeds", 1, 1e9);
	checkRange(faults, "faults", 0, 1e6);
	checkRange(goalMs, "goalMs", 0, 1e9);
	const program = await programOf(options);
	for (let seed = first; seed < first + seeds; seed++) {
		const run = new Run(new Boards({ ...options, seed }, program), new Random(~seed), options);
		await run.all().catch((error) => {
			throw new RuleBroken(seed, run.story, error);
		});
		// A test runner's timers, and Ctrl-C, get their turn.
		await new Promise((resolve) => setImmediate(resolve));
	}
}
