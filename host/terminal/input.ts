import { createReadStream, fstatSync, statSync } from "node:fs";
import { devNull } from "node:os";

/** The source of values for a command; tests can replace it. */
export interface Input {
	/** True if stdin is a terminal: the command then does not wait for input unless the user asked for it. */
	readonly isTerminal: boolean;
	/** True if stdin is /dev/null or closed, as under cron: nobody has given anything, not even an empty value. */
	readonly isAbsent?: boolean;
	readonly chunks: AsyncIterable<Uint8Array>;
}

export const PROCESS_INPUT: Input = Object.freeze({
	get isTerminal() {
		return process.stdin.isTTY === true;
	},
	get isAbsent() {
		// Node.js opens /dev/null in the place of a closed stdin.
		const stdin = fstatSync(0);
		return stdin.isCharacterDevice() && stdin.rdev === statSync(devNull).rdev;
	},
	get chunks() {
		return process.stdin;
	},
});

/** In place of a value or a file, this means stdin. */
export const STDIN = "-";

/**
 * Reads a file, a pipe or a device to its end, but never past a limit.
 * @param file undefined or STDIN for `input`
 * @returns the bytes, unchanged; undefined if there are more than `bytesMax`
 */
export async function readAll(
	file: string | undefined,
	input: Input,
	bytesMax: number,
): Promise<Uint8Array | undefined> {
	const isStdin = file === undefined || file === STDIN;
	if (!isStdin && statSync(file).size > bytesMax) return undefined;
	// The system gives memory only to the pages that are written.
	const bytes = Buffer.allocUnsafeSlow(bytesMax);
	let length = 0;
	for await (const part of isStdin ? input.chunks : createReadStream(file)) {
		if (length + part.length > bytesMax) return undefined;
		bytes.set(part, length);
		length += part.length;
	}
	return bytes.subarray(0, length);
}
