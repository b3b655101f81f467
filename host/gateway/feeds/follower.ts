/**
 * A subscriber of a feed: a client's watch, or the queue of waiters for a lock. It is unrelated to a Raft follower. It
 * keeps only its position, a revision, and reads the events from the feed's history.
 */
import { COMPACTED, DONE } from "../../../core/reasons.ts";
import type { Revision } from "../../../platform/node/client/client.ts";
import type { Entry, History } from "./history.ts";
import type { Span } from "./span.ts";

/** What a subscriber needs of its feed. */
export interface Source {
	readonly history: History;
	/**
	 * Fetches the revisions from `first` on from the members while the subscriber waits. Ends it if they are compacted.
	 */
	recall(subscriber: Follower, first: number): void;
	/**
	 * Makes the history reach a revision soon.
	 * @param member id of a member that has the revision
	 */
	hurry(revision: number, member: number): void;
	leave(subscriber: Follower): void;
}

export class Follower {
	readonly span: Span;
	/**
	 * Called when `take` may have more, when the subscriber has ended, and when the feed makes progress after `hurry`.
	 */
	wake: () => void = () => undefined;
	/** DONE while the subscriber runs; otherwise why it has ended. */
	reason = DONE;
	/** After COMPACTED: the oldest revision at which a new subscriber can begin. */
	oldest = 0;
	/** True while the subscriber waits for `recall`. */
	isRecalling = false;
	readonly #source: Source;
	/** The subscriber has taken all revisions before this one. */
	#first: number;
	/**
	 * False if the history has nothing new for this subscriber. Then `#first` may lag, even behind the history's start.
	 */
	#isDue = true;

	constructor(source: Source, span: Span, first: number) {
		this.#source = source;
		this.span = span;
		this.#first = first;
	}

	/** The latest revision up to which the subscriber has taken everything. */
	get told(): number {
		return this.#isDue ? this.#first - 1 : Math.max(this.#first - 1, this.#source.history.end);
	}

	/** @returns the subscriber's next revision with events; undefined if there is none up to `last` */
	take(last = Number.POSITIVE_INFINITY): Revision | undefined {
		if (this.reason !== DONE || this.isRecalling || !this.#isDue) return undefined;
		const { history } = this.#source;
		if (this.#first <= history.begin) return void this.#source.recall(this, this.#first);
		const entry = this.#seek();
		if (entry === undefined) return undefined;
		const { eventsIn, revision } = entry;
		if (eventsIn === undefined) return void this.end(COMPACTED, revision + 1);
		if (revision > last) return undefined;
		this.#first++;
		// Look ahead now, because the client may stall for long while the history drops old revisions.
		this.#seek();
		return { revision, events: eventsIn(this.span) };
	}

	/**
	 * Skips the entries that do not touch the subscriber's keys.
	 * @returns the next entry that does
	 */
	#seek(): Entry | undefined {
		const entry = this.#source.history.find(this.#first, this.span);
		this.#isDue = entry !== undefined;
		this.#first = entry?.revision ?? this.#first;
		return entry;
	}

	/** Passes over the revisions before `first`, which have not changed the subscriber's keys. */
	skipTo(first: number): void {
		this.#first = Math.max(this.#first, first);
	}

	/** Notifies the subscriber of the history's newest entry. */
	hear(entry: Entry): void {
		if (this.#isDue || entry.revision < this.#first || !entry.touches(this.span)) return;
		this.#isDue = true;
		this.#first = entry.revision;
		this.wake();
	}

	hurry(revision: number, member: number): void {
		this.#source.hurry(revision, member);
	}

	end(reason: number, oldest = 0): void {
		this.reason = reason;
		this.oldest = oldest;
		this.leave();
		this.wake();
	}

	leave(): void {
		this.#source.leave(this);
	}
}
