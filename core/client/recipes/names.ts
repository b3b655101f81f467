/** Text and keys as bytes. Not every engine has a TextEncoder. */
import { prefixEnd } from "../store-calls";

/**
 * Converts a key or a value to bytes.
 * @param name of the argument, for the error
 * @returns bytes as they are, and text as UTF-8
 * @throws TypeError for anything else; URIError for half of a surrogate pair
 */
export function bytesOf(data: string | Uint8Array, name = "name"): Uint8Array {
	if (typeof data === "object" && typeof data?.length === "number") return data;
	if (typeof data !== "string") throw new TypeError(`${name} must be a string or a Uint8Array`);
	const escaped = encodeURIComponent(data);
	const bytes = new Uint8Array(escaped.length);
	let length = 0;
	for (let at = 0; at < escaped.length; at++) {
		const isEscape = escaped.charAt(at) === "%";
		bytes[length++] = isEscape ? Number.parseInt(escaped.slice(at + 1, at + 3), 16) : escaped.charCodeAt(at);
		if (isEscape) at += 2;
	}
	return bytes.slice(0, length);
}

/** @returns the key that consists of `name` followed by `end` */
export function keyOf(name: string | Uint8Array, end: string): Uint8Array {
	const [first, last] = [bytesOf(name), bytesOf(end)];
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
	return end.slice(0, prefixEnd(end, prefix, 0, prefix.length));
}

/** @returns the lowest key above another one */
export function nextKey(key: Uint8Array): Uint8Array {
	return keyOf(key, "\0");
}
