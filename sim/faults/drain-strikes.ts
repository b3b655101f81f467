/** All nodes drain at once, as by a script that drains one board after another and never ends it. */
import { drain } from "../../core/raft/hand-over.ts";
import type { SimulatedNode } from "../world/node.ts";
import type { World } from "../world/world.ts";

/** Per mille of the occasions that are used. */
const STRIKES_PERMILLE = 100;

export class DrainStrikes {
	private readonly world: World;
	private readonly struck: (node: SimulatedNode) => void;

	/** @param struck called for each node that is ordered to drain */
	constructor(world: World, struck: (node: SimulatedNode) => void) {
		this.world = world;
		this.struck = struck;
	}

	/**
	 * Drains all nodes: usually for less than their wait for a leader, sometimes for longer. A draining cluster does
	 * little else, so this is rare.
	 */
	drainForAWhile(): void {
		const { nodes, random } = this.world;
		if (!random.chance(STRIKES_PERMILLE)) return;
		this.drainAll(nodes);
		this.world.after(random.chance(600) ? random.between(50, 2000) : random.between(2000, 10_000), () => this.lift());
	}

	drainAll(nodes: readonly SimulatedNode[]): void {
		for (const node of nodes) {
			this.struck(node);
			this.order(node, true);
		}
	}

	/** Ends all drains. */
	lift(): void {
		for (const node of this.world.nodes) this.order(node, false);
	}

	private order(node: SimulatedNode, isDraining: boolean): void {
		const raft = node.replica?.member?.raft;
		if (raft === undefined || raft.isDraining === isDraining) return;
		// This order did not come from a simulated operator.
		node.drainsByFault = true;
		drain(raft, isDraining);
		node.drainsByFault = false;
		this.world.wake(node, 0);
	}
}
