/**
 * Keeps the leadership at a member that has the router. The spare path lets a board lead without one, but laptops and
 * client boards have only UDP, and could not write.
 */
import { NOBODY } from "../../configuration.ts";
import { NO_CALL } from "../../raft/data/proposals.ts";
import { LEADER } from "../../raft/data/role.ts";
import type { Raft } from "../../raft/raft.ts";
import { chooseTarget, mayLead } from "../../raft/rules/successors.ts";
import type { NodePorts } from "../node-ports.ts";

type Radio = Required<NonNullable<NodePorts["spare"]>>;

const LOOK_MS = 1000;
/** When the router goes or returns for all, the boards differ for some seconds. That must not move the leadership. */
const PATIENCE_MS = 10_000;

export class LostRouter {
	private readonly network: Radio;
	private lookMs = 0;
	private handOverMs: number;

	constructor(network: Radio, nowMs: number) {
		this.network = network;
		this.handOverMs = nowMs + PATIENCE_MS;
	}

	turn(raft: Raft): void {
		const { nowMs } = raft;
		if (nowMs < this.lookMs) return;
		this.lookMs = nowMs + LOOK_MS;
		const online = this.voters(raft, true);
		const hasRouter = this.network.hasRouter(raft.self);
		// If nobody has the router, one leader is as good as another.
		raft.noteOffline(hasRouter || online !== 0 ? this.voters(raft, false) : 0);
		if (hasRouter || online === 0) this.handOverMs = nowMs + PATIENCE_MS;
		if (raft.role !== LEADER || nowMs < this.handOverMs) return;
		// While the cluster is quiescent every peer seems to be silent, and none would be chosen.
		raft.wake();
		const target = chooseTarget(raft, 0, online);
		if (target === NOBODY) return;
		this.handOverMs = nowMs + PATIENCE_MS;
		raft.transferLeadership(target, NO_CALL);
	}

	/** @returns a bit by slot: the other voters that have lately said that they have the router, or that they have not */
	private voters(raft: Raft, haveRouter: boolean): number {
		const { network } = this;
		let slots = 0;
		for (let slot = 0; slot < raft.configuration.count; slot++) {
			if (slot === raft.self || !mayLead(raft, slot) || !network.reaches(slot)) continue;
			if (network.hasRouter(slot) === haveRouter) slots |= 1 << slot;
		}
		return slots;
	}
}
