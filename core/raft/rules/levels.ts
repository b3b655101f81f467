/**
 * What the leader may propose at the cluster's level, and how nodes report which levels they speak. See data/levels.ts
 * for what a level is.
 */
import { DONE, LEVEL_NOT_SPOKEN, NOT_READY } from "../../reasons.ts";
import { FIRST_LEVEL } from "../data/levels.ts";
import { NO_PEER } from "../data/peer-slots.ts";
import type { RaftState } from "../state.ts";
import { reportLevels } from "./send.ts";

/** True if a leader of this build, in a cluster of this level, may propose entries of a type. */
export function hasEntries(node: RaftState, type: number): boolean {
	const { entryLevels } = node.build;
	return type < entryLevels.length && entryLevels[type] <= node.configuration.level;
}

/**
 * Checks whether all peers have answered the leader's request and speak a cluster level.
 * @returns DONE; LEVEL_NOT_SPOKEN if a peer does not speak it or did not answer in time; NOT_READY while answers are
 * awaited
 */
export function judgeLevels(node: RaftState, level: number): number {
	const { levels } = node;
	let isMissing = false;
	for (let slot = 0; slot < node.slots.count; slot++) {
		if (node.peerKind[slot] === NO_PEER) continue;
		if (!levels.hasAnswered(slot)) isMissing = true;
		else if (levels.lacks(slot, level)) return LEVEL_NOT_SPOKEN;
	}
	if (!isMissing) return DONE;
	return levels.isAsking ? NOT_READY : LEVEL_NOT_SPOKEN;
}

/** Asks the peers that have not reported their levels yet. Called with each heartbeat, for up to `electionMsMax`. */
export function askLevels(node: RaftState): void {
	const { levels } = node;
	const isLate = node.nowMs - levels.askedMs > node.configuration.electionMsMax;
	levels.isAsking = false;
	for (let slot = 0; slot < node.slots.count && !isLate; slot++) {
		if (node.peerKind[slot] === NO_PEER || levels.hasAnswered(slot)) continue;
		levels.isAsking = true;
		reportLevels(node, slot, levels.question, 1);
	}
}

/**
 * Reports a follower's levels once to a new leader, so that operators can see them. Before it raises the cluster level,
 * the leader asks again.
 */
export function announceLevels(node: RaftState, leader: number): void {
	if (node.build.highest > FIRST_LEVEL) reportLevels(node, leader, 0, 0);
}
