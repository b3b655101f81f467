/** Reads the CBOR of commit de8e51d's snapshots and commands: arrays of unsigned integers and byte strings. */

/** One array. Its integers stand before its byte strings. */
export interface Item {
	readonly numbers: number[];
	readonly strings: Buffer[];
}

/** Major types of RFC 8949 §3.1. */
const UNSIGNED = 0;
const BYTE_STRING = 2;
const ARRAY = 4;

/** A flash that cannot be trusted or understood. The message says why. */
export class Unreadable extends Error {}

/** @returns the arrays of a CBOR sequence @throws Unreadable */
export function itemsOf(bytes: Buffer): Item[] {
	let at = 0;
	const take = (length: number) => {
		if (at + length > bytes.length) throw new Unreadable("its data ends in the middle of an item");
		at += length;
		return bytes.subarray(at - length, at);
	};
	const head = () => {
		const [first] = take(1);
		const short = first & 31;
		return [first >> 5, short < 24 ? short : take(2 ** (short - 24)).reduce((sum, byte) => sum * 256 + byte, 0)];
	};
	const items: Item[] = [];
	while (at < bytes.length) {
		const [outer, elements] = head();
		if (outer !== ARRAY) throw new Unreadable("it has data that de8e51d does not write");
		const item: Item = { numbers: [], strings: [] };
		for (let element = 0; element < elements; element++) {
			const [type, count] = head();
			if (type === UNSIGNED) item.numbers.push(count);
			else if (type === BYTE_STRING) item.strings.push(take(count));
			else throw new Unreadable("it has data that de8e51d does not write");
		}
		items.push(item);
	}
	return items;
}
