/**
 * The latest revisions of a feed. All its subscribers read them here, so a slow subscriber needs no queue of its own.
 */
import type { Revision, WatchEvent } from "../../../platform/node/client/client.ts";
import { has, type Span, textOf } from "./span.ts";

/** Enough for the history of the largest profile. */
const BYTES_MAX = 4 * 1024 * 1024;
/** The bytes of memory that are counted for an event, besides its strings. */
const EVENT_BYTES = 256;

/** One revision, or a whole gap: revisions that the members compacted before the feed could read them. */
export interface Entry {
	/** The last of its revisions. */
	readonly revision: number;
	readonly bytes: number;
	touches(span: Span): boolean;
	/** Missing for a gap, whose events are lost. */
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

/**
 * Makes the entry of a gap that affects every subscriber.
 * @param revision the last one that was lost
 */
export function gapOfAll(revision: number): Entry {
	return { revision, bytes: EVENT_BYTES, touches: () => true };
}

export class History {
	/** The history has all revisions after this one, up to `end`. */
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
