/** Tells whether the boards have had their time to recover from the last fault. */
import type { Board } from "../board.ts";
import type { Boards } from "../boards.ts";
import { isJoined } from "../network.ts";
import { HOUR_MS } from "./duration.ts";

/** A client board that sleeps for longer, or wakes without joining the network, is no longer waited for. */
const CLIENT_MS_MAX = HOUR_MS;

export class Recovery {
	/** The last time at which a fault began or ended, or the members had no majority. */
	disturbedMs = 0;
	readonly #boards: Boards;
	readonly #goalMs: number;
	/** The client boards that have not reached a majority since they were disturbed, and when that was. */
	readonly #awaited = new Map<Board, number>();
	/** The last time at which a client board was awaited. */
	#awaitedMs = 0;

	constructor(boards: Boards, goalMs: number) {
		this.#boards = boards;
		this.#goalMs = goalMs;
	}

	/** True if a majority of the members has been able to communicate for `goalMs`. */
	get isOverForMembers(): boolean {
		return this.#boards.nowMs > this.disturbedMs + this.#goalMs;
	}

	/** True if `goalMs` has passed since the last client board has come back. */
	get isOverForClients(): boolean {
		return this.#boards.nowMs > this.#awaitedMs + this.#goalMs;
	}

	disturb(): void {
		this.disturbedMs = this.#boards.nowMs;
		for (const client of this.#boards.clients) this.#awaited.set(client, this.disturbedMs);
	}

	/** Call it in each tick, because a client board may be in the network for only a few milliseconds. */
	watchClients(): void {
		const { clients, nowMs } = this.#boards;
		for (const client of clients) {
			const hasJoined = isJoined(client);
			if (hasJoined && !client.isCutOff) this.#awaited.delete(client);
			else if (hasJoined || !(client.isOn || client.isAsleep)) this.#awaited.set(client, nowMs);
			if (nowMs < (this.#awaited.get(client) ?? -Infinity) + CLIENT_MS_MAX) this.#awaitedMs = nowMs;
		}
	}
}
