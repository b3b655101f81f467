/**
 * How a leader commits its log if it has no room for the no-op of its term. Each election adds a no-op, only a snapshot
 * frees room, and a snapshot needs a commit. So enough elections without a snapshot fill any table of terms and any
 * flash. Adoption takes no room in either, however often it fails:
 *
 *   leader     1 1 2 3 … 32   a quorum has this log: asks     adopts it, commits it   snapshot   appends its no-op
 *   follower   1 1 2 3 … 32             adopts it, and says so                       snapshot
 *
 * A node *adopts* the log of the leader of term T, once it holds that log durably, by writing T to its hard state. In
 * elections its log then has the *rank* (T, 0): above every log that ends in an earlier term, and below every log with
 * an entry of T. Otherwise the rank is the term and index of the last entry. A no-op of T would do the same to the
 * rank, and that is all that a commit needs of it (Raft §5.4.2). Viewstamped Replication and Zab rank all logs so.
 *
 * Proof that the leader of each term U > T has an entry that was committed in T, by induction over U (Raft §5.4.3). A
 * quorum held the entry in T, each with a rank of at least (T, 0), and one of them, V, has voted for that leader, C.
 *
 * 1. The leaders from T until before U have the entry, so none of them truncates it at any node.
 * 2. V's rank has stayed at least (T, 0). If an entry of T was committed, V has kept it. If not, V has adopted, and it
 *    forgets that only for a committed entry of that term or a later one. C's rank is at least V's.
 * 3. If C's rank has a term W > T, C has held the log with which W's leader was elected, by an entry of W or by adoption.
 *    That log has the entry, and by 1, C has kept it.
 * 4. If C's rank is (T, 0), so is V's. Then no entry of T was committed, so the entry is in the log that C has adopted.
 * 5. If C's rank is (T, i) with i > 0, C has the log of T's leader up to i. That includes the log with which that leader
 *    was elected, and every entry of T that V has.
 *
 * Adoption drops no entry, so a follower may keep entries behind the adopted log, and a later leader may commit those.
 * The leader therefore serves nobody and changes no member until its no-op is committed, as in every term.
 *
 * A build without adoption is a node that never adopts. It takes the request for a heartbeat, and compares ranks as
 * they are sent. It does not open a flash with an adopted term (core/journal/hard-state.ts).
 */
import { ROLE_VOTER } from "../configuration.ts";
import { ENTRY_HEADER_BYTES, ENTRY_NO_OP } from "../entry.ts";
import { WITNESS_PEER } from "./data/peer-slots.ts";
import { isQuorum, quorumValue } from "./data/quorum.ts";
import { CANDIDATE } from "./data/role.ts";
import { requestAdoption } from "./rules/send.ts";
import type { RaftState } from "./state.ts";

/** True if the no-op of a new term would fit. */
export function hasRoomForTerm({ log, snapshot, storageBytes }: RaftState): boolean {
	return storageBytes >= ENTRY_HEADER_BYTES && log.terms.takesTerm(snapshot.index);
}

/**
 * Appends the no-op of the leader's term if it fits. Proposals are accepted only after it.
 * @returns true if it did
 */
export function beginTerm(node: RaftState): boolean {
	const { log, persistence, proposals, snapshot } = node;
	if (!hasRoomForTerm(node) || !log.appendNoOp(ENTRY_NO_OP, node.term, persistence.durableIndex, snapshot.index)) {
		proposals.close();
		return false;
	}
	proposals.open();
	node.appendsDue = true;
	return true;
}

/** True at a leader that has not appended the no-op of its term yet. */
export function lacksNoOp(node: RaftState): boolean {
	return node.log.lastTerm < node.term;
}

/** Takes the next step towards the no-op. Called with each heartbeat of a leader that lacks it. */
export function makeRoomForTerm(node: RaftState): void {
	const { log, peerKind, progress, voter, voters } = node;
	if (beginTerm(node) || node.commitIndex === log.lastIndex || node.faultyIndex !== Infinity) return;
	// An election that fails before this point costs no further write, and changes no rank.
	if (quorumValue(progress.match, voters, 0) < log.lastIndex) return;
	adoptLast(node);
	if (log.adoptedTerm === node.term && node.persistence.afterTerm() === 0) node.adopters |= 1 << node.self;
	if (isQuorum(node.adopters, voters)) {
		// Mark: a leader commits its log by adoption
		node.commitIndex = log.lastIndex;
		return;
	}
	for (let slot = 0; slot < voters.count; slot++) {
		if (slot === node.self || voter[slot] === 0 || progress.match[slot] < log.lastIndex) continue;
		if (peerKind[slot] !== WITNESS_PEER || hasAdopterThatMayLead(node)) requestAdoption(node, slot);
	}
}

/** Notes that the voter at `slot` has adopted the leader's log. */
export function noteAdopter(node: RaftState, slot: number): void {
	node.adopters |= 1 << slot;
	if (lacksNoOp(node)) adoptLast(node);
}

/**
 * Lets the leader adopt its own log once the quorum lacks only the leader, and witnesses, which wait for it. If it adopted
 * first, it would outrank the voters of an earlier release, and refuse its vote to one that has room to lead.
 */
function adoptLast(node: RaftState): void {
	const { log, peerKind, progress, voters } = node;
	let slots = node.adopters | (1 << node.self);
	for (let slot = 0; slot < voters.count; slot++)
		if (peerKind[slot] === WITNESS_PEER && progress.match[slot] >= log.lastIndex) slots |= 1 << slot;
	if (isQuorum(slots, voters)) adopt(node);
}

/** A witness that outranked all other voters would refuse every candidate (rules/witness.ts). */
function hasAdopterThatMayLead({ adopters, configuration }: RaftState): boolean {
	for (let slot = 0; slot < configuration.count; slot++)
		if (configuration.roles[slot] === ROLE_VOTER && (adopters & (1 << slot)) !== 0) return true;
	return false;
}

/**
 * Called with each check of the quorum.
 * @returns true if a quorum has had the leader's log for a whole period, and has not adopted it. Those voters run an
 * earlier release, and one of them may have room to lead
 */
export function checkAdoptionRefused(node: RaftState): boolean {
	const { log } = node;
	if (!lacksNoOp(node) || node.commitIndex === log.lastIndex) return false;
	if (quorumValue(node.progress.match, node.voters, 0) < log.lastIndex) return false;
	const wasAsked = node.isAdoptionDue;
	node.isAdoptionDue = true;
	return wasAsked;
}

/** Follows the leader's request to adopt its log, which ends at `index` and agrees with the node's log up to there. */
export function followAdoption(node: RaftState, index: number): void {
	// A write stores the hard state before the entries. And a log that ends before the commit index is not the leader's.
	if (index > 0 && index >= node.commitIndex && index <= node.persistence.durableIndex) adopt(node);
}

function adopt({ log, persistence, term }: RaftState): void {
	if (log.adoptedTerm === term) return;
	log.adoptedTerm = term;
	persistence.hardStateChanged();
}

/** Forgets the adopted term once an entry that nothing can truncate gives the log a higher rank. */
export function endAdoption({ appliedIndex, log, persistence, role }: RaftState): void {
	// The last vote may arrive before the write, and a node begins to lead only with a durable hard state.
	if (role === CANDIDATE) return;
	if (log.adoptedTerm === 0 || log.termAt(appliedIndex) < log.adoptedTerm) return;
	log.adoptedTerm = 0;
	persistence.hardStateChanged();
}
