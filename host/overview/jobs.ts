/** Finds the holder of each job in the keys that `lead`, elections and locks store (core/client/recipes/line.ts). */
import { EXCLUDING, isPlace, PLACE_BYTES } from "../../core/client/recipes/line";
import type { Pair } from "../../platform/node/client/client";

const SLASH = 0x2f;

export interface Job {
	readonly name: Uint8Array;
	/** The label of the holder. That of a board is "board" and its id, unless its program gives another. */
	readonly holder: Uint8Array;
	/** Number of candidates that wait behind the holder. */
	readonly waiting: number;
}

/** @returns true if the key is a candidate's place in the line of a job */
export function isOfJob(key: Uint8Array): boolean {
	return key[key.length - PLACE_BYTES] === SLASH && isPlace(key);
}

/** @returns the jobs, sorted by name. A lock that readers share has no single holder, and is left out */
export function jobsOf(pairs: Iterable<Pair>): Job[] {
	const lines = new Map<string, { front: Pair; waiting: number }>();
	const places = [...pairs].filter(({ key }) => isOfJob(key));
	for (const place of places.sort((a, b) => a.createRevision - b.createRevision)) {
		const name = Buffer.from(place.key.subarray(0, -PLACE_BYTES)).toString("hex");
		const line = lines.get(name);
		if (line === undefined) lines.set(name, { front: place, waiting: 0 });
		else line.waiting++;
	}
	return [...lines.values()]
		.filter(({ front }) => front.key.at(1 - PLACE_BYTES) === EXCLUDING.charCodeAt(0))
		.map(({ front, waiting }) => ({ name: front.key.subarray(0, -PLACE_BYTES), holder: front.value, waiting }))
		.sort((a, b) => Buffer.compare(a.name, b.name));
}
