/** Text and keys as bytes. */
import { copy, utf8Of } from "../../bytes.ts";
import { prefixEnd } from "../store-calls.ts";

/**
 * Converts a key or a value to bytes.
 * @param name of the argument, for the error
 * @returns bytes as they are, and text as UTF-8
 * @throws TypeError for anything else; URIError for half of a surrogate pair
 */
export function bytesOf(data: string | Uint8Array, name = "name"): Uint8Array {
	if (typeof data === "object" && typeof data?.length === "number") return data;
	if (typeof data !== "string") throw new TypeError(`${name} must be a string or a Uint8Array`);
	return new Uint8Array(utf8Of(data, false));
}

/** As `slice`, which takes XS several times as long. */
export function copyOf(bytes: Uint8Array, offset: number, length: number): Uint8Array {
	const part = new Uint8Array(length);
	copy(part, 0, bytes, offset, length);
	return part;
}

/** @returns the key that consists of `name` followed by `end` */
export function keyOf(name: string | Uint8Array, end: string): Uint8Array {
	const first = bytesOf(name);
	const last = bytesOf(end);
	const key = new Uint8Array(first.length + last.length);
	key.set(first);
	key.set(last, first.length);
	return key;
}

/** The length of what `sortable` returns. */
export const SORTABLE_BYTES = 12;

/** @returns a number of 48 bits as hexadecimal digits that sort like the numbers */
export function sortable(number: number): string {
	return number.toString(16).padStart(SORTABLE_BYTES, "0");
}

/** @returns the key before which the keys with a prefix end */
export function endOf(prefix: Uint8Array): Uint8Array {
	const end = new Uint8Array(prefix.length + 1);
	return copyOf(end, 0, prefixEnd(end, prefix, 0, prefix.length));
}

/** @returns the lowest key above another one */
export function nextKey(key: Uint8Array): Uint8Array {
	return keyOf(key, "\0");
}
