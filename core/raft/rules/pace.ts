/**
 * Flow control that lets a member catch up after an absence, however fast clients write. Two things could starve such a
 * member. First, each new snapshot of the leader restarts a snapshot transfer, and frees the log before the older
 * snapshot. Second, a member is no faster than its leader, so the gap does not shrink while writers keep the leader
 * busy.
 *
 *   log     … older snapshot ──────── newest snapshot ──────── last entry ── last admitted
 *             └─ a member here, or in a transfer ─┘             └─ writers get a share of its progress ─┘
 *                holds the next snapshot back
 *
 * So the leader postpones its snapshots, and throttles writers to a share of the member's progress. Further proposals
 * get BUSY. The leader does this only for a member that responds and makes progress. A member that keeps starting over,
 * or keeps the log full, collects a penalty (its "debt") and gets no help for a while. All of this is evaluated at
 * heartbeats (docs/internals/protocol.md#letting-a-member-catch-up).
 *
 * Writers are throttled only for a member that was away. A member that falls behind although it responds has a weak
 * link or a slow flash. It would slow the writers permanently, which is worse than a dead member. So for such a member,
 * the leader only postpones snapshots.
 *
 * The leader sees only what a member has stored, and storing an entry is cheaper than applying it. So a follower limits
 * its backlog of unapplied entries as a leader does, and refuses further entries as if its log were full.
 */
import { NOBODY } from "../../configuration.ts";
import { INDEX_LAST } from "../data/claims.ts";
import { NO_PEER } from "../data/peer-slots.ts";
import { SNAPSHOT } from "../data/progress.ts";
import { RECORD_BYTES, STORAGE_RESERVE_BYTES } from "../data/proposals.ts";
import { FOLLOWER, LEADER } from "../data/role.ts";
import type { RaftState } from "../state.ts";
import { acknowledgeAppend } from "./send.ts";
import { awaitsHash } from "./snapshot.ts";

/** Heartbeats without progress after which a member no longer throttles writers. */
const PACE_BEATS = 16;
/**
 * Heartbeats without progress after which a member no longer postpones snapshots. A member that merges a full LSM tree
 * may stand still for most of this time.
 */
const HOLD_BEATS = 64;
/**
 * A member counts as away after a silence of `electionMsMax`. If it was already behind, the silence must last this many
 * times as long.
 */
const AWAY_TIMEOUTS = 4;
/** Writers may add one entry for this many entries that the member acknowledges. */
const ENTRIES_PER_WRITE = 4;
/** Writers may add one entry for this many bytes of a snapshot that the member receives. */
const BYTES_PER_WRITE = 1024;
/** Entries that writers may add in each heartbeat, whatever the member does. */
const WRITES_MIN = 2;
/**
 * While no snapshot frees the log, writers may use this fraction of its free room in one heartbeat. So the room lasts
 * for hundreds of heartbeats.
 */
const ROOM_SHARE = 1 / 64;
/** The debt, in heartbeats, for a failed snapshot transfer, or for a return that has throttled writers. */
const DEBT_OF_SETBACK = 400;
/** The debt for each heartbeat during which the member keeps the log full. */
const DEBT_OF_FULL_LOG = 8;
/** A member with a higher debt gets no help. */
const DEBT_ALLOWED = 2 * DEBT_OF_SETBACK;

/**
 * Sets how many proposals the leader accepts until the next heartbeat. Called with each heartbeat, before `moved` is
 * cleared.
 */
export function paceWriters(node: RaftState): void {
	const { limits, log, proposals } = node;
	let earned = Infinity;
	let most = Infinity;
	for (let slot = 0; slot < node.slots.count; slot++) {
		if (node.peerKind[slot] === NO_PEER) continue;
		const share = observeGain(node, slot);
		observeAbsence(node, slot);
		if (!slowsWriters(node, slot)) continue;
		earned = Math.min(earned, share + WRITES_MIN);
		if (!needsOldLog(node, slot)) continue;
		most = Math.max(roomInEntries(node) * ROOM_SHARE, 1);
		if (isLogFull(node)) charge(node, slot, DEBT_OF_FULL_LOG);
	}
	// Unused allowance carries over, up to `logEntries`. So clients that write little are not throttled.
	const saved = Math.max(Math.min(proposals.lastAdmitted - log.lastIndex, limits.logEntries), 0);
	proposals.lastAdmitted = Math.min(log.lastIndex + Math.min(saved + earned, most), INDEX_LAST);
}

/**
 * Records a peer's progress since the last heartbeat.
 * @returns the entries that writers may add for that progress
 */
function observeGain(node: RaftState, slot: number): number {
	const { progress } = node;
	const { debt, position, stillBeats } = progress.catchUp;
	const isTransfer = progress.state[slot] === SNAPSHOT;
	const before = position[slot];
	// A snapshot offset is stored as a negative number, so that it is never mistaken for an index.
	const now = isTransfer ? -progress.snapshotOffset[slot] : progress.match[slot];
	position[slot] = now;
	if (debt[slot] > 0) debt[slot]--;
	// A peer that waits for the leader is not stuck.
	if (progress.moved[slot] === 1 || (awaitsHash(node, slot) && answers(node, slot))) stillBeats[slot] = 0;
	else if (stillBeats[slot] < HOLD_BEATS) stillBeats[slot]++;
	if (!isTransfer) return before > 0 ? (now - before) / ENTRIES_PER_WRITE : 0;
	// A late response moves the offset back by a few chunks only. Losing more than half means that the transfer
	// restarted.
	const startsOver = before < 0 && 2 * now > before;
	// A transfer that is stuck would get stuck again with each later snapshot, and throttle the writers each time.
	const getsStuck = stillBeats[slot] === PACE_BEATS && answers(node, slot);
	if (startsOver || getsStuck) charge(node, slot, DEBT_OF_SETBACK);
	return before <= 0 ? Math.max(before - now, 0) / BYTES_PER_WRITE : 0;
}

/**
 * Tracks whether a peer was away. A lossy link is often silent for a moment, so only a long silence counts.
 * `Raft.bootConfirmed` records a restart.
 */
function observeAbsence(node: RaftState, slot: number): void {
	const { catchUp, contactMs } = node.progress;
	const { electionMsMax } = node.configuration;
	const silentMs = node.nowMs - contactMs[slot];
	if (silentMs > electionMsMax && (silentMs > AWAY_TIMEOUTS * electionMsMax || !isBehind(node, slot, contactMs[slot])))
		catchUp.away |= 1 << slot;
	else if (catchUp.wasAway(slot) && catchUp.tookMs[slot] !== Infinity && !isBehind(node, slot)) {
		catchUp.away &= ~(1 << slot);
		// A member that restarts again and again must not slow the writers each time.
		if (node.proposals.lastAdmitted < INDEX_LAST) charge(node, slot, DEBT_OF_SETBACK);
	}
}

/**
 * Adds to a peer's debt. A debt above the limit jumps to its maximum, so that writers then run unthrottled for a long
 * time.
 */
function charge({ progress }: RaftState, slot: number, beats: number): void {
	const { debt } = progress.catchUp;
	debt[slot] += beats;
	if (debt[slot] <= DEBT_ALLOWED) return;
	debt[slot] = DEBT_ALLOWED + DEBT_OF_SETBACK;
}

/**
 * True if the peer's last catch-up round, or its current one as of `atMs`, has taken longer than an election timeout.
 */
function isBehind(node: RaftState, slot: number, atMs = node.nowMs): boolean {
	const { startMs, tookMs } = node.progress.catchUp;
	const { electionMsMin } = node.configuration;
	return atMs - startMs[slot] > electionMsMin || (tookMs[slot] > electionMsMin && tookMs[slot] !== Infinity);
}

/**
 * True if the peer has responded recently. The time allowed is shorter than in `isBehind`, so a peer that dies counts
 * as silent before it counts as behind, and never throttles a writer.
 */
function answers({ configuration, nowMs, progress }: RaftState, slot: number): boolean {
	return (
		progress.round[slot] > 0 &&
		nowMs - progress.contactMs[slot] < configuration.electionMsMin - configuration.heartbeatMs
	);
}

function slowsWriters(node: RaftState, slot: number): boolean {
	return node.progress.catchUp.wasAway(slot) && isBehind(node, slot) && isGaining(node, slot, PACE_BEATS);
}

function isGaining(node: RaftState, slot: number, beats: number): boolean {
	const { catchUp, moved } = node.progress;
	const hasMoved = moved[slot] === 1 || catchUp.stillBeats[slot] < beats;
	return hasMoved && catchUp.debt[slot] <= DEBT_ALLOWED && answers(node, slot);
}

/** True if the next snapshot would restart the peer's transfer, or free entries that it lacks. */
function needsOldLog({ progress, snapshot }: RaftState, slot: number): boolean {
	return progress.state[slot] === SNAPSHOT || progress.match[slot] < snapshot.index;
}

/** True if the journal has no room for the largest proposal. */
function isLogFull({ limits, storageBytes }: RaftState): boolean {
	return storageBytes < STORAGE_RESERVE_BYTES + RECORD_BYTES + limits.commandBytes;
}

/** @returns how many entries like the latest ones fit the journal, each in a record of its own */
function roomInEntries({ log, storageBytes }: RaftState): number {
	const count = log.lastIndex - log.firstCached + 1;
	const bytes = count > 0 ? log.rangeBytes(log.firstCached, log.lastIndex) / count : 0;
	return (storageBytes - STORAGE_RESERVE_BYTES) / (RECORD_BYTES + bytes);
}

/**
 * @returns true while the leader must postpone a snapshot that is due, because it would set back a member that is
 * catching up
 */
export function holdsSnapshot(node: RaftState): boolean {
	if (node.role !== LEADER) return false;
	const isFull = isLogFull(node);
	// A member whose state differs fetches the snapshot while it follows the log.
	if (!isFull && node.nowMs - node.snapshot.fetchedMs < node.configuration.electionMsMin) return true;
	for (let slot = 0; slot < node.slots.count; slot++) {
		if (node.peerKind[slot] === NO_PEER || !needsOldLog(node, slot) || !isGaining(node, slot, HOLD_BEATS)) continue;
		// Writers do not wait for a member that may have just died, or may be stuck.
		if (isFull && !slowsWriters(node, slot)) continue;
		// Mark: a leader holds a snapshot back for a member that catches up
		return true;
	}
	return false;
}

/** @returns true while the node sends its snapshot to a member that answers, or that gets nothing to answer yet */
export function sendsSnapshot(node: RaftState): boolean {
	if (node.role !== LEADER) return false;
	for (let slot = 0; slot < node.slots.count; slot++)
		if (node.peerKind[slot] !== NO_PEER && node.progress.state[slot] === SNAPSHOT)
			if (answers(node, slot) || (awaitsHash(node, slot) && node.progress.match[slot] >= node.log.baseIndex))
				return true;
	return false;
}

/**
 * Admits the next proposal despite throttling. It is for the leader's own entries, which writers must not crowd out.
 */
export function admitOne({ log, proposals }: RaftState): void {
	if (proposals.lastAdmitted <= log.lastIndex) proposals.lastAdmitted = Math.min(log.lastIndex + 1, INDEX_LAST);
}

/**
 * Returns whether a follower must apply its committed entries before it accepts more. Entries that were found on flash
 * at boot do not count, so that a new leader can commit while the follower replays them.
 * @param bytes size of the incoming entries
 */
export function defersEntries(node: RaftState, bytes: number): boolean {
	const { limits, log } = node;
	const first = Math.max(node.appliedIndex + 1, log.firstCached);
	const waiting = first > log.lastIndex ? 0 : log.rangeBytes(first, log.lastIndex);
	if (waiting + bytes <= limits.logBytes - limits.logReserveBytes) return false;
	// Mark: a follower refuses entries until it has applied its own
	node.hasDeferred = true;
	return true;
}

/**
 * Acknowledges the log again once all committed entries are applied, so that the leader resumes before its next
 * heartbeat.
 * @returns true if the response is in the outbox
 */
export function resumeAppends(node: RaftState): boolean {
	const { commitIndex, leader, log } = node;
	if (node.appliedIndex < commitIndex) return false;
	node.hasDeferred = false;
	if (node.role !== FOLLOWER || leader === NOBODY) return false;
	// Entries of an earlier term may differ from the leader's, unless they are committed.
	acknowledgeAppend(node, leader, node.answeredRound, log.lastTerm === node.term ? log.lastIndex : commitIndex);
	return true;
}
