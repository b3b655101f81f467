/**
 * The promise of a lease: while a leader may answer from it, no other node leads a later term (thesis §6.4.1).
 * Where clocks err by more than leases allow for, the promise breaks; then the checks count instead of throwing.
 */

import { EVENT_LEADER } from "../../core/events.ts";
import { COUNTER_LEASE_READS } from "../../core/raft/data/counters.ts";
import { holdsLease } from "../../core/raft/rules/lease.ts";
import type { Operation } from "../history/history.ts";
import type { SimulatedNode } from "../world/node.ts";
import type { Services } from "../world/services.ts";
import type { World } from "../world/world.ts";

export class Leases {
	private readonly world: World;
	private readonly services: Services;
	private readonly mayBreak: boolean;
	/** The highest term that any node has led. */
	private term = 0;
	/** World times at which leaders answered from their leases, ascending; kept only where leases may break. */
	private readonly answeredMs: number[] = [];
	/** By id - 1: reads that the node has served from its lease since boot. */
	private readonly reads: number[] = [];

	/** @param mayBreak clocks err by more than leases allow for */
	constructor(world: World, services: Services, mayBreak: boolean) {
		this.world = world;
		this.services = services;
		this.mayBreak = mayBreak;
	}

	/** Call this with every event of a node. */
	traced(event: number, term: number): void {
		if (event !== EVENT_LEADER || term <= this.term) return;
		this.term = term;
		for (const node of this.world.nodes) this.checkOutlived(node, term);
	}

	/** Asks every node whether it would serve a read now, because no read may arrive at this very moment. */
	private checkOutlived(node: SimulatedNode, term: number): void {
		const raft = node.replica?.member?.raft;
		if (raft === undefined || raft.term >= term || raft.configuration.leaseMs === 0) return;
		// The node's driver reports the pause before any read arrives.
		if (node.clock.stands) return;
		const { nowMs } = raft;
		raft.nowMs = Math.max(nowMs, node.clock.milliseconds());
		const isHeld = holdsLease(raft);
		raft.nowMs = nowMs;
		if (!isHeld) return;
		if (!this.mayBreak) throw new Error(`lease: node ${node.id} holds one of term ${raft.term} while ${term} is led`);
		this.services.leasesOutlived++;
	}

	/** A node has booted and has served nothing yet. */
	booted(node: SimulatedNode): void {
		this.reads[node.id - 1] = 0;
	}

	/** A turn of a node is over. */
	turned(node: SimulatedNode): void {
		const raft = node.replica?.member?.raft;
		if (raft === undefined || raft.configuration.leaseMs === 0) return;
		const served = raft.counters[COUNTER_LEASE_READS];
		for (let read = this.reads[node.id - 1]; read < served; read++) this.answers(node, raft.term);
		this.reads[node.id - 1] = served;
	}

	private answers(node: SimulatedNode, term: number): void {
		this.services.leaseReads++;
		if (this.mayBreak) this.answeredMs.push(this.world.nowMs);
		if (term >= this.term) return;
		if (!this.mayBreak) throw new Error(`lease: node ${node.id} holds one of term ${term} while ${this.term} is led`);
		this.services.leaseReadsLate++;
	}

	/** @returns true if a lease may have served this read: some leader used one while the read was under way */
	mayHaveServed(operation: Operation): boolean {
		if (operation.operation !== "get" && operation.operation !== "range") return false;
		const { call, return: returned } = operation;
		return this.answeredMs.some((ms) => ms >= call && (returned === null || ms <= returned));
	}
}
