/**
 * Whether the new voters can be reached. A change of the voters is in force as soon as it is appended, so its own
 * commit needs a majority of the new voters (Raft §6). Without that majority, nodes that are alive lose their service
 * until the dead ones come back:
 *
 *   voters 1 2 3, node 3 dead     nodes 1 and 2 serve
 *   change to 1 3                 node 1 has it in its log, needs node 3 to commit it, and steps down
 *                                 node 2 still has 1 2 3 and lacks the entry, so node 1 refuses its vote
 *
 * So the leader asks before it appends. It opens a round and waits until a majority of the new voters has answered it;
 * for a joint configuration, a majority of both halves. An earlier response is not enough, because the node may have
 * died since. A change that removes a dead node needs no response from it, so it stays possible (etcd-io/etcd#15710).
 * Leaving a joint configuration is never refused: both of its majorities were needed to commit it.
 */
import { NOBODY } from "../../configuration.ts";
import { DONE, NOT_READY, QUORUM_AT_RISK } from "../../reasons.ts";
import { NO_PEER } from "../data/peer-slots.ts";
import { isQuorumOf } from "../data/quorum.ts";
import type { RaftState } from "../state.ts";
import { wakeGroup } from "./quiescence.ts";
import { openRound } from "./replicate.ts";

/** For `isHeard`: a peer counts though it has answered no round. */
const ANY_ROUND = -1;
/** For `isHeard`: no peer counts, only the leader itself. */
const NO_ANSWER = Infinity;

/**
 * Returns whether a majority of the draft's voters was heard within the shortest election timeout. The leader counts as
 * heard.
 * @param round a peer counts only if it has answered this round or a later one
 */
function isHeard(node: RaftState, round: number): boolean {
	const { configuration, nowMs, peerKind, progress, self } = node;
	const { draft } = node.change;
	let heard = 0;
	for (let row = 0; row < draft.count; row++) {
		const slot = configuration.slotOfIncarnation(draft.ids[row], draft.incarnations[row]);
		if (slot === NOBODY) continue;
		if (slot !== self) {
			if (peerKind[slot] === NO_PEER || progress.round[slot] < round) continue;
			if (nowMs - progress.contactMs[slot] >= configuration.electionMsMin) continue;
		}
		heard |= 1 << row;
	}
	return isQuorumOf(heard, draft);
}

/**
 * True if so many of the draft's voters are silent that the rest is no majority. Just after quiescence, and at the
 * beginning of a term, silence proves nothing yet: then the leader asks.
 */
export function isOutOfReach(node: RaftState): boolean {
	if (isHeard(node, ANY_ROUND)) return false;
	// Mark: a leader refuses a change because voters are silent
	return true;
}

/** True if the leader alone is a majority of the draft's voters, so that it need not ask. */
export function selfSuffices(node: RaftState): boolean {
	return isHeard(node, NO_ANSWER);
}

/**
 * Opens a round to check which peers are alive. If its messages are lost, the next heartbeats serve the same purpose.
 */
export function askVoters(node: RaftState): void {
	wakeGroup(node);
	node.change.askedMs = node.nowMs;
	openRound(node);
	node.change.votersRound = node.round;
}

/**
 * @returns DONE if a majority of the draft's voters has answered; NOT_READY while there is time left; then
 * QUORUM_AT_RISK
 */
export function judgeVoters(node: RaftState): number {
	const { change } = node;
	if (isHeard(node, change.votersRound)) return DONE;
	if (node.nowMs - change.askedMs < node.configuration.electionMsMin) return NOT_READY;
	// Mark: a change fails because voters do not answer
	return QUORUM_AT_RISK;
}
