/** partition.c under the real journal, over a NOR chip whose power fails (drivers.test.ts). */
import { ENTRY_COMMAND, ENTRY_HEADER_BYTES, writeEntryHeader } from "../../../core/entry.ts";
import { DeviceFlash } from "../../../platform/moddable/flash.ts";
import { print } from "../../../platform/qemu/board";
import { equal } from "../../core/bytes-cases.ts";
import { FLASH_CASES, fillJournal, journalOn, refuses } from "../flash-cases.ts";
import { powerOn } from "./model/model";

const CUTS = 60;
/** Longer than the pieces that the driver compares. */
const ENTRY_BYTES = 400;

/** @returns the driver's error */
function cutAfter(writes: number, flash: DeviceFlash): string {
	const entry = new Uint8Array(ENTRY_BYTES);
	writeEntryHeader(entry, 0, ENTRY_COMMAND, ENTRY_BYTES - ENTRY_HEADER_BYTES, 7);
	let acknowledged = fillJournal(flash, 0);
	powerOn(writes);
	try {
		for (const journal = journalOn(flash); ; acknowledged++) {
			entry[ENTRY_HEADER_BYTES] = acknowledged + 1;
			journal.append(acknowledged + 1, 1, 7, 7, entry, 0, ENTRY_BYTES);
		}
	} catch (error) {
		powerOn(-1);
		const journal = journalOn(flash);
		equal(
			[journal.term, journal.votedFor, journal.lastIndex >= acknowledged].join(),
			"7,2,true",
			`after cut ${writes}`,
		);
		journal.visitEntries((index, bytes, at) => equal(bytes[at + ENTRY_HEADER_BYTES], index, "an entry"));
		return (error as Error).message;
	}
}

export default function main(): void {
	const flash = new DeviceFlash();
	for (const check of Object.values(FLASH_CASES)) check(flash);

	const bytes = new Uint8Array(ENTRY_BYTES);
	flash.erase(0);
	flash.program(ENTRY_BYTES - 1, bytes, 0, 1);
	refuses(() => flash.program(0, bytes.fill(1), 0, ENTRY_BYTES), "a raised bit in the last piece");
	for (const at of [-1, 1, Number.NaN])
		refuses(() => flash.read(0, bytes, at, ENTRY_BYTES), "a read outside the buffer");

	const errors = new Set(Array.from({ length: CUTS }, (_, writes) => cutAfter(writes, flash)));
	equal([...errors].sort().join(), "the flash cannot be erased,the flash cannot be programmed", "the errors");
	print("done");
}
