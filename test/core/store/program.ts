/** Programs of transactions, as core/program.ts describes them, written by a CBOR library. */
import { encode } from "../cbor-x.ts";
import { type Bytes, bytesOf } from "./machine.ts";

export interface Comparison {
	readonly target: number;
	readonly relation: number;
	readonly number?: number;
	readonly key: Bytes;
	readonly end?: Bytes;
	readonly value?: Bytes;
}

export interface Operation {
	readonly kind: number;
	readonly number: number;
	readonly key: Bytes;
	readonly second: Bytes;
}

function toBytes(bytes: Bytes = ""): Uint8Array {
	return typeof bytes === "string" ? bytesOf(bytes) : bytes;
}

/** @returns the program: `thens` apply if all comparisons hold, else `elses` */
export function program(
	comparisons: readonly Comparison[],
	thens: readonly Operation[],
	elses: readonly Operation[] = [],
): Uint8Array {
	const items: unknown[] = [[comparisons.length, thens.length, elses.length]];
	for (const { end, key, number = 0, relation, target, value } of comparisons)
		items.push([target, relation, number, toBytes(key), toBytes(end), toBytes(value)]);
	for (const { key, kind, number, second } of [...thens, ...elses])
		items.push([kind, number, toBytes(key), toBytes(second)]);
	return Buffer.concat(items.map((item) => encode(item)));
}
