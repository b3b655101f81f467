/** Reads the CBOR of commit de8e51d's snapshots and commands: arrays of unsigned integers and byte strings. */
import { decodeMultiple } from "cbor-x/decode";

/** One array. Its integers stand before its byte strings. */
export interface Item {
	readonly numbers: number[];
	readonly strings: Buffer[];
}

/** A flash that cannot be trusted or understood. The message says why. */
export class Unreadable extends Error {}

function itemOf(array: unknown): Item {
	const elements: unknown[] = Array.isArray(array) ? array : [undefined];
	const numbers = elements.filter((element) => ["number", "bigint"].includes(typeof element)).map(Number);
	const strings = elements.filter((element) => Buffer.isBuffer(element));
	if (numbers.length + strings.length < elements.length) throw new Error("another type");
	return { numbers, strings };
}

/** @returns the arrays of a CBOR sequence @throws Unreadable */
export function itemsOf(bytes: Buffer): Item[] {
	try {
		return (decodeMultiple(bytes) as unknown[]).map(itemOf);
	} catch {
		throw new Unreadable("it has data that de8e51d does not write");
	}
}
