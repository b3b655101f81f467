/** The states of a site's outputs. A state says which pins are on, and on how many boards. */
import type { Board } from "../board.ts";
import type { Boards } from "../boards.ts";

/** What begins later than this after a fault is no part of the recovery from that fault. */
const LATE_MS = 15_000;

export interface State {
	/** Equal outputs are two states if they come both at once and late, as "off" does before and after a pump has run. */
	readonly name: string;
	/** For the timeline, such as "pin 4 is on". */
	readonly outputs: string;
	readonly sinceMs: number;
	/** The time from the previous fault until this state first came. */
	readonly reachMs: number;
	/** How long the newest job had run before that fault, if it has run through it. */
	readonly headStartMs: number;
	readonly isLate: boolean;
}

const IDLE = "all outputs are off";

/** Whether a state is only that of boards which have not begun their work yet. */
export function isBeforeWork({ isLate, outputs }: State): boolean {
	return outputs === IDLE && !isLate;
}

export class States {
	current: State = { name: IDLE, outputs: IDLE, sinceMs: 0, reachMs: 0, headStartMs: 0, isLate: false };
	/** By name of a state: how long it lasted when it last ended by itself. */
	readonly lengthsMs = new Map<string, number>();
	/** The longest time that a state has taken to begin. */
	slowestMs = 0;
	/** The same, but a state that comes for the first time counts from the start of the run. */
	latestMs = 0;
	readonly #boards: Boards;
	/** By name of a state: when it first came after a fault. */
	readonly #firstMs = new Map<string, number>();
	readonly #seen = new Set([IDLE]);
	#jobs = 0;
	#jobMs = Infinity;

	constructor(boards: Boards) {
		this.#boards = boards;
	}

	/** Whether one of a board's outputs is on. */
	isWorking(board: Board): boolean {
		return this.activePins(board).length > 0;
	}

	activePins(board: Board): number[] {
		return [...this.#boards.usage.outputs].flatMap(([pin, { firstLevel }]) =>
			isOn(board, pin, firstLevel) ? pin : [],
		);
	}

	/** @param disturbedMs the last time of a fault */
	update(disturbedMs: number): void {
		const { current } = this;
		const { all, nowMs } = this.#boards;
		const jobs = all.reduce((sum, board) => sum + board.jobs.size, 0);
		if (jobs > this.#jobs) this.#jobMs = nowMs;
		this.#jobs = jobs;
		const outputs = this.#outputs();
		if (outputs === current.outputs) return;
		if (disturbedMs <= current.sinceMs) this.lengthsMs.set(current.name, nowMs - current.sinceMs);
		const isLate = nowMs > disturbedMs + LATE_MS;
		const name = isLate ? `${outputs}, late` : outputs;
		const knownMs = this.#firstMs.get(name) ?? -1;
		const firstMs = knownMs >= disturbedMs ? knownMs : nowMs;
		const [reachMs, headStartMs] = [firstMs - disturbedMs, Math.max(0, disturbedMs - this.#jobMs)];
		this.#firstMs.set(name, firstMs);
		this.current = { name, outputs, sinceMs: nowMs, reachMs, headStartMs, isLate };
		this.slowestMs = Math.max(this.slowestMs, reachMs);
		this.latestMs = Math.max(this.latestMs, this.#seen.has(outputs) ? reachMs : nowMs);
		this.#seen.add(outputs);
	}

	#outputs(): string {
		const { network, usage } = this.#boards;
		let text = "";
		for (const [pin, { firstLevel }] of usage.outputs) {
			let count = 0;
			for (const board of network.boards) if (isOn(board, pin, firstLevel)) count++;
			if (count > 0) text += `${text && " and "}pin ${pin} is on${count > 1 ? ` at ${count} boards` : ""}`;
		}
		return text || IDLE;
	}
}

/** An output is on while it has another level than the one with which the program has opened it. */
function isOn(board: Board, pin: number, firstLevel: number): boolean {
	return board.isOn && board.duty(pin) !== firstLevel;
}
