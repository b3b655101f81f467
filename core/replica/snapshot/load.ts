/** Fills a state machine from the newest snapshot of a journal: at a boot, or while the node runs. */
import { assert } from "../../assert.ts";
import type { Configuration } from "../../configuration.ts";
import type { Journal } from "../../journal/journal.ts";
import type { Limits } from "../../limits.ts";
import { atOnce, between, type Slices } from "../../slices.ts";
import type { StateMachine } from "../../state-machine.ts";
import { ConfigurationCodec } from "../../wire/configuration.ts";
import { WORK_SNAPSHOT_BYTE, type Work } from "../../work.ts";
import { SnapshotReader } from "./reader.ts";

const NOT_UNDERSTOOD = "the snapshot's content is not understood";
/** The state in RAM is lost by then. The next boot uses the older snapshot, or gets the state from another member. */
const ROTTED_WHILE_LOADED = "SNAPSHOT_DAMAGED: a snapshot has rotted while the node loaded it; start it again";

/**
 * Loads the journal's newest snapshot. It reads the snapshot once to verify it, and a second time to fill the
 * state machine.
 * @param window a buffer of DATAGRAM_BYTES
 * @returns the fingerprint of the configuration that the cluster began with
 */
export function* loadingSnapshot(
	journal: Journal,
	machine: StateMachine,
	limits: Limits,
	configuration: Configuration,
	window: Uint8Array,
): Slices<number> {
	const reader = new SnapshotReader(machine, limits, journal.isWitness);
	yield* between(0, 0.4, readingAll(journal, reader, window, false));
	assert(reader.index === journal.snapshotIndex, "the snapshot's content is of another index");
	yield* between(0.4, 1, readingAll(journal, reader, window, true));
	readConfiguration(reader, configuration);
	assert(configuration.index <= journal.snapshotIndex, "a snapshot holds a configuration of a later index");
	return reader.first;
}

/** As `loadingSnapshot`, without a pause. */
export function loadSnapshot(...parameters: Parameters<typeof loadingSnapshot>): number {
	return atOnce(loadingSnapshot(...parameters));
}

function* readingAll(journal: Journal, reader: SnapshotReader, window: Uint8Array, load: boolean): Slices<void> {
	reader.begin(load);
	while (!reader.done) {
		yield reader.position / journal.snapshotSize;
		assert(readWindow(journal, reader, window), NOT_UNDERSTOOD);
	}
	assert(reader.hash === journal.snapshotHash, "the snapshot's content has another hash than its name");
}

/** Decodes the configuration of the snapshot that a reader has read. */
export function readConfiguration(reader: SnapshotReader, configuration: Configuration): void {
	const read = new ConfigurationCodec().read(reader.configuration, 0, reader.configurationLength, configuration);
	// A node that waits to be added has a configuration with only itself.
	const isUnderstood = read && (configuration.isSound() || configuration.isBlank());
	assert(isUnderstood, "the snapshot's configuration is not understood");
}

/**
 * Gives a reader the next bytes of the journal's newest snapshot.
 * @returns false if they are not valid
 */
function readWindow(journal: Journal, reader: SnapshotReader, window: Uint8Array): boolean {
	const at = reader.position;
	const length = journal.readSnapshot(at, window, 0, Math.min(window.length, journal.snapshotSize - at));
	return reader.take(window, 0, length, at + length === journal.snapshotSize) > 0;
}

/**
 * Replaces the state of a running node by the journal's newest snapshot, over as many turns as that takes. The node
 * follows and votes meanwhile. It applies nothing, and its reads wait.
 */
export class StateLoader {
	/** True until the reader has verified the snapshot. Until then the old state is untouched. */
	isVerifying: boolean;
	readonly reader: SnapshotReader;
	private readonly journal: Journal;
	private readonly work: Work;

	/** @param isVerified true if the reader has just verified this snapshot */
	constructor(journal: Journal, reader: SnapshotReader, work: Work, isVerified: boolean) {
		this.journal = journal;
		this.reader = reader;
		this.work = work;
		this.isVerifying = !isVerified;
		reader.begin(isVerified);
	}

	/**
	 * Reads windows of the snapshot, at least one, until its end or until the turn's work is spent.
	 * @returns false if it does not pass the verification
	 */
	read(window: Uint8Array): boolean {
		const { journal, reader, work } = this;
		do {
			const { left } = work;
			const isValid = readWindow(journal, reader, window) && (!reader.done || reader.hash === journal.snapshotHash);
			assert(isValid || this.isVerifying, ROTTED_WHILE_LOADED);
			if (!isValid) return false;
			// The store charges the work budget for its items itself. For any other state machine, charge by the byte.
			if (work.left === left) work.left -= window.length * WORK_SNAPSHOT_BYTE;
		} while (!reader.done && work.left > 0);
		return true;
	}
}
