/**
 * What the leader remembers about a cluster that is idle or quiescent. The rule is in rules/quiescence.ts.
 */

const NO_LEASES = Object.freeze({ count: 0 });

export class Quiescence {
	/** Leader: it counts the time of these leases, which it could not do asleep. */
	leases: { readonly count: number } = NO_LEASES;
	/** Leader: since when the cluster has been idle; and the last index and read round at that time. */
	idleSinceMs = 0;
	lastIndex = 0;
	readRound = 0;
	/**
	 * Leader: the round in which it asked all peers to quiesce, 0 for none; and a bit by slot of peers that confirmed.
	 */
	askedRound = 0;
	resting = 0;
	/** Watches that wait at this node. */
	watches = 0;
	/** A learner is to take the place of its earlier incarnation. */
	hasSuccessor = false;
}
