/** A node whose spare sector is in use spares its flash (docs/internals/design.md#wear). */
import assert from "node:assert/strict";
import { COMPACT } from "../../../core/command.ts";
import { drain } from "../../../core/raft/hand-over.ts";
import { DONE, FLASH_WORN } from "../../../core/reasons.ts";
import { STATUS_FLASH_DAYS, WORN_OUT } from "../../../core/wire/status.ts";
import { type SimulatedNode, World } from "../../../sim/world/world.ts";
import { SimulatedClient } from "../client/simulated-client.ts";
import { ask, askNode, followerOf, key, leaderOf, memberOf, OPTIONS, started, statusOf } from "./asked-world.ts";

/** Writes until the leader has met a worn sector, and has had time to act. */
function wornOut(nodes: number): { world: World; client: SimulatedClient; worn: SimulatedNode } {
	const world = started(new World({ ...OPTIONS, nodes }));
	const client = new SimulatedClient(world, 1, 1);
	const worn = leaderOf(world);
	const { log, medium } = memberOf(worn).journal;
	assert.equal(statusOf(worn)[STATUS_FLASH_DAYS], 0);
	worn.flash.stuck.add(log.ring.placeOf(log.ring.headSequence + 1) / medium.sectorSize);
	for (let i = 0; i < 20 && !medium.isWorn; i++) ask(world, (answered) => client.put("key", "x".repeat(300), answered));
	world.run(world.nowMs + 3000);
	assert.equal(statusOf(worn)[STATUS_FLASH_DAYS], WORN_OUT);
	return { world, client, worn };
}

describe("a leader whose flash is worn out", () => {
	it("hands over, still counts for a majority, and drains again after a restart", () => {
		const { client, world, worn } = wornOut(2);
		assert.notEqual(leaderOf(world).id, worn.id);
		assert.equal(ask(world, (answered) => client.put("key", "a", answered)).reason, DONE);
		world.crash(worn);
		world.boot(worn);
		world.run(world.nowMs + 500);
		assert(memberOf(worn).raft.isDraining);
	});

	it("refuses puts by name if no other member can lead, and still reads, deletes and compacts", () => {
		const { client, world, worn } = wornOut(1);
		const { raft, store } = memberOf(worn);
		const { revision } = store;
		ask(world, (answered) => client.put("key", "a", answered));
		assert.deepEqual([client.client.attempts.calls[0].lastRefusal, store.revision], [FLASH_WORN, revision]);
		assert.equal(askNode(world, client, (own, call) => own.get(call, key, 0, key.length)).reason, DONE);
		assert.equal(askNode(world, client, (own, call) => own.delete(call, key, 0, key.length)).reason, DONE);
		const compacted = askNode(world, client, (own, call) => own.write(call, COMPACT, revision, key, 0, 0, key, 0, 0));
		assert.equal(compacted.reason, DONE);
		drain(raft, false);
		world.run(world.nowMs + 3000);
		assert.equal(ask(world, (answered) => client.put("key", "a", answered)).reason, DONE);
	});
});

describe("a follower with a worn sector in a snapshot slot", () => {
	it("replaces the sector when the leader's snapshot does not read back", () => {
		const world = started(new World({ ...OPTIONS, nodes: 3 }));
		const client = new SimulatedClient(world, 1, 1);
		const node = followerOf(world);
		node.flash.stuck.add(memberOf(node).journal.snapshots.offsetOf(1) / node.flash.sectorSize);
		world.crash(node);
		while (memberOf(leaderOf(world)).journal.firstIndex < 10)
			ask(world, (answered) => client.put("key", "x".repeat(300), answered));
		world.boot(node);
		assert(world.runUntil(() => memberOf(node).snapshots.installed > 0, world.nowMs + 10_000));
		assert(memberOf(node).journal.medium.isWorn);
	});
});
