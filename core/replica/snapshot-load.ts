/** Fills a state machine from the newest snapshot of a journal. */
import { assert } from "../assert";
import type { Configuration } from "../configuration";
import type { Journal } from "../journal/journal";
import type { Limits } from "../limits";
import type { StateMachine } from "../state-machine";
import { ConfigurationCodec } from "../wire/configuration";
import { SnapshotReader } from "./snapshot-reader";

const NOT_UNDERSTOOD = "the snapshot's content is not understood";

/**
 * Loads the journal's newest snapshot. It reads the snapshot once to verify it, and a second time to fill the
 * state machine.
 * @param window a buffer of DATAGRAM_BYTES
 * @returns the fingerprint of the configuration that the cluster began with
 */
export function loadSnapshot(
	journal: Journal,
	machine: StateMachine,
	limits: Limits,
	configuration: Configuration,
	window: Uint8Array,
): number {
	const reader = new SnapshotReader(machine, limits, journal.isWitness);
	assert(readAll(journal, reader, window, false), NOT_UNDERSTOOD);
	assert(reader.hash === journal.snapshotHash, "the snapshot's content has another hash than its name");
	assert(reader.index === journal.snapshotIndex, "the snapshot's content is of another index");
	fillState(journal, reader, window, configuration);
	return reader.first;
}

/** Fills the state machine from the journal's newest snapshot, which was verified. An assertion stops the node if it does not load. */
export function fillState(
	journal: Journal,
	reader: SnapshotReader,
	window: Uint8Array,
	configuration: Configuration,
): void {
	assert(readAll(journal, reader, window, true), NOT_UNDERSTOOD);
	readConfiguration(reader, configuration);
	assert(configuration.index <= journal.snapshotIndex, "a snapshot holds a configuration of a later index");
}

/** Decodes the configuration of the snapshot that a reader has read. */
export function readConfiguration(reader: SnapshotReader, configuration: Configuration): void {
	const read = new ConfigurationCodec().read(reader.configuration, 0, reader.configurationLength, configuration);
	// A node that waits to be added has a configuration with only itself.
	const isUnderstood = read && (configuration.isSound() || configuration.isBlank());
	assert(isUnderstood, "the snapshot's configuration is not understood");
}

/** Reads all of the journal's newest snapshot. @returns true if it is valid */
export function readAll(journal: Journal, reader: SnapshotReader, window: Uint8Array, load: boolean): boolean {
	reader.begin(load);
	while (reader.position < journal.snapshotSize) {
		const at = reader.position;
		const length = journal.readSnapshot(at, window, 0, Math.min(window.length, journal.snapshotSize - at));
		if (reader.take(window, 0, length, at + length === journal.snapshotSize) < 1) return false;
	}
	return reader.done;
}
