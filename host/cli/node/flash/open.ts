/** Reads the flash file of a member that does not run. */
import { closeSync, constants, fstatSync } from "node:fs";
import { readLimited, readUpTo, tooLarge } from "../../../../platform/node/files/limited-file.ts";
import { openLocked } from "../../../../platform/node/files/locked-file.ts";
import { Refusal } from "../../../../platform/node/refusal.ts";
import { refused } from "../../../terminal/exit.ts";

/** The largest flash chip of an ESP32. */
const FLASH_BYTES_MAX = 32 * 1024 * 1024;

/**
 * The parameters are those of `openLocked`.
 * @returns the content, and the descriptor, which holds the lock until the caller closes it
 * @throws Refusal LOCKED, TOO_LARGE; CommandFailure NO_FLASH
 */
export function openFlash(path: string, flags: number, advice?: string): { file: number; bytes: Buffer } {
	let file: number;
	try {
		// To open a pipe would wait for its other end.
		file = openLocked(path, flags | constants.O_NONBLOCK, advice);
	} catch (error) {
		if (error instanceof Refusal) throw error;
		throw refused(`NO_FLASH: ${path} cannot be opened: ${(error as Error).message}`);
	}
	try {
		if (!fstatSync(file).isFile())
			throw refused(`NO_FLASH: ${path} is not a file; name the flash file of a member, such as 1.flash`);
		const bytes = readUpTo(file, FLASH_BYTES_MAX);
		if (bytes === undefined) throw tooLarge(path, FLASH_BYTES_MAX, "a flash");
		return { file, bytes };
	} catch (error) {
		closeSync(file);
		throw error;
	}
}

/** As `openFlash`, for a command that only looks. The path `-` is the standard input. */
export function readFlash(path: string): Buffer {
	if (path === "-") return readLimited(path, FLASH_BYTES_MAX, "a flash");
	const { bytes, file } = openFlash(path, constants.O_RDONLY, "stop it first, or copy the file and look at the copy");
	closeSync(file);
	return bytes;
}
