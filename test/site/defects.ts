/** What makes a board that is alive unfit for its jobs. */
import { RESETS } from "../../core/text/resets.ts";
import type { Board } from "../../host/testing/board.ts";
import type { Health } from "./health.ts";

export const DEFECTS = ["dead sensor", "stuck load", "ended loop", "hung loop", "brown-out"] as const;
export type Defect = (typeof DEFECTS)[number];

/** The owner expects a repaired board back at work by then. */
export const RETURN_MS = 120_000;
/** So many brown-outs or power cuts are more than bad luck. */
export const RESTARTS = 5;
/** Shorter than any watchdog. */
const HELD_UP_MS = 1000;

export class Defects {
	/** The boards whose program has found that the pump does not start. It forgets that in a restart. */
	readonly latched = new Set<number>();
	/** The last time at which a promise has waited for the boards to cope with a defect. */
	awaitedMs = 0;
	brownOutMs = -Infinity;
	readonly #defects = new Map<number, Defect>();
	/** By id: how often the present defect has restarted the board. */
	readonly #brownOuts = new Map<number, number>();
	/** By id: the last time at which the board had a defect, or may have missed its watchdog. */
	readonly #unfitMs = new Map<number, number>();
	#nowMs = 0;

	get count(): number {
		return this.#defects.size;
	}

	of(id: number): Defect | undefined {
		return this.#defects.get(id);
	}

	begin(id: number, defect: Defect): void {
		if (!this.of(id)) this.#defects.set(id, defect);
	}

	/** The owner repairs the board and resets its fault. A loop that has ended needs a restart. */
	end(board: Board): void {
		if (this.of(board.id) === "ended loop" && board.isOn) board.powerOn();
		for (const byId of [this.#defects, this.#brownOuts, this.latched]) byId.delete(board.id);
	}

	hasLoop(id: number): boolean {
		return !this.of(id)?.endsWith("loop");
	}

	/** True if Balsa has been given the means to know that the board cannot run the pump. */
	isEvident(id: number): boolean {
		return this.of(id) === "dead sensor" || !this.hasLoop(id) || this.latched.has(id);
	}

	keepsRestarting(id: number): boolean {
		return (this.#brownOuts.get(id) ?? 0) >= RESTARTS;
	}

	/** True if the board is fit, and its program has since run for long enough to return to work. */
	isProven(id: number): boolean {
		return this.#nowMs > (this.#unfitMs.get(id) ?? -Infinity) + RETURN_MS;
	}

	/** True if the load on this board runs once its pin is on. */
	canRun(id: number): boolean {
		return this.of(id) !== "stuck load" && this.of(id) !== "brown-out";
	}

	/** @param starting the boards that drive a motor @returns those whose supply has sagged */
	step(all: readonly Board[], starting: readonly Board[], health: Health, nowMs: number): Board[] {
		this.#nowMs = nowMs;
		for (const board of all) {
			const { chip, id } = board;
			const isHeldUp = chip.isOn && chip.busyUntilMs > nowMs + HELD_UP_MS;
			const isInterrupted = !this.isProven(id) && (!health.isAwake(board, nowMs) || health.crashed.has(id));
			if (this.of(id) || isHeldUp || isInterrupted) this.#unfitMs.set(id, nowMs);
		}
		const sagging = starting.filter(({ id }) => this.of(id) === "brown-out");
		for (const { chip, id } of sagging) {
			if (!this.keepsRestarting(id)) this.awaitedMs = nowMs;
			this.#brownOuts.set(id, (this.#brownOuts.get(id) ?? 0) + 1);
			this.brownOutMs = nowMs;
			chip.boot(RESETS.indexOf("brown-out"));
		}
		return sagging;
	}
}
