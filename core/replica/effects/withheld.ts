/** Takes commands and state out of the messages to a witness (docs/internals/protocol.md#witnesses). */
import { copy } from "../../bytes.ts";
import {
	ENTRY_COMMAND,
	ENTRY_HEADER_BYTES,
	ENTRY_WITHHELD,
	entryLength,
	entryTerm,
	writeEntryHeader,
} from "../../entry.ts";
import type { Journal } from "../../journal/journal.ts";
import { HEADER_BYTES_MAX, Withholding } from "../snapshot/head.ts";

export class Withheld {
	/** Commands of which a witness got only the entry's header, since boot. */
	entries = 0;
	private readonly journal: Journal;
	private readonly withholding = new Withholding();

	constructor(journal: Journal) {
		this.journal = journal;
	}

	/**
	 * Takes the commands out of the first `count` entries in `bytes[offset, end)`, in place.
	 * @returns bytes of the entries that are left
	 */
	withholdEntries(bytes: Uint8Array, offset: number, end: number, count: number): number {
		let source = offset;
		let target = offset;
		for (let left = count; left > 0 && source < end; left--) {
			const size = ENTRY_HEADER_BYTES + entryLength(bytes, source);
			if (bytes[source] === ENTRY_COMMAND) {
				writeEntryHeader(bytes, target, ENTRY_WITHHELD, 0, entryTerm(bytes, source));
				target += ENTRY_HEADER_BYTES;
				this.entries++;
			} else {
				copy(bytes, target, bytes, source, size);
				target += size;
			}
			source += size;
		}
		return target - offset;
	}

	/**
	 * Writes the witness's form of the journal's snapshot to `target` at `offset`, where HEADER_BYTES_MAX must fit. It
	 * depends on the snapshot alone, so another leader can send the rest of it.
	 * @returns its length in bytes. A header that has rotted gives 0, and is copied as it is. The witness refuses that by its
	 * hash, and keeps asking, which makes the scrubber look at the snapshot first
	 */
	readSnapshot(target: Uint8Array, offset: number): number {
		const read = this.journal.readSnapshot(0, target, offset, HEADER_BYTES_MAX);
		return this.withholding.withhold(target, offset, offset + read);
	}
}
