import { writeSync } from "node:fs";
import { inert } from "./terminal-text.ts";

/** The output of a command; tests can replace it. */
export interface Output {
	/** Writes bytes or text without a line end. Only a terminal gets them changed: with escapes for its controls. */
	out(data: string | Uint8Array): void;
	/** Writes one line for people. */
	error(line: string): void;
	/** True if `out` writes to a terminal, where a person reads it. */
	readonly isTerminal?: boolean;
	/** Resolves when a slow reader has taken what was written, or at once while at most `keptBytes` wait for it. */
	drained?(keptBytes?: number): Promise<void>;
}

/** For a command whose output is its result. balsa.mjs ends the command if stdout fails. */
export const PROCESS_OUTPUT: Output = Object.freeze({
	out(data: string | Uint8Array) {
		process.stdout.write(process.stdout.isTTY ? inert(data) : data);
	},
	error(line: string) {
		// The console ignores errors of its stream, so the exit code still tells the result.
		console.error(inert(line));
	},
	get isTerminal() {
		return process.stdout.isTTY === true;
	},
	async drained(keptBytes = 0) {
		const { writableLength, writableNeedDrain } = process.stdout;
		if (writableNeedDrain && writableLength > keptBytes)
			await new Promise((resolve) => process.stdout.write("", resolve));
	},
});

/** Writes past the stream, which would end the process at a full disk, and would queue all lines for a full pipe. */
function writeOrLose({ fd }: { readonly fd: number }, data: string | Uint8Array): void {
	try {
		writeSync(fd, inert(data));
	} catch {
		// The next line may find room again.
	}
}

/** For a program that serves or holds something: it loses the lines that nobody takes, and goes on. */
export const PROCESS_LOG: Output = Object.freeze({
	out: (data: string | Uint8Array) => writeOrLose(process.stdout, data),
	error: (line: string) => writeOrLose(process.stderr, `${line}\n`),
});

/** @returns the output for lines that are no result, and may be lost */
export function logOf(output: Output): Output {
	return output === PROCESS_OUTPUT ? PROCESS_LOG : output;
}
