/** Makes a flash that was just formatted look as if its cluster had worked for years. */

import type { Configuration } from "../../core/configuration.ts";
import { openJournal } from "../../core/journal/boot/open.ts";
import type { Journal } from "../../core/journal/journal.ts";
import { statusName } from "../../core/journal/status.ts";
import type { Limits } from "../../core/limits.ts";
import type { Flash } from "../../core/ports.ts";
import { firstFingerprint } from "../../core/replica/format.ts";
import { CONFIGURATION_BYTES_MAX, HEADER_BYTES_MAX } from "../../core/replica/snapshot/head.ts";
import { SnapshotWriter } from "../../core/replica/snapshot/writer.ts";
import { Store } from "../../core/store/store.ts";
import { ConfigurationCodec } from "../../core/wire/configuration.ts";
import type { Start } from "./options.ts";

/** More turns than it can take to erase the sectors that must be erased first. */
const TURNS_MAX = 100;

/** Writes a snapshot of an empty store at the start's index, term and revision, and the hard state of that term. */
export function age(flash: Flash, limits: Limits, configuration: Configuration, start: Start): void {
	const journal = opened(flash, limits);
	const store = new Store(limits);
	store.appliedIndex = start.index;
	store.revision = journal.isWitness ? 0 : start.revision;
	const bytes = new Uint8Array(CONFIGURATION_BYTES_MAX);
	const length = new ConfigurationCodec().write(bytes, 0, bytes.length, configuration);
	const writer = new SnapshotWriter(store, limits, journal.isWitness);
	writer.first = firstFingerprint(configuration);
	const stream = new Uint8Array(HEADER_BYTES_MAX);
	writer.begin(start.term, bytes, 0, length);
	const size = writer.next(stream, 0, stream.length);
	journal.beginSnapshot(start.index, start.term);
	let at = 0;
	for (let turn = 0; at < size; turn++) {
		if (turn > TURNS_MAX) throw new Error("the first snapshot finds no room");
		journal.prepare();
		at += journal.writeSnapshot(stream, at, size - at);
	}
	if (!journal.finishSnapshot(size, writer.hash)) throw new Error("the first snapshot does not read back");
	journal.writeHardState(start.term, 0, 0);
}

/** Writes the unchanged hard state this many times, so that the sectors of its copies are used in turn. */
export function wear(flash: Flash, limits: Limits, writes: number): void {
	const journal = opened(flash, limits);
	for (let i = 0; i < writes; i++) journal.writeHardState(journal.term, journal.votedFor, journal.votedIncarnation);
}

function opened(flash: Flash, limits: Limits): Journal {
	const journal = openJournal(flash, limits);
	if (typeof journal === "number")
		throw new Error(`a flash that was just formatted does not open: ${statusName(journal)}`);
	return journal;
}
