/** The puts and deletions of a branch as a command of the cluster has them: each key at most once, and with a value. */
import { KEY_NOT_FOUND } from "../../../core/reasons.ts";
import type { Comparison, Operation, Pair } from "../../../platform/node/client/client.ts";
import { failureOf } from "../failure.ts";
import { boundsOf, contains, isBefore, type Keys, keysOf, leaseOf, oneKey, overlap } from "../keys.ts";
import type { OperationRequest, PutRequest } from "../messages.ts";
import type { State } from "./state.ts";

/** A value of up to so many bytes has room in a command a second time. */
const SHORT_BYTES = 64;

/** By put that keeps the value or the lease: its key before the transaction. */
export type Kept = ReadonlyMap<PutRequest, Pair>;

export function keeps({ ignore_lease, ignore_value }: PutRequest): boolean {
	return ignore_lease || ignore_value;
}

/** @returns the keys that an operation may change */
export function changedBy({ request_delete_range, request_put }: OperationRequest): Keys | undefined {
	return request_put ? oneKey(request_put.key) : request_delete_range && keysOf(request_delete_range);
}

/** @returns the key of a put that keeps a part of it @throws Failure if the key is missing */
export async function keptBy(put: PutRequest, state: State): Promise<Pair> {
	const { pairs } = await state.read({ keys: oneKey(put.key), parts: "pairs", limit: 0 });
	if (pairs.length === 0) throw failureOf(KEY_NOT_FOUND);
	return pairs[0];
}

/** @returns what a put stores */
export function contentOf(put: PutRequest, kept: Kept): Pick<Pair, "key" | "lease" | "value"> {
	const before = kept.get(put);
	return {
		key: put.key,
		value: before && put.ignore_value ? before.value : put.value,
		lease: before && put.ignore_lease ? before.lease : leaseOf(put.lease),
	};
}

/** @returns comparisons that hold while the kept parts are the same. Writers of the other part seldom break them */
export function guardsOf(kept: Kept): Comparison[] {
	return [...kept].map(([{ ignore_lease, ignore_value }, { key, lease, modRevision, value }]) => {
		if (!ignore_value && lease !== 0) return { key, target: "lease", relation: "=", than: lease };
		if (!ignore_lease && value.length <= SHORT_BYTES) return { key, target: "value", relation: "=", than: value };
		return { key, target: "modRevision", relation: "=", than: modRevision };
	});
}

/** @returns the parts of a range that lie outside another one */
function without(keys: Keys, taken: Keys): Keys[] {
	if (!overlap(keys, taken)) return [keys];
	const below = { from: keys.from, to: taken.from, isOne: false };
	const above = { from: taken.to, to: keys.to, isOne: false };
	return [
		...(isBefore(keys.from, taken.from) ? [below] : []),
		...(taken.to.length > 0 && contains(keys, taken.to) ? [above] : []),
	];
}

/** @returns the changes in their order, which is also that of their events. A deletion skips what an earlier one has */
export function changesOf(operations: readonly OperationRequest[], kept: Kept = new Map()): Operation[] {
	const deleted: Keys[] = [];
	return operations.flatMap(({ request_delete_range, request_put }): Operation[] => {
		if (request_put) return [{ kind: "put", ...contentOf(request_put, kept) }];
		const keys = request_delete_range && keysOf(request_delete_range);
		if (!keys || !isBefore(keys.from, keys.to)) return [];
		const parts = deleted.reduce((left, taken) => left.flatMap((part) => without(part, taken)), [keys]);
		deleted.push(keys);
		return parts.map((part) => ({ kind: "delete", ...boundsOf(part) }));
	});
}
