/**
 * Keeps the writes of a busy session together. A record costs each member a synchronous write, however few entries it
 * has. If each answer lets the next write go at once, the leader writes the first one alone, and the window stays in pieces:
 *
 *   each at once   1 │ 2 … 16 │ 17 │ 18 … 32 │      two records or more for each window
 *   in bursts      1 … 16 │ 17 … 32 │               one
 *
 * So a write that follows an answer waits for the answers to the session's other writes. TCP avoids its "silly window
 * syndrome" in the same way (RFC 1122 §4.2.3.4). Any other write goes at once, and takes the waiting ones along. Reads never
 * wait. For core/client this is only a datagram that the network delays.
 */
import type { Attempts } from "../../../core/client/attempts";
import { ANSWERED, type Call, WAITING } from "../../../core/client/call";

export class Burst {
	readonly #attempts: Attempts;
	/** Each sends one datagram. */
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
			// The client counts the writes that wait here as sent.
			if (this.#writesIn(WAITING) <= this.#sends.length) this.release();
		});
	}

	/** Sends the datagram that the client has just made for a call, now or later. */
	add(call: Call, send: () => void): void {
		if (call.command === 0) return send();
		this.#sends.push(send);
		if (!this.#isGathering || call.attempts > 1) this.release();
	}

	/** Sends all that wait. */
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
