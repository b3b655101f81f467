/** One run that fails the write at one place of the program, and then watches whether the program recovers. */
import type { Random } from "../../../../sim/random.ts";
import type { Board } from "../../board.ts";
import type { Place } from "../../usage/places.ts";
import { HOUR_MS } from "../duration.ts";
import { TAKEOVER } from "../kinds.ts";
import type { Sequel } from "../run.ts";
import type { Stage } from "../stage.ts";
import { type Loss, loseCalls } from "./losses.ts";
import { hasten, ROUND_MS } from "./trial.ts";

/** `atEnd` may count on a workload that has run for about as long as the ordinary faults take. */
export const WATCH_MS_MIN = 60_000;

export interface Target {
	/** The last place is the one to try. The program reaches it only if its writes fail at the others. */
	readonly places: readonly Place[];
	/** Without it no write fails, which shows what the program does otherwise. */
	readonly loss: Loss | undefined;
	/** How long the program may take to write there again. */
	readonly patienceMs: number;
	/** How long it may take to write anywhere. A write that comes only once may have blocked the others. */
	readonly quietMs: number;
	readonly isHastened: boolean;
}

export function writeAt({ lines }: Place): string {
	return `the write at ${[...new Set(lines)].join(", called from ")}`;
}

export class FailingWrite implements Sequel {
	isReached = false;
	/** How long after the first fault the program has last written at the place; 0 if it has not. */
	resumedMs = 0;
	readonly #target: Target;
	/** Each board fails once at each place, because boards that all write one key would stand in for each other. */
	readonly #struck = new Set<string>();
	/** By board: when its fault ends. */
	readonly #endsMs = new Map<Board, number>();
	/** The boards that have not written at the place since their fault. */
	readonly #silent = new Set<Board>();
	#writesOn = false;
	#firstMs = Infinity;
	#lastEndMs = 0;

	constructor(target: Target) {
		this.#target = target;
	}

	prepare(stage: Stage): void {
		const { places } = this.#target;
		stage.onPlace = (board, place, timeoutMs) => {
			const { nowMs } = stage.boards;
			const mark = `${board.id} ${place.name}`;
			if (places.some(({ name }) => name === place.name) && !this.#struck.has(mark)) {
				this.#struck.add(mark);
				this.#strike(stage, board, place, timeoutMs);
			} else if (this.isReached && nowMs >= (this.#endsMs.get(board) ?? 0)) {
				this.#writesOn = true;
				if (place.name !== places.at(-1)?.name) return;
				this.resumedMs = nowMs - this.#firstMs;
				this.#silent.delete(board);
			}
		};
	}

	async play(stage: Stage, random: Random): Promise<void> {
		const { boards } = stage;
		const { loss, patienceMs, quietMs } = this.#target;
		const hasWaited = (milliseconds: number) => boards.nowMs > this.#lastEndMs + milliseconds;
		const hasRecovered = () => loss !== undefined && this.isReached && this.#silent.size === 0;
		stage.repair();
		await this.#passUntil(stage, () => hasWaited(hasRecovered() ? WATCH_MS_MIN : patienceMs));
		await this.#passUntil(stage, () => (loss !== undefined && this.#writesOn) || hasWaited(quietMs));
		if (stage.hasWorkload && this.resumedMs > 0) {
			// The workload's later writes have repaired the failed one. So the last write of the run fails too.
			const endMs = boards.nowMs + WATCH_MS_MIN;
			this.#struck.clear();
			await this.#passUntil(stage, () => this.#struck.size > 0 || boards.nowMs > endMs);
			stage.endWorkload();
			await this.#passUntil(stage, () => hasWaited(0));
		}
		stage.onPlace = () => {};
		if (this.resumedMs === 0) await this.#restartJob(stage, random);
	}

	#strike(stage: Stage, board: Board, place: Place, timeoutMs: number): void {
		const { boards } = stage;
		const { loss, places } = this.#target;
		// The board's clock may be slow.
		const endMs = boards.nowMs + 1.05 * Math.min(timeoutMs, HOUR_MS) + 100;
		stage.interrupt();
		stage.record(`board ${board.id}: ${writeAt(place)} ${loss ? `fails, because its ${loss} is lost` : "is slow"}`);
		if (loss && board.runtime) loseCalls(board.runtime, loss, () => boards.nowMs < endMs);
		this.#endsMs.set(board, endMs);
		this.#firstMs = Math.min(this.#firstMs, boards.nowMs);
		this.#lastEndMs = Math.max(this.#lastEndMs, endMs);
		if (place.name !== places.at(-1)?.name) return;
		this.isReached = true;
		this.#silent.add(board);
	}

	async #passUntil(stage: Stage, isOver: () => boolean): Promise<void> {
		const { boards } = stage;
		const update = () => {
			// On a slow link `isCutOff` is true, so a rule can excuse the fault, and the goal is not due.
			for (const [board, endMs] of this.#endsMs) board.setLink(boards.nowMs < endMs ? { delayMs: 10 } : {});
			return isOver();
		};
		while (!update()) {
			await stage.pass(ROUND_MS, update);
			if (this.#target.isHastened) hasten(stage);
		}
	}

	/** A write in `onStart` is due again only when the job returns to its board. */
	async #restartJob(stage: Stage, random: Random): Promise<void> {
		const { all } = stage.boards;
		const holder = all.find((board) => this.#silent.has(board) && board.jobs.size > 0);
		for (let moves = 0; holder && all.length >= 3 && moves < all.length; moves++) {
			await TAKEOVER(stage, random);
			if (holder.jobs.size > 0) return;
		}
	}
}
