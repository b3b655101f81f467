/**
 * Every capacity of a node. Constructors allocate all memory from these numbers. At a limit the
 * node refuses with a named reason. It never drops silently, and it never grows.
 */
import { assert } from "./assert";
import { crc32c } from "./bytes";
import { ENTRY_HEADER_BYTES } from "./entry";

/** Bytes of UDP payload that an Ethernet frame carries unfragmented: 1,500 - 20 (IPv4) - 8 (UDP). */
export const DATAGRAM_BYTES = 1472;
/** The most bytes of a datagram that the frame and an append's integers take. */
export const APPEND_OVERHEAD_BYTES = 96;

export interface Limits {
	/** Voters, learners and witnesses together. */
	readonly members: number;

	/** Bytes of one command, the payload of an entry. */
	readonly commandBytes: number;
	/** Bytes of entries in RAM: those that are unapplied, unwritten or in flight. Older entries are read from flash. */
	readonly logBytes: number;
	/** Entries in RAM. */
	readonly logEntries: number;
	/**
	 * Bytes of `logBytes` and entries of `logEntries` that only a no-op or a configuration may use, so that a full node
	 * can still elect a leader and recover.
	 */
	readonly logReserveBytes: number;
	readonly logReserveEntries: number;
	/** Runs of entries of one term in the log since the snapshot. */
	readonly termRuns: number;
	/** Appends sent to one peer and not yet answered. */
	readonly appendsInFlight: number;
	/** Proposals without an answer yet. */
	readonly proposals: number;
	/** Linearizable reads that wait for a round or an index. */
	readonly reads: number;
	/** Watches that wait at this node for an event. */
	readonly watches: number;

	/** The node takes a snapshot after so many applied entries. */
	readonly snapshotEvery: number;
	/** Bytes of a snapshot in one datagram. */
	readonly snapshotChunkBytes: number;

	/** Live keys; bytes of one key and of one value; and bytes of all keys and values together. */
	readonly keys: number;
	readonly keyBytes: number;
	readonly valueBytes: number;
	readonly liveBytes: number;
	/** Events of the history, and bytes of what they keep. Earlier revisions cannot be read. */
	readonly historyEvents: number;
	readonly historyBytes: number;
	readonly leases: number;
	/** Comparisons and operations of one transaction together. */
	readonly operations: number;
	/** Client sessions, and bytes of the one reply that each keeps. */
	readonly sessions: number;
	readonly replyBytes: number;
	/** A session is protected from eviction for so many applied entries after its last use. */
	readonly sessionProtection: number;

	/**
	 * Only in a cluster whose members may keep their keys on flash: the most keys in the ranges of one command, and the most
	 * keys of one lease. Readers wait for a command, and flash is slow. Such a cluster also hashes its keys as a sum,
	 * which needs no pass over them.
	 */
	readonly commandKeys?: number;
	/**
	 * Only for a node that keeps its keys on flash, in an LSM tree (core/lsm): the tree's sectors, and the bytes of its
	 * memtable. Members of one cluster may differ in both.
	 */
	readonly treeSectors?: number;
	readonly memtableBytes?: number;
}

/** For half of the memory that Moddable gives an ESP32 by default. */
export const PROFILE_S: Limits = Object.freeze({
	members: 4,
	commandBytes: 512,
	logBytes: 6 * 1024,
	logEntries: 96,
	logReserveBytes: 256,
	logReserveEntries: 8,
	termRuns: 32,
	appendsInFlight: 2,
	proposals: 16,
	reads: 8,
	watches: 8,
	snapshotEvery: 512,
	snapshotChunkBytes: 1024,
	keys: 128,
	keyBytes: 64,
	valueBytes: 256,
	liveBytes: 8 * 1024,
	historyEvents: 32,
	historyBytes: 2 * 1024,
	leases: 4,
	operations: 8,
	sessions: 8,
	replyBytes: 32,
	sessionProtection: 64,
});

/**
 * For a node beside an application, in the memory of profile M (docs/application.md). A snapshot takes six sectors, and
 * that of no other profile does: tools tell the profile of a flash by it.
 */
export const PROFILE_A: Limits = Object.freeze({
	members: 7,
	commandBytes: 512,
	logBytes: 3 * 1024,
	logEntries: 96,
	logReserveBytes: 512,
	logReserveEntries: 8,
	termRuns: 32,
	appendsInFlight: 2,
	proposals: 16,
	reads: 10,
	watches: 4,
	snapshotEvery: 1024,
	snapshotChunkBytes: 1024,
	keys: 136,
	keyBytes: 64,
	valueBytes: 256,
	// A sixteenth is the reserve (core/store/capacity.ts). The rest holds 8 KiB, and seven places in the line of `lead`.
	liveBytes: 9360,
	historyEvents: 32,
	historyBytes: 2 * 1024,
	leases: 16,
	operations: 8,
	sessions: 12,
	replyBytes: 32,
	sessionProtection: 24,
});

/** For the memory that Moddable gives an ESP32 by default: 157,696 bytes in the two pools of XS. */
export const PROFILE_M: Limits = Object.freeze({
	members: 7,
	commandBytes: 1024,
	logBytes: 7 * 1024,
	logEntries: 256,
	logReserveBytes: 1024,
	logReserveEntries: 16,
	termRuns: 64,
	appendsInFlight: 4,
	proposals: 64,
	reads: 12,
	watches: 16,
	snapshotEvery: 2400,
	snapshotChunkBytes: 1024,
	keys: 256,
	keyBytes: 128,
	valueBytes: 512,
	liveBytes: 17_536,
	historyEvents: 128,
	historyBytes: 8 * 1024,
	leases: 16,
	operations: 16,
	sessions: 24,
	replyBytes: 32,
	sessionProtection: 128,
});

/**
 * For boards with PSRAM and for Node.js. A member takes some 4 MB of memory and 16 MiB of flash. Keys, values and
 * commands are as long as in profile M, because they must fit a datagram.
 */
export const PROFILE_L: Limits = Object.freeze({
	members: 7,
	commandBytes: 1024,
	logBytes: 64 * 1024,
	logEntries: 1024,
	logReserveBytes: 1024,
	logReserveEntries: 16,
	termRuns: 64,
	appendsInFlight: 4,
	proposals: 256,
	reads: 48,
	watches: 128,
	snapshotEvery: 8192,
	snapshotChunkBytes: 1024,
	keys: 8192,
	keyBytes: 128,
	valueBytes: 512,
	// A sixteenth is the reserve (core/store/capacity.ts). The rest holds 2 MiB of keys and values.
	liveBytes: 2185 * 1024,
	historyEvents: 8192,
	historyBytes: 512 * 1024,
	leases: 512,
	operations: 16,
	sessions: 128,
	replyBytes: 32,
	sessionProtection: 128,
});

/**
 * For the memory of profile M and a partition of 2 MiB or more: the keys are on flash. Run it with `LsmReplica`
 * (core/replica/lsm/replica.ts).
 */
export const PROFILE_F: Limits = Object.freeze({
	members: 7,
	commandBytes: 1024,
	logBytes: 7 * 1024,
	logEntries: 256,
	// It also keeps the queue short: a boot applies all that has queued up before a snapshot.
	logReserveBytes: 3 * 1024,
	logReserveEntries: 16,
	termRuns: 64,
	appendsInFlight: 4,
	proposals: 64,
	reads: 12,
	watches: 16,
	snapshotEvery: 1024,
	snapshotChunkBytes: 1024,
	keys: 10_000,
	keyBytes: 64,
	valueBytes: 256,
	// A sixteenth is the reserve (core/store/capacity.ts). The rest holds 384 KiB of keys and values.
	liveBytes: 419_431,
	historyEvents: 64,
	historyBytes: 4 * 1024,
	leases: 16,
	operations: 16,
	sessions: 24,
	replyBytes: 32,
	sessionProtection: 128,
	commandKeys: 256,
	treeSectors: 478,
	memtableBytes: 3456,
});

/**
 * Bytes of the partition of a node of profile F. It runs in 2 MiB, but then its log has 20 sectors. They are full before a
 * member has got the leader's snapshot, unless clients write little (docs/store.md).
 */
export const PROFILE_F_PARTITION_BYTES = 3 * 1024 * 1024;

/**
 * Computes a fingerprint of the limits that decide the outcome of a command or whether an entry is accepted. Members
 * that differ in one of them would reach different states from one log, so they ignore each other.
 * @returns an unsigned 32-bit number, never 0
 */
export function limitsFingerprint(limits: Limits): number {
	const deciding = [
		limits.keys,
		limits.keyBytes,
		limits.valueBytes,
		limits.liveBytes,
		limits.sessions,
		limits.sessionProtection,
		limits.replyBytes,
		limits.commandBytes,
		limits.historyEvents,
		limits.historyBytes,
		limits.leases,
		limits.operations,
	];
	if (limits.commandKeys !== undefined) deciding.push(limits.commandKeys);
	const row = new DataView(new ArrayBuffer(deciding.length * 4));
	for (let at = 0; at < deciding.length; at++) row.setUint32(at * 4, deciding[at]);
	return crc32c(0, new Uint8Array(row.buffer), 0, row.byteLength) || 1;
}

/** Asserts the relations between the numbers once, at start. */
export function checkLimits(limits: Limits): void {
	const entryBytes = ENTRY_HEADER_BYTES + limits.commandBytes;
	assert(limits.members >= 1 && limits.members <= 15, "members do not fit a bit mask");
	assert(APPEND_OVERHEAD_BYTES + entryBytes <= DATAGRAM_BYTES, "the largest entry does not fit a datagram");
	assert(
		APPEND_OVERHEAD_BYTES + limits.snapshotChunkBytes <= DATAGRAM_BYTES,
		"a snapshot chunk does not fit a datagram",
	);
	assert(
		limits.logReserveBytes + 2 * entryBytes <= limits.logBytes,
		"the log does not hold two entries and its reserve",
	);
	assert(
		limits.logReserveEntries >= 8 && limits.logReserveEntries * 2 <= limits.logEntries,
		"the log's reserve is out of range",
	);
	assert(limits.termRuns >= 16, "too few term runs");
	assert(limits.appendsInFlight >= 1 && limits.appendsInFlight <= 16, "appends in flight out of range");
	assert(limits.proposals <= limits.logEntries - limits.logReserveEntries, "more proposals than entries in RAM");
	assert(limits.snapshotEvery >= limits.logEntries, "snapshots closer together than the RAM log");
	assert(limits.keyBytes + limits.valueBytes + 64 <= limits.commandBytes, "the largest put does not fit a command");
	assert(limits.keyBytes <= 255 && limits.valueBytes <= 65535 && limits.keys <= 65535, "a size field would wrap");
	assert(limits.treeSectors === undefined || limits.commandKeys !== undefined, "keys on flash need `commandKeys`");
	assert(limits.sessions <= 255, "too many sessions for their index");
}
