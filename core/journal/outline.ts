/**
 * What a boot needs to know about the entries of the log: their terms, and which of them are configurations. Recovery
 * collects this while it reads each record, so that the log need not be read a second time.
 */
import { ENTRY_CONFIGURATION, ENTRY_HEADER_BYTES, entryTerm } from "../entry.ts";
import { RECORD_HEADER_BYTES } from "./medium/layout.ts";
import { RECORD_PACKED, type RecordHeader } from "./medium/record.ts";

export class Outline {
	/** By run of entries that have the same term: that term. */
	readonly terms: number[] = [];
	/** By run: the index of its last entry. */
	readonly ends: number[] = [];
	/**
	 * Ranges of entries that may be configurations, in order, as pairs of first and last index. Entries that have rotted
	 * are included, because their repair may turn out to be a configuration.
	 */
	readonly configurations: number[] = [];

	/** Forgets the entries from `index` on. */
	cut(index: number): void {
		const { configurations, ends, terms } = this;
		while (configurations[configurations.length - 2] >= index) configurations.length -= 2;
		if (configurations[configurations.length - 1] >= index) configurations[configurations.length - 1] = index - 1;
		while (ends.length > 1 && ends[ends.length - 2] >= index - 1) {
			ends.pop();
			terms.pop();
		}
		const last = ends.length - 1;
		if (last >= 0 && ends[last] >= index) ends[last] = index - 1;
	}

	/**
	 * Notes the entries of a record, which follow the last one.
	 * @param bytes the record
	 * @param isWhole false if its entries have rotted: then only their term is known
	 */
	note(record: RecordHeader, bytes: Uint8Array, isWhole: boolean): void {
		const { firstIndex, term, type } = record;
		const count = isWhole ? record.count : 0;
		if (!isWhole) this.suspect(firstIndex, firstIndex + record.count - 1);
		let at = RECORD_HEADER_BYTES;
		for (let i = 0; i < count; i++) {
			if (bytes[at] === ENTRY_CONFIGURATION) this.suspect(firstIndex + i, firstIndex + i);
			if (type === RECORD_PACKED) this.extend(firstIndex + i, entryTerm(bytes, at));
			at += ENTRY_HEADER_BYTES + bytes[at + 2] + bytes[at + 3] * 0x100;
		}
		if (type !== RECORD_PACKED) this.extend(firstIndex + record.count - 1, term);
	}

	private suspect(first: number, last: number): void {
		const { configurations } = this;
		if (configurations[configurations.length - 1] === first - 1) configurations[configurations.length - 1] = last;
		else configurations.push(first, last);
	}

	/** Records that the entries after the last run, up to the index `end`, have this term. */
	extend(end: number, term: number): void {
		const { ends, terms } = this;
		const last = ends.length - 1;
		if (last >= 0 && terms[last] === term) ends[last] = end;
		else {
			ends.push(end);
			terms.push(term);
		}
	}
}
