/** Reads many small ranges of keys with few requests. */
import type { Pair } from "../../../platform/node/client/client.ts";
import { nextKey } from "../../../platform/node/client/data.ts";

export type Range = readonly [from: Uint8Array, to: Uint8Array];
type ReadPage = (...range: Range) => Promise<{ readonly more: boolean; readonly pairs: readonly Pair[] }>;

/** Ranges that lie far apart take a request each, so this many requests may be under way at once. */
const LANES_MAX = 4;
/** About as many short keys fit a page. */
const LANE_RANGES_MIN = 32;

const later = (one: Uint8Array, other: Uint8Array) => (Buffer.compare(one, other) > 0 ? one : other);

/** A page covers all the ranges that it reaches. The next page begins at the first range that is left. */
async function scanLane(ranges: readonly Range[], start: Uint8Array, read: ReadPage): Promise<Pair[]> {
	const end = ranges.map(([, to]) => to).reduce(later, start);
	const found: Pair[] = [];
	for (let from = start; ;) {
		const next = ranges.find(([, to]) => Buffer.compare(to, from) > 0);
		if (next === undefined) return found;
		const { more, pairs } = await read(later(from, next[0]), end);
		found.push(...pairs);
		if (!more || pairs.length === 0) return found;
		from = nextKey(pairs[pairs.length - 1].key);
	}
}

/** @returns the pairs of the ranges from `start` on, and some that lie between the ranges. A pair may appear twice */
export async function scan(ranges: readonly Range[], start: Uint8Array, read: ReadPage): Promise<Pair[]> {
	const left = ranges.filter(([, to]) => Buffer.compare(to, start) > 0).sort(([a], [b]) => Buffer.compare(a, b));
	const size = Math.max(LANE_RANGES_MIN, Math.ceil(left.length / LANES_MAX));
	const lanes = Array.from({ length: LANES_MAX }, (_, lane) => left.slice(lane * size, (lane + 1) * size));
	return (await Promise.all(lanes.map((lane) => scanLane(lane, start, read)))).flat();
}
