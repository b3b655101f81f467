import { fstatSync, statSync } from "node:fs";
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

/**
 * Reads stdin to its end.
 * @param bytesMax limit of the size
 * @returns the bytes, unchanged; undefined if there are more than `bytesMax`
 */
export async function readAll({ chunks }: Input, bytesMax: number): Promise<Uint8Array | undefined> {
	const parts: Uint8Array[] = [];
	let length = 0;
	for await (const part of chunks) {
		length += part.length;
		if (length > bytesMax) return undefined;
		parts.push(part);
	}
	return Buffer.concat(parts);
}
