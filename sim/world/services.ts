/** Counts of what a run did besides writes and reads at the leader. */

export const NO_SERVICES = Object.freeze({
	/** Linearizable reads at any node: answered by the store, and refused. */
	followerReads: 0,
	followerReadsRefused: 0,
	/** Local reads: answered by the store, and refused. */
	localReads: 0,
	localReadsRefused: 0,
	/** Local reads at followers that lacked entries which were committed longer ago than the answer's age. */
	localReadsBehind: 0,
	/** Watches that began, and those refused because the history was shorter; events told; answers that ended within a revision. */
	watchesBegun: 0,
	watchesCompacted: 0,
	eventsTold: 0,
	revisionsDivided: 0,
	/** By result: transactions whose comparison held or not, deletions of ranges, and reads of earlier revisions. */
	transactionsHeld: 0,
	transactionsNotHeld: 0,
	rangeDeletions: 0,
	windowWrites: 0,
	pastReads: 0,
	pastReadsCompacted: 0,
	/** Reads that asked for a revision: the node reached it, or refused because it had not. */
	revisionsReached: 0,
	revisionsNotReached: 0,
	/** Orders of the operator, by their result. */
	transfersDone: 0,
	transfersRefused: 0,
	transfersUnknown: 0,
	drainsDone: 0,
	drainsRefused: 0,
	drainsUnknown: 0,
	/** Drains that were lifted because their order arrived after the operator had ended all orders. */
	drainsLate: 0,
	/** Hand-overs by leaders: for a member of higher priority, and because the configuration left the leader out. */
	handOversByPriority: 0,
	handOversOfRemoved: 0,
	/** Hand-overs by the rules of core/replica/placement, and runs that ended with a trial of one rule. */
	handOversByHints: 0,
	placementTrials: 0,
	/** Leaders with leases that were cut off from all other nodes, with clocks as far apart as leases allow. */
	leaseTrials: 0,
	/** Reads from a lease; those while another node led a later term; and histories that show such a read. */
	leaseReads: 0,
	leaseReadsLate: 0,
	staleHistories: 0,
	/** Leaders that were elected while an earlier leader still held its lease. */
	leasesOutlived: 0,
	/** Leases of clients: granted, with a key, kept alive, and lost because the holder came too late; and promised times that were kept. */
	leasesGranted: 0,
	leasedKeys: 0,
	keepAlives: 0,
	leasesLost: 0,
	leasePromisesKept: 0,
	/** Pauses that clocks did not count and that drivers reported. */
	pausesReported: 0,
	/** Boards restarted with a build that speaks the level above ours, and with the first again; nodes that met a level that they do not speak. */
	updates: 0,
	updatesTakenBack: 0,
	levelStops: 0,
	/** Raises of the cluster's level; entries of the next level; and such entries refused before the raise. */
	raisesDone: 0,
	raisesRefused: 0,
	secondEntries: 0,
	secondEntriesRefused: 0,
	/** Times that a leader let the whole cluster quiesce. */
	rests: 0,
	/** Runs that began aged; those in which a board had met a worn sector by then; and the calls of their pasts. */
	agedRuns: 0,
	agedWornRuns: 0,
	agedCalls: 0,
	/** Runs with witnesses; and commands withheld from witnesses, counted at each send. */
	witnessRuns: 0,
	withheldEntries: 0,
	/** Times that a node found rotten entries in its log, and times that all were repaired. */
	logsRotten: 0,
	logsRepaired: 0,
	/** Times that only one state-keeping voter, besides witnesses, came to hold what was committed. */
	singleCopies: 0,
	/** Datagrams that were too long for their path; sizes that leaders reduced for a peer, and those raised again. */
	datagramsTooLong: 0,
	pathsShrunk: 0,
	pathsGrown: 0,
	/** Majorities that were chosen again, because no member of the first choice held what a witness had. */
	copiesSpared: 0,
});

export type Services = { -readonly [name in keyof typeof NO_SERVICES]: number };
