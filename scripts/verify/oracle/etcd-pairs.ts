/** Translates keys and values between etcd and the oracle. */
import type { Bounds, Pair } from "../../../sim/store/commands.ts";

export interface KeyValue {
	readonly key: Buffer;
	readonly value: Buffer;
	readonly create_revision: number;
	readonly mod_revision: number;
	readonly version: number;
	readonly lease: number;
}

export function bytesOf(text: string): Buffer {
	return Buffer.from(text, "latin1");
}

export function toPair({ key, value, create_revision, mod_revision, version, lease }: KeyValue): Pair {
	return {
		key: key.toString("latin1"),
		value: value.toString("latin1"),
		create: create_revision,
		mod: mod_revision,
		version,
		lease,
	};
}

/** @returns the fields of a request. An empty end must be left out: if it is sent, etcd reads all keys from `key` on. */
export function fromBounds({ key, end }: Bounds): { key: Buffer; range_end?: Buffer } {
	return end === "" ? { key: bytesOf(key) } : { key: bytesOf(key), range_end: bytesOf(end) };
}
