import { fstatSync, statSync } from "node:fs";
import { devNull } from "node:os";
import { isatty } from "node:tty";
import { readAtMost } from "../../platform/node/files/limited-file.ts";

/** The source of values for a command; tests can replace it. */
export interface Input {
	/** True if stdin is a terminal: the command then does not wait for input unless the user asked for it. */
	readonly isTerminal: boolean;
	/** True if stdin is /dev/null or closed, as under cron: nobody has given anything, not even an empty value. */
	readonly isAbsent?: boolean;
	/** Reads a file, or stdin for "-". @returns undefined if there are more than `bytesMax` */
	read(path: string, bytesMax: number): Uint8Array | undefined;
}

export const PROCESS_INPUT: Input = Object.freeze({
	get isTerminal() {
		return isatty(0);
	},
	get isAbsent() {
		// Node.js opens /dev/null in the place of a closed stdin.
		const stdin = fstatSync(0);
		return stdin.isCharacterDevice() && stdin.rdev === statSync(devNull).rdev;
	},
	read: readAtMost,
});
