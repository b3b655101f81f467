/** Counts hand-overs that leaders begin by themselves: to a higher priority, after their own removal, or by hints. */
import { EVENT_LEADER, EVENT_TRANSFER_BEGIN } from "../../core/events.ts";
import { NO_CALL } from "../../core/raft/data/proposals.ts";
import type { SimulatedNode } from "../world/node.ts";
import type { Services } from "../world/services.ts";

export class HandOvers {
	private readonly services: Services;
	/** The latest hand-over: its target, its term, and its reason. */
	private target = 0;
	private term = 0;
	private reason: "handOversOfRemoved" | "handOversByPriority" | "handOversByHints" = "handOversByHints";

	constructor(services: Services) {
		this.services = services;
	}

	/** Call this with every event of a node: its term, and the number after it. */
	traced(node: SimulatedNode, event: number, term: number, slot: number): void {
		const raft = node.replica?.member?.raft;
		if (event === EVENT_LEADER && node.id === this.target && term === this.term) this.services[this.reason]++;
		if (event !== EVENT_TRANSFER_BEGIN || raft === undefined) return;
		const isOwn = raft.transfer.call === NO_CALL && !raft.isDraining;
		this.target = isOwn ? raft.slots.ids[slot] : 0;
		this.term = term + 1;
		const { priorities } = raft.configuration;
		if (raft.change.isResigning) this.reason = "handOversOfRemoved";
		else this.reason = priorities[slot] > priorities[raft.self] ? "handOversByPriority" : "handOversByHints";
	}
}
