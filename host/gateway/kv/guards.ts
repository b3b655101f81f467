/** Comparisons that let a command apply only if keys are still as the gateway has read them. */
import type { Comparison } from "../../../platform/node/client/client.ts";
import { bytesOf, nextKey } from "../../../platform/node/client/data.ts";
import { boundsOf, isBefore, type Keys } from "../keys.ts";
import type { Found } from "./reads.ts";
import type { State } from "./state.ts";

/** @returns comparisons that hold until a key of a range changes, comes or goes */
export function unchanged(keys: Keys, { count, pairs }: Found, revision: number): Comparison[] {
	const bounds = boundsOf(keys);
	if (keys.isOne) return [{ ...bounds, target: "modRevision", relation: "=", than: pairs[0]?.modRevision ?? 0 }];
	return [
		{ ...bounds, target: "modRevision", relation: "<", than: revision + 1 },
		{ ...bounds, target: "count", relation: "=", than: count },
	];
}

/** @returns the least range that has the keys of all guards */
function hullOf(guards: readonly Comparison[]): Keys {
	const ranges = guards.map(({ key, to }) => {
		const from = bytesOf(key);
		return { from, to: to === undefined ? nextKey(from) : bytesOf(to), isOne: to === undefined };
	});
	return ranges.reduce((hull, { from, isOne, to }) => ({
		from: Buffer.compare(from, hull.from) < 0 ? from : hull.from,
		to: hull.to.length > 0 && isBefore(hull.to, to) ? to : hull.to,
		isOne: hull.isOne && isOne && Buffer.compare(from, hull.from) === 0,
	}));
}

/**
 * @param guards that hold in the state, at least one
 * @returns one or two short comparisons in their place. They also fail if a key between the guarded ones changes
 */
export async function condensed(guards: readonly Comparison[], state: State): Promise<Comparison[]> {
	const keys = hullOf(guards);
	const found = await state.read({ keys, parts: "count", limit: 0 });
	return unchanged(keys, found, (await state.origin()).revision);
}
