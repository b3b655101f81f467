/** Judges what ESP-IDF has built by the files themselves (its manual, "App Image Format" and "Partition Tables"). */
import { createHash } from "node:crypto";
import { imageName, imageOf } from "../../admin/update/image.ts";
import { BuildFailed } from "./build.ts";
import { chipOf } from "./chips.ts";
import { slotBytes } from "./partition-table.ts";

const IMAGE = { chipAt: 12, elfHashAt: 0xb0, hashBytes: 32 };
/** System V ABI, chapter 4: the file header and a section header, of 32 bits. */
const ELF = { sectionsAt: 32, countAt: 48, namesAt: 50, sectionBytes: 40, addressAt: 12, offsetAt: 16, sizeAt: 20 };

export interface Built {
	readonly image: Buffer;
	readonly elf: Buffer;
	readonly partitionTable: Buffer;
}

function sha256(bytes: Buffer): Buffer {
	return createHash("sha256").update(bytes).digest();
}

function sectionsOf(elf: Buffer): { name: string; address: number; size: number }[] {
	const field = (section: number, at: number) =>
		elf.readUInt32LE(elf.readUInt32LE(ELF.sectionsAt) + section * ELF.sectionBytes + at);
	const names = field(elf.readUInt16LE(ELF.namesAt), ELF.offsetAt);
	return Array.from({ length: elf.readUInt16LE(ELF.countAt) }, (_, section) => {
		const nameAt = names + field(section, 0);
		const name = elf.toString("latin1", nameAt, elf.indexOf(0, nameAt));
		return { name, address: field(section, ELF.addressAt), size: field(section, ELF.sizeAt) };
	});
}

/** @returns the image's number @throws BuildFailed unless the image is whole, of this ELF file and this chip, and fits */
function checkImage(chip: string, { elf, image, partitionTable }: Built): number {
	const id = imageOf(image)?.id;
	const isWhole = sha256(image.subarray(0, -IMAGE.hashBytes)).equals(image.subarray(-IMAGE.hashBytes));
	if (id === undefined || !isWhole) throw new BuildFailed("BAD_IMAGE: the image is damaged or incomplete.");
	if (image.readUInt16LE(IMAGE.chipAt) !== chipOf(chip).id)
		throw new BuildFailed(`BAD_IMAGE: the image is not for an ${chip}.`);
	if (!sha256(elf).equals(image.subarray(IMAGE.elfHashAt, IMAGE.elfHashAt + IMAGE.hashBytes)))
		throw new BuildFailed("BAD_IMAGE: the image was not made of the ELF file beside it.");
	const room = slotBytes(partitionTable);
	// ESP-IDF notices this only after it has written the image, and mcconfig ignores its failure.
	if (image.length > room)
		throw new BuildFailed(
			`BAD_IMAGE: the image has ${image.length} bytes, and its partition only ${room}. Take ${image.length - room} bytes of modules or resources out of the manifest. If you gave --flash 4, the other layouts have more room: --flash 8 on a board with 8 MB, or one slot without the option (docs/esp32.md#layouts-of-the-flash).`,
		);
	return id;
}

/** @returns undefined for the first ESP32, whose heap has many ranges */
export function heapBytesOf(chip: string, elf: Buffer): number | undefined {
	const heapStart = sectionsOf(elf).find(({ name }) => name === ".dram0.heap_start")?.address;
	const { heapEnd } = chipOf(chip);
	return heapStart === undefined || heapEnd === undefined ? undefined : heapEnd - heapStart;
}

/** @returns lines about flash and RAM @throws BuildFailed for an image that a board would not start */
export function judgeImage(chip: string, built: Built): string[] {
	const id = checkImage(chip, built);
	const sections = sectionsOf(built.elf);
	const [code, data, bss] = [/^\.iram0\./, /^\.(dram0\.data|noinit)$/, /^\.dram0\.bss$/].map((names) =>
		sections.reduce((sum, { name, size }) => sum + (names.test(name) ? size : 0), 0),
	);
	const [used, room] = [built.image.length, slotBytes(built.partitionTable)];
	const lines = [
		`image       ${used} of ${room} bytes, ${room - used} left, number ${imageName(id)}`,
		`static RAM  ${code + data + bss} bytes: code ${code}, data ${data}, bss ${bss}`,
	];
	const heapBytes = heapBytesOf(chip, built.elf);
	if (heapBytes !== undefined) lines.push(`heap        ${heapBytes} bytes, for XS, Wi-Fi and all tasks`);
	return lines;
}
