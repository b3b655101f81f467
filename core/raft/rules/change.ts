/**
 * How a leader changes the configuration. A change of one voter is safe in one step, because any majority before it and
 * any majority after it share a member (thesis §4.1). A change of more voters takes two steps (Raft §6):
 *
 *   C_old ──── C_old,new appended ──── committed: C_new appended ──── committed: done
 *   majority   majority of both                   majority of C_new
 */
import { assert } from "../../assert.ts";
import { NO_ROOM } from "../../bytes.ts";
import { type Configuration, isVoting, isWitness, NOBODY, ROLE_NONE, ROLE_VOTER } from "../../configuration.ts";
import { ENTRY_CONFIGURATION, ENTRY_HEADER_BYTES } from "../../entry.ts";
import { EVENT_CONFIGURATION_COMMITTED } from "../../events.ts";
import {
	ADDRESS_TAKEN,
	BAD_CONFIGURATION,
	CHANGE_UNDER_WAY,
	CONFLICT,
	DONE,
	LEVEL_LOWERED,
	LEVEL_NOT_SPOKEN,
	LOG_FULL,
	MEMBER_LIMIT,
	NOT_CAUGHT_UP,
	NOT_LEADER,
	NOT_READY,
	OUTCOME_UNKNOWN,
	QUORUM_AT_RISK,
	TRANSFERRING,
} from "../../reasons.ts";
import type { Change } from "../data/change.ts";
import { differences, draftJoint, draftSimple, takesAddress } from "../data/change.ts";
import { speaks } from "../data/levels.ts";
import { INDEX_MAX } from "../data/messages.ts";
import { NO_PEER } from "../data/peer-slots.ts";
import { NO_CALL } from "../data/proposals.ts";
import { LEADER } from "../data/role.ts";
import type { RaftState } from "../state.ts";
import { isCaughtUp } from "./catch-up.ts";
import { judgeLevels } from "./levels.ts";
import { activateConfiguration } from "./membership.ts";
import { wakeGroup } from "./quiescence.ts";
import { askVoters, isOutOfReach, judgeVoters, selfSuffices } from "./reachable.ts";

/** How many indices at the end are reserved for no-ops. */
const INDICES_LEFT = 0x1000;

/**
 * Changes the configuration at the leader, through a joint one if more than one voter changes. The change is refused
 * with CONFLICT if the configuration in force is not the one that the caller has seen. There is one change at a time. A
 * new voter must first be a learner that has caught up.
 * @param next members in ascending order with one role each, and the settings; its index is ignored
 * @param expectedIndex index of the configuration that the caller has seen
 * @param call a positive number, or NO_CALL for a change of the leader's own; a call completes exactly once by
 * `takeCompletion`, with DONE and the index of the final configuration when that is committed
 * @returns DONE if the change was accepted; else the reason, and the call never completes (pitfall 57)
 */
export function changeConfiguration(node: RaftState, next: Configuration, expectedIndex: number, call: number): number {
	if (node.role !== LEADER) return NOT_LEADER;
	if (node.transfer.target !== NOBODY || node.change.isResigning) return TRANSFERRING;
	if (expectedIndex !== node.configuration.index) return CONFLICT;
	// Until an entry of the leader's own term is committed, a change of an earlier leader may still be committed (pitfall
	// 43):
	//
	//   S1 (term 1)  … C1            a change that only S1 has
	//   S2 (term 2)  … C2            S2 does not know C1: majorities of C1 and C2 need not overlap
	//
	// Once a majority of the old configuration holds the no-op of term 2, C1 can never be committed.
	if (node.commitIndex < node.termStartIndex) return NOT_READY;
	// One change at a time (pitfall 44): the latest configuration in the log must be committed, and not joint.
	if (node.commitIndex < node.configuration.index || node.configuration.isJoint()) return CHANGE_UNDER_WAY;
	if (node.change.isWaiting) return CHANGE_UNDER_WAY;
	assert(node.change.call === NO_CALL, "a call waits for a change that has ended");
	// While the cluster is quiescent, every peer seems to be silent, including learners that have caught up.
	wakeGroup(node);
	const refused = validateChange(node, next);
	if (refused !== DONE) return refused;
	const { change } = node;
	const voters = differences(node.configuration, next);
	if (voters <= 1) draftSimple(change.draft, next);
	else draftJoint(change.draft, node.configuration, next);
	if (voters > 0 && isOutOfReach(node)) return QUORUM_AT_RISK;
	const isRaise = next.level > node.configuration.level;
	const asksVoters = voters > 0 && !selfSuffices(node);
	if (!isRaise && !asksVoters && !appendDraft(node)) return LOG_FULL;
	if (asksVoters) askVoters(node);
	if (isRaise) askForRaise(node);
	change.isWaiting = isRaise || asksVoters;
	change.call = call;
	return DONE;
}

/**
 * Asks all peers now which cluster levels they speak. A node that cannot read entries of the new level would have to
 * stop.
 */
function askForRaise(node: RaftState): void {
	node.change.isRaise = true;
	node.levels.ask(node.nowMs);
	wakeGroup(node);
	node.heartbeatDeadlineMs = node.nowMs;
}

/** @returns DONE if the cluster may take this configuration, else the reason */
function validateChange(node: RaftState, next: Configuration): number {
	const { configuration } = node;
	if (!next.isSound() || next.isJoint()) return BAD_CONFIGURATION;
	// A node of a lower level may be unable to read what was written at a higher one.
	if (next.level < configuration.level) return LEVEL_LOWERED;
	let comes = false;
	let members = 0;
	for (let slot = configuration.slotAfter(NOBODY); slot !== NOBODY; slot = configuration.slotAfter(slot)) members++;
	for (let row = 0; row < next.count; row++) {
		const id = next.ids[row];
		if (id === 0 || next.roles[row] === ROLE_NONE) return BAD_CONFIGURATION;
		const slot = configuration.slotOfIncarnation(id, next.incarnations[row]);
		if (takesAddress(configuration, slot, next, row)) return ADDRESS_TAKEN;
		// Whether a node is a witness never changes within an incarnation.
		if (slot !== NOBODY && isWitness(next.roles[row]) !== configuration.isWitnessAt(slot)) return BAD_CONFIGURATION;
		if (slot === NOBODY) {
			members++;
			comes = true;
			const other = configuration.slotOf(id);
			// A replaced incarnation never comes back.
			if (other !== NOBODY && configuration.incarnations[other] > next.incarnations[row]) return BAD_CONFIGURATION;
		}
		if (!isVoting(next.roles[row])) continue;
		if (slot !== NOBODY && isVoting(configuration.roles[slot])) continue;
		if (slot !== NOBODY && node.levels.lacks(slot, next.level)) {
			// The node may have restarted with another build since it reported its levels.
			node.levels.ask(node.nowMs);
			return LEVEL_NOT_SPOKEN;
		}
		// A voter without the log would hold up every commit that needs it (pitfall 56).
		if (slot === NOBODY || !isCaughtUp(node, slot)) return NOT_CAUGHT_UP;
	}
	// Removed members keep their slots until the next change.
	if (members > node.limits.members) return MEMBER_LIMIT;
	if (next.level === configuration.level) return DONE;
	// A node that this same change adds cannot be asked for its levels first.
	return comes || !speaks(node.build, next.level) ? LEVEL_NOT_SPOKEN : DONE;
}

/**
 * Appends the waiting draft once all responses that it needs have arrived, and refuses it if they do not arrive in
 * time. Called after a response and with each heartbeat.
 */
export function advanceDraft(node: RaftState): void {
	const { change, transfer } = node;
	if (!change.isWaiting) return;
	let reason = change.isRaise ? judgeLevels(node, change.draft.level) : DONE;
	if (reason === DONE && change.votersRound > 0) reason = judgeVoters(node);
	if (reason === NOT_READY) return;
	if (reason === DONE && transfer.target !== NOBODY) reason = TRANSFERRING;
	if (reason === DONE && !appendDraft(node)) reason = LOG_FULL;
	if (reason !== DONE) refuseDraft(node, reason);
	endWait(change);
	node.levels.isAsking = false;
}

/** Refuses a draft that was never appended. */
function refuseDraft(node: RaftState, reason: number): void {
	if (node.change.call !== NO_CALL) node.completions.add(node.change.call, reason, 0);
	node.change.call = NO_CALL;
}

function endWait(change: Change): void {
	change.isWaiting = false;
	change.isRaise = false;
	change.votersRound = 0;
}

/**
 * Appends the draft to the log, where it is in force at once.
 * @returns false if there is no room
 */
function appendDraft(node: RaftState): boolean {
	const { change, log, persistence } = node;
	const { bytes, draft } = change;
	// The last indices are reserved for no-ops: without one, a new leader could commit nothing that is in the log.
	if (log.lastIndex >= INDEX_MAX - INDICES_LEFT) return false;
	draft.index = log.lastIndex + 1;
	const length = node.change.encoding.write(bytes, 0, bytes.length, draft);
	assert(length !== NO_ROOM, "a configuration is larger than it may be");
	// This may use the reserves: a full log must still take a change that lets the cluster recover.
	if (node.storageBytes < ENTRY_HEADER_BYTES + length) return false;
	const evictable = Math.min(node.appliedIndex, persistence.durableIndex);
	if (!log.propose(ENTRY_CONFIGURATION, node.term, bytes, 0, length, evictable, 0)) return false;
	node.storageBytes -= ENTRY_HEADER_BYTES + length;
	change.isUnderWay = true;
	change.committedRound = 0;
	activateConfiguration(node, draft);
	node.appendsDue = true;
	return true;
}

/** Called when the node begins to lead: it finishes a change that an earlier leader began (pitfall 51). */
export function takeOverChange(node: RaftState): void {
	const { change, configuration, previous } = node;
	assert(change.call === NO_CALL, "a call of an earlier term is not answered");
	// Members that the last change removed may not know it yet.
	change.isUnderWay = configuration.isJoint() || previous.index !== configuration.index;
	change.committedRound = 0;
	change.isResigning = false;
	change.handsOver = false;
}

/**
 * Takes the next step of a change once its configuration is committed. Called when the commit index has risen, and with
 * each heartbeat. The leader never leaves a joint configuration before it is committed (pitfall 52).
 */
export function advanceChange(node: RaftState): void {
	const { change, configuration } = node;
	if (node.commitIndex < configuration.index || node.commitIndex < node.termStartIndex) return;
	if (configuration.isJoint()) {
		// Append nothing that the target of a transfer would lack. Without room now, the next heartbeat tries again.
		if (node.transfer.target !== NOBODY) return;
		draftSimple(node.change.draft, configuration);
		appendDraft(node);
		return;
	}
	change.isUnderWay = false;
	change.committedMs = node.nowMs;
	// The next round informs removed members (pitfall 55). A leader that is no longer a voter leaves after that round.
	change.committedRound = node.round + 1;
	node.trace.event(EVENT_CONFIGURATION_COMMITTED, configuration.index, configuration.voters(), 0);
	if (change.call !== NO_CALL) node.completions.add(change.call, DONE, configuration.index);
	change.call = NO_CALL;
	if (configuration.roles[node.self] === ROLE_VOTER) return;
	// This leader is no longer a voter. It has led until now, and has not counted itself (Raft §6, pitfall 54).
	change.isResigning = true;
	node.heartbeatDeadlineMs = node.nowMs;
	node.appendsDue = true;
}

/**
 * Called when the node stops leading. The next leader may still commit an appended change, so its outcome is unknown.
 */
export function abandonChange(node: RaftState): void {
	const { change } = node;
	change.isUnderWay = false;
	change.isResigning = false;
	change.handsOver = false;
	node.levels.isAsking = false;
	change.committedRound = 0;
	// A draft that still waited for answers was never in any log.
	if (change.isWaiting) refuseDraft(node, NOT_LEADER);
	else if (change.call !== NO_CALL) node.completions.add(change.call, OUTCOME_UNKNOWN, 0);
	change.call = NO_CALL;
	endWait(change);
}

/** The leader tries to inform a removed member of its removal for at most this many times `electionMsMax`. */
const REMOVAL_TIMEOUTS = 64;

/**
 * Stops sending to a removed member once it knows of its removal, or has been silent for an election timeout since:
 * most members are removed because they are dead. A removed member may also keep answering but accept nothing, such as
 * a board that was added as the wrong kind. It is dropped after REMOVAL_TIMEOUTS, or the cluster could never quiesce.
 */
export function dropRemovedPeers(node: RaftState): void {
	const { change, configuration, peerKind, progress } = node;
	if (change.committedRound === 0) return;
	for (let slot = 0; slot < node.slots.count; slot++) {
		if (peerKind[slot] === NO_PEER || (slot < configuration.count && configuration.ids[slot] !== 0)) continue;
		const knows = progress.round[slot] >= change.committedRound && progress.match[slot] >= configuration.index;
		const sinceMs = Math.max(progress.contactMs[slot], change.committedMs);
		const isLate = node.nowMs - change.committedMs > REMOVAL_TIMEOUTS * configuration.electionMsMax;
		if (!knows && !isLate && node.nowMs - sinceMs <= configuration.electionMsMax) continue;
		peerKind[slot] = NO_PEER;
		// Messages that wait in the outbox were made for a peer of this kind.
		node.outbox.dropTo(slot);
		progress.reset(slot, node.log.lastIndex, node.nowMs);
	}
}
