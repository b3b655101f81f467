/** A full node of profile F, with the times of a flash chip. */
import assert from "node:assert/strict";
import { PROFILE_F, PROFILE_F_PARTITION_BYTES } from "../../../../core/limits.ts";
import { TimedCluster } from "../../../../sim/bench/turns.ts";
import { CALM } from "../../../../sim/options/links.ts";
import { World } from "../../../../sim/world/world.ts";

/** Bytes of the records of a full store. */
const STATE_BYTES = 500_000;

function fullCluster(flashBytes: number): TimedCluster {
	const cluster = new TimedCluster(flashBytes);
	cluster.fill();
	return cluster;
}

/** @returns the most bytes that one turn reads while so many leases end, each with so many keys all over the store */
function mostBytesToEnd(leases: number, keys: number): number {
	const cluster = fullCluster(PROFILE_F_PARTITION_BYTES);
	const { flash, member, replica } = cluster.leader;
	const turn = replica.turn.bind(replica);
	let most = 0;
	replica.turn = () => {
		const before = flash.readBytes;
		const idleMs = turn();
		most = Math.max(most, flash.readBytes - before);
		return idleMs;
	};
	cluster.revokeWideLeases(leases, keys);
	assert.equal(member.store.keys.count, PROFILE_F.keys - leases * keys);
	return most;
}

describe("profile F", () => {
	it("has a third of its keys in a partition of 1 MiB, with the limits of docs/internals/store-limits.md", () => {
		const limits = { ...PROFILE_F, keys: 3333, liveBytes: 139_811, treeSectors: 174 };
		const world = new World({ seed: 1, nodes: 1, limits, flashBytes: 1024 * 1024, network: CALM });
		world.boot(world.nodes[0]);
		const member = world.nodes[0].replica?.member;
		assert.deepEqual([member?.store.keys.capacity, member?.journal.log.ring.sectors], [128 * 1024, 68]);
	});

	it("ends a lease with two keys far apart without reading the keys between them", () => {
		const most = mostBytesToEnd(1, 2);
		assert.ok(most < STATE_BYTES / 8, `a turn has read ${most} bytes`);
	});

	it("ends leases with keys in many tables in turns of their own, so that no watchdog stops all members", () => {
		const most = mostBytesToEnd(PROFILE_F.leases, 16);
		assert.ok(most < STATE_BYTES / 2, `a turn has read ${most} bytes`);
	});
});
