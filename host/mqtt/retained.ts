/**
 * What the broker should retain, and which topics may differ from that. It keeps only the latest payload of a topic, so a
 * broker that is slow or away costs no memory.
 */
import type { Message } from "./discovery.ts";

/** An empty payload removes a retained message. */
const NOTHING = Buffer.alloc(0);

export class Retained {
	/** Called when `next` may have a message. */
	onDue = (): void => {};
	readonly #wanted = new Map<string, Buffer>();
	readonly #due = new Set<string>();
	/** By name: the topics of the last `replace`. */
	readonly #groups = new Map<string, ReadonlySet<string>>();
	/** What the broker has from an earlier run. Undefined after `complete`. */
	#leftovers: Set<string> | undefined = new Set();

	set(topic: string, payload: string | Uint8Array): void {
		const bytes = Buffer.from(payload);
		if (bytes.equals(this.#wanted.get(topic) ?? NOTHING)) return;
		if (bytes.length === 0) this.#wanted.delete(topic);
		else this.#wanted.set(topic, bytes);
		this.#mark(topic);
	}

	/** Sets the messages, and removes those that the group had before and no longer has. */
	replace(group: string, messages: readonly Message[]): void {
		const topics = new Set(messages.map(([topic]) => topic));
		for (const topic of this.#groups.get(group) ?? []) if (!topics.has(topic)) this.set(topic, NOTHING);
		for (const [topic, payload] of messages) this.set(topic, payload);
		this.#groups.set(group, topics);
	}

	/** Declares that all wanted topics are set, so that others may be removed. */
	complete(): void {
		for (const topic of this.#leftovers ?? []) if (!this.#wanted.has(topic)) this.#mark(topic);
		this.#leftovers = undefined;
	}

	/** Takes a message that the broker has on a topic of the bridge. A wrong payload will be replaced. */
	hear(topic: string, payload: Buffer): void {
		const wanted = this.#wanted.get(topic);
		if (payload.equals(wanted ?? NOTHING)) return;
		if (wanted === undefined && this.#leftovers !== undefined) this.#leftovers.add(topic);
		else this.#mark(topic);
	}

	/**
	 * Makes all topics due, for a broker that may have lost them.
	 * @param last the topics to publish last, because they tell subscribers that the others are current
	 */
	resend(last: readonly string[]): void {
		for (const topic of [...this.#wanted.keys(), ...last]) this.#markLast(topic);
		this.onDue();
	}

	/** Makes the chosen topics due, although they have not changed. */
	renew(isChosen: (topic: string) => boolean): void {
		for (const topic of this.#wanted.keys()) if (isChosen(topic)) this.#mark(topic);
	}

	has(topic: string): boolean {
		return this.#wanted.has(topic);
	}

	/** @returns the next message to publish, which then counts as published */
	next(): readonly [topic: string, payload: Buffer] | undefined {
		const [topic] = this.#due;
		if (topic === undefined) return undefined;
		this.#due.delete(topic);
		return [topic, this.#wanted.get(topic) ?? NOTHING];
	}

	#markLast(topic: string): void {
		this.#due.delete(topic);
		this.#due.add(topic);
	}

	#mark(topic: string): void {
		this.#due.add(topic);
		this.onDue();
	}
}
