/**
 * Measures what an entry costs on the flash of one node: bytes, erases, and how evenly the ring of the log wears. The
 * figures depend on the format alone, so they are the same on every runtime.
 */
import { ENTRY_COMMAND, ENTRY_HEADER_BYTES, writeEntryHeader } from "../../core/entry.ts";
import { format } from "../../core/journal/boot/format.ts";
import { openJournal } from "../../core/journal/boot/open.ts";
import type { Journal } from "../../core/journal/journal.ts";
import { planLayout } from "../../core/journal/medium/layout.ts";
import { REGION_LOG } from "../../core/journal/medium/medium.ts";
import { PROFILE_M } from "../../core/limits.ts";
import { MemoryFlash } from "../flash/memory-flash.ts";

const FLASH_BYTES = 1024 * 1024;
const SECTOR_BYTES = 4096;
const PAYLOAD_BYTES = 96;
/** Entries from one snapshot to the next, and bytes of a snapshot. */
const SNAPSHOT_EVERY = 1024;
const SNAPSHOT_BYTES = 32 * 1024;
/** The ring of the log goes round before the measurement, and ten times during it. */
const WARM_UP = 8 * SNAPSHOT_EVERY;
const ENTRIES = 50 * SNAPSHOT_EVERY;
/** Entries of an append. */
export const APPENDS: readonly number[] = Object.freeze([1, 8]);

function opened(flash: MemoryFlash): Journal {
	const journal = openJournal(flash, PROFILE_M);
	if (typeof journal === "number") throw new Error(`the journal does not open: ${journal}`);
	return journal;
}

function sum(numbers: ArrayLike<number>): number {
	return Array.from(numbers).reduce((total, each) => total + each, 0);
}

function takeSnapshot(journal: Journal, bytes: Uint8Array): void {
	journal.beginSnapshot(journal.lastIndex, journal.lastTerm);
	for (let at = 0; at < bytes.length;) {
		journal.prepare();
		at += journal.writeSnapshot(bytes, at, Math.min(1024, bytes.length - at));
	}
	if (!journal.finishSnapshot(bytes.length, 0)) throw new Error("a snapshot does not read back");
}

/** @param batch entries of each append */
export function measureFlash(batch: number) {
	const flash = new MemoryFlash(FLASH_BYTES, SECTOR_BYTES);
	format(flash, PROFILE_M, { clusterHigh: 1, clusterLow: 2, id: 1, incarnation: 1 }, new Uint8Array(40), 1);
	const journal = opened(flash);
	const { medium } = journal;
	const length = ENTRY_HEADER_BYTES + PAYLOAD_BYTES;
	const entries = new Uint8Array(batch * length);
	for (let at = 0; at < entries.length; at += length) writeEntryHeader(entries, at, ENTRY_COMMAND, PAYLOAD_BYTES, 1);
	const snapshot = new Uint8Array(SNAPSHOT_BYTES);
	let logBytes = 0;
	const run = (count: number) => {
		for (let done = 0; done < count; done += batch) {
			journal.prepare();
			const start = medium.programmedBytes;
			journal.append(journal.lastIndex + 1, batch, 1, 1, entries, 0, entries.length);
			logBytes += medium.programmedBytes - start;
			if (journal.lastIndex % SNAPSHOT_EVERY === 0) takeSnapshot(journal, snapshot);
		}
	};
	run(WARM_UP);
	const before = flash.erases.slice();
	const ofLog = medium.erases[REGION_LOG];
	logBytes = 0;
	run(ENTRIES);
	const { log, snapshots } = planLayout(flash, PROFILE_M);
	const wear = [...flash.erases.subarray(log, snapshots)].map((count, at) => count - before[log + at]);
	const mean = sum(wear) / wear.length;
	opened(flash);
	const { programs } = flash;
	opened(flash);
	return {
		bytesPerEntry: logBytes / ENTRIES,
		erasesPerEntry: (medium.erases[REGION_LOG] - ofLog) / ENTRIES,
		wearMaxOverMean: Math.max(...wear) / mean,
		programsPerBoot: flash.programs - programs,
	};
}
