/**
 * The capacities of a node, and the profiles, which are named sets of capacities. Constructors allocate all memory from
 * these numbers. When a node reaches a limit, it refuses the request with a named reason. It never drops data silently,
 * and it never grows.
 */
import { assert } from "./assert.ts";
import { crc32c } from "./bytes.ts";
import { ENTRY_HEADER_BYTES } from "./entry.ts";

/** Bytes of UDP payload that an Ethernet frame carries unfragmented: 1,500 - 20 (IPv4) - 8 (UDP). */
export const DATAGRAM_BYTES = 1472;
/** The maximum overhead of an append in a datagram: the bytes of the frame and of the message's integers. */
export const APPEND_OVERHEAD_BYTES = 96;

/** The capacities of one node. Start from a profile, such as `PROFILE_M`. */
export interface Limits {
	/** The maximum number of members: voters, learners and witnesses together. */
	readonly members: number;

	/** The maximum size of one command in bytes. A command is the payload of a log entry. */
	readonly commandBytes: number;
	/**
	 * Bytes of the log's cache in RAM. It holds the entries that are not yet applied, written or sent. Older entries are
	 * read from flash.
	 */
	readonly logBytes: number;
	/** The maximum number of log entries in RAM. */
	readonly logEntries: number;
	/**
	 * The part of `logBytes` that only a no-op or a configuration may use, so that a cluster with a full log can still
	 * elect a leader and recover.
	 */
	readonly logReserveBytes: number;
	/** The part of `logEntries` that is reserved for the same purpose. */
	readonly logReserveEntries: number;
	/**
	 * The maximum number of different terms in the log since the snapshot. It must be the same for all members, and never
	 * fall for a journal, because a boot concludes from more terms that a snapshot was lost.
	 */
	readonly termRuns: number;
	/** The maximum number of appends that the leader has sent to one peer without a response. */
	readonly appendsInFlight: number;
	/** The maximum number of proposals that wait for their outcome. */
	readonly proposals: number;
	/** The maximum number of linearizable reads that wait at this node. */
	readonly reads: number;
	/** The maximum number of watches that wait at this node for an event. */
	readonly watches: number;

	/** The node takes a snapshot after this many applied entries. */
	readonly snapshotEvery: number;
	/** Bytes of a snapshot in one datagram. */
	readonly snapshotChunkBytes: number;

	/** The maximum number of keys in the store. */
	readonly keys: number;
	/** The maximum length of one key. */
	readonly keyBytes: number;
	/** The maximum length of one value. */
	readonly valueBytes: number;
	/** Bytes for all current keys and values together. A sixteenth of them is a reserve (core/store/capacity.ts). */
	readonly liveBytes: number;
	/**
	 * How many changes of keys the history keeps, for watches and for reads of past revisions. Earlier revisions cannot
	 * be read.
	 */
	readonly historyEvents: number;
	/** Bytes for the previous keys and values that the history keeps. */
	readonly historyBytes: number;
	/** The maximum number of leases. */
	readonly leases: number;
	/** The maximum number of comparisons and operations in one transaction, added together. */
	readonly operations: number;
	/** The maximum number of client sessions. */
	readonly sessions: number;
	/** Bytes of the last reply, which each session keeps in case its client repeats the command. */
	readonly replyBytes: number;
	/** A session is protected from eviction for this many applied entries after its last use. */
	readonly sessionProtection: number;

	/**
	 * The maximum number of keys in the ranges of one command, and of keys that are attached to one lease. Set it only in
	 * a cluster whose members may keep their keys on flash. The limit exists because readers wait while a command runs,
	 * and flash is slow. Such a cluster also computes its state hash as a sum, which needs no pass over all keys.
	 */
	readonly commandKeys?: number;
	/**
	 * Flash sectors of the LSM tree (core/lsm). Set it only for a node that keeps its keys on flash. Members of one
	 * cluster may differ in it.
	 */
	readonly treeSectors?: number;
	/** Bytes of the LSM tree's memtable in RAM. Members of one cluster may differ in it. */
	readonly memtableBytes?: number;
	/**
	 * A node with a state machine of one's own keeps the profile's `commandBytes` here, and adds room for a tag there.
	 * @internal
	 */
	readonly untaggedBytes?: number;
}

/** Profile S fits into half of the memory that Moddable gives an ESP32 by default. */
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
 * Profile A leaves room for an application beside the node, within the memory of profile M (docs/application.md). It is
 * the only profile whose snapshot slots have six sectors. Tools use that to recognize its flash images.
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
	// A sixteenth is the reserve (core/store/capacity.ts). The rest holds 8 KiB, and the keys of seven waiters of `lead`.
	liveBytes: 9360,
	historyEvents: 32,
	historyBytes: 2 * 1024,
	leases: 16,
	operations: 8,
	sessions: 12,
	replyBytes: 32,
	sessionProtection: 24,
});

/** Profile M fits into the memory that Moddable gives an ESP32 by default: 157,696 bytes in the two heaps of XS. */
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
 * Profile L is for boards with PSRAM and for Node.js. A member takes some 4 MB of memory and 16 MiB of flash. Keys,
 * values and commands are as long as in profile M, because they must fit a datagram.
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
 * Profile F keeps the keys on flash. It needs the memory of profile M and a partition of 2 MiB or more. Run it with
 * `LsmReplica` (core/replica/lsm/replica.ts).
 */
export const PROFILE_F: Limits = Object.freeze({
	members: 7,
	commandBytes: 1024,
	logBytes: 7 * 1024,
	logEntries: 256,
	// The large reserve also limits the backlog of unapplied entries, all of which a boot may have to replay.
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
 * The partition size for profile F. The profile also runs in 2 MiB, but then its log has only 20 sectors. Unless
 * clients write little, those fill up before a lagging member has received the leader's snapshot (docs/store.md).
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
		limits.untaggedBytes ?? limits.commandBytes,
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

/** Asserts that the limits are consistent with each other. A node calls it once, at start. */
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
	assert(limits.termRuns >= 2, "too few term runs");
	assert(limits.appendsInFlight >= 1 && limits.appendsInFlight <= 16, "appends in flight out of range");
	assert(limits.proposals <= limits.logEntries - limits.logReserveEntries, "more proposals than entries in RAM");
	assert(limits.snapshotEvery >= limits.logEntries, "snapshots closer together than the RAM log");
	assert(limits.keyBytes + limits.valueBytes + 64 <= limits.commandBytes, "the largest put does not fit a command");
	assert(limits.keyBytes <= 255 && limits.valueBytes <= 65535 && limits.keys <= 65535, "a size field would wrap");
	assert(limits.treeSectors === undefined || limits.commandKeys !== undefined, "keys on flash need `commandKeys`");
	assert(limits.sessions <= 255, "too many sessions for their index");
}
