/** Key ranges as strings with one character for each byte. Strings compare fast, and keep no request's buffer alive. */
import { withPrefix } from "../../../platform/node/client/client.ts";

/** The keys from `from` to `to` exclusive. */
export interface Span {
	readonly from: string;
	readonly to: string;
}

/** Above all keys. */
const NO_END = "\u0100";

export function textOf(key: Uint8Array): string {
	return Buffer.from(key.buffer, key.byteOffset, key.length).toString("latin1");
}

export function bytesOf(key: string): Buffer {
	return Buffer.from(key, "latin1");
}

/** @param to empty for no end */
export function spanOf(from: Uint8Array, to: Uint8Array): Span {
	return { from: textOf(from) || "\0", to: textOf(to) || NO_END };
}

/** @returns the keys that begin with a prefix */
export function spanWith(prefix: string): Span {
	const { from, to } = spanOf(...withPrefix(bytesOf(prefix)));
	return { from, to: to === "\0" ? NO_END : to };
}

/** @returns the bounds as `BalsaClient` takes them */
export function boundsOf({ from, to }: Span): [from: Uint8Array, to: Uint8Array] {
	return [bytesOf(from), bytesOf(to === NO_END ? "" : to)];
}

export function isOneKey({ from, to }: Span): boolean {
	return to === `${from}\0`;
}

export function has({ from, to }: Span, key: string): boolean {
	return from <= key && key < to;
}

export function covers(outer: Span, inner: Span): boolean {
	return outer.from <= inner.from && inner.to <= outer.to;
}

/** @param keys sorted in ascending order */
export function hasAny(span: Span, keys: readonly string[]): boolean {
	let [low, high] = [0, keys.length];
	while (low < high) {
		const middle = (low + high) >> 1;
		if (keys[middle] < span.from) low = middle + 1;
		else high = middle;
	}
	return low < keys.length && keys[low] < span.to;
}
