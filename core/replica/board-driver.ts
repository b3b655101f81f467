/**
 * The driver of the recipes on a board. It uses the same ports as a node. The board's program calls `turn` before each
 * turn of its node, and at the latest after the time that `turn` returns:
 *
 *   const network = new SharedNetwork(new BoardNetwork(PORT));
 *   const replica = new Replica({ network, … }, PROFILE_M);
 *   const driver = new BoardDriver(client, network, clock);
 *   every turn: const waitMs = driver.turn(); return Math.min(waitMs, replica.turn());
 *
 * On a board without a node, the program itself calls `network.receive` until that returns 0.
 */

import type { Client } from "../client/client.ts";
import { CallPromises } from "../client/recipes/call-promises.ts";
import type { Clock } from "../ports.ts";
import type { SharedNetwork } from "./shared-network.ts";

/** A promise may resume after a turn and start a call, so turns must be frequent. */
const TURN_MS = 20;

interface Sleeper {
	readonly atMs: number;
	readonly wake: () => void;
}

export class BoardDriver extends CallPromises {
	private readonly clock: Clock;
	private sleepers: Sleeper[] = [];

	constructor(client: Client, network: SharedNetwork, clock: Clock) {
		super(client);
		this.clock = clock;
		network.connect(client, () => this.settle());
	}

	nowMs(): number {
		return Math.floor(this.clock.milliseconds());
	}

	sleep(ms: number): Promise<void> {
		return new Promise((wake) => {
			this.sleepers.push({ atMs: this.nowMs() + ms, wake });
		});
	}

	/**
	 * Advances the client's time, settles its promises and wakes sleepers.
	 * @returns the most milliseconds until the next turn
	 */
	turn(): number {
		const nowMs = this.nowMs();
		this.client.tick(nowMs);
		this.settle();
		if (this.sleepers.some(({ atMs }) => atMs <= nowMs)) {
			const { sleepers } = this;
			this.sleepers = sleepers.filter(({ atMs }) => atMs > nowMs);
			for (const { atMs, wake } of sleepers) if (atMs <= nowMs) wake();
		}
		return TURN_MS;
	}
}
