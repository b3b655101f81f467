/** A reader of a feed: a watch, or a line of those who wait for a lock. It keeps a revision, and never an event. */
import { COMPACTED, DONE } from "../../../core/reasons";
import type { Revision } from "../../../platform/node/client/client";
import type { Entry, History } from "./history";
import type { Span } from "./span";

/** What a follower needs of its feed. */
export interface Source {
	readonly history: History;
	/** Lets the follower wait until the members have told the revisions from `first` on, or ends it. */
	recall(follower: Follower, first: number): void;
	/** Lets the history reach a revision soon. @param member one that has the revision */
	hurry(revision: number, member: number): void;
	leave(follower: Follower): void;
}

export class Follower {
	readonly span: Span;
	/** Is called when `take` may have more, when the follower has ended, and when its feed was hurried. */
	wake: () => void = () => undefined;
	/** DONE while it goes on; else why it has ended. After COMPACTED, `oldest` is where a follower can begin. */
	reason = DONE;
	oldest = 0;
	/** True while it waits for `recall`. */
	isRecalling = false;
	readonly #source: Source;
	/** It has taken all before this revision. */
	#first: number;
	/** False if the history has nothing for it. Then `#first` may stay behind, and even leave the history. */
	#isDue = true;

	constructor(source: Source, span: Span, first: number) {
		this.#source = source;
		this.span = span;
		this.#first = first;
	}

	/** The latest revision up to which it has taken everything. */
	get told(): number {
		return this.#isDue ? this.#first - 1 : Math.max(this.#first - 1, this.#source.history.end);
	}

	/** @returns its next revision with events, unless that is above `last` */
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
		// Its client may now stall for long, while the history moves on.
		this.#seek();
		return { revision, events: eventsIn(this.span) };
	}

	/** Passes the entries that do not concern it. @returns the next one */
	#seek(): Entry | undefined {
		const entry = this.#source.history.find(this.#first, this.span);
		this.#isDue = entry !== undefined;
		this.#first = entry?.revision ?? this.#first;
		return entry;
	}

	/** Hears of the newest entry of the history. */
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
