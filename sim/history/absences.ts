/**
 * What a missing key tells: something has deleted it by then. A key was also missing right before it was created. If
 * it is there now, and no write up to that revision can have deleted it, the search went wrong before.
 */
import { isInRange } from "./effects.ts";
import type { Answered, Operation } from "./history.ts";
import type { Timeline } from "./timeline.ts";
import type { Versions } from "./versions.ts";

export class Absences {
	/** By key, then by slot: 1 if the key is missed from there on, before any write can have deleted it. */
	private readonly missed = new Map<string, Uint8Array>();

	constructor(timeline: Timeline, versions: Versions, keys: readonly string[]) {
		for (let i = 0; i < keys.length; i++) this.missed.set(keys[i], missedSlots(timeline, versions, keys[i]));
	}

	/** @returns false if a key that is there after a slot cannot be gone when it was missed */
	admit(key: string, slot: number): boolean {
		return (this.missed.get(key) as Uint8Array)[slot] === 0;
	}
}

function missedSlots(
	{ after, last, observers, unknown, writers }: Timeline,
	versions: Versions,
	key: string,
): Uint8Array {
	const missed = new Uint8Array(last + 1);
	let isMissed = false;
	for (let slot = last; slot >= 0; slot--) {
		if (observers[slot].some((observer) => isMissing(observer, key))) isMissed = true;
		if (versions.isCreatedAt(key, slot + 1)) isMissed = true;
		missed[slot] = isMissed ? 1 : 0;
		const writer = writers[slot];
		const candidates = writer === null ? unknown.filter((_, at) => after[at] < slot) : [writer];
		if (candidates.some((write) => mayDelete(write, key))) isMissed = false;
	}
	return missed;
}

function mayDelete(write: Operation, key: string): boolean {
	if (write.operation === "deleteRange") return isInRange(key, write);
	return write.operation === "delete" && write.key === key;
}

function isMissing(observer: Answered, key: string): boolean {
	const { answer, operation } = observer;
	if (operation === "range" || operation === "deleteRange" || operation === "transaction") return false;
	return observer.key === key && !answer.found;
}
