/** Reads a firmware file: the application of an ESP32, or the ELF file of the emulated board. */
import { crc32c } from "../../../core/bytes.ts";

export interface Image {
	/** The number that a board reports while it runs the image (platform/native/slots.h). */
	readonly id: number;
	/** What goes into the slot. */
	readonly bytes: Uint8Array;
}

/** No flash chip of a board is larger, and the ELF file of an emulated board has a tenth of it. */
export const FIRMWARE_BYTES_MAX = 32 * 1024 * 1024;

/** ESP-IDF, "App Image Format": the first byte, and `esp_app_desc_t` with its magic word and the hash of the ELF file. */
const ESP32 = { magic: 0xe9, descriptionAt: 0x20, descriptionMagic: 0xabcd5432, hashAt: 0xb0 };
/** System V ABI, chapters 4 and 5: the file header and a program header, of 32 bits. */
const ELF = { magic: 0x7f454c46, machineAt: 18, arm: 40, segmentsAt: 28, countAt: 44, segmentBytes: 32, load: 1 };
/** platform/qemu/board/loader.h and link.ld. */
const BOARD = { magic: 0x61736c62, preloadAt: 0x300000 };

/** @returns undefined if the file is neither kind */
export function imageOf(file: Buffer): Image | undefined {
	try {
		if (file[0] === ESP32.magic && file.readUInt32LE(ESP32.descriptionAt) === ESP32.descriptionMagic)
			return { id: file.readUInt32BE(ESP32.hashAt), bytes: file };
		const isBoardFile = file.readUInt32BE(0) === ELF.magic && file.readUInt16LE(ELF.machineAt) === ELF.arm;
		return isBoardFile ? boardImage(file) : undefined;
	} catch (error) {
		// The file ends too early.
		if (error instanceof RangeError) return undefined;
		throw error;
	}
}

function boardImage(file: Buffer): Image | undefined {
	let code: Buffer = Buffer.alloc(0);
	let preload = code;
	for (let segment = 0; segment < file.readUInt16LE(ELF.countAt); segment++) {
		const at = file.readUInt32LE(ELF.segmentsAt) + segment * ELF.segmentBytes;
		const [type, offset, address, length] = [0, 4, 12, 16].map((field) => file.readUInt32LE(at + field));
		if (type !== ELF.load || length === 0) continue;
		const bytes = file.subarray(offset, offset + length);
		if (bytes.length < length || address < code.length || address > BOARD.preloadAt) return undefined;
		if (address === BOARD.preloadAt) preload = bytes;
		else code = Buffer.concat([code, Buffer.alloc(address - code.length), bytes]);
	}
	if (preload.length === 0) return undefined;
	const head = Buffer.alloc(12);
	for (const [at, word] of [BOARD.magic, code.length, preload.length].entries()) head.writeUInt32LE(word, 4 * at);
	const bytes = Buffer.concat([head, code, preload]);
	return { id: crc32c(0, bytes, head.length, bytes.length - head.length), bytes };
}

/** True if the image has an application. XS keeps the name of each method as a text, and only `Cluster` has this one. */
export function hasApplication({ bytes }: Image): boolean {
	return Buffer.from(bytes).includes("declareUnhealthy");
}

/** @returns an image's number as people see it */
export function imageName(id: number): string {
	return id.toString(16).padStart(8, "0");
}
