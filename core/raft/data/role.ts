/** The roles of a node in its term (Raft §5.1), and the pre-vote before an election (thesis §9.6). */
export const FOLLOWER = 0;
export const PRE_CANDIDATE = 1;
export const CANDIDATE = 2;
export const LEADER = 3;

// Why a leader stepped down.

/** The leader heard of a higher term. */
export const STEP_DOWN_TERM = 1;
/** No quorum answered the leader. */
export const STEP_DOWN_QUORUM = 2;
/** The leader handed over leadership. */
export const STEP_DOWN_TRANSFER = 3;
/** The leader is no longer a voter. */
export const STEP_DOWN_REMOVED = 4;
/** The leader differs from other members in something that all members must share. */
export const STEP_DOWN_DIFFERS = 5;
/** An entry is corrupt on the leader's flash, and no member could repair it in time. */
export const STEP_DOWN_FAULTY = 6;
