/** One run in which a device fails in each way. After each fault, the program must come back to its work. */
import type { Board } from "../../board.ts";
import type { Rule } from "../../boards.ts";
import { ask } from "../../conditions.ts";
import { isSerial, LATE_MS, type OnDevice } from "../../loose-wiring.ts";
import { placeOf } from "../../usage/places.ts";
import { duration, HOUR_MS } from "../duration.ts";
import type { Sequel } from "../run.ts";
import { RECOVERY_MS, type Stage } from "../stage.ts";
import { PATIENCE } from "../tour.ts";
import { GAPS, STUCK_MS, watch } from "./trial.ts";

type Failure = NonNullable<ReturnType<OnDevice>>;

/** A program may trust its last reading for minutes, and only then take another path. */
const LONG_MS = 360_000;
const PLACES_MAX = 8;
const FRAMES_MAX = 30;
const ON_SERIAL = ["lost", "late", "split", "truncated"] as const;
const WORDS: Readonly<Record<Failure, string>> = {
	lost: "fails to answer once",
	late: `answers ${duration(LATE_MS)} late`,
	split: "answers in pieces",
	truncated: "stops in the middle of an answer",
	shorted: "has a short on its line once",
};

export interface Target {
	readonly device: string;
	/** The longest time between two exchanges with it. */
	readonly gapMs: number;
	/** The time in which the machine goes through its states. */
	readonly cycleMs: number;
	/** The two signs that the program works again: this goal holds, and as many boards ask the device as before. */
	readonly goal: Rule | undefined;
	readonly mustPoll: boolean;
}

export class FailingDevice implements Sequel {
	isReached = false;
	isComplete = false;
	/** The sign that has stayed away, if that has failed the run. */
	missed: "goal" | "polls" | undefined;
	readonly #target: Target;
	/** The boards that have asked the device lately. */
	readonly #askers = new Set<Board>();
	#usualAskers = 0;
	#mishapAt: (board: Board) => Failure | undefined = () => undefined;

	constructor(target: Target) {
		this.#target = target;
	}

	prepare(stage: Stage): void {
		stage.boards.hooks.onDevice = (board, device, part) => {
			if (device !== this.#target.device) return undefined;
			if (part !== "reply") this.#askers.add(board);
			const mishap = part === "request" ? undefined : this.#mishapAt(board);
			this.isReached ||= mishap !== undefined;
			return mishap;
		};
	}

	async play(stage: Stage): Promise<void> {
		const left = stage.budget(Math.max(stage.extraMs, HOUR_MS));
		await this.#learn(stage);
		for (const step of this.#steps(stage)) {
			if (left() <= 0) return;
			await step();
			this.#mishapAt = () => undefined;
			await this.#awaitWork(stage, 0);
		}
		this.isComplete = true;
	}

	/** Runs without faults until a time, and expects the same signs then. */
	async control(stage: Stage, endMs: number): Promise<void> {
		await this.#learn(stage);
		await watch(stage, endMs - stage.boards.nowMs);
		await this.#awaitWork(stage, this.#target.cycleMs);
	}

	/** The faults that find most come first, because the time may run out if the program seldom asks the device. */
	#steps(stage: Stage): (() => Promise<void>)[] {
		const { cycleMs, device, gapMs } = this.#target;
		const all = () => stage.boards.network.boards.filter(({ deviceNames }) => deviceNames.has(device));
		const rank = (board: Board) => 2 * Number(this.#askers.has(board)) + Number(board.jobs.size > 0);
		const one = () =>
			all()
				.sort((first, second) => rank(second) - rank(first))
				.slice(0, 1);
		const onBus: Failure[] = device.startsWith("DS18B20") ? ["lost", "shorted"] : ["lost"];
		const mishaps = isSerial(device) ? ON_SERIAL : onBus;
		const shortMs = stage.goalMs + RECOVERY_MS + PATIENCE * gapMs;
		// A goal may hold by chance for a while, as with a fan that is stuck on while it is hot.
		const cycle = () => this.#awaitWork(stage, cycleMs);
		return [
			...mishaps.map((mishap) => () => this.#failOnce(stage, all(), mishap)),
			() => this.#silence(stage, all(), Math.max(shortMs, LONG_MS, GAPS * gapMs)),
			...(all().length > 1
				? [() => this.#failOnce(stage, one(), "lost"), () => this.#silence(stage, one(), shortMs)]
				: []),
			cycle,
			() => {
				stage.record("the boards with that device restart");
				for (const board of all()) board.powerOn();
				return this.#silence(stage, all(), shortMs);
			},
			cycle,
		];
	}

	/** Counts the boards that go on asking the device after their start. */
	async #learn(stage: Stage): Promise<void> {
		await stage.recover();
		this.#askers.clear();
		await watch(stage, PATIENCE * this.#target.gapMs);
		this.#usualAskers = this.#target.mustPoll ? this.#askers.size : 0;
	}

	/** On a bus, each line of the program fails once. A lasting fault would reach only the first call of a reading. */
	async #failOnce(stage: Stage, boards: readonly Board[], mishap: Failure): Promise<void> {
		const { device, gapMs } = this.#target;
		const struck = new Set<string>();
		this.#mishapAt = (board) => {
			if (!boards.includes(board)) return undefined;
			const mark = `${board.id} ${isSerial(device) ? "" : placeOn(board)}`;
			if (struck.has(mark)) return undefined;
			struck.add(mark);
			stage.record(`board ${board.id}: ${device} ${WORDS[mishap]}`);
			return mishap;
		};
		for (let round = 0, count = -1; round < (isSerial(device) ? 1 : PLACES_MAX) && struck.size > count; round++) {
			count = struck.size;
			await watch(stage, PATIENCE * gapMs + LATE_MS);
		}
	}

	async #silence(stage: Stage, boards: readonly Board[], durationMs: number): Promise<void> {
		const { device } = this.#target;
		stage.record(`board ${boards.map(({ id }) => id).join(", ")}: ${device} stops answering`);
		this.#mishapAt = (board) => (boards.includes(board) ? "lost" : undefined);
		await watch(stage, durationMs);
		stage.record(`${device} answers again`);
	}

	/** @param steadyMs for how long the goal must hold without a break */
	async #awaitWork(stage: Stage, steadyMs: number): Promise<void> {
		const { boards, goalMs } = stage;
		const { device, gapMs, goal } = this.#target;
		const patienceMs = goalMs + Math.max(STUCK_MS, GAPS * gapMs);
		let heldMs = boards.nowMs;
		const findMissing = () => {
			if (goal && !holds(goal, stage)) heldMs = boards.nowMs + 1;
			if (this.#askers.size < this.#usualAskers) return "polls";
			return goal && boards.nowMs < heldMs + steadyMs ? "goal" : undefined;
		};
		// The wait for a cycle follows another wait, which has seen the boards ask.
		if (steadyMs === 0 || !this.isReached) this.#askers.clear();
		await watch(stage, patienceMs + steadyMs, () => findMissing() === undefined);
		this.missed = findMissing();
		const when = `${duration(patienceMs)} after a fault of ${device}`;
		if (this.missed === "goal") throw new Error(`the goal still does not hold ${when}: ${goal}`);
		if (this.missed === "polls")
			throw new Error(
				`a board has stopped asking its device, ${when}. Look for a wait without a timeout, a timer that is not set again, a flag that stays set, or a driver that is made only at the boot. If it is intended, give a pattern for it in the option expectedErrors`,
			);
	}
}

/** A driver and the simulated bus take more frames than a stack trace has by default. */
function placeOn({ program }: Board): string | undefined {
	const { stackTraceLimit } = Error;
	Error.stackTraceLimit = FRAMES_MAX;
	const place = placeOf(new Error(), program);
	Error.stackTraceLimit = stackTraceLimit;
	return place?.name;
}

function holds(goal: Rule, { boards }: Stage): boolean {
	try {
		return Boolean(ask(goal, boards));
	} catch {
		return false;
	}
}
