/** cbor-x as an oracle of our codec, with plain numbers and untagged byte strings on both sides. */
import { Encoder } from "cbor-x";

const codec = new Encoder({ tagUint8Array: false, useRecords: false, variableMapSize: true });

/** cbor-x writes a number from 2^32 on as a float, and a BigInt as an integer. */
function widened(value: unknown): unknown {
	if (Array.isArray(value)) return value.map(widened);
	return typeof value === "number" && Number.isInteger(value) && value >= 2 ** 32 ? BigInt(value) : value;
}

function narrowed(value: unknown): unknown {
	if (Array.isArray(value)) return value.map(narrowed);
	if (value instanceof Uint8Array) return Uint8Array.from(value);
	return typeof value === "bigint" ? Number(value) : value;
}

export function encode(value: unknown): Uint8Array {
	return Uint8Array.from(codec.encode(widened(value)));
}

export function decode(bytes: Uint8Array): unknown {
	// cbor-x adds a property to the array that it reads.
	return narrowed(codec.decode(bytes.subarray()));
}
