/** Checks the arguments of an application, and converts between its strings and the store's bytes. */

import { textFrom } from "../../core/bytes.ts";
import { bytesOf, copyOf } from "../../core/client/recipes/names.ts";
import type { Limits } from "../../core/limits.ts";
import { KEY_TOO_LARGE, VALUE_TOO_LARGE } from "../../core/reasons.ts";
import { ClusterError } from "./errors.ts";

/** A key or a value. A string is stored as UTF-8. A key must not be empty or begin with a zero byte. */
export type Data = string | Uint8Array | ArrayBuffer;

export type Kept = string | ArrayBuffer;

/** The timeout option that every asynchronous call to the cluster accepts. */
export interface CallOptions {
	/**
	 * How long the call may take, in milliseconds. After that time it rejects with a `ClusterError`, whose
	 * `mayHaveHappened` says whether it may have had its effect anyway.
	 */
	readonly timeoutMs?: number | undefined;
}

/** The option that makes a call return each value as a `Uint8Array` instead of a string. */
export interface AsBytes {
	/** Always `true`. Leave the option out to get strings. */
	readonly bytes: true;
}

/** The options of an asynchronous read: its timeout, and `bytes` to get values as `Uint8Array` instead of strings. */
export type ReadOptions = CallOptions & { readonly bytes?: boolean };

/** The largest duration that an option, such as `timeoutMs`, accepts. */
export const WEEK_MS = 604_800_000;

/**
 * Converts an argument to bytes. It always copies, because the caller may change its buffer while a call waits.
 * @throws TypeError that names the argument
 */
export function bytesFrom(data: unknown, name: string): Uint8Array {
	if (typeof data !== "string") {
		if (data instanceof Uint8Array) return copyOf(data, 0, data.length);
		if (data instanceof ArrayBuffer) return new Uint8Array(data.slice(0));
		throw new TypeError(`${name} must be a string, a Uint8Array or an ArrayBuffer`);
	}
	try {
		return bytesOf(data);
	} catch {
		throw new TypeError(`${name} has half of a surrogate pair`);
	}
}

/**
 * Converts a checked key or value to the form that takes the least RAM while a call waits. In the XS engine, a
 * `Uint8Array` takes seven memory slots, its buffer three, and a string none.
 * @param bytes the result of `bytesFrom` for `data`
 */
export function kept(data: Data, bytes: Uint8Array): Kept {
	return typeof data === "string" ? data : (bytes.buffer as ArrayBuffer);
}

export function bytesOfKept(data: Kept): Uint8Array {
	return typeof data === "string" ? bytesOf(data) : new Uint8Array(data);
}

export function keyFrom(key: unknown, limits: Limits): Uint8Array {
	const bytes = bytesFrom(key, "the key");
	if (bytes.length === 0 || bytes[0] === 0) throw new TypeError("the key must not be empty or begin with a zero byte");
	if (bytes.length <= limits.keyBytes) return bytes;
	throw new ClusterError(KEY_TOO_LARGE, `a call with a key of more than ${limits.keyBytes} bytes`);
}

export function valueFrom(value: unknown, limits: Limits): Uint8Array {
	const bytes = bytesFrom(value, "the value");
	if (bytes.length <= limits.valueBytes) return bytes;
	throw new ClusterError(VALUE_TOO_LARGE, `a call with a value of more than ${limits.valueBytes} bytes`);
}

/**
 * Checks the names and types of options.
 * @param types for each option, what `typeof` must return, or "any"
 * @throws TypeError for an unknown option or a wrong type
 */
export function checkOptions(options: unknown, types: Readonly<Record<string, string>>): void {
	if (typeof options !== "object" || options === null) throw new TypeError("the options must be an object");
	const names = Object.keys(options);
	for (let at = 0; at < names.length; at++) {
		const name = names[at];
		const value = (options as Record<string, unknown>)[name];
		const type = types[name];
		if (type === undefined) throw new TypeError(`there is no option ${name}; try ${Object.keys(types).join(", ")}`);
		if (value === undefined || type === "any") continue;
		if (value === null || typeof value !== type) throw new TypeError(`the option ${name} must be of type ${type}`);
	}
}

/**
 * Checks the options of a call that can wait.
 * @param types the call's options besides `timeoutMs`, as for `checkOptions`
 * @returns the call's timeout in milliseconds, if it has one
 */
export function checkCall(options: CallOptions, types: Readonly<Record<string, string>> = {}): number | undefined {
	checkOptions(options, { ...types, timeoutMs: "number" });
	return timeoutFrom(options);
}

/** Ignores a number in place of the options, because a method that is passed to `Array.map` gets an index there. */
export function withoutIndex(options: CallOptions): CallOptions {
	return typeof options === "number" ? {} : options;
}

export function timeoutFrom({ timeoutMs }: CallOptions): number | undefined {
	if (timeoutMs === undefined) return undefined;
	if (timeoutMs > 0 && timeoutMs <= WEEK_MS) return Math.ceil(timeoutMs);
	throw new RangeError(`the option timeoutMs must be above 0, and at most ${WEEK_MS}`);
}

/** @throws RangeError that names the option, unless the value is a whole number from `least` to `most` */
export function checkRange(value: number, name: string, least: number, most: number): void {
	if (!(Number.isInteger(value) && value >= least && value <= most))
		throw new RangeError(`the option ${name} must be a whole number from ${least} to ${most}`);
}

export function textOf(bytes: Uint8Array): string {
	return textFrom(bytes, 0, bytes.length);
}

/** @returns a stored value as bytes if the program has given the option `bytes`, and otherwise as a string */
export function valueAs(bytes: Uint8Array, asBytes: boolean | undefined): string | Uint8Array {
	return asBytes ? bytes : textOf(bytes);
}
