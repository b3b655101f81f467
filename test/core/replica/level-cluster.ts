/** Whole replicas whose builds and level a test changes. */
import assert from "node:assert/strict";
import { Configuration, NOBODY } from "../../../core/configuration.ts";
import { type Limits, PROFILE_S } from "../../../core/limits.ts";
import { CALM } from "../../../sim/options/links.ts";
import { NEXT_BUILD, NEXT_ENTRY } from "../../../sim/world/builds.ts";
import { PORT, type SimulatedNode, World, type WorldOptions } from "../../../sim/world/world.ts";
import { serving } from "./asked-world.ts";

export const SMALL: Limits = { ...PROFILE_S, snapshotEvery: PROFILE_S.logEntries };

export class Cluster {
	readonly world: World;

	/** @param updated ids of the nodes that run the next release */
	constructor(updated: readonly number[], options: Partial<WorldOptions> = {}) {
		const usual = { seed: 5, nodes: 3, spares: 1, limits: SMALL, flashBytes: 256 * 1024, network: CALM };
		this.world = new World({ ...usual, ...options });
		for (const node of this.world.nodes) {
			if (updated.includes(node.id)) node.build = NEXT_BUILD;
			if (!node.joins) this.world.boot(node);
		}
		this.leader();
	}

	leader(): SimulatedNode {
		return serving(this.world);
	}

	node(id: number): SimulatedNode {
		return this.world.nodes[id - 1];
	}

	restart(node: SimulatedNode, build = node.build): void {
		if (node.replica !== null) this.world.crash(node);
		node.build = build;
		this.world.boot(node);
	}

	/** @returns the outcome of the call, or the reason why it was refused at once */
	change(edit: (next: Configuration) => void): number {
		const leader = this.leader();
		const current = leader.replica!.member!.raft.configuration;
		const next = new Configuration(SMALL.members);
		for (let slot = current.slotAfter(NOBODY); slot !== NOBODY; slot = current.slotAfter(slot))
			next.add(current.ids[slot], current.incarnations[slot], current.roles[slot], current.addresses[slot], PORT);
		next.copyNumbers(current);
		edit(next);
		let reason = -1;
		leader.replica!.application = { answered: (_call, why) => (reason = why) };
		const call = leader.replica!.changeConfiguration(next, current.index);
		if (call < 0) return -call;
		this.world.wake(leader, 0);
		assert.ok(
			this.world.runUntil(() => reason >= 0, this.world.nowMs + 10_000),
			"the call is not answered",
		);
		return reason;
	}

	/** Writes entries of the next level until the log no longer holds the earlier ones. */
	fill(): void {
		const leader = this.leader();
		const { raft } = leader.replica!.member!;
		for (let entries = 0; entries < 2 * SMALL.snapshotEvery + 10; entries++) {
			raft.propose(NEXT_ENTRY, new Uint8Array(8), 0, 8, 1000 + entries);
			// The test does not wait for these calls.
			raft.proposals.abandon(raft.completions);
			while (raft.takeCompletion());
			this.world.wake(leader, 0);
			this.world.run(this.world.nowMs + 50);
		}
		assert.ok(raft.log.baseIndex > raft.configuration.index, "the log still holds the entry that raised the level");
	}

	raise(level: number): number {
		return this.change((next) => {
			next.level = level;
		});
	}
}
