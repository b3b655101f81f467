/** Answers the leader's question whether the voters are alive, without a network. */

import { hearPeer } from "../../../core/raft/commit.ts";
import { NO_PEER } from "../../../core/raft/data/peer-slots.ts";
import type { Raft } from "../../../core/raft/raft.ts";

/** @param answers whether the node in a slot answers */
export function hearVoters(leader: Raft, answers: (slot: number) => boolean = () => true): void {
	const { change, peerKind } = leader;
	for (let slot = 0; slot < peerKind.length; slot++) {
		if (change.isWaiting && peerKind[slot] !== NO_PEER && answers(slot)) hearPeer(leader, slot, change.votersRound);
	}
}
