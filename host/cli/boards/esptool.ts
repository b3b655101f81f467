/** Writes an image to a board with esptool, and protects the board's journal from another partition table and from an erase. */
import { spawnSync } from "node:child_process";
import { mkdtempDisposableSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { readLimited } from "../../../platform/node/files/limited-file.ts";
import { FIRMWARE_BYTES_MAX } from "../../admin/update/image.ts";
import type { Image } from "../../build/esp32/firmware.ts";
import { journalPlace, TABLE_BYTES } from "../../build/moddable/partition-table.ts";
import { FLASH_BAUD } from "../../build/moddable/tools.ts";
import { refused } from "../../terminal/exit.ts";

const TABLE_FILE = "partition-table.bin";
const BOOT_FILE = "bootloader.bin";
/** The upper half of this byte of an image is the binary logarithm of the megabytes of flash that it needs. */
const FLASH_SIZE_AT = 3;
/** Every chip that Balsa supports has this much flash. */
const MEGABYTES_MIN = 4;
/** The two sectors of a journal's superblock. They are blank until the board is formatted. */
const JOURNAL_HEAD_BYTES = 0x2000;
const UNTOUCHED = "Nothing was written to it, and the ports after this one were not tried";

export interface Flashing {
	readonly image: Pick<Image, "chip" | "files">;
	/** It has the image's files. */
	readonly folder: string;
	/** In which `python -m esptool` runs. */
	readonly env: NodeJS.ProcessEnv;
}

/** @returns what esptool has printed, if `isRead` */
function esptool({ env, folder, image }: Flashing, port: string, order: readonly string[], isRead = false): string {
	const baud = env["ESPTOOL_BAUD"] || FLASH_BAUD;
	const words = ["-m", "esptool", "--chip", image.chip, "--port", resolve(port), "--baud", baud, ...order];
	// The progress of esptool is for people, so it goes to stderr.
	const { status, stdout } = spawnSync("python", words, {
		cwd: folder,
		env,
		stdio: ["ignore", isRead ? "pipe" : 2, 2],
	});
	if (status !== 0)
		throw refused(
			`NOT_FLASHED: ${port}: esptool has failed, and the ports after this one were not tried. Close other programs on the port, check your right to use it (group dialout), and run this command again. If the transfer broke off, set ESPTOOL_BAUD=115200`,
		);
	return String(stdout ?? "");
}

function readPart(folder: string, file: string): Buffer {
	return readLimited(join(folder, file), FIRMWARE_BYTES_MAX, "a part of a firmware");
}

/** ESP-IDF does not start on a smaller flash than the image names. esptool only checks that the files fit. */
function checkSize(flashing: Flashing, port: string): void {
	if (!flashing.image.files.includes(BOOT_FILE)) return;
	const wanted = 2 ** (readPart(flashing.folder, BOOT_FILE)[FLASH_SIZE_AT] >> 4);
	if (wanted <= MEGABYTES_MIN) return;
	const printed = esptool(flashing, port, ["--after", "no-reset", "flash-id"], true);
	const found = Number(/^Detected flash size: (\d+)MB/m.exec(printed)?.[1] ?? wanted);
	if (found >= wanted) return;
	release(flashing, port);
	throw refused(
		`FLASH_TOO_SMALL: ${port}: the board has ${found} MB of flash, and the image needs ${wanted} MB. ${UNTOUCHED}. Build again with --flash 4, or without --flash (docs/esp32.md#layouts-of-the-flash)`,
	);
}

/** This changes nothing, and ends with the reset that lets the member run again. */
function release(flashing: Flashing, port: string): void {
	esptool(flashing, port, ["read-mac"]);
}

/** The board stays in its boot loader, because a person may have brought it there with its buttons. */
function readFlash(flashing: Flashing, port: string, offset: string, bytes: number): Buffer {
	using scratch = mkdtempDisposableSync(join(tmpdir(), "balsa-flash-"));
	const file = join(scratch.path, "read.bin");
	esptool(flashing, port, ["--after", "no-reset", "read-flash", offset, `${bytes}`, file]);
	return readFileSync(file);
}

/** A member does not find a journal that has moved. It finds one that has only another size, and says why it cannot open it. */
function layoutObjection({ folder }: Flashing, port: string, found: string): string {
	const wanted = journalPlace(readPart(folder, TABLE_FILE)) ?? "no offset";
	if (found === wanted) return "";
	return `OTHER_LAYOUT: ${port}: the board has its journal at ${found}, and the image at ${wanted}. ${UNTOUCHED}. To keep the journal, build with the --flash of the board's firmware. To change the layout, save the keys with \`balsa backup\`, and then replace the members one at a time with \`balsa esp32 flash --erase --force\` and \`balsa adopt --replace\` (docs/esp32.md#change-the-layout)`;
}

/** A journal that is damaged, or of another version, may be worth as much as a whole one. */
function eraseObjection(flashing: Flashing, port: string, found: string): string {
	if (readFlash(flashing, port, found, JOURNAL_HEAD_BYTES).every((byte) => byte === 0xff)) return "";
	return `NOT_BLANK: ${port}: the board has a journal, so it may be a member of a cluster. ${UNTOUCHED}. Leave out --erase, and it keeps its data, cluster key and Wi-Fi settings. To lose them, name this port alone, with --erase --force`;
}

function checkJournal(flashing: Flashing, port: string, erases: boolean): void {
	const { files } = flashing.image;
	if (!files.includes(TABLE_FILE)) return;
	const found = journalPlace(readFlash(flashing, port, files[files.indexOf(TABLE_FILE) - 1], TABLE_BYTES));
	const objection = found && (erases ? eraseObjection : layoutObjection)(flashing, port, found);
	if (!objection) return;
	release(flashing, port);
	throw refused(objection);
}

/**
 * @param isForced true if the board's journal may be lost
 * @throws CommandFailure NOT_FLASHED, FLASH_TOO_SMALL, OTHER_LAYOUT, NOT_BLANK
 */
export function flashBoard(flashing: Flashing, port: string, erases: boolean, isForced = false): void {
	checkSize(flashing, port);
	if (!isForced) checkJournal(flashing, port, erases);
	esptool(flashing, port, ["write-flash", ...(erases ? ["--erase-all"] : []), ...flashing.image.files]);
}
