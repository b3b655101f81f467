/**
 * Plays the program and the radio of each board. While the faults last, boards get and lose jobs and the router at
 * random. Afterwards the hints stay as they are, so the cluster must recover under any mix of them.
 */
import { Random } from "../random.ts";
import type { World } from "../world/world.ts";

/** The longest time between two changes. A leader waits 10 s for its router, so hints must often last that long. */
const CHANGE_MS_MAX = 3000;

export class Hints {
	private readonly world: World;
	private readonly random: Random;
	private active = true;

	constructor(world: World, seed: number) {
		this.world = world;
		this.random = new Random(seed ^ 0x428a2f98);
		for (const node of world.nodes) {
			node.holdsJob = this.random.chance(500);
			node.hasRouter = this.random.chance(500);
		}
		this.plan();
	}

	stop(): void {
		this.active = false;
	}

	private plan(): void {
		const { random, world } = this;
		world.after(random.between(1, CHANGE_MS_MAX), () => {
			if (!this.active) return;
			const node = world.nodes[random.below(world.nodes.length)];
			if (random.chance(700)) node.holdsJob = !node.holdsJob;
			else node.hasRouter = !node.hasRouter;
			this.plan();
		});
	}
}
