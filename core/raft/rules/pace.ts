/**
 * A member that was away always catches up, however fast clients write. Two things could starve it. Each snapshot of the
 * leader restarts a transfer, and frees the log before the older snapshot. And a member is no faster than its leader, so
 * it gains nothing while writers keep the leader busy.
 *
 *   log     … older snapshot ──────── newest snapshot ──────── last entry ── last admitted
 *             └─ a member here, or in a transfer ─┘             └─ writers get a share of its progress ─┘
 *                holds the next snapshot back
 *
 * So the leader holds its snapshots back, and refuses proposals with BUSY that exceed a share of the member's progress.
 * It does so only for a member that answers and gains. A member that starts over again and again, or keeps the log full,
 * runs up a debt, and gets no help for a while. All is judged at heartbeats (docs/decisions/0034-members-catch-up.md).
 *
 * Writers wait only for a member that was away. A member that falls behind while it answers has a weak link or a slow flash.
 * It would slow them for good, which a dead member does not. So it only gets the snapshots held back.
 *
 * The leader sees only what a member has stored, and to store an entry costs less than to apply it. So a follower lets no
 * more entries wait than a leader does, and refuses further ones as if its log were full.
 */
import { NOBODY } from "../../configuration";
import { INDEX_LAST } from "../data/claims";
import { NO_PEER } from "../data/peer-slots";
import { SNAPSHOT } from "../data/progress";
import { RECORD_BYTES, STORAGE_RESERVE_BYTES } from "../data/proposals";
import { FOLLOWER, LEADER } from "../data/role";
import type { RaftState } from "../state";
import { acknowledgeAppend } from "./send";
import { awaitsHash } from "./snapshot";

/**
 * Heartbeats without progress after which a member no longer slows writers, and no longer holds snapshots back. A member
 * that merges a full tree may stand still for most of the longer time.
 */
const PACE_BEATS = 16;
const HOLD_BEATS = 64;
/** A member was away if it has been silent for the longest election timeout; or for so many, if it was behind before. */
const AWAY_TIMEOUTS = 4;
/** Writers earn one entry for so many that the member acknowledges, or for so many bytes of a snapshot. */
const ENTRIES_PER_WRITE = 4;
const BYTES_PER_WRITE = 1024;
/** Entries that writers earn in each heartbeat, whatever the member does. */
const WRITES_MIN = 2;
/** In one heartbeat, writers may use this part of a log that no snapshot frees. So it lasts for hundreds. */
const ROOM_SHARE = 1 / 64;
/** Debts, in heartbeats until they are forgiven: for a transfer that fails or a return that slows writers, and for a heartbeat with a full log. */
const DEBT_OF_SETBACK = 400;
const DEBT_OF_FULL_LOG = 8;
/** A member with a higher debt gets no help. */
const DEBT_ALLOWED = 2 * DEBT_OF_SETBACK;

/** Called with each heartbeat, before `moved` is cleared: says how many proposals the leader takes until the next one. */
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
	// Writers keep what they have not used, up to a log in RAM. So clients that write little notice nothing.
	const saved = Math.max(Math.min(proposals.lastAdmitted - log.lastIndex, limits.logEntries), 0);
	proposals.lastAdmitted = Math.min(log.lastIndex + Math.min(saved + earned, most), INDEX_LAST);
}

/** Notes a peer's progress since the last heartbeat. @returns the entries that writers earn by it */
function observeGain(node: RaftState, slot: number): number {
	const { progress } = node;
	const { debt, position, stillBeats } = progress.catchUp;
	const isTransfer = progress.state[slot] === SNAPSHOT;
	const before = position[slot];
	// Bytes count as negative, so that they are never compared with an index.
	const now = isTransfer ? -progress.snapshotOffset[slot] : progress.match[slot];
	position[slot] = now;
	if (debt[slot] > 0) debt[slot]--;
	// A peer that waits for the leader is not stuck.
	if (progress.moved[slot] === 1 || (awaitsHash(node, slot) && answers(node, slot))) stillBeats[slot] = 0;
	else if (stillBeats[slot] < HOLD_BEATS) stillBeats[slot]++;
	if (!isTransfer) return before > 0 ? (now - before) / ENTRIES_PER_WRITE : 0;
	// A late response goes back by some chunks only.
	const startsOver = before < 0 && 2 * now > before;
	// Each later snapshot would get as far, and slow the writers again.
	const getsStuck = stillBeats[slot] === PACE_BEATS && answers(node, slot);
	if (startsOver || getsStuck) charge(node, slot, DEBT_OF_SETBACK);
	return before <= 0 ? Math.max(before - now, 0) / BYTES_PER_WRITE : 0;
}

/** A lossy link is often silent for a moment, so only a long silence counts. `Raft.bootConfirmed` notes a restart. */
function observeAbsence(node: RaftState, slot: number): void {
	const { catchUp, contactMs } = node.progress;
	const timeouts = isBehind(node, slot, contactMs[slot]) ? AWAY_TIMEOUTS : 1;
	if (node.nowMs - contactMs[slot] > timeouts * node.configuration.electionMsMax) catchUp.wasAway[slot] = 1;
	else if (catchUp.wasAway[slot] === 1 && catchUp.tookMs[slot] !== Infinity && !isBehind(node, slot)) {
		catchUp.wasAway[slot] = 0;
		// A member that restarts again and again must not slow the writers each time.
		if (node.proposals.lastAdmitted < INDEX_LAST) charge(node, slot, DEBT_OF_SETBACK);
	}
}

/** A debt that grows too high goes to the top, so that writers have a long time for themselves. */
function charge({ progress }: RaftState, slot: number, beats: number): void {
	const { debt } = progress.catchUp;
	debt[slot] += beats;
	if (debt[slot] <= DEBT_ALLOWED) return;
	debt[slot] = DEBT_ALLOWED + DEBT_OF_SETBACK;
}

/** True if the peer needs more than an election timeout for the entries that the log had at some moment. */
function isBehind(node: RaftState, slot: number, atMs = node.nowMs): boolean {
	const { startMs, tookMs } = node.progress.catchUp;
	const { electionMsMin } = node.configuration;
	return atMs - startMs[slot] > electionMsMin || (tookMs[slot] > electionMsMin && tookMs[slot] !== Infinity);
}

/** A peer that dies is no longer heard by the time that it is behind. So it never slows a writer. */
function answers({ configuration, nowMs, progress }: RaftState, slot: number): boolean {
	return (
		progress.round[slot] > 0 &&
		nowMs - progress.contactMs[slot] < configuration.electionMsMin - configuration.heartbeatMs
	);
}

function slowsWriters(node: RaftState, slot: number): boolean {
	return node.progress.catchUp.wasAway[slot] === 1 && isBehind(node, slot) && isGaining(node, slot, PACE_BEATS);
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

/** @returns true while the node must take no snapshot that is due, because a member that gains would lose by it */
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

/** @returns true while the node sends its snapshot to a member that answers */
export function sendsSnapshot(node: RaftState): boolean {
	if (node.role !== LEADER) return false;
	for (let slot = 0; slot < node.slots.count; slot++)
		if (node.peerKind[slot] !== NO_PEER && node.progress.state[slot] === SNAPSHOT && answers(node, slot)) return true;
	return false;
}

/** Lets the next proposal pass. It is for the leader's own entries, which writers must not crowd out. */
export function admitOne({ log, proposals }: RaftState): void {
	if (proposals.lastAdmitted <= log.lastIndex) proposals.lastAdmitted = Math.min(log.lastIndex + 1, INDEX_LAST);
}

/**
 * Says whether a follower that has committed entries to apply must do that first. Those that a boot has found do not
 * count, so a new leader can commit meanwhile.
 * @param bytes of the entries that have come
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
 * Acknowledges the log again when all is applied. So the leader goes on before its next heartbeat.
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
