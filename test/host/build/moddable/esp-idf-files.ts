/** Small files in the formats of ESP-IDF's build. */
import { createHash } from "node:crypto";
import type { Built } from "../../../../host/build/moddable/image.ts";
import { esp32Image } from "../../update/esp32-image.ts";

const SECTIONS = [
	[".shstrtab", 0, 0],
	[".iram0.text", 0x40800000, 60_000],
	[".dram0.dummy", 0, 60_000],
	[".dram0.data", 0, 9000],
	[".dram0.bss", 0, 21_000],
	[".dram0.heap_start", 0x4087e610 - 400_000, 0],
	[".flash.text", 0, 900_000],
] as const;
const SECTIONS_AT = 52;
const SECTION_BYTES = 40;

function elfFile(): Buffer {
	const names = SECTIONS.map(([name]) => `${name}\0`).join("");
	const head = Buffer.alloc(SECTIONS_AT + SECTIONS.length * SECTION_BYTES);
	head.writeUInt32LE(SECTIONS_AT, 32);
	head.writeUInt16LE(SECTIONS.length, 48);
	for (const [section, [name, address, size]] of SECTIONS.entries())
		for (const [field, value] of [names.indexOf(name), 0, 0, address, head.length, size].entries())
			head.writeUInt32LE(value, SECTIONS_AT + section * SECTION_BYTES + 4 * field);
	return Buffer.concat([head, Buffer.from(names)]);
}

/** @returns a build for an ESP32-C6, whose image has 1,000 bytes */
export function builtFiles(slotBytes = 4096): Built {
	const sha256 = (bytes: Buffer) => createHash("sha256").update(bytes).digest();
	const elf = elfFile();
	const body = esp32Image(968);
	body.writeUInt16LE(13, 12);
	sha256(elf).copy(body, 176);
	const partitionTable = Buffer.alloc(96, 0xff);
	// Settings of 16 bytes, then the application.
	partitionTable.write("aa5001020090000010000000", 0, "hex");
	partitionTable.write("aa50000000000100", 32, "hex");
	partitionTable.writeUInt32LE(slotBytes, 40);
	return { elf, image: Buffer.concat([body, sha256(body)]), partitionTable };
}
