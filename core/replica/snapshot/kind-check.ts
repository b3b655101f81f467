/**
 * Checks that a journal was written by the node's kind of state machine, because another kind would give its commands
 * another meaning.
 *
 * A format does not know the state machine. So from KINDS_LEVEL on, each command and each snapshot of one's own names its
 * kind, and one that names none is the store's. A node takes entries only from members of its own kind. So all of a
 * journal has one kind, and the first state or command tells which.
 */
import {
	commandLength,
	ENTRY_COMMAND,
	ENTRY_CONFIGURATION,
	ENTRY_HEADER_BYTES,
	entryLength,
	entryType,
} from "../../entry.ts";
import type { Journal } from "../../journal/journal.ts";
import { ROTTEN } from "../../journal/log-reader.ts";
import { OTHER_KIND, READY } from "../../journal/status.ts";
import { KINDS_LEVEL, levelOf } from "../../level.ts";
import { HEADER_BYTES_MAX, SnapshotHead } from "./head.ts";
import { KIND_BYTES, readKind } from "./kind.ts";

/**
 * Call it after `judgeJournal` has accepted the journal.
 * @param window a buffer of DATAGRAM_BYTES
 * @returns READY or OTHER_KIND
 */
export function judgeKind(journal: Journal, keepsLog: boolean, kind: number, window: Uint8Array): number {
	if (journal.isWitness) return READY;
	const head = new SnapshotHead();
	head.read(window, 0, journal.readSnapshot(0, window, 0, Math.min(HEADER_BYTES_MAX, journal.snapshotSize)));
	const hasKinds = levelOf(window, head.configurationOffset) >= KINDS_LEVEL;
	if (hasKinds && journal.snapshotIndex > 0) return head.kind === kind ? READY : OTHER_KIND;
	if (!keepsLog) return READY;
	for (let index = hasKinds ? 1 : raiseIn(journal); index <= journal.lastIndex; index++) {
		// An entry that has rotted reads as nothing.
		if (journal.read(index, window, 0, window.length) > 0 && entryType(window, 0) === ENTRY_COMMAND)
			return kindOf(window) === kind ? READY : OTHER_KIND;
	}
	return READY;
}

/** @returns the index of the first configuration in the log that has KINDS_LEVEL; Infinity if there is none */
function raiseIn(journal: Journal): number {
	let found = Infinity;
	journal.visitOutline((index, bytes, at) => {
		const isConfiguration = at !== ROTTEN && entryType(bytes, at) === ENTRY_CONFIGURATION;
		if (isConfiguration && levelOf(bytes, at + ENTRY_HEADER_BYTES) >= KINDS_LEVEL) found = Math.min(found, index);
	});
	return found;
}

function kindOf(entry: Uint8Array): number {
	const length = entryLength(entry, 0);
	return length === commandLength(entry, 0) ? 0 : readKind(entry, ENTRY_HEADER_BYTES + length - KIND_BYTES);
}
