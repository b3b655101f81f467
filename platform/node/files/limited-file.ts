/** Reads files that people name. A wrong name must not fill the memory, so each reader has a limit. */
import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import { Refusal } from "../refusal.ts";

/** In place of a file, this means the standard input. */
export const STDIN = "-";
const EMPTY_PIPE_MS = 10;

/** Waits for bytes, also if another process has made the pipe or the terminal non-blocking. @returns 0 at the end */
function readSome(file: number, bytes: Uint8Array): number {
	for (;;) {
		try {
			return readSync(file, bytes);
		} catch (error) {
			if ((error as NodeJS.ErrnoException).code !== "EAGAIN") throw error;
			Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, EMPTY_PIPE_MS);
		}
	}
}

/**
 * Reads an open file from its position to its end. A pipe or a device tells no size, so it is read up to the limit.
 * @returns undefined if there are more than `bytesMax`
 */
export function readUpTo(file: number, bytesMax: number): Buffer | undefined {
	const { size } = fstatSync(file);
	if (size > bytesMax) return undefined;
	let bytes = Buffer.alloc(size + 1);
	for (let length = 0; length <= bytesMax;) {
		if (length === bytes.length) {
			// The system gives memory only to the pages that are written.
			const larger = Buffer.alloc(bytesMax + 1);
			larger.set(bytes);
			bytes = larger;
		}
		const part = readSome(file, bytes.subarray(length));
		if (part === 0) return bytes.subarray(0, length);
		length += part;
	}
	return undefined;
}

/** As `readUpTo`, for a whole file, pipe or device, or for STDIN. @throws Error of the system */
export function readAtMost(path: string, bytesMax: number): Buffer | undefined {
	const file = path === STDIN ? 0 : openSync(path, "r");
	try {
		return readUpTo(file, bytesMax);
	} finally {
		if (file !== 0) closeSync(file);
	}
}

/** @param kind what the file should be, such as "a backup" */
export function tooLarge(path: string, bytesMax: number, kind: string): Refusal {
	return new Refusal("TOO_LARGE", `${path} has more than the ${bytesMax} bytes that ${kind} may have: check the name`);
}

/**
 * As `readAtMost`.
 * @param kind as for `tooLarge`
 * @throws Refusal TOO_LARGE; Error of the system
 */
export function readLimited(path: string, bytesMax: number, kind: string): Buffer {
	const bytes = readAtMost(path, bytesMax);
	if (bytes === undefined) throw tooLarge(path, bytesMax, kind);
	return bytes;
}
