/** Ranges of keys, in one form for a key and for a range. */
import { bytesOf, NO_END, nextKey } from "../data.ts";
import type { Keys } from "./command.ts";

/** The keys from `from` up to `to`, exclusive. An empty `to` means that there is no end. */
export interface Span {
	readonly from: Uint8Array;
	readonly to: Uint8Array;
}

export function spanOf(keys: Keys): Span {
	const from = bytesOf(keys.key);
	const to = keys.to === undefined ? nextKey(from) : bytesOf(keys.to);
	return { from, to: Buffer.compare(to, NO_END) === 0 ? new Uint8Array(0) : to };
}

/** @returns true if a key lies before the end of a range */
export function isBefore(key: Uint8Array, end: Uint8Array): boolean {
	return end.length === 0 || Buffer.compare(key, end) < 0;
}

export function contains({ from, to }: Span, key: Uint8Array): boolean {
	return Buffer.compare(key, from) >= 0 && isBefore(key, to);
}

export function isOneKey({ from, to }: Span): boolean {
	return Buffer.compare(to, nextKey(from)) === 0;
}

export function isSame(one: Span, other: Span): boolean {
	return Buffer.compare(one.from, other.from) === 0 && Buffer.compare(one.to, other.to) === 0;
}

/** @returns undefined if no key is in both */
export function overlapOf(one: Span, other: Span): Span | undefined {
	const from = Buffer.compare(one.from, other.from) > 0 ? one.from : other.from;
	const to = one.to.length > 0 && isBefore(one.to, other.to) ? one.to : other.to;
	return isBefore(from, to) ? { from, to } : undefined;
}
