/** Keys, ranges and pairs, from etcd's form to Balsa's and back. */
import { compare } from "../../core/bytes";
import { U48_MAX } from "../../core/command";
import { LEASE_NOT_FOUND } from "../../core/reasons";
import type { Pair } from "../../platform/node/client/client";
import { nextKey } from "../../platform/node/client/data";
import { failureOf } from "./failure";
import type { KeysRequest } from "./messages";

/** The keys from `from` to `to` exclusive. An empty `to` means no end. */
export interface Keys {
	readonly from: Uint8Array;
	readonly to: Uint8Array;
	/** True if only the key `from` is meant. */
	readonly isOne: boolean;
}

const NO_END = new Uint8Array(0);
const LOWEST = Uint8Array.of(0);

export function keysOf({ key, range_end }: KeysRequest): Keys {
	if (range_end.length === 0) return { from: key, to: nextKey(key), isOne: true };
	const isOpen = range_end.length === 1 && range_end[0] === 0;
	// A watch may name no key, which means the lowest one.
	return { from: key.length === 0 ? LOWEST : key, to: isOpen ? NO_END : range_end, isOne: false };
}

function order(one: Uint8Array, other: Uint8Array): number {
	return compare(one, 0, one.length, other, 0, other.length);
}

export function contains({ from, to }: Keys, key: Uint8Array): boolean {
	return order(from, key) <= 0 && (to.length === 0 || order(key, to) < 0);
}

/** @returns the id of a lease, 0 for none @throws Failure for an id that Balsa cannot have given */
export function leaseOf(id: number): number {
	if (id < 0 || id > U48_MAX) throw failureOf(LEASE_NOT_FOUND);
	return id;
}

/** @returns the pair in etcd's form */
export function keyValueOf({ createRevision, key, lease, modRevision, value, version }: Pair): object {
	return { key, create_revision: createRevision, mod_revision: modRevision, version, value, lease };
}
