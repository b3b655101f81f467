/**
 * The file with a board's flash: exactly the 16 MiB that QEMU maps. Balsa's partition is at its start. The last 4 KiB
 * are not flash, but words through which the host controls the board (platform/qemu/board/control.h).
 */
import { randomBytes } from "node:crypto";
import { closeSync, ftruncateSync, openSync, statSync, writeSync } from "node:fs";
import { PARTITION_BYTES } from "../../platform/node/drivers/flash.ts";
import { writeAll, writeWhole } from "../../platform/node/files/durable-file.ts";
import { SMALL_PARTITION_BYTES } from "../../platform/node/member/profile.ts";
import { Refusal } from "../../platform/node/refusal.ts";

export const FLASH_FILE_BYTES = 16 * 1024 * 1024;
const CONTROL_OFFSET = FLASH_FILE_BYTES - 4096;
const ERASE_TIME_OFFSET = CONTROL_OFFSET;
const PARTITION_SIZE_OFFSET = CONTROL_OFFSET + 8;
const TORN_BYTE_OFFSET = CONTROL_OFFSET + 12;
const SEED_OFFSET = CONTROL_OFFSET + 16;
const SEED_BYTES = 16;
const INPUTS_OFFSET = CONTROL_OFFSET + 32;
const MILLIVOLTS_OFFSET = CONTROL_OFFSET + 96;
const SECONDS_OFFSET = CONTROL_OFFSET + 224;
const POST_ANSWER_OFFSET = CONTROL_OFFSET + 228;
/** The supply of a board, and so the most that an analog input may get. */
export const MILLIVOLTS_MAX = 3300;
/** The number of pins that a board has for its application. */
export const PINS = 64;
/** The longest erase that the core's timing allows. */
export const ERASE_MS_MAX = 400;

/**
 * Makes sure that the file exists.
 * @param partition creates the content of a new flash. The partition is as long, but has at least PARTITION_BYTES
 * unless it is the small journal of profile A
 * @throws Refusal if there is a file that is not a flash
 */
export function ensureFlash(path: string, partition: () => Uint8Array): void {
	if (statSync(path, { throwIfNoEntry: false }) === undefined) writeFlash(path, partition());
	else checkFlash(path);
}

/** @throws Refusal if the file is missing or has the wrong size */
export function checkFlash(path: string): void {
	const found = statSync(path, { throwIfNoEntry: false });
	if (found === undefined)
		throw new Refusal(
			"NO_FLASH",
			`${path} is gone: \`balsa node renew\` creates its next incarnation, and \`balsa member replace\` adds it`,
		);
	if (found.size !== FLASH_FILE_BYTES)
		throw new Refusal(
			"BAD_FLASH",
			`${path} is not a flash image: it has ${found.size} bytes, not ${FLASH_FILE_BYTES}. It may still hold keys, so copy it. Then \`balsa node renew\` overwrites it with its next incarnation, and \`balsa member replace\` adds it; both need a running cluster. A file of \`balsa restore\` does not fit an emulated board: use \`balsa start --restore\` instead`,
		);
}

/**
 * Creates a new flash, and replaces an existing one, whose promises are then lost: its board must be off, and must
 * begin another incarnation. The file is completely on disk before it gets its name. What QEMU writes later survives a
 * killed process, but not a power cut of the host.
 */
export function writeFlash(path: string, content: Uint8Array): void {
	writeWhole(path, (file) => writePartition(file, content));
}

/** Makes an empty file the flash of a board. @param content as for `writeFlash` */
export function writePartition(file: number, content: Uint8Array): void {
	// The file has a hole after the partition, which takes no room on the disk.
	const bytes = content.length === SMALL_PARTITION_BYTES ? content.length : Math.max(PARTITION_BYTES, content.length);
	const partition = Buffer.alloc(bytes, 0xff);
	partition.set(content);
	writeAll(file, partition, 0, partition.length, 0);
	ftruncateSync(file, FLASH_FILE_BYTES);
	if (bytes !== PARTITION_BYTES) writeAll(file, wordOf(bytes), 0, 4, PARTITION_SIZE_OFFSET);
}

/** Gives the board a new random seed; call it before each start of its QEMU. */
export function writeSeed(path: string): void {
	writeAt(path, SEED_OFFSET, randomBytes(SEED_BYTES));
}

/**
 * Sets how long an erase takes from now on, while the board runs.
 * @param milliseconds 1 to ERASE_MS_MAX, or 0 for the firmware's own time
 */
export function writeEraseTime(path: string, milliseconds: number): void {
	writeWord(path, ERASE_TIME_OFFSET, milliseconds);
}

/**
 * Lets a running board stop in the middle of a program, and say so on its console.
 * @param number of the byte that is left half programmed, from 1, among those that the board programs from now on
 */
export function writeTornByte(path: string, number: number): void {
	writeWord(path, TORN_BYTE_OFFSET, number);
}

/** Gives an input of the board's application a level, 0 or 1. */
export function writeInput(path: string, pin: number, level: number): void {
	writeAt(path, INPUTS_OFFSET + pin, Buffer.of(level + 1));
}

/** Gives an analog input of the board's application a voltage. */
export function writeMillivolts(path: string, pin: number, millivolts: number): void {
	writeAt(path, MILLIVOLTS_OFFSET + 2 * pin, wordOf(millivolts + 1).subarray(0, 2));
}

/** Tells the board the host's time. Its application takes that at each boot. */
export function writeTime(path: string): void {
	writeWord(path, SECONDS_OFFSET, Math.round(Date.now() / 1000));
}

/** Tells the board the outcome of a post. */
export function writePostAnswer(path: string, number: number, outcome: number): void {
	writeWord(path, POST_ANSWER_OFFSET, 1024 * number + outcome);
}

/** Leaves all inputs to their pull-up or pull-down, and the analog ones at 0 V. */
export function releaseInputs(path: string): void {
	writeAt(path, INPUTS_OFFSET, Buffer.alloc(SECONDS_OFFSET - INPUTS_OFFSET));
}

function wordOf(value: number): Buffer {
	const word = Buffer.alloc(4);
	word.writeUInt32LE(value);
	return word;
}

function writeWord(path: string, offset: number, value: number): void {
	writeAt(path, offset, wordOf(value));
}

function writeAt(path: string, offset: number, bytes: Buffer): void {
	const file = openSync(path, "r+");
	try {
		writeSync(file, bytes, 0, bytes.length, offset);
	} finally {
		closeSync(file);
	}
}
