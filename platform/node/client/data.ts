/** Keys and values as applications give them. */
import { isAnyArrayBuffer, isTypedArray } from "node:util/types";
import { prefixEnd } from "../../../core/client/store-calls.ts";
import { describe } from "../arguments.ts";

/** A key or a value: bytes, or a string for its UTF-8 text. */
export type Data = string | Uint8Array;

/** A single zero byte. As the end of a range it means that there is none; as a key it is the lowest one. */
export const NO_END = Uint8Array.of(0);

function isByte(item: unknown): boolean {
	return typeof item === "number" && (item & 0xff) === item;
}

/**
 * Converts a key or a value to bytes.
 * @param name of the argument
 * @throws TypeError that names it
 */
export function bytesOf(data: Data, name = "key"): Uint8Array {
	if (typeof data === "string") return new TextEncoder().encode(data);
	if (data instanceof Uint8Array) return data;
	// Programs in JavaScript have their bytes in these forms too.
	const other: unknown = data;
	if (isAnyArrayBuffer(other)) return new Uint8Array(other);
	if (isTypedArray(other) && other.BYTES_PER_ELEMENT === 1)
		return new Uint8Array(other.buffer, other.byteOffset, other.length);
	if (Array.isArray(other) && other.every(isByte)) return Uint8Array.from(other);
	throw new TypeError(`${name} must be a string or a Uint8Array, not ${describe(data)}`);
}

/** @returns the bounds of the keys that begin with a prefix: `client.range(...withPrefix("colour/"))` */
export function withPrefix(prefix: Data): [from: Uint8Array, to: Uint8Array] {
	const from = bytesOf(prefix, "prefix");
	const end = new Uint8Array(from.length + 1);
	return [from, end.slice(0, prefixEnd(end, from, 0, from.length))];
}

/** @returns the lowest key above another one */
export function nextKey(key: Uint8Array): Uint8Array {
	const next = new Uint8Array(key.length + 1);
	next.set(key);
	return next;
}
