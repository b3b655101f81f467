/**
 * A power supply that is too weak for boards that work: all boards lose power as soon as one of them leads, again and
 * again. The entries that such a leader has written are never committed, and must not use up the log
 * (docs/internals/design.md#short-boots).
 */
import { LEADER } from "../../core/raft/data/role.ts";
import type { SimulatedNode } from "../world/node.ts";
import type { World } from "../world/world.ts";

/** Per mille of the occasions that are used: nothing else happens meanwhile. */
const STRIKES_PERMILLE = 60;
const FAILURES_MAX = 20;
/** Longest time until the power is back. */
const DARK_MS_MAX = 50;
/** Longest time until the power fails if there is no leader. */
const POWERED_MS = 3000;
/** The most that a clock is advanced at a boot, so that the election begins soon. */
const HEAD_START_MS = 2400;

export class WeakSupply {
	private readonly world: World;
	private readonly struck: (node: SimulatedNode) => void;
	/** Number of power failures that are still to come. */
	private left = 0;
	/** Counts the times with power: a plan for an earlier one is void. */
	private boots = 0;
	private active = true;

	/** @param struck called for each node that loses its power */
	constructor(world: World, struck: (node: SimulatedNode) => void) {
		this.world = world;
		this.struck = struck;
	}

	strike(): void {
		const { random } = this.world;
		if (this.left > 0 || !random.chance(STRIKES_PERMILLE)) return;
		this.left = random.between(2, FAILURES_MAX);
		this.fail();
	}

	/** From now on the power lasts; the caller starts the boards that have none. */
	stop(): void {
		this.left = 0;
		this.active = false;
	}

	/** Call this after each turn. */
	turned(node: SimulatedNode): void {
		const raft = node.replica?.member?.raft;
		if (this.left > 0 && raft?.role === LEADER && raft.commitIndex < raft.termStartIndex) this.failLater(0);
	}

	private failLater(delayMs: number): void {
		const { boots } = this;
		this.world.after(delayMs, () => {
			if (this.left > 0 && this.boots === boots) this.fail();
		});
	}

	private fail(): void {
		const { nodes, random } = this.world;
		this.left--;
		this.boots++;
		for (const node of nodes) {
			if (node.replica === null || node.isWiped) continue;
			this.struck(node);
			this.world.crash(node);
		}
		this.world.after(random.between(1, DARK_MS_MAX), () => {
			if (this.active) this.restore();
		});
	}

	/** All boards start together, and wait for a leader no longer than necessary. */
	private restore(): void {
		const { nodes, random } = this.world;
		for (const node of nodes) {
			if (node.replica !== null) continue;
			this.world.boot(node);
			node.clock.jump(random.between(1000, HEAD_START_MS));
		}
		if (this.left > 0) this.failLater(POWERED_MS);
	}
}
