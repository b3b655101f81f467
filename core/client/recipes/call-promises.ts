/**
 * A promise for each call of a client: the part of a driver that is the same on every board. The board adds its clock,
 * its timer, and the turn that sends and receives:
 *
 *   class BoardDriver extends CallPromises {
 *     nowMs() …   sleep(ms) …
 *     turn() { tick, receive, send what `nextDatagram` gives, `this.settle()`, and set the timer }
 *   }
 */
import { DONE } from "../../reasons.ts";
import type { Call } from "../call.ts";
import type { Client } from "../client.ts";
import type { CallAnswer, Driver, Verb } from "./driver.ts";

export abstract class CallPromises implements Driver {
	/** Gets errors that nobody awaits, such as those of a callback. A board's program sets it, to print them. */
	report?: (error: unknown) => void;
	protected readonly client: Client;
	private readonly waiting = new Map<number, (answer: CallAnswer) => void>();
	private calls = 0;

	constructor(client: Client) {
		this.client = client;
	}

	abstract nowMs(): number;
	abstract sleep(ms: number): Promise<void>;
	/** Sends what the client has to send, and sets the timer for its next deadline. */
	protected abstract turn(): void;

	call(timeoutMs: number | undefined, verb: Verb): Promise<CallAnswer> {
		const { client, waiting } = this;
		const usualMs = client.timeoutMs;
		const call = ++this.calls;
		client.tick(this.nowMs());
		client.timeoutMs = timeoutMs ?? usualMs;
		let reason: number;
		try {
			reason = verb(client, call);
		} finally {
			client.timeoutMs = usualMs;
		}
		if (reason !== DONE) return Promise.resolve(refusal(reason));
		const answered = new Promise<CallAnswer>((resolve) => waiting.set(call, resolve));
		this.turn();
		return answered;
	}

	/** Resolves the promise of each answered call. Call it after every input to the client. */
	protected settle(): void {
		for (let call = this.client.nextAnswer(); call !== null; call = this.client.nextAnswer()) {
			this.waiting.get(call.call)?.(copyOf(call));
			this.waiting.delete(call.call);
		}
	}
}

function copyOf(call: Call): CallAnswer {
	const { createRevision, lease, leaseSeconds, modRevision, more, reason, revision, sentMs, version } = call;
	const value = call.answer.slice(call.answerOffset, call.answerOffset + call.answerLength);
	return { reason, revision, createRevision, modRevision, version, lease, leaseSeconds, more, sentMs, value };
}

function refusal(reason: number): CallAnswer {
	const value = new Uint8Array(0);
	return {
		reason,
		revision: 0,
		createRevision: 0,
		modRevision: 0,
		version: 0,
		lease: 0,
		leaseSeconds: 0,
		more: false,
		sentMs: 0,
		value,
	};
}
