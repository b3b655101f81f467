/**
 * Checks whether this build understands a journal before the node runs, and an incoming snapshot before it replaces
 * anything. If not, the node stops with a named reason and leaves its flash unchanged (core/raft/data/levels.ts).
 */
import { Configuration } from "../../configuration.ts";
import { ENTRY_CONFIGURATION, ENTRY_HEADER_BYTES, entryLength } from "../../entry.ts";
import type { Journal } from "../../journal/journal.ts";
import { ROTTEN } from "../../journal/log-reader.ts";
import { LEVEL_NOT_SPOKEN, MEMBER_LIMIT, OTHER_LIMITS, READY, SNAPSHOT_DAMAGED } from "../../journal/status.ts";
import { type Limits, limitsFingerprint } from "../../limits.ts";
import { type Build, LEVELS_AHEAD, speaks } from "../../raft/data/levels.ts";
import { ConfigurationCodec } from "../../wire/configuration.ts";
import { HEADER_BYTES_MAX, SNAPSHOT_WITH_KIND, SnapshotHead } from "./head.ts";

/**
 * Room for the members of any build's configuration, so that too many members are not mistaken for a newer cluster
 * level.
 */
const ANY_MEMBERS = 23;

/**
 * Checks the snapshot and the configurations in a journal against this build and its limits.
 * @returns READY, LEVEL_NOT_SPOKEN, MEMBER_LIMIT or OTHER_LIMITS; or SNAPSHOT_DAMAGED if the log has entries but the
 * snapshot is that of a node that waits to be added
 */
export function judgeJournal(journal: Journal, keepsLog: boolean, limits: Limits, build: Build): number {
	const window = new Uint8Array(HEADER_BYTES_MAX);
	const length = journal.readSnapshot(0, window, 0, Math.min(window.length, journal.snapshotSize));
	const judged = judgeSnapshot(window, 0, length, limits, build);
	if (judged !== READY || !keepsLog) return judged;
	const head = new SnapshotHead();
	// The snapshot that a new member got from the leader is corrupt, and the older one knows nothing about the cluster.
	if (journal.lastIndex > 0 && head.read(window, 0, length) && head.first === 0) return SNAPSHOT_DAMAGED;
	const codec = new ConfigurationCodec();
	const configuration = new Configuration(ANY_MEMBERS);
	let found = READY;
	journal.visitOutline((_index, bytes, at) => {
		if (at === ROTTEN || bytes[at] !== ENTRY_CONFIGURATION) return;
		if (!codec.read(bytes, at + ENTRY_HEADER_BYTES, entryLength(bytes, at), configuration)) return;
		const status = judgeConfiguration(configuration, limits, build);
		if (status !== READY) found = status;
	});
	return found;
}

/**
 * Says whether only a later build can read an incoming snapshot.
 * @param bytes as in `judgeSnapshot`
 * @returns false also for bytes that no build has written
 */
export function isFromLaterBuild(
	bytes: Uint8Array,
	offset: number,
	length: number,
	limits: Limits,
	build: Build,
): boolean {
	if (judgeSnapshot(bytes, offset, length, limits, build) !== LEVEL_NOT_SPOKEN) return false;
	// The first byte is the head of a CBOR array, the second is the version: an integer below 24 is its own byte.
	const version = length > 1 && bytes[offset] >= 0x80 && bytes[offset] < 0x98 ? bytes[offset + 1] : 0;
	if (version > SNAPSHOT_WITH_KIND) return version < 24;
	const head = new SnapshotHead();
	const configuration = new Configuration(ANY_MEMBERS);
	if (!head.read(bytes, offset, offset + length)) return false;
	const isRead = new ConfigurationCodec().read(
		bytes,
		head.configurationOffset,
		head.configurationLength,
		configuration,
	);
	return isRead && configuration.level <= build.highest + LEVELS_AHEAD;
}

/**
 * Checks the head of a snapshot against this build and its limits.
 * @param bytes the beginning of the stream is `bytes[offset, +length)`, at least its whole first item
 * @returns READY, MEMBER_LIMIT, OTHER_LIMITS or LEVEL_NOT_SPOKEN. An unknown version of the stream is LEVEL_NOT_SPOKEN
 * too, because only a newer cluster level has one
 */
function judgeSnapshot(bytes: Uint8Array, offset: number, length: number, limits: Limits, build: Build): number {
	const head = new SnapshotHead();
	const configuration = new Configuration(ANY_MEMBERS);
	if (!head.read(bytes, offset, offset + length)) return LEVEL_NOT_SPOKEN;
	const codec = new ConfigurationCodec();
	if (!codec.read(bytes, head.configurationOffset, head.configurationLength, configuration)) return LEVEL_NOT_SPOKEN;
	// A node that waits to be added has a configuration with only itself, which says nothing about the cluster.
	const judged = configuration.isBlank() ? READY : judgeConfiguration(configuration, limits, build);
	// With other limits, the next entries would lead to another state than at the other members.
	return judged === READY && head.limits !== limitsFingerprint(limits) ? OTHER_LIMITS : judged;
}

/** Checks the cluster level first, because a newer level may encode members in another way. */
function judgeConfiguration(configuration: Configuration, limits: Limits, build: Build): number {
	if (!speaks(build, configuration.level)) return LEVEL_NOT_SPOKEN;
	return configuration.count > limits.members ? MEMBER_LIMIT : READY;
}
