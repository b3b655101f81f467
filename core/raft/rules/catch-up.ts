/**
 * Whether a learner has caught up, so that it may vote. The log grows while it is being copied, so the leader measures
 * in catch-up rounds (`CatchUp` in data/progress.ts). If a round takes no longer than an election timeout, the peer
 * would not hold up commits for longer either (thesis §4.2.1, pitfall 56). Rounds are measured at heartbeats, so
 * messages cost nothing extra.
 */
import { NO_PEER } from "../data/peer-slots.ts";
import type { RaftState } from "../state.ts";

/** Called with each heartbeat: starts the next round of each peer whose last one has ended. */
export function observeRounds(node: RaftState): void {
	const { log, nowMs, progress } = node;
	for (let slot = 0; slot < node.slots.count; slot++) {
		if (node.peerKind[slot] !== NO_PEER) progress.catchUp.observe(slot, progress.match[slot], log.lastIndex, nowMs);
	}
}

/** True if the last round was short, the current one is not long yet, and the peer was heard recently. */
export function isCaughtUp(node: RaftState, slot: number): boolean {
	const { nowMs, progress } = node;
	const { catchUp } = progress;
	const { electionMsMin } = node.configuration;
	// Entries that the peer has acknowledged since the last heartbeat count too.
	catchUp.observe(slot, progress.match[slot], node.log.lastIndex, nowMs);
	const isHeard = progress.round[slot] > 0 && nowMs - progress.contactMs[slot] <= electionMsMin;
	return isHeard && catchUp.tookMs[slot] <= electionMsMin && nowMs - catchUp.startMs[slot] <= electionMsMin;
}
