/** An hour meter on each pin of a machine, to compare with the machine's record. */
import type { OutputRecord } from "../../application/recipes/all.ts";
import type { Board } from "../../host/testing/board.ts";
import type { Health } from "./health.ts";

/** A minute, and the lease in which a board may fail to store it. */
const UNSAVED_MS = 66_000;

export class HourMeter {
	/** By id: what the board's program has last read. */
	readonly shown = new Map<number, OutputRecord>();
	running: readonly Board[] = [];
	/** The board whose pin was on last, and until when. */
	lastBoard: Board | undefined;
	lastMs = 0;
	starts = 0;
	#onMs = 0;
	/** What faults may have cost. */
	#lostMs = 0;
	#nowMs = 0;
	/** By id: the time on since the board's last fault. */
	readonly #sinceFaultMs = new Map<number, number>();

	/** The clocks may be 1 % off, and the simulator sees a pin only in its next tick. */
	get mostMs(): number {
		return 1.0101 * this.#onMs + 20 * this.starts + 100;
	}

	/** Each board keeps a fraction of a second to itself. */
	get leastMs(): number {
		const unsavedMs = UNSAVED_MS * this.running.length + 1000 * this.shown.size;
		return 0.99 * this.#onMs - 20 * this.starts - this.#lostMs - unsavedMs;
	}

	/** The record may lack any of the time so far. */
	loseAll(): void {
		this.#lostMs = this.#onMs;
	}

	/** @param running the boards that keep the record, and whose pin is on from now on */
	follow(running: readonly Board[], health: Health, nowMs: number): void {
		for (const { id } of this.running) {
			this.#onMs += nowMs - this.#nowMs;
			this.#sinceFaultMs.set(id, (this.#sinceFaultMs.get(id) ?? 0) + nowMs - this.#nowMs);
		}
		for (const [id, ms] of this.#sinceFaultMs)
			if (!health.works(id) && this.#sinceFaultMs.delete(id)) this.#lostMs += Math.min(ms, UNSAVED_MS);
		if (this.running.length > 0) [this.lastBoard, this.lastMs] = [this.running[0], nowMs];
		this.starts += running.filter((board) => !this.running.includes(board)).length;
		[this.running, this.#nowMs] = [running, nowMs];
	}
}
