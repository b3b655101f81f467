/** Looks into the flash file of an emulated board. */
import { closeSync, openSync, readSync, writeSync } from "node:fs";
import { openJournal } from "../../../core/journal/boot/open.ts";
import type { Journal } from "../../../core/journal/journal.ts";
import { RECORD_HEADER_BYTES } from "../../../core/journal/medium/layout.ts";
import { UNFORMATTED } from "../../../core/journal/status.ts";
import { homeErases, windowErases } from "../../../core/journal/wear.ts";
import { SECTOR_BYTES } from "../../../platform/node/drivers/flash.ts";
import { profileOfFile } from "../../../platform/node/member/profile.ts";
import { Refusal } from "../../../platform/node/refusal.ts";
import { recordsOf } from "../../../sim/faults/rot-strikes.ts";
import { MemoryFlash } from "../../../sim/flash/memory-flash.ts";
import type { FlashView, TermRun } from "../../../sim/stream/stream.ts";
import { placesOf, runsOf } from "../../../sim/stream/views.ts";

/** Recovers the journal from a copy of the file. */
function recover(path: string): { flash: MemoryFlash; journal: Journal | undefined } {
	const { limits, partitionBytes } = profileOfFile(path);
	const flash = new MemoryFlash(partitionBytes, SECTOR_BYTES);
	const file = openSync(path, "r");
	readSync(file, flash.bytes);
	closeSync(file);
	let journal: Journal | undefined;
	// A check that refuses ends the recovery before it changes the journal.
	const take = (recovered: Journal): number => {
		journal = recovered;
		return UNFORMATTED;
	};
	openJournal(flash, limits, null, take, true);
	return { flash, journal };
}

export interface FlashContent {
	readonly view: Omit<FlashView, "id" | "torn">;
	readonly runs: readonly TermRun[];
}

/** @returns undefined if the file is gone or makes no sense, as it may while its board writes */
export function readFlash(path: string): FlashContent | undefined {
	try {
		const { journal } = recover(path);
		return (
			journal && {
				view: { ...placesOf(journal), erases: wearOf(journal) },
				runs: runsOf(journal, journal.snapshotIndex),
			}
		);
	} catch {
		return undefined;
	}
}

/** A board counts no erases by sector. But log and snapshots go round, so their numbers tell (core/journal/wear.ts). */
function wearOf(journal: Journal): number[] {
	const { log, snapshots, spare } = placesOf(journal);
	const { headSequence, layout, sectors } = journal.log.ring;
	const [rounds, taken] = [headSequence / sectors, journal.snapshots.sequence];
	return Array.from({ length: journal.superblock.size / SECTOR_BYTES }, (_, sector) => {
		if (sector < log || sector >= spare) return 0;
		if (sector >= snapshots) return Math.floor(homeErases(journal.hardState, rounds, taken));
		// The LSM tree counts its erases in its manifest, which is not read here.
		if (sector >= log + sectors) return 0;
		const beginsWindow = layout.moves > 0 && (sector - log) % layout.snapshotSectors === 0;
		if (beginsWindow) return Math.ceil(windowErases(layout, rounds, taken));
		return Math.floor((headSequence - (sector - log || sectors)) / sectors) + 1;
	});
}

/** Flips a bit in the newest entries of a board without power. @throws Refusal BAD_FLASH if it has none */
export function flipBit(path: string): void {
	const { flash, journal } = recover(path);
	const record =
		journal &&
		recordsOf(journal, flash)
			.filter(({ first, isWhole, last }) => isWhole && last >= first)
			.pop();
	if (record === undefined) throw new Refusal("BAD_FLASH", "the board has no whole entry; write a key first");
	const place = record.place + RECORD_HEADER_BYTES;
	const file = openSync(path, "r+");
	writeSync(file, Uint8Array.of(flash.bytes[place] ^ 1), 0, 1, place);
	closeSync(file);
}
