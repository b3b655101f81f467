/**
 * How the leader finds out how large a datagram each path carries. With every heartbeat it judges what the peer has
 * answered. data/paths.ts explains the method and holds the numbers.
 */
import { EVENT_PATH } from "../../events.ts";
import { CHUNK_BYTES_MIN } from "../data/paths.ts";
import { WITNESS_PEER } from "../data/peer-slots.ts";
import { PROBE, SNAPSHOT } from "../data/progress.ts";
import type { RaftState } from "../state.ts";

/** If a peer was heard less than this many heartbeats ago, the heartbeat that it has just missed is its first. */
const SILENT_BEATS = 2.5;

/**
 * Called before each heartbeat to a peer: judges what was unanswered at the last one, and notes what is unanswered now.
 */
export function judgePath(node: RaftState, slot: number, hasMoved: boolean): void {
	const { progress } = node;
	const { paths } = progress;
	if (hasMoved) paths.calm(slot);
	else if (progress.round[slot] < paths.round) noteSilence(node, slot);
	else if (paths.isLate(slot)) {
		// Mark: a peer answers heartbeats but acknowledges no entries
		const lost = paths.lost(slot, node.nowMs, node.configuration.electionMsMax);
		if (lost > 0) {
			// Mark: a leader limits datagrams to a peer to a smaller size
			node.trace.event(EVENT_PATH, slot, paths.bytes[slot], lost);
		}
	}
	const state = progress.state[slot];
	if (state === SNAPSHOT) {
		const bytes = chunkLength(node, slot);
		paths.late(slot, bytes, bytes > CHUNK_BYTES_MIN);
	} else if (state === PROBE) paths.lateTried(slot, progress.match[slot]);
	else noteFlight(node, slot);
	if (paths.isLate(slot)) progress.hasPaths = true;
}

/**
 * Records a missed heartbeat. Only the first of a silence counts, so that a peer that was switched off does not seem to
 * have a lossy link.
 */
function noteSilence({ configuration, nowMs, progress }: RaftState, slot: number): void {
	const isNew = nowMs - progress.contactMs[slot] < SILENT_BEATS * configuration.heartbeatMs;
	if (isNew) progress.paths.doubt(slot, nowMs, configuration.electionMsMax);
}

/** Called after the heartbeats to all peers. The next heartbeat judges by the responses to these. */
export function endPathRound(node: RaftState): void {
	const { progress } = node;
	progress.paths.round = node.round;
	if (progress.hasPaths) progress.hasPaths = progress.paths.isAny();
}

/** Notes the first append in flight as unanswered, if there is one. */
function noteFlight(node: RaftState, slot: number): void {
	const { log, progress } = node;
	const { paths } = progress;
	const first = progress.match[slot] + 1;
	const last = progress.firstInFlight(slot);
	if (last < first) paths.late(slot, 0, false);
	else if (first < log.firstCached) paths.late(slot, paths.bytes[slot], true);
	else paths.late(slot, log.rangeBytes(first, last), last > first);
}

/** Records that the peer has received a datagram of `bytes`, which may let the leader try a larger size. */
export function notePath(node: RaftState, slot: number, bytes: number): void {
	const { paths } = node.progress;
	if (paths.arrived(slot, bytes, node.nowMs, node.configuration.electionMsMax)) {
		// Mark: a leader tries longer datagrams again
		node.trace.event(EVENT_PATH, slot, paths.bytes[slot], 0);
	}
}

/** @returns bytes of the chunk that the peer wants next */
export function chunkLength(node: RaftState, slot: number): number {
	const { limits, progress, snapshot } = node;
	const size = node.peerKind[slot] === WITNESS_PEER ? snapshot.withheldSize : snapshot.size;
	const limit = Math.max(progress.paths.bytes[slot], CHUNK_BYTES_MIN);
	return Math.min(limits.snapshotChunkBytes, limit, size - progress.snapshotOffset[slot]);
}
