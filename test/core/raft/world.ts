/** A cluster with helper functions for unit tests, and forged datagrams. */
import assert from "node:assert/strict";
import type { Configuration } from "../../../core/configuration.ts";
import type { Limits } from "../../../core/limits.ts";
import { LEADER } from "../../../core/raft/data/role.ts";
import { Cluster } from "./cluster.ts";
import type { Member } from "./member.ts";
import type { Packet, Watcher } from "./watcher.ts";

export class World {
	readonly cluster: Cluster;
	readonly answers: string[] = [];
	/** What the nodes traced, in order. */
	readonly events: { readonly id: number; readonly event: number; readonly numbers: readonly number[] }[] = [];
	private call = 1;

	constructor(voters: number, limits: Partial<Limits> = {}, seed = 1, numbers: Partial<Configuration> = {}) {
		const watcher: Watcher = {
			event: ({ id }, event, ...numbers) => this.events.push({ id, event, numbers }),
			answered: (member, call, reason) => this.answers.push(`${member.id}:${call}:${reason}`),
		};
		this.cluster = new Cluster(voters, 0, limits, seed, watcher, numbers);
	}

	member(id: number): Member {
		return this.cluster.members[id - 1];
	}

	/** Delivers until the network is empty. @returns what was delivered */
	settle(): Packet[] {
		return this.cluster.settle();
	}

	/** Handles the effects of a node, and delivers all that follows. */
	work(id: number): void {
		this.cluster.work(this.member(id));
		this.settle();
	}

	elect(id: number): void {
		this.cluster.nowMs += this.cluster.configuration.electionMsMax;
		this.cluster.tick(this.member(id));
		this.settle();
		assert.equal(this.member(id).raft.role, LEADER);
	}

	heartbeat(id: number): Packet[] {
		this.cluster.nowMs += this.cluster.configuration.heartbeatMs;
		this.cluster.tick(this.member(id));
		return this.settle();
	}

	/** @returns the leader's reason */
	propose(id: number, length: number): number {
		return this.cluster.propose(this.member(id), this.call++, "x".repeat(length));
	}

	packet(kind: number, from: number, to: number, columns: number[], bytes: number[] = []): void {
		const fields = [kind, ...columns];
		this.cluster.invariants.hasForged = true;
		this.cluster.deliver({ kind, from: from - 1, to: to - 1, fields, bytes: Uint8Array.from(bytes) });
	}
}

/** @returns a world in which node 1 leads, and all have answered it */
export function led(voters = 3, numbers: Partial<Configuration> = {}): World {
	const world = new World(voters, {}, 1, numbers);
	world.elect(1);
	world.heartbeat(1);
	return world;
}
