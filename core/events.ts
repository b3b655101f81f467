/** Numbered events of the Trace port, for people and tests, and the meaning of their three numbers. */

/** A node asks for pre-votes: its term, its last index, its last term. */
export const EVENT_PRE_VOTE = 1;
/** A node stands for election: the new term, its last index, its last term. */
export const EVENT_CANDIDATE = 2;
/** A node starts to lead: the term, index of its no-op, 0. */
export const EVENT_LEADER = 3;
/** A node becomes a follower: the term, slot of the leader or -1, the role that it gives up. */
export const EVENT_FOLLOWER = 4;
/** A leader steps down because no quorum answered it within a window: the term, the unanswered round, 0. */
export const EVENT_QUORUM_LOST = 5;
/** A node grants a vote: the term, slot of the candidate, 0. */
export const EVENT_VOTE = 6;
/** A follower truncates its log: the first index removed, its last index before, slot of the leader. */
export const EVENT_TRUNCATED = 7;
/** A leader sends its snapshot to a peer that is behind its log: slot of the peer, the snapshot's index, its size. */
export const EVENT_SNAPSHOT_SEND = 8;
/** A follower begins to receive a snapshot: its index, its term, its size. */
export const EVENT_SNAPSHOT_BEGIN = 9;
/** A snapshot replaced the log: its index, its term, its size. */
export const EVENT_SNAPSHOT_INSTALLED = 10;
/** A node ignores a message that makes no sense: its kind, slot of its sender, its term. */
export const EVENT_NONSENSE = 11;
/**
 * The log has no room: its last index, the index before the refused entries (or 1 for an own entry), the leader's slot.
 */
export const EVENT_LOG_FULL = 12;
/**
 * A leader changes the size of datagrams to a peer: its slot, the most bytes in one, bytes of the lost datagram or 0.
 */
export const EVENT_PATH = 13;
/** A node sends to a member at a new address from now on: slot of the member, the IPv4 address as a u32, the port. */
export const EVENT_ADDRESS = 14;
/** A term, index or round of a message is too far to be believed: the message's kind, slot of its sender, its term. */
export const EVENT_FAR = 16;
/**
 * A member contradicts what this node knows for certain, and is not believed: a contradiction of
 * core/raft/rules/credibility.ts, slot of the member, an index or the term.
 */
export const EVENT_CONTRADICTION = 15;
/** A node stops campaigning, because no higher term or index is left: the term, its last index, 0. */
export const EVENT_USED_UP = 17;
/** A node differs in what all members must share: its id, OTHER_LIMITS, OTHER_MEMBERS or STATE_DIFFERS, 0. */
export const EVENT_DIFFERS = 18;
/**
 * This node refuses to serve, or serves again: a reason of core/reasons.ts or 0, nodes that differ, nodes that agree.
 */
export const EVENT_REFUSAL = 19;
/** A configuration came into force: its index, its number of voters, 1 if it is joint. */
export const EVENT_CONFIGURATION = 20;
/** The log was truncated, and a configuration with it: its index, the index of the one in force again, 0. */
export const EVENT_CONFIGURATION_CUT = 21;
/** A leader committed the final configuration of a change: its index, its number of voters, 0. */
export const EVENT_CONFIGURATION_COMMITTED = 22;
/**
 * This node rebuilds its state from its snapshot and log, because most members have another state: the entry after
 * which it differed, the snapshot's index, 0. With 1 in place of that 0, the next entry has rotted while it was half applied.
 */
export const EVENT_REBUILT = 23;
/** Entries have rotted on this node's flash, or all are repaired: the first such entry or 0, the last entry, 0. */
export const EVENT_FAULTY = 24;
/**
 * This node may have forgotten a promise, and neither votes nor acknowledges: why (core/journal/status.ts), its next
 * incarnation, 1 if it may return by itself in that.
 */
export const EVENT_AMNESIA = 25;
/** A forgetful node has formatted its flash, because a leader has committed its next incarnation: its id, that incarnation, 0. */
export const EVENT_RETURNS = 26;
/** A leader steps down: the term that it led, a STEP_DOWN reason of core/raft/data/role.ts, its latest round. */
export const EVENT_STEP_DOWN = 30;
/** A leader begins to hand over: the term, slot of the target, the last index, which the target must have. */
export const EVENT_TRANSFER_BEGIN = 31;
/** A leader tells the target to stand for election: the term, slot of the target, sequence of the TimeoutNow. */
export const EVENT_TIMEOUT_NOW = 32;
/** A leader gives up a transfer and continues to serve: the term, OUTCOME_UNKNOWN or TRANSFER_TIMEOUT, 0. */
export const EVENT_TRANSFER_END = 33;
/** A node begins or stops draining: the term, 1 or 0, its role. */
export const EVENT_DRAIN = 34;
/** A node quiesces because the cluster is idle, or wakes: the term, 1 or 0, slot of the leader. */
export const EVENT_QUIET = 35;
/**
 * A callback of the application has thrown: which callback and which kind of error (core/text/thrown.ts), and how many
 * callbacks have thrown since the boot.
 */
export const EVENT_EXCEPTION = 36;
