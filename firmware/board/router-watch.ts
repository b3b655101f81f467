/**
 * Keeps the leadership at a member that has the router. The spare path lets a board lead without one, but laptops and
 * client boards have only UDP, and could not write.
 */
import { NO_CALL } from "../../core/raft/data/proposals";
import { LEADER } from "../../core/raft/data/role";
import type { Raft } from "../../core/raft/raft";
import { chooseTarget, mayLead } from "../../core/raft/rules/successors";
import type { SparePeers } from "./spare-peers";

const LOOK_MS = 1000;
/** When the router goes or returns for all, the boards differ for some seconds. That must not move the leadership. */
const PATIENCE_MS = 10_000;

export class RouterWatch {
	private readonly peers: SparePeers;
	private lookMs = 0;
	private handOverMs = PATIENCE_MS;

	constructor(peers: SparePeers) {
		this.peers = peers;
	}

	/**
	 * Call it after each turn of the node.
	 * @returns true if the node needs another turn
	 */
	turn(raft: Raft): boolean {
		const { nowMs } = raft;
		if (nowMs < this.lookMs) return false;
		this.lookMs = nowMs + LOOK_MS;
		const online = this.voters(raft, true);
		const isJoined = this.peers.address !== 0;
		// If nobody has the router, one leader is as good as another.
		raft.noteOffline(isJoined || online !== 0 ? this.voters(raft, false) : 0);
		if (isJoined || online === 0) this.handOverMs = nowMs + PATIENCE_MS;
		if (raft.role !== LEADER || nowMs < this.handOverMs) return false;
		this.handOverMs = nowMs + PATIENCE_MS;
		raft.transferLeadership(chooseTarget(raft, 0, online), NO_CALL);
		return true;
	}

	/** @returns a bit by slot: the other voters that have lately said that they have joined, or that they have not */
	private voters(raft: Raft, areJoined: boolean): number {
		const { peers } = this;
		let slots = 0;
		for (let slot = 0; slot < raft.configuration.count; slot++)
			if (mayLead(raft, slot) && peers.reaches(slot) && peers.isJoined(slot) === areJoined) slots |= 1 << slot;
		return slots;
	}
}
