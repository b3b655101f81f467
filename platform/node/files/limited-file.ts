/** Reads files that people name. A wrong name must not fill the memory, so each reader has a limit. */
import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import { Refusal } from "../refusal";

/**
 * Reads an open file from its position to its end. A pipe or a device tells no size, so it is read up to the limit.
 * @returns undefined if there are more than `bytesMax`
 */
export function readUpTo(file: number, bytesMax: number): Buffer | undefined {
	const { size } = fstatSync(file);
	if (size > bytesMax) return undefined;
	let bytes = Buffer.alloc(size + 1);
	for (let length = 0; length <= bytesMax; ) {
		if (length === bytes.length) bytes = Buffer.concat([bytes], Math.min(4 * length, bytesMax + 1));
		const part = readSync(file, bytes, length, bytes.length - length, null);
		if (part === 0) return bytes.subarray(0, length);
		length += part;
	}
	return undefined;
}

/** @param kind what the file should be, such as "a backup" */
export function tooLarge(path: string, bytesMax: number, kind: string): Refusal {
	return new Refusal("TOO_LARGE", `${path} has more than the ${bytesMax} bytes that ${kind} may have: check the name`);
}

/**
 * Reads a whole file, pipe or device. The path `-` is the standard input.
 * @param kind as for `tooLarge`
 * @throws Refusal TOO_LARGE; Error of the system
 */
export function readLimited(path: string, bytesMax: number, kind: string): Buffer {
	const file = path === "-" ? 0 : openSync(path, "r");
	try {
		const bytes = readUpTo(file, bytesMax);
		if (bytes === undefined) throw tooLarge(path, bytesMax, kind);
		return bytes;
	} finally {
		if (file !== 0) closeSync(file);
	}
}
