/**
 * Power fails soon after each start, again and again. This leaves first entries of leaders in the log that no leader
 * ever commits. Such short boots must not use up what a leader needs: when the power stays on, the cluster serves
 * again.
 */
import assert from "node:assert/strict";
import { sectorRoomBytes, snapshotBytesMax } from "../../../../core/journal/medium/layout.ts";
import { type Limits, PROFILE_M, PROFILE_S } from "../../../../core/limits.ts";
import { STORAGE_RESERVE_BYTES } from "../../../../core/raft/data/proposals.ts";
import { CALM } from "../../../../sim/options/links.ts";
import { World } from "../../../../sim/world/world.ts";

const SECTOR_BYTES = 4096;
/** Longer than an election takes. */
const POWERED_MS = 5000;
const BOOTS = 150;

/** @returns bytes of the smallest flash with which a node of these limits starts */
function smallestFlash(limits: Limits): number {
	const log = Math.ceil((2 * STORAGE_RESERVE_BYTES) / sectorRoomBytes(limits, SECTOR_BYTES)) + 3;
	const snapshots = 2 * Math.ceil((80 + snapshotBytesMax(limits)) / SECTOR_BYTES);
	return (8 + snapshots + log) * SECTOR_BYTES;
}

/**
 * All nodes lose power as soon as one of them has written a leader's first entry.
 * @param idleMs how long each boot has lasted, by the nodes' clocks, before they elect a leader
 */
function loseLeaders(world: World, idleMs = 0): number {
	let leaders = 0;
	for (let boot = 0; boot < BOOTS; boot++) {
		for (const node of world.nodes) {
			world.boot(node);
			if (idleMs > 0) node.clock.jump(idleMs);
		}
		const before = world.nodes.map(({ replica }) => replica?.member?.journal.lastIndex ?? 0);
		const hasWritten = () =>
			world.nodes.some(({ replica }, at) => (replica?.member?.journal.lastIndex ?? 0) > before[at]);
		if (world.runUntil(hasWritten, world.nowMs + POWERED_MS)) leaders++;
		for (const node of world.nodes) world.crash(node);
	}
	return leaders;
}

/** @returns true if the cluster has a leader that commits within ten election timeouts */
function serves(world: World): boolean {
	for (const node of world.nodes) if (node.replica === null) world.boot(node);
	const isServing = () => {
		const raft = world.leader()?.replica?.member?.raft;
		return raft !== undefined && raft.commitIndex >= raft.termStartIndex;
	};
	return world.runUntil(isServing, world.nowMs + 10 * world.configuration().electionMsMax);
}

describe("short boots", () => {
	const cases: [string, number, Limits, number, number][] = [
		["a single node uses up the terms of its log", 1, PROFILE_M, 1024 * 1024, 32],
		["three nodes use up the terms of their logs", 3, PROFILE_M, 1024 * 1024, 32],
		["a single node uses up the smallest log on flash", 1, PROFILE_S, smallestFlash(PROFILE_S), 3],
		["three nodes use up the smallest logs on flash", 3, PROFILE_S, smallestFlash(PROFILE_S), 3],
	];
	for (const [what, nodes, limits, flashBytes, leadersMin] of cases)
		it(`never make a cluster unusable: ${what}`, () => {
			const world = new World({ seed: 1, nodes, limits, flashBytes, network: CALM });
			assert.ok(loseLeaders(world) >= leadersMin);
			assert.ok(serves(world));
		});

	// Seed 304665 of the simulator: each boot took a sector of the log, until none was free.
	for (const nodes of [1, 3])
		it(`never make a cluster of ${nodes} unusable: power fails after four election timeouts`, () => {
			const flashBytes = smallestFlash(PROFILE_S);
			const world = new World({ seed: 1, nodes, limits: PROFILE_S, flashBytes, network: CALM });
			assert.ok(loseLeaders(world, 4 * world.configuration().electionMsMax) >= 16);
			assert.ok(serves(world));
		});

	it("never make a cluster unusable: power fails in each erase", () => {
		const flashBytes = smallestFlash(PROFILE_S);
		const world = new World({ seed: 1, nodes: 3, limits: PROFILE_S, flashBytes, network: CALM });
		let cuts = 0;
		for (let boot = 0; boot < BOOTS; boot++) {
			for (const node of world.nodes) {
				if (node.replica !== null) continue;
				node.flash.powerOn();
				node.flash.arm(world.random, "unsettled erase", 0);
				world.bootOn(node);
			}
			world.runUntil(() => world.nodes.some(({ replica }) => replica === null), world.nowMs + POWERED_MS);
			cuts += world.nodes.filter(({ replica }) => replica === null).length;
		}
		assert.ok(cuts >= BOOTS);
		for (const node of world.nodes) node.flash.disarm();
		assert.ok(serves(world));
	});
});
