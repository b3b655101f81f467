/** The rules of core/replica/placement. Those that need a program are tested in test/application. */
import assert from "node:assert/strict";
import { EVENT_TRANSFER_BEGIN } from "../../../core/events.ts";
import { PROFILE_S } from "../../../core/limits.ts";
import { startElection, startPreVote } from "../../../core/raft/roles.ts";
import { repeatVoteRequests } from "../../../core/replica/placement/repeated-votes.ts";
import { CALM } from "../../../sim/options/links.ts";
import { type SimulatedNode, World, type WorldOptions } from "../../../sim/world/world.ts";
import { World as Rafts } from "../raft/world.ts";
import { observe } from "./asked-world.ts";

/** @returns three nodes, the leader first, and the ids of the targets of all transfers */
function led(options: Partial<WorldOptions>) {
	const world = new World({ seed: 1, nodes: 3, limits: PROFILE_S, flashBytes: 64 * 4096, network: CALM, ...options });
	const targets: number[] = [];
	const traced = ({ replica }: SimulatedNode, event: number, _term: number, slot: number) =>
		event === EVENT_TRANSFER_BEGIN && targets.push(replica?.member?.raft.slots.ids[slot] ?? 0);
	observe(world, { traced });
	for (const node of world.nodes) world.boot(node);
	world.run(5000);
	const leader = world.leader() as SimulatedNode;
	return { world, targets, nodes: [leader, ...world.nodes.filter((node) => node !== leader)] };
}

describe("a node without hints", () => {
	it("has no rules of placement, and keeps leading over a slow link", () => {
		const { nodes, targets, world } = led({});
		for (const node of nodes) world.links.slowDown(nodes[0].home, node.home, 300);
		world.run(30_000);
		assert.deepEqual([nodes[0].replica?.member?.placement, targets], [null, []]);
	});
});

describe("a leader without the router", () => {
	it("hands over after ten seconds, to the member that has it", () => {
		const { nodes, targets, world } = led({ hasSpare: true });
		nodes[0].hasRouter = nodes[1].hasRouter = false;
		world.run(13_900);
		assert.deepEqual(targets, []);
		world.run(60_000);
		assert.deepEqual(targets, [nodes[2].id]);
	});

	it("stays if nobody has it", () => {
		const { nodes, targets, world } = led({ hasSpare: true });
		for (const node of nodes) node.hasRouter = false;
		world.run(60_000);
		assert.deepEqual(targets, []);
	});

	it("does not hand over to another member without it, while the one that has it does not follow", () => {
		const { nodes, targets, world } = led({ hasSpare: true });
		nodes[0].hasRouter = nodes[1].hasRouter = false;
		world.pause(nodes[2], 30_000);
		world.run(60_000);
		assert.deepEqual(targets, [nodes[2].id]);
	});
});

describe("the repetition of requests for votes", () => {
	it("is due twice in a heartbeat, and ends when the node has long been without a leader", () => {
		const world = new Rafts(3);
		world.elect(1);
		world.heartbeat(1);
		const { raft } = world.member(2);
		const last = { votesRepeatedMs: 0 };
		for (const stand of [startPreVote, startElection]) {
			stand(raft, 0);
			assert.equal(repeatVoteRequests(raft, last), raft.nowMs + 75);
			raft.nowMs += 75;
			assert.deepEqual([repeatVoteRequests(raft, last), last.votesRepeatedMs], [raft.nowMs + 75, raft.nowMs]);
		}
		raft.nowMs += 4800;
		assert.equal(repeatVoteRequests(raft, last), Infinity);
	});
});
