/** Indices into `Raft.counters`. */
export const COUNTER_ELECTIONS = 0;
export const COUNTER_TERMS_LED = 1;
/** Messages of an older term, which were ignored. */
export const COUNTER_STALE = 2;
/** Vote requests that were ignored because the node hears a leader. */
export const COUNTER_STICKY = 3;
/** Invalid messages, for example with entries that contradict each other. */
export const COUNTER_NONSENSE = 4;
/** Appends that this node refused because the logs differ. */
export const COUNTER_CONFLICTS = 5;
/** Appends that this node refused because it had no room. */
export const COUNTER_FULL = 6;
/** Windows of appends that were lost or late and were sent again. */
export const COUNTER_RESENDS = 7;
export const COUNTER_SNAPSHOTS_INSTALLED = 8;
/** Messages whose term, index or round was too far ahead to be believed from one datagram (rules/credibility.ts). */
export const COUNTER_FAR = 9;
/** Reads that the leader served, or confirmed to a follower, from its lease. */
export const COUNTER_LEASE_READS = 10;
export const COUNTERS = 11;
