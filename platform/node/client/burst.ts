/**
 * Batches the writes of a busy session. Each journal record costs every member a synchronous write, however few entries it
 * has. If the client sent a new write as soon as each answer arrived, the leader would store the first write of each window
 * of 16 in a record of its own:
 *
 *   each at once   1 │ 2 … 16 │ 17 │ 18 … 32 │      two records or more for each window
 *   in bursts      1 … 16 │ 17 … 32 │               one
 *
 * So a write that follows an answer is held until the session's other writes are answered. TCP avoids its "silly window
 * syndrome" in the same way (RFC 1122 §4.2.3.4). Any other write is sent at once, together with the held writes. Reads are
 * never held. To core/client, a held write looks like a datagram that the network has delayed.
 */
import type { Attempts } from "../../../core/client/attempts.ts";
import { ANSWERED, type Call, WAITING } from "../../../core/client/call.ts";

export class Burst {
	readonly #attempts: Attempts;
	/** The held writes. Each function sends one datagram. */
	readonly #sends: (() => void)[] = [];
	/** True from the answer to a write until the end of that turn of the event loop. */
	#isGathering = false;

	constructor(attempts: Attempts) {
		this.#attempts = attempts;
	}

	/** Call it when the client has received a datagram, before its outputs are taken. */
	received(): void {
		if (this.#isGathering || this.#writesIn(ANSWERED) === 0 || this.#writesIn(WAITING) === 0) return;
		this.#isGathering = true;
		setImmediate(() => {
			this.#isGathering = false;
			// The client counts the held writes as sent, so this is true when all others are answered.
			if (this.#writesIn(WAITING) <= this.#sends.length) this.release();
		});
	}

	/** Sends the datagram that the client has just made for a call, now or later. */
	add(call: Call, send: () => void): void {
		if (call.command === 0) return send();
		this.#sends.push(send);
		if (!this.#isGathering || call.attempts > 1) this.release();
	}

	/** Sends all held writes. */
	release(): void {
		for (const send of this.#sends.splice(0)) send();
	}

	#writesIn(phase: number): number {
		const { calls, used } = this.#attempts;
		let count = 0;
		for (let at = 0; at < used; at++) if (calls[at].phase === phase && calls[at].command !== 0) count++;
		return count;
	}
}
