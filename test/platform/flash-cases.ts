/**
 * What the port `Flash` must do, as cases without a test framework. They run on a file of Node.js and on the simulator's
 * flash (flash.test.ts), and on the emulated board (test/xs/flash.xs.ts).
 */
import { compare, isFilled } from "../../core/bytes.ts";
import { ENTRY_COMMAND, ENTRY_HEADER_BYTES, writeEntryHeader } from "../../core/entry.ts";
import { format } from "../../core/journal/boot/format.ts";
import { openJournal } from "../../core/journal/boot/open.ts";
import type { Journal } from "../../core/journal/journal.ts";
import { PROFILE_M } from "../../core/limits.ts";
import type { Flash } from "../../core/ports.ts";
import { equal } from "../core/bytes-cases.ts";

const IDENTITY = Object.freeze({ clusterHigh: 1, clusterLow: 2, id: 3, incarnation: 4 });
const UNIT = 16;
const ENTRY_BYTES = 96;

function read(flash: Flash, offset: number, length: number): Uint8Array {
	const bytes = new Uint8Array(length);
	flash.read(offset, bytes, 0, length);
	return bytes;
}

export function refuses(run: () => void, what: string): void {
	try {
		run();
	} catch {
		return;
	}
	throw new Error(`${what} is not refused`);
}

export function journalOn(flash: Flash): Journal {
	const journal = openJournal(flash, PROFILE_M, IDENTITY);
	if (typeof journal === "number") throw new Error(`the journal does not open: ${journal}`);
	return journal;
}

/** Formats the flash, and appends single entries until `sectors` of the log are in use or it is nearly full. @returns the last index */
export function fillJournal(flash: Flash, sectors: number): number {
	const entry = new Uint8Array(ENTRY_BYTES);
	format(flash, PROFILE_M, IDENTITY, entry, 0);
	const journal = journalOn(flash);
	const { ring } = journal.log;
	journal.writeHardState(7, 2, 1);
	writeEntryHeader(entry, 0, ENTRY_COMMAND, ENTRY_BYTES - ENTRY_HEADER_BYTES, 7);
	while (ring.headSequence <= sectors && ring.freeSectors > 1) {
		entry[ENTRY_HEADER_BYTES] = journal.lastIndex + 1;
		journal.append(journal.lastIndex + 1, 1, 7, 7, entry, 0, ENTRY_BYTES);
	}
	return journal.lastIndex;
}

/** By name. Each takes a flash of 1 MiB with any content. */
export const FLASH_CASES: { readonly [name: string]: (flash: Flash) => void } = {
	"programs and reads the part that it is given, across pages and sectors": (flash) => {
		const at = flash.sectorSize - 20 * UNIT;
		const source = new Uint8Array(1000).map((_, i) => i * 7);
		flash.erase(0);
		flash.erase(flash.sectorSize);
		flash.program(at, source, 3, 40 * UNIT);
		const target = new Uint8Array(1000);
		flash.read(at - 1, target, 5, 40 * UNIT + 2);
		equal(compare(target, 6, 40 * UNIT, source, 3, 40 * UNIT), 0, "the bytes");
		equal([4, 5, 6 + 40 * UNIT, 7 + 40 * UNIT].map((i) => target[i]).join(), "0,255,255,0", "the bytes around them");
	},
	"erases one whole sector and no other": (flash) => {
		const { sectorSize, size } = flash;
		const places = [3, 2, 1].map((fromEnd) => size - fromEnd * sectorSize);
		for (const place of places) flash.erase(place);
		for (const place of places) flash.program(place, new Uint8Array(sectorSize), 0, sectorSize);
		flash.erase(places[1]);
		for (const place of places)
			equal(isFilled(read(flash, place, sectorSize), 0, sectorSize, place === places[1] ? 0xff : 0), true, `${place}`);
	},
	"refuses to raise a bit, to leave the partition, and to erase a part of a sector": (flash) => {
		flash.erase(0);
		flash.program(0, new Uint8Array(UNIT), 0, UNIT);
		refuses(() => flash.program(0, new Uint8Array(UNIT).fill(1), 0, UNIT), "a raised bit");
		refuses(() => read(flash, -1, 1), "a read before the start");
		refuses(() => read(flash, flash.size - 1, 2), "a read past the end");
		refuses(() => flash.program(flash.size, new Uint8Array(UNIT), 0, UNIT), "a program past the end");
		refuses(() => flash.erase(flash.size), "an erase past the end");
		refuses(() => flash.erase(UNIT), "an erase within a sector");
		equal(isFilled(read(flash, 0, UNIT), 0, UNIT, 0), true, "the bytes are as before");
	},
	"keeps a journal": (flash) => {
		const lastIndex = fillJournal(flash, 3);
		const journal = journalOn(flash);
		equal([journal.term, journal.votedFor, journal.lastIndex].join(), `7,2,${lastIndex}`, "term, vote and last index");
		journal.visitEntries((index, bytes, at) => equal(bytes[at + ENTRY_HEADER_BYTES], index, "an entry"));
	},
};
