/** The latest revisions of a feed. All its followers read them here, so a slow one needs no queue of its own. */
import type { Revision, WatchEvent } from "../../../platform/node/client/client";
import { has, type Span, textOf } from "./span";

/** Holds the history of the largest profile. */
const BYTES_MAX = 4 * 1024 * 1024;
/** What an event counts besides its strings. */
const EVENT_BYTES = 256;

/** One revision, or all revisions of a gap. */
export interface Entry {
	/** The last of its revisions. */
	readonly revision: number;
	readonly bytes: number;
	touches(span: Span): boolean;
	/** A gap has none, because the members have forgotten its events. */
	eventsIn?(span: Span): readonly WatchEvent[];
}

export function entryOf({ events, revision }: Revision): Entry {
	const keys = events.map(({ key }) => textOf(key));
	const sizeOf = ({ before, key, value }: WatchEvent) => 2 * key.length + value.length + (before?.value.length ?? 0);
	return {
		revision,
		bytes: events.reduce((sum, event) => sum + EVENT_BYTES + sizeOf(event), 0),
		touches: (span) => keys.some((key) => has(span, key)),
		eventsIn: (span) => events.filter((_, at) => has(span, keys[at])),
	};
}

/** @param revision the last one that was lost */
export function gapOfAll(revision: number): Entry {
	return { revision, bytes: EVENT_BYTES, touches: () => true };
}

export class History {
	/** It has all revisions after `begin`, up to `end`. */
	begin: number;
	end: number;
	#entries: Entry[] = [];
	#bytes = 0;

	constructor(present: number) {
		this.begin = this.end = present;
	}

	append(entry: Entry): void {
		this.#entries.push(entry);
		this.#bytes += entry.bytes;
		while (this.#bytes > BYTES_MAX && this.#entries.length > 1) {
			const oldest = this.#entries.shift() as Entry;
			this.#bytes -= oldest.bytes;
			this.begin = oldest.revision;
		}
	}

	/** @param entries all of the revisions from `first` up to `begin` */
	prepend(first: number, entries: readonly Entry[]): void {
		this.#entries = [...entries, ...this.#entries];
		for (const { bytes } of entries) this.#bytes += bytes;
		this.begin = first - 1;
	}

	/** @returns the earliest entry from a revision on that touches a span */
	find(first: number, span: Span): Entry | undefined {
		const entries = this.#entries;
		let [low, high] = [0, entries.length];
		while (low < high) {
			const middle = (low + high) >> 1;
			if (entries[middle].revision < first) low = middle + 1;
			else high = middle;
		}
		while (low < entries.length && !entries[low].touches(span)) low++;
		return entries[low];
	}
}
