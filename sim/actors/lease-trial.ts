/**
 * Tests leases where they help and where they could break: a leader that no other node can reach, while clients
 * still can. Its clock is as slow, and all other clocks are as fast, as the run's spread allows.
 */

import type { Options } from "../options/options.ts";
import { Random } from "../random.ts";
import type { SimulatedNode } from "../world/node.ts";
import type { Services } from "../world/services.ts";
import type { World } from "../world/world.ts";

const EVERY_MS_MIN = 1500;
const EVERY_MS_MAX = 5000;
const OUTAGE_MS_MIN = 1500;
const OUTAGE_MS_MAX = 4000;
const LATE_MS_MAX = 1000;

export class LeaseTrial {
	private readonly world: World;
	private readonly services: Services;
	private readonly spreadPermille: number;
	private readonly random: Random;
	private active = true;

	constructor(world: World, options: Options, services: Services) {
		this.world = world;
		this.services = services;
		this.spreadPermille = options.clockSpreadPermille;
		this.random = new Random(options.seed ^ 0x3c6ef372);
		this.plan();
	}

	/** Ends the trial; the caller mends the links and the clocks. */
	stop(): void {
		this.active = false;
	}

	private plan(): void {
		this.world.after(this.random.between(EVERY_MS_MIN, EVERY_MS_MAX), () => {
			if (!this.active) return;
			const leader = this.world.leader();
			if (leader !== undefined) this.cutOff(leader);
			this.plan();
		});
	}

	private cutOff(leader: SimulatedNode): void {
		const { nodes } = this.world;
		const outageMs = this.random.between(OUTAGE_MS_MIN, OUTAGE_MS_MAX);
		// Responses that are delayed for long arrive after the link is cut: they must prolong no lease (pitfall 38).
		const lateMs = this.random.chance(500) ? this.random.between(100, LATE_MS_MAX) : 0;
		leader.impair(this.world.nowMs + lateMs + outageMs);
		leader.clock.setRate(1000 - this.spreadPermille);
		this.services.leaseTrials++;
		for (const other of nodes) {
			if (other === leader) continue;
			other.clock.setRate(1000 + this.spreadPermille);
			if (lateMs > 0) this.world.links.slowDown(other.home, leader.home, lateMs);
			this.world.after(lateMs, () => this.cut(leader, other, outageMs));
		}
	}

	private cut(leader: SimulatedNode, other: SimulatedNode, outageMs: number): void {
		if (!this.active) return;
		const { links } = this.world;
		const ways = [
			[leader.home, other.home],
			[other.home, leader.home],
		];
		for (const [from, to] of ways) {
			links.cut(from, to);
			this.world.after(outageMs, () => links.mend(from, to));
		}
	}
}
