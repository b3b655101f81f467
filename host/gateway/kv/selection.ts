/** What a Range request wants of the keys in its range: bounds of revisions, an order, and a number. */
import type { Pair } from "../../../platform/node/client/client.ts";
import type { RangeRequest } from "../messages.ts";

/** @returns the order of two pairs, by the request's target */
const ORDERS: { readonly [target in RangeRequest["sort_target"]]: (one: Pair, other: Pair) => number } = Object.freeze({
	KEY: (one, other) => Buffer.compare(one.key, other.key),
	VERSION: (one, other) => one.version - other.version,
	CREATE: (one, other) => one.createRevision - other.createRevision,
	MOD: (one, other) => one.modRevision - other.modRevision,
	VALUE: (one, other) => Buffer.compare(one.value, other.value),
});

/** @returns true if the first keys of the range need not be the wanted ones */
export function needsAll(request: RangeRequest): boolean {
	return (
		request.sort_order === "DESCEND" ||
		request.sort_target !== "KEY" ||
		request.min_mod_revision !== 0 ||
		request.max_mod_revision !== 0 ||
		request.min_create_revision !== 0 ||
		request.max_create_revision !== 0
	);
}

/**
 * @param pairs in the order of their keys
 * @returns the wanted ones, and whether the limit left some out
 */
export function select(pairs: readonly Pair[], request: RangeRequest): { wanted: readonly Pair[]; more: boolean } {
	const isWithin = (number: number, min: number, max: number) => number >= min && (max === 0 || number <= max);
	const found = pairs.filter(
		({ createRevision, modRevision }) =>
			isWithin(modRevision, request.min_mod_revision, request.max_mod_revision) &&
			isWithin(createRevision, request.min_create_revision, request.max_create_revision),
	);
	// The sort is stable, so equal pairs stay in the order of their keys.
	const sign = request.sort_order === "DESCEND" ? -1 : 1;
	found.sort((one, other) => sign * ORDERS[request.sort_target](one, other));
	const isCut = request.limit > 0 && found.length > request.limit;
	return { wanted: isCut ? found.slice(0, request.limit) : found, more: isCut };
}
