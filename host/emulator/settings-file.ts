/**
 * The file beside a board's flash that has its settings, as the partition `nvs` does on a chip. QEMU shows it to the board as
 * an EEPROM (platform/qemu/device/settings.c). Change it only while the board is off.
 */
import { rmSync, statSync, writeFileSync } from "node:fs";
import { writeWhole } from "../../platform/node/files/durable-file.ts";
import { Refusal } from "../../platform/node/refusal.ts";

export const SETTINGS_FILE_BYTES = 4096;

/** Texts of ASCII, by key. */
export type Texts = Readonly<Record<string, string>>;

/** @param flash as in all functions here, the path of the board's flash file */
export function settingsPath(flash: string): string {
	return `${flash.replace(/\.flash$/, "")}.settings`;
}

export function writeSettings(flash: string, texts: Texts): void {
	const bytes = Buffer.alloc(SETTINGS_FILE_BYTES);
	bytes.write(Object.entries(texts).flat().join("\0"));
	writeWhole(settingsPath(flash), (file) => writeFileSync(file, bytes));
}

/** Gives a board without the file an empty one. @throws Refusal BAD_SETTINGS */
export function ensureSettings(flash: string): void {
	const path = settingsPath(flash);
	const found = statSync(path, { throwIfNoEntry: false });
	if (found === undefined) writeSettings(flash, {});
	else if (!found.isFile() || found.size !== SETTINGS_FILE_BYTES)
		throw new Refusal(
			"BAD_SETTINGS",
			`${path} is not a file of ${SETTINGS_FILE_BYTES} bytes with the settings of a board. Keep a copy if you need its content, and delete it. The board then gets new settings, and keeps the keys of the store`,
		);
}

/** A new board has none of the settings of the one before it. */
export function removeSettings(flash: string): void {
	rmSync(settingsPath(flash), { force: true });
}
