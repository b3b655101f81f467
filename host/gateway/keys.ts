/** Keys, ranges and pairs, from etcd's form to Balsa's and back. */
import { U48_MAX } from "../../core/command.ts";
import type { Pair } from "../../platform/node/client/client.ts";
import { nextKey } from "../../platform/node/client/data.ts";
import { contains, isBefore, type Span } from "../../platform/node/client/transaction/spans.ts";
import type { KeysRequest } from "./messages.ts";

export { contains, isBefore };

export interface Keys extends Span {
	/** True if only the key `from` is meant. */
	readonly isOne: boolean;
}

const NO_END = new Uint8Array(0);
const LOWEST = Uint8Array.of(0);

export function keysOf({ key, range_end }: KeysRequest): Keys {
	if (range_end.length === 0) return oneKey(key);
	const isOpen = range_end.length === 1 && range_end[0] === 0;
	// A watch may name no key, which means the lowest one.
	return { from: key.length === 0 ? LOWEST : key, to: isOpen ? NO_END : range_end, isOne: false };
}

export function oneKey(key: Uint8Array): Keys {
	return { from: key, to: nextKey(key), isOne: true };
}

/** @returns the keys as `BalsaClient.transact` takes them */
export function boundsOf({ from, isOne, to }: Keys): { readonly key: Uint8Array; readonly to?: Uint8Array } {
	return isOne ? { key: from } : { key: from, to };
}

export function overlap(one: Keys, other: Keys): boolean {
	return contains(one, other.from) || contains(other, one.from);
}

/** @returns a revision that the cluster takes, 0 for the latest. No cluster ever reaches the highest one */
export function revisionOf(revision: number): number {
	return Math.max(0, Math.min(revision, U48_MAX));
}

/** @returns the id of a lease, 0 for none. An id that the cluster cannot take becomes one that it has not given */
export function leaseOf(id: number): number {
	return id < 0 || id > U48_MAX ? U48_MAX : id;
}

/** @returns the pair in etcd's form */
export function keyValueOf({ createRevision, key, lease, modRevision, value, version }: Pair): object {
	return { key, create_revision: createRevision, mod_revision: modRevision, version, value, lease };
}
