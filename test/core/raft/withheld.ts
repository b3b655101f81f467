/** What a witness stores and receives in a test's cluster: the naive twin of core/replica/effects/withheld.ts. */
import {
	ENTRY_COMMAND,
	ENTRY_HEADER_BYTES,
	ENTRY_WITHHELD,
	entryLength,
	entryTerm,
	entryType,
	writeEntryHeader,
} from "../../../core/entry.ts";

/** Text that stands for a command that a witness was not sent. */
export const WITHHELD = "?";

/** @returns true if both entries are the same, or if one is the other as a witness stores it */
export function isSameEntry(text: string, whole: string): boolean {
	if (text === whole) return true;
	const [term, payload] = whole.split(/:(.*)/s);
	return text === `${term}:${WITHHELD}` && payload !== "noop" && !payload.startsWith("{");
}

/** What a witness keeps of a snapshot: the members, and the snapshot's index and term. */
export function withheldState(index: number, configuration: Uint8Array): Uint8Array<ArrayBuffer> {
	return new Uint8Array(Buffer.from(`?${index} ${Buffer.from(configuration).toString("hex")}`));
}

/** @returns the entries as a witness receives them */
export function withheldEntries(bytes: Uint8Array): Uint8Array<ArrayBuffer> {
	const parts: Uint8Array[] = [];
	for (let at = 0; at < bytes.length;) {
		const size = ENTRY_HEADER_BYTES + entryLength(bytes, at);
		const entry = bytes.slice(at, at + size);
		if (entryType(entry, 0) !== ENTRY_COMMAND) parts.push(entry);
		else {
			const header = new Uint8Array(ENTRY_HEADER_BYTES);
			writeEntryHeader(header, 0, ENTRY_WITHHELD, 0, entryTerm(entry, 0));
			parts.push(header);
		}
		at += size;
	}
	return Uint8Array.from(parts.flatMap((part) => [...part]));
}
