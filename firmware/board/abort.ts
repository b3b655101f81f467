/**
 * The end of a boot on an ESP32. XS calls the global `abort` for an uncaught exception or rejection, and when it has no
 * memory left. It goes on if that hook returns false.
 *
 * Otherwise the hook must restart the chip itself. `fxAbort` of the SDK (xs/platforms/esp/xsPlatform.c) clears the
 * exception before it looks for the hook, and afterwards reads the exception's message. That throws a TypeError, which
 * leads to `fxAbort` again, until XS reports a stack overflow instead of the real error.
 */
import { consoleFlush, consoleOpen, consoleWrite, restart } from "../../platform/moddable/natives";
import { messageOf } from "./text.ts";

export interface AbortHook {
	abort?: (reason: string, thrown: unknown) => unknown;
}

/**
 * Prints on the console. In a debug build, the line goes to the debugger.
 * @returns false if the console had no room for it
 */
export function printLine(line: string): boolean {
	if (consoleOpen()) return consoleWrite(`${line}\r\n`);
	(globalThis as { trace?: (text: string) => void }).trace?.(`${line}\n`);
	return true;
}

export function printAbort(output: { print(line: string): void }, reason: string, thrown: unknown): void {
	output.print(`stopped: ${reason}`);
	if (thrown !== undefined) output.print((thrown instanceof Error && thrown.stack) || messageOf(thrown));
}

export function restartNow(): void {
	consoleFlush();
	restart();
}
