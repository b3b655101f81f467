/** Clocks that change their rate or jump, and election timers that fire too early. */

import type { Options } from "../options/options.ts";
import type { SimulatedNode } from "../world/node.ts";
import type { World } from "../world/world.ts";

/** Faults of clocks. */
type ClockFault = "clock rate" | "clock jump" | "impatience";

export class ClockStrikes {
	private readonly world: World;
	private readonly options: Options;
	private readonly struck: (fault: ClockFault, node: SimulatedNode) => void;
	private readonly anyNode: () => SimulatedNode;
	private active = true;

	/**
	 * @param struck called for each node whose clock is struck
	 * @param anyNode returns the next random node
	 */
	constructor(
		world: World,
		options: Options,
		struck: (fault: ClockFault, node: SimulatedNode) => void,
		anyNode: () => SimulatedNode,
	) {
		this.world = world;
		this.options = options;
		this.struck = struck;
		this.anyNode = anyNode;
	}

	/** Stops repeated strikes. */
	stop(): void {
		this.active = false;
	}

	/** From now on the node's clock runs at another rate, as crystals do when they get warm. */
	setRate(node: SimulatedNode): void {
		const { clockSpreadPermille } = this.options;
		this.struck("clock rate", node);
		node.clock.setRate(1000 + this.world.random.between(-clockSpreadPermille, clockSpreadPermille));
	}

	jump(node: SimulatedNode): void {
		this.struck("clock jump", node);
		const { random } = this.world;
		node.clock.jump(random.chance(700) ? random.between(1, 500) : random.between(500, 10_000));
		this.world.wake(node, 0);
	}

	/**
	 * The leader goes silent for a moment, and all other nodes but one time out. This repeats, so that terms follow
	 * each other before anything is committed, and old leaders wake up among new ones.
	 */
	losePatience(spared: SimulatedNode): void {
		const { nodes, random } = this.world;
		const leader = this.world.leader();
		if (leader !== undefined && random.chance(800)) this.world.pause(leader, random.between(5, 300));
		for (const node of nodes) {
			if (node === spared || node.replica === null || node.isWiped || random.chance(150)) continue;
			this.struck("impatience", node);
			node.clock.jump(random.between(1200, 2400));
			this.world.wake(node, 0);
		}
		if (random.chance(400)) return;
		this.world.after(random.between(5, random.chance(500) ? 120 : 800), () => {
			if (this.active) this.losePatience(random.chance(600) ? spared : this.anyNode());
		});
	}
}
