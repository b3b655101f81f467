/** One run of `tryFaults`: lets time pass under the workload, checks the goal, and keeps the timeline. */
import { LEASE_SECONDS } from "../../../application/job/lease.ts";
import { DONE } from "../../../core/reasons.ts";
import { Random } from "../../../sim/random.ts";
import { type Board, NoCluster } from "../board.ts";
import type { Boards, BoardsOptions, Rule } from "../boards.ts";
import { ask, unmet } from "../conditions.ts";
import { isJoined } from "../network.ts";
import type { Call, Place } from "../usage/places.ts";
import { HOUR_MS, seconds } from "./duration.ts";
import { Recovery } from "./recovery.ts";
import { States } from "./states.ts";
import { Timeline } from "./timeline.ts";

const STEP_MS = 100;
/** The least and the most time between two calls of the workload. */
const WORKLOAD_MS = [500, 1500] as const;
/** The boards have joined the network again by then, however long it was away. */
const REJOIN_MS = 60_000;
/** A workload that acts at random gets so long, or `goalMs`, to bring a condition back. */
const RETRY_MS = 60_000;
export const EXTRA_MS = 4 * HOUR_MS;
/** A busy program takes longer to simulate. So a write, and a call of a timer, use up at least so much extra time. */
const WRITE_MS = 500;
const TIMER_CALL_MS = 5;
export const LEASE_MS = 1000 * LEASE_SECONDS;
/** The lease of `lead` by default, and three of the longest election timeouts. */
export const RECOVERY_MS = LEASE_MS + 3 * 2400;

export interface StageOptions {
	/**
	 * A condition that the boards must reach. It must hold whenever a majority has been able to communicate for `goalMs`
	 * without a new fault, and that time has also passed since each client board came back. Each falsy result fails, also
	 * `undefined`.
	 */
	readonly goal?: Rule;
	/**
	 * How long the boards may take to reach the goal. By default 12,200 ms: a lease of five seconds, and three election
	 * timeouts.
	 */
	readonly goalMs?: number;
	/**
	 * Exercises the program, for example by pressing buttons. It is called every 0.5 to 1.5 s during the ordinary faults.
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
	 *
	 * Make it longer than the lease to test a program that relies on the token.
	 */
	readonly pauseMs?: number;
	/**
	 * The extra time that a run may spend after its ordinary faults, to follow the program's slow timers and the states of
	 * its outputs. By default four hours, without the workload. If you give this option, the workload goes on during that
	 * time. 0 ends each run early.
	 */
	readonly extraMs?: number;
	/** Gets each line that a board prints, and a line for each fault. */
	readonly log?: (line: string) => void;
}

/** Ends the steps of a run after `Stage.interrupt`. */
export class Interruption extends Error {}

type Condition = "the goal" | "atEnd";

export class Stage {
	readonly boards: Boards;
	readonly goalMs: number;
	readonly pauseMs: number;
	readonly extraMs: number;
	/** The length of the time without faults in which costs are measured. An hourly timer fires in it despite the drift. */
	readonly hourMs: number;
	readonly timeline = new Timeline();
	readonly states: States;
	/** True once the ordinary faults are over. */
	isExtra = false;
	/** True once a fault was aimed at a state of the outputs. */
	hasToured = false;
	/** The time of the tour, in a run after the first one. */
	touredMs = 0;
	/** The error with which a missed `goal` or `atEnd` has ended the run. */
	miss: unknown;
	/** By name: the places at which the program has written, in a thorough test. */
	readonly places = new Map<string, Place>();
	/** By `Place.name`: the longest time without faults that a board has taken to write there. */
	readonly gapsMs = new Map<string, number>();
	/** The same for the exchanges with each simulated device. */
	readonly deviceGapsMs = new Map<string, number>();
	/** By name: the places of all calls that an outage or a full store can fail, in a thorough test. */
	readonly calls = new Map<string, Place>();
	/** Is called before each write that is not refused. */
	onPlace: (board: Board, place: Place, timeoutMs: number) => void = () => {};
	/** Is asked before each of the `calls`. */
	refuses: (place: Place) => boolean = () => false;
	/** By board, and place or device. */
	readonly #usedMs = new Map<string, number>();
	#part: "steps" | "interrupted" | "sequel" = "steps";
	readonly #options: StageOptions & BoardsOptions;
	readonly #random: Random;
	readonly #recovery: Recovery;
	#allowance = () => 0;
	/** True if no fault and no workload has followed the last check of `atEnd`. */
	#isFinished = false;
	/** True while the goal does not hold, but the client boards have not had their time yet. */
	#awaitsClients = false;
	/** The conditions that are no longer checked, because they were missed in the extra time. */
	readonly #waived = new Set<Condition>();
	/** A condition that was missed while the workload was stopped, and that awaits its second chance. */
	#doubted: Condition | undefined;
	#isWorking = true;
	#workloadMs = 0;

	constructor(boards: Boards, options: StageOptions & BoardsOptions) {
		this.boards = boards;
		this.goalMs = options.goalMs ?? RECOVERY_MS;
		this.pauseMs = options.pauseMs ?? 500;
		this.#options = options;
		this.extraMs = options.extraMs ?? EXTRA_MS;
		this.hourMs = Math.min(this.extraMs, 1.02 * HOUR_MS);
		this.#random = new Random(options.seed ?? 1);
		this.#recovery = new Recovery(boards, this.goalMs);
		this.states = new States(boards);
		boards.hooks.onEvent = ({ id }, text) => {
			this.timeline.addEvent(boards.nowMs, id, text);
			// That restart belongs to the fault which has kept the copy of the store away. A crash gets no such time.
			if (text.startsWith("restarts, because its program has read")) this.#recovery.disturb();
		};
		boards.hooks.onCall = (...given) => this.#onCall(...given);
		boards.hooks.onDevice = (board, device) => void this.#noteGap(this.deviceGapsMs, board, device);
		for (const { id, inputs } of boards.network.boards)
			for (const [name, level] of inputs) this.timeline.addEvent(0, id, `${name} is ${level}`);
	}

	#onCall(board: Board, place: Place, { isWrite, reason, timeoutMs }: Call): boolean {
		if (reason !== DONE) this.calls.set(place.name, place);
		if (reason !== DONE && this.refuses(place)) return true;
		if (!isWrite) return false;
		this.places.set(place.name, place);
		this.#noteGap(this.gapsMs, board, place.name);
		this.onPlace(board, place, timeoutMs);
		return false;
	}

	#noteGap(gapsMs: Map<string, number>, { id }: Board, name: string): void {
		const { nowMs } = this.boards;
		const sinceMs = Math.max(this.#recovery.disturbedMs, this.#usedMs.get(`${id} ${name}`) ?? 0);
		gapsMs.set(name, Math.max(gapsMs.get(name) ?? 0, nowMs - sinceMs));
		this.#usedMs.set(`${id} ${name}`, nowMs);
	}

	/** True while a workload runs. */
	get hasWorkload(): boolean {
		return this.#isWorking && this.#options.workload !== undefined;
	}

	endWorkload(): void {
		this.#isWorking = false;
	}

	/** Ends the current step and leaves out the others, so that the run's sequel begins. */
	interrupt(): void {
		if (this.#part === "steps") this.#part = "interrupted";
		this.boards.hooks.onWrite = () => {};
	}

	beginSequel(): void {
		this.#part = "sequel";
	}

	/** True if the test's conditions may be meant only for the date that it has given, and that time is over. */
	get #isPastDate(): boolean {
		const { read, shared } = this.boards.usage.clock;
		return this.isExtra && this.#options.date !== undefined && (read || shared);
	}

	/** With a model of the machine, even a program without timers may change its outputs late. */
	get hasModel(): boolean {
		return this.#options.model !== undefined;
	}

	/** The simulated time so far, or more for a busy program. */
	get effortMs(): number {
		return this.#effortSince({ nowMs: 0, writes: 0, timerCalls: 0 });
	}

	/** What is left of the time that `allow` has given. */
	get leftMs(): number {
		return this.#allowance();
	}

	allow(milliseconds: number): void {
		this.#allowance = this.budget(milliseconds);
	}

	/** @returns a function that tells what is left of a time that begins now */
	budget(milliseconds: number): () => number {
		const { nowMs, usage } = this.boards;
		const start = { nowMs, writes: usage.writes, timerCalls: usage.timerCalls };
		return () => milliseconds - this.#effortSince(start);
	}

	#effortSince(start: Record<"nowMs" | "timerCalls" | "writes", number>): number {
		const { nowMs, usage } = this.boards;
		const ofCalls = TIMER_CALL_MS * (usage.timerCalls - start.timerCalls);
		return Math.max(nowMs - start.nowMs, WRITE_MS * (usage.writes - start.writes), ofCalls);
	}

	/** Records a fault or a repair that begins now. */
	record(text: string): void {
		const { nowMs } = this.boards;
		this.#recovery.disturb();
		this.#isFinished = false;
		this.timeline.addFault(nowMs, text);
		this.#options.log?.(`${seconds(nowMs)}: ${text}`);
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
	 * Waits until all members are in the network again, and none still has to restart for an early read. The time for the goal
	 * begins only then. It goes on until jobs and their keys are usually back.
	 */
	async recover(): Promise<void> {
		await this.pass(REJOIN_MS, () => {
			this.#recovery.disturb();
			return this.boards.all.every((board) => isJoined(board) && board.runtime?.restartsFor !== "read");
		});
		await this.pass(RECOVERY_MS);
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
		const recovery = this.#recovery;
		const endMs = boards.nowMs + milliseconds;
		const powered = () => boards.all.reduce((count, { isOn }) => count + Number(isOn), 0);
		while (boards.nowMs < endMs && !isOver()) {
			let before = powered();
			let stepMs = boards.nowMs + STEP_MS;
			if (this.#isWorkDue) this.#work();
			await boards.pass(() => {
				if (this.#options.goal) recovery.watchClients();
				if (boards.nowMs < stepMs) return false;
				if (!boards.network.hasMajority || powered() < before) recovery.disturb();
				this.states.update(recovery.disturbedMs);
				this.#awaitsClients = false;
				if (recovery.isOverForMembers) this.#check("the goal");
				before = powered();
				stepMs += STEP_MS;
				const needsTurn = this.#isWorkDue || this.#doubted !== undefined || this.#part === "interrupted";
				return boards.nowMs >= endMs || needsTurn || isOver();
			}, Infinity);
			if (this.#part === "interrupted") throw new Interruption();
			if (this.#doubted) await this.#retry(this.#doubted);
		}
	}

	/** Ends the ordinary part of the run. */
	async beginExtra(): Promise<void> {
		await this.finish();
		this.isExtra = true;
		this.allow(this.extraMs);
		this.#isWorking = Boolean(this.#options.extraMs && this.#options.workload);
	}

	/** Ends the faults and the workload, and waits until the goal is due. */
	async finish(): Promise<void> {
		if (!this.#isFinished) {
			this.repair();
			this.#recovery.disturb();
			this.#isWorking = false;
			await this.pass(REJOIN_MS + this.goalMs + STEP_MS, () => this.#recovery.isOverForMembers);
			if (!this.#recovery.isOverForMembers) throw new Error("the boards do not return to the network");
			await this.pass(HOUR_MS + this.goalMs, () => !this.#awaitsClients);
			this.#check("atEnd");
			if (this.#doubted) await this.#retry(this.#doubted);
			this.#isFinished = true;
		}
		// It throws a warning of a strict test.
		await this.boards.advance(0);
	}

	get #isWorkDue(): boolean {
		return this.#isWorking && this.boards.nowMs >= this.#workloadMs;
	}

	#work(): void {
		const random = this.#random;
		this.#workloadMs = this.boards.nowMs + random.between(...WORKLOAD_MS);
		// A workload may count on finding a board that is on.
		if (this.hasToured && !this.boards.all.some(({ isOn }) => isOn)) return;
		this.#isFinished = false;
		this.#options.workload?.(this.boards, (bound) => random.below(bound));
	}

	/** @returns why a condition does not hold now, or nothing if it holds */
	#missOf(name: Condition): { readonly error: unknown } | undefined {
		const { boards } = this;
		const condition = name === "atEnd" ? this.#options.atEnd : this.#options.goal;
		try {
			if (condition === undefined) return undefined;
			const answer = ask(condition, boards);
			if (answer) return undefined;
			const afterMs = boards.nowMs - this.#recovery.disturbedMs;
			return { error: unmet(name, `at ${boards.nowMs} ms, ${afterMs} ms after a fault`, condition, answer) };
		} catch (error) {
			return { error };
		}
	}

	#check(name: Condition): void {
		const miss = this.#isPastDate || this.#waived.has(name) ? undefined : this.#missOf(name);
		if (miss === undefined) return;
		this.#awaitsClients = name === "the goal" && !this.#recovery.isOverForClients;
		if (this.#awaitsClients) return;
		if (miss.error instanceof NoCluster && (this.isExtra || this.#part === "sequel")) {
			const [when] = miss.error.message.split(",");
			this.boards.usage.note(`${name} is not checked while ${when}. Let it ask a board that is on`);
		} else if (this.isExtra && this.#options.workload && this.#options.extraMs === undefined) this.#doubted = name;
		else this.#fail(name, miss.error);
	}

	/** A condition may count on the workload, which has stopped. So it fails only if the workload does not bring it back. */
	async #retry(name: Condition): Promise<void> {
		this.#doubted = undefined;
		this.#waived.add(name);
		this.#isWorking = true;
		await this.pass(Math.max(RETRY_MS, this.goalMs), () => name === "the goal" && !this.#missOf(name));
		this.#isWorking = false;
		if (name === "atEnd") await this.pass(this.goalMs);
		const miss = this.#missOf(name);
		if (miss) return this.#fail(name, miss.error);
		this.boards.usage.note(
			`${name} needs the workload, so it is not checked in the extra time. Give extraMs to check it`,
		);
	}

	/** In the extra time a miss is a warning, so that a test which is written for its first minutes can accept it. */
	#fail(name: Condition, error: unknown): void {
		if (this.isExtra && this.#part !== "sequel") {
			this.#waived.add(name);
			const advice = "If the test is meant only for an earlier time, lower extraMs";
			this.boards.usage.warn(`in the extra time of seed ${this.#options.seed}: ${messageOf(error)}\n${advice}`);
		} else {
			this.miss = error;
			throw error;
		}
	}
}

export function messageOf(error: unknown): string {
	return error instanceof Error ? error.message : String(error);
}
