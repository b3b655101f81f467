/**
 * What a node reports about itself: the numbers of a STATUS answer, in the order of the wire. Later
 * versions append numbers and never change the position or the meaning of a number. All are unsigned. Counters start at boot
 * and never fall, so the difference of two readings shows what happened between them.
 * platform/node/client/status-columns.ts has the name and the width of each.
 */
export const STATUS_ID = 0;
export const STATUS_INCARNATION = 1;
/**
 * FOLLOWER, PRE_CANDIDATE, CANDIDATE or LEADER of core/raft/data/role.ts; UNFORMATTED_ROLE if it does not run;
 * AMNESIA_ROLE if it may have forgotten a promise; STARTING_ROLE while it reads its flash.
 */
export const STATUS_ROLE = 2;
export const STATUS_TERM = 3;
/** Id of the leader, 0 if the node knows none. */
export const STATUS_LEADER = 4;
export const STATUS_SNAPSHOT_INDEX = 5;
export const STATUS_LAST_INDEX = 6;
export const STATUS_COMMIT_INDEX = 7;
export const STATUS_APPLIED_INDEX = 8;
export const STATUS_REVISION = 9;
/**
 * Hash of the replicated state at the applied index. It is equal on all members with the same applied index. While
 * the node is in the middle of a long command, or loads a snapshot, it repeats the index, revision and hash that it reported
 * last, or 0.
 */
export const STATUS_STATE_HASH = 10;
export const STATUS_KEYS = 11;
export const STATUS_LIVE_BYTES = 12;
export const STATUS_SESSIONS = 13;
export const STATUS_UPTIME_MS = 14;
/** How often this node became leader, and how often it began an election. */
export const STATUS_ELECTIONS_WON = 15;
export const STATUS_ELECTIONS_BEGUN = 16;
export const STATUS_DATAGRAMS_RECEIVED = 17;
export const STATUS_DATAGRAMS_SENT = 18;
/** Datagrams dropped for the reasons of core/wire/drops.ts. */
export const STATUS_DATAGRAMS_DROPPED = 19;
export const STATUS_FLASH_PROGRAMS = 20;
export const STATUS_FLASH_PROGRAMMED_BYTES = 21;
export const STATUS_FLASH_ERASES = 22;
/** Only on XS, else 0: bytes of both heaps in use, and in total. */
export const STATUS_HEAP_USED_BYTES = 23;
export const STATUS_HEAP_BYTES = 24;
/** Only on XS, else 0: counters of allocated slots, allocated chunk bytes and garbage collections. */
export const STATUS_SLOTS_ALLOCATED = 25;
export const STATUS_CHUNK_BYTES_ALLOCATED = 26;
export const STATUS_COLLECTIONS = 27;
/** 0 if the node runs, else why it does not: core/journal/status.ts. */
export const STATUS_JOURNAL = 28;
/** Boots of this node since it was formatted. */
export const STATUS_BOOT_EPOCH = 29;
/** Calls of clients under way. */
export const STATUS_CALLS = 30;
export const STATUS_ENTRIES_APPLIED = 31;
export const STATUS_SNAPSHOTS_TAKEN = 32;
export const STATUS_SNAPSHOTS_INSTALLED = 33;
/** Why this node last stepped down, a STEP_DOWN reason of core/raft/data/role.ts; 0 if it never led. */
export const STATUS_STEP_DOWN = 34;
/** 1 while the node refuses leadership. */
export const STATUS_DRAINING = 35;
/** Id of the member that a leader hands over to, else 0. */
export const STATUS_TRANSFER = 36;
/**
 * Milliseconds since the node heard a leader. At the leader: since it sent the latest round that a quorum has answered.
 * STATUS_AGE_UNKNOWN if there was none.
 */
export const STATUS_LEADER_AGE_MS = 37;
/** 1 while the node is quiescent: it runs no timer, because the cluster is idle. */
export const STATUS_QUIET = 38;
/** 1 for a witness: its store is empty. */
export const STATUS_WITNESS = 39;
/** 1 at a leader while only one voter that keeps the state holds the committed entries, besides witnesses. */
export const STATUS_SINGLE_COPY = 40;
/** Number of the latest drain order, odd while the node drains. The next one is one higher (core/raft/hand-over.ts). */
export const STATUS_DRAIN_ORDER = 41;
/** The node's role in the configuration that it uses, a ROLE of core/configuration.ts; 0 if it is not a member. */
export const STATUS_MEMBER_ROLE = 42;
/** Why the node refuses to serve: OTHER_LIMITS, OTHER_MEMBERS or STATE_DIFFERS of core/reasons.ts; 0 if it serves. */
export const STATUS_REFUSAL = 43;
/**
 * Messages that were impossible, or claimed a number that is too far to be believed (core/raft/rules/credibility.ts).
 */
export const STATUS_NOT_BELIEVED = 44;
/**
 * Datagrams of other members that arrived here but were for another receiver, since boot: a member has a wrong address.
 */
export const STATUS_FOR_OTHERS = 45;
/** How often this node changed the address at which it reaches a member, since boot. */
export const STATUS_ADDRESS_MOVES = 46;
/** The first entry that has rotted on the node's flash and is not repaired yet; 0 if all are whole. */
export const STATUS_FAULTY_INDEX = 47;

/** Ids of the live keys: that of the key with which the node seals new frames, and the other one; 0 for none. */
export const STATUS_KEY_ID = 48;
export const STATUS_OTHER_KEY_ID = 49;

/** Days until the flash is worn out if the node writes as much as since its boot; 0 in the first hour. */
export const STATUS_FLASH_DAYS = 50;
/** In that column: the spare sector is in use, or the flash has reached its last day. */
export const WORN_OUT = 1;

/**
 * Dropped datagrams since boot: malformed; with another key; of another cluster; for another node, or of a stranger; with a
 * wrong tag; repeated ones; and those of commit de8e51d.
 */
export const STATUS_DROPS = 51;
export const DROP_COLUMN_COUNT = 7;
/**
 * By `-reason` of drops.ts: the column from STATUS_DROPS on that counts it. DROP_THROTTLED has no column (-1). Its count is
 * STATUS_DATAGRAMS_DROPPED minus the sum of these columns.
 */
export const DROP_COLUMNS: readonly number[] = Object.freeze([0, 0, 0, 0, 1, 2, 3, 3, 4, 0, 0, 0, 5, -1, 6]);

/** How far the node is in its start, 0 to 99. Other nodes leave it out while it is the last column. */
export const STATUS_START_PERCENT = 58;

export const STATUS_COLUMNS = 59;

export const STATUS_AGE_UNKNOWN = 0xffffffffffff;

/** The role of a node that was never formatted. The consensus core has no such role. */
export const UNFORMATTED_ROLE = 15;
/** The role of a node that may have forgotten a promise, and neither votes nor acknowledges. */
export const AMNESIA_ROLE = 14;
export const STARTING_ROLE = 13;

const ROLE_NAMES: readonly string[] = Object.freeze(["follower", "pre-candidate", "candidate", "leader"]);

/** @returns the word that people see for a role */
export function roleName(role: number): string {
	if (role === STARTING_ROLE) return "starting";
	if (role === AMNESIA_ROLE) return "amnesia";
	return role === UNFORMATTED_ROLE ? "unformatted" : (ROLE_NAMES[role] ?? "unknown");
}

// Columns of a PEERS answer. It has one row for each member in the configuration.

export const PEER_ID = 0;
export const PEER_INCARNATION = 1;
/** A ROLE of core/configuration.ts. */
export const PEER_ROLE = 2;
/** PROBE, REPLICATE or SNAPSHOT of core/raft/data/progress.ts; PEER_STATE_UNKNOWN for the node itself or a follower. */
export const PEER_STATE = 3;
/** The last entry that the peer is known to have, and the next entry to send. */
export const PEER_MATCH = 4;
export const PEER_NEXT = 5;
/** Milliseconds since the leader last heard the peer in its term. */
export const PEER_SILENT_MS = 6;

/** Highest level that the member has reported; 0 if this node has not heard it (core/raft/data/levels.ts). */
export const PEER_LEVEL = 7;

/** The most bytes of entries, or of a snapshot, in one datagram to the peer (core/raft/data/paths.ts). */
export const PEER_BYTES = 8;
/**
 * Consecutive heartbeats that the peer answered without accepting the entries before them. Above 1, datagrams with
 * entries do not reach the peer.
 */
export const PEER_UNANSWERED = 9;

/** The difference that the member reported: a reason from OTHER_LIMITS to OTHER_KEY of core/reasons.ts, or 0. */
export const PEER_DIFFERENCE = 10;

export const PEER_COLUMNS = 11;

export const PEER_STATE_UNKNOWN = 3;

/** By column: the name in JSON. */
export const PEER_NAMES: readonly string[] = Object.freeze([
	"id",
	"incarnation",
	"role",
	"state",
	"match",
	"next",
	"silentMs",
	"level",
	"datagramBytes",
	"unanswered",
	"difference",
]);
