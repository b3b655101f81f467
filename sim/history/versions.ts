/**
 * What versions tell: if a key was created at revision 3 and has version 4 at revision 9, it was written three times in
 * between and never deleted. So the search need not guess further writes of a key that already has all of its writes.
 */
import { type Effect, hasWritten } from "./effects.ts";
import type { KeyState } from "./key-state.ts";
import type { Timeline } from "./timeline.ts";

/** A key as an answer described it; the numbers are slots in the timeline. */
interface Sight {
	readonly created: number;
	readonly modified: number;
	readonly version: number;
}

/** One key. */
class Sights {
	/** In ascending order of `modified`. */
	readonly sights: Sight[] = [];
	/** By slot: number of answered writes of the key up to there. */
	readonly answered: Uint32Array;

	constructor(slots: number) {
		this.answered = new Uint32Array(slots);
	}

	/** @returns the first description that includes a write at this slot or later, or null */
	next(slot: number): Sight | null {
		let low = 0;
		let high = this.sights.length;
		while (low < high) {
			const middle = Math.floor((low + high) / 2);
			if (this.sights[middle].modified < slot) low = middle + 1;
			else high = middle;
		}
		return low < this.sights.length ? this.sights[low] : null;
	}
}

export class Versions {
	private readonly keys = new Map<string, Sights>();
	private readonly timeline: Timeline;

	constructor(timeline: Timeline) {
		this.timeline = timeline;
	}

	/** Notes how an answer described the key. */
	note(key: string, createRevision: number, modRevision: number, version: number): void {
		const { first, last } = this.timeline;
		let known = this.keys.get(key);
		if (known === undefined) {
			known = new Sights(last + 1);
			this.keys.set(key, known);
		}
		known.sights.push({ created: createRevision - first, modified: modRevision - first, version });
	}

	/** Call this after the last `note` and before the first `admit`. */
	close(): void {
		const { last, writers } = this.timeline;
		this.keys.forEach((known, key) => {
			known.sights.sort((a, b) => a.modified - b.modified);
			let count = 0;
			for (let slot = 0; slot <= last; slot++) {
				const writer = writers[slot];
				if (writer !== null && hasWritten(writer, key)) count++;
				known.answered[slot] = count;
			}
		});
	}

	/** @returns true if an answer says that the write at this slot has created the key */
	isCreatedAt(key: string, slot: number): boolean {
		return this.keys.get(key)?.next(slot)?.created === slot;
	}

	/** @returns false if such a change of the key at this slot contradicts every later answer */
	admit({ isPut, key }: Effect, state: KeyState, slot: number): boolean {
		const known = this.keys.get(key);
		const sight = known === undefined ? null : known.next(slot);
		// No later answer describes this key, or the key had been created again by then: every write is possible here.
		if (known === undefined || sight === null || sight.created > slot) return true;
		if (sight.created === slot) return !state.isThere && isPut;
		if (!state.isThere || state.createRevision - this.timeline.first !== sight.created) return false;
		if (!isPut) return false;
		const answered = known.answered[sight.modified] - known.answered[slot - 1];
		const isAnswered = this.timeline.writers[sight.modified] !== null;
		const other = isAnswered || sight.modified === slot ? 0 : 1;
		return state.version + 1 + answered + other <= sight.version;
	}
}
