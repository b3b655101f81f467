/**
 * The numbered events that a node reports to the Trace port, for people and tests. Each event carries three numbers,
 * which its comment lists after the colon. core/text/event-text.ts puts the events into words.
 */

/** A node asks for pre-votes: its term, its last index, its last term. */
export const EVENT_PRE_VOTE = 1;
/** A node stands for election: the new term, its last index, its last term. */
export const EVENT_CANDIDATE = 2;
/** A node starts to lead: the term, index of its no-op, 0. */
export const EVENT_LEADER = 3;
/** A node becomes a follower: the term, slot of the leader or -1, its previous role. */
export const EVENT_FOLLOWER = 4;
/**
 * A leader steps down because no quorum answered it within the shortest election timeout: the term, the unanswered
 * round, 0.
 */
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
/** A node drops an invalid message: the message's kind, slot of its sender, its term. */
export const EVENT_NONSENSE = 11;
/**
 * The log is full: its last index, the index before the refused entries (1 if the node's own no-op does not fit), slot
 * of the leader.
 */
export const EVENT_LOG_FULL = 12;
/**
 * A leader changes its datagram size for a peer: slot of the peer, the new maximum in bytes, bytes of the lost datagram
 * or 0.
 */
export const EVENT_PATH = 13;
/** A node sends to a member at a new address from now on: slot of the member, the IPv4 address as a u32, the port. */
export const EVENT_ADDRESS = 14;
/**
 * A node drops a message whose term, index or round is implausibly far ahead: the message's kind, slot of its sender,
 * its term.
 */
export const EVENT_FAR = 16;
/**
 * A node drops a message that contradicts what it knows for certain: SECOND_LEADER or COMMITTED_ENTRY
 * (core/raft/rules/credibility.ts), slot of the sender, the term or index in question.
 */
export const EVENT_CONTRADICTION = 15;
/** A node stops campaigning, because no higher term or index is left: the term, its last index, 0. */
export const EVENT_USED_UP = 17;
/**
 * Another node differs in something that all members must share: that node's id, the difference (OTHER_LIMITS,
 * OTHER_MEMBERS or STATE_DIFFERS), 0.
 */
export const EVENT_DIFFERS = 18;
/**
 * This node refuses to serve, or serves again: a reason of core/reasons.ts or 0, nodes that differ, nodes that agree.
 */
export const EVENT_REFUSAL = 19;
/** A configuration came into force: its index, its number of voters, 1 if it is joint. */
export const EVENT_CONFIGURATION = 20;
/** A configuration was truncated with the log: its index, the index of the configuration that is in force again, 0. */
export const EVENT_CONFIGURATION_CUT = 21;
/** A leader committed the final configuration of a change: its index, its number of voters, 0. */
export const EVENT_CONFIGURATION_COMMITTED = 22;
/**
 * This node rebuilds its state from its snapshot and log: the entry after which the state was wrong, the snapshot's
 * index, the cause. Cause 0 means that most members have another state. Cause 1 means that the next entry became
 * corrupt on flash while it was half applied.
 */
export const EVENT_REBUILT = 23;
/**
 * Entries on this node's flash are corrupt, or have all been repaired: the first corrupt entry or 0, the last entry of
 * the log, 0.
 */
export const EVENT_FAULTY = 24;
/**
 * This node has amnesia, which means that its flash may have lost a vote or an acknowledged entry, so it neither votes
 * nor acknowledges: the cause (core/journal/status.ts), its next incarnation, 1 if it may rejoin by itself in that
 * incarnation.
 */
export const EVENT_AMNESIA = 25;
/**
 * A node with amnesia has formatted its flash to rejoin, because a leader has committed its next incarnation: its id,
 * that incarnation, 0.
 */
export const EVENT_RETURNS = 26;
/** A leader steps down: the term that it led, a STEP_DOWN reason of core/raft/data/role.ts, its latest round. */
export const EVENT_STEP_DOWN = 30;
/** A leader begins a leadership transfer: the term, slot of the target, the last index, which the target must have. */
export const EVENT_TRANSFER_BEGIN = 31;
/** A leader asks the target to stand for election: the term, slot of the target, sequence of the TimeoutNow. */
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
/**
 * A state machine of one's own nears or exceeds the room in a snapshot: its `stateBytesMax`, the limit in bytes, 0.
 */
export const EVENT_STATE_SIZE = 37;
