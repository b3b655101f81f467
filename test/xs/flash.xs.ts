/** The cases of the port `Flash` with the board's driver, and the memory that a recovery takes there. */
import { CHUNK_BYTES_ALLOCATED, counter, flashSetTimes, print, SLOTS_ALLOCATED } from "../../platform/qemu/board";
import { BoardFlash } from "../../platform/qemu/flash.ts";
import { FLASH_CASES, fillJournal, journalOn } from "../platform/flash-cases.ts";
import { describe, equal, it } from "./harness.ts";

/** On a board. */
const SLOT_BYTES = 16;

function allocatedBytes(): number {
	return counter(SLOTS_ALLOCATED) * SLOT_BYTES + counter(CHUNK_BYTES_ALLOCATED);
}

describe("Flash on boards", () => {
	for (const [name, run] of Object.entries(FLASH_CASES)) it(name, () => run(new BoardFlash()));

	it("recovers a full journal of 1 MiB in 64 KiB of memory, its garbage included", () => {
		const flash = new BoardFlash();
		flashSetTimes(0, 0);
		const lastIndex = fillJournal(flash, Infinity);
		const before = allocatedBytes();
		equal(journalOn(flash).lastIndex, lastIndex);
		const bytes = allocatedBytes() - before;
		print(`the recovery of ${lastIndex} records in ${flash.size} bytes of flash allocates ${bytes} bytes`);
		equal(bytes <= 64 * 1024, true);
	});
});
