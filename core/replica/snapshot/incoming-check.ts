/**
 * Checks the content of an incoming snapshot before it replaces anything, because a finished snapshot must load, now and
 * at every start. It reads the slot as the chunks arrive, so the last chunk has little left to do.
 */
import { Configuration } from "../../configuration";
import type { Journal } from "../../journal/journal";
import { speaks } from "../../raft/data/levels";
import type { Raft } from "../../raft/raft";
import { ConfigurationCodec } from "../../wire/configuration";
import type { SnapshotReader } from "./reader";

/**
 * Lets a reader verify the bytes that have arrived, as far as they fill a window.
 * @param isLast true if the snapshot has no more than these `received` bytes
 * @returns false if they are no snapshot for this node
 */
export function readArrived(
	journal: Journal,
	reader: SnapshotReader,
	window: Uint8Array,
	received: number,
	isLast: boolean,
): boolean {
	while (isLast ? !reader.done : received - reader.position >= window.length) {
		const at = reader.position;
		const length = journal.readBegunSnapshot(at, window);
		if (reader.take(window, 0, length, isLast && at + length === received) < 1) return false;
	}
	return true;
}

/**
 * @param reader has verified all of the incoming snapshot
 * @param first the fingerprint of the configuration that this cluster began with
 * @returns the snapshot's configuration; null if the snapshot is not the one that was announced, or not for this node
 */
export function understood(reader: SnapshotReader, raft: Raft, first: number): Configuration | null {
	const { hash, index, size, term } = raft.incoming;
	// The snapshot comes from a cluster with another first configuration, although its frames were right.
	if (reader.first !== first) return null;
	if (reader.position !== size || reader.hash !== hash || reader.index !== index || reader.term !== term) return null;
	const configuration = new Configuration(raft.limits.members);
	if (!new ConfigurationCodec().read(reader.configuration, 0, reader.configurationLength, configuration)) return null;
	const isSpoken = speaks(raft.build, configuration.level);
	return isSpoken && configuration.isSound() && configuration.index <= index ? configuration : null;
}
