/** A node that starts in slices answers for its status meanwhile, and finds little log to apply. */
import assert from "node:assert/strict";
import { Client } from "../../../../core/client/client.ts";
import { askNode } from "../../../../core/client/node-calls.ts";
import { READY, STARTING } from "../../../../core/journal/status.ts";
import { HIGHEST_LEVEL } from "../../../../core/level.ts";
import { DATAGRAM_BYTES, PROFILE_F, PROFILE_M } from "../../../../core/limits.ts";
import { LsmReplica } from "../../../../core/replica/lsm/replica.ts";
import { OPERATION_STATUS } from "../../../../core/wire/client-messages.ts";
import { roleName } from "../../../../core/wire/status.ts";
import { statusOf } from "../../../../platform/node/client/answers.ts";
import { NODE_CIPHER } from "../../../../platform/node/drivers/cipher.ts";
import { worstFlashes } from "../../../../sim/bench/aging.ts";
import { BenchNetwork } from "../../../../sim/bench/cluster.ts";
import { CLUSTER, portsWith } from "../../../../sim/bench/node.ts";
import { WearingNode } from "../../../../sim/bench/wear.ts";
import { MemoryFlash } from "../../../../sim/flash/memory-flash.ts";
import { clientNetwork } from "../../../../sim/world/sealing.ts";

for (const load of ["single writes", "a lease with 256 keys"] as const)
	describe(`a node of profile M that starts in slices, ${load === "single writes" ? "with" : "without"} a key`, () => {
		it("says how far it is, and then serves the same client", () => {
			const [image] = worstFlashes({ profile: "M", load }, NODE_CIPHER);
			const flash = new MemoryFlash(image.length, 4096);
			flash.bytes.set(image);
			const networks: BenchNetwork[] = [];
			for (const id of [1, 2, 3]) networks.push(new BenchNetwork(id, networks));
			let nowMs = 0;
			const entropy = { random32: () => Math.imul(++nowMs, 0x9e3779b1) >>> 0 };
			const clock = { milliseconds: () => nowMs };
			const ports = portsWith(flash, {
				network: networks[0],
				clock,
				entropy,
				cipher: NODE_CIPHER,
				startsInSlices: true,
			});
			const replica = new LsmReplica(ports, PROFILE_M);
			assert.deepEqual([replica.journalStatus, replica.member], [STARTING, null]);

			const network = clientNetwork(networks[2], load === "single writes" ? NODE_CIPHER : undefined, entropy, CLUSTER);
			const limits = { members: 1, writes: 1, reads: 1, requestBytes: 64 };
			const client = new Client(limits, CLUSTER.clusterHigh, CLUSTER.clusterLow, 0x12345678, 0x23456789, 3);
			client.members.set(1, 1, 1);
			const inbox = new Uint8Array(DATAGRAM_BYTES);
			const status = () => {
				askNode(client, 1, 1, OPERATION_STATUS, 0);
				for (let turns = 0; turns < 20; turns++) {
					client.tick(++nowMs);
					while (client.nextDatagram()) network.send(1, 1, client.datagram, client.datagramLength);
					replica.turn();
					networks[1].count = 0;
					for (let length = network.receive(inbox); length !== 0; length = network.receive(inbox))
						if (length > 0) client.receive(inbox, length);
					const call = client.nextAnswer();
					if (call !== null) return statusOf(call);
				}
				assert.fail(`the node does not answer at ${replica.startPercent} percent`);
			};
			const percents: number[] = [];
			let last = status();
			for (; last["journal"] === STARTING; last = status()) {
				assert.deepEqual([roleName(last["role"]), last["id"]], ["starting", 1]);
				percents.push(last["startPercent"]);
			}
			assert.deepEqual(
				percents,
				[...percents].sort((one, other) => one - other),
			);
			assert.ok(percents[0] < 10 && percents[percents.length - 1] > 90 && new Set(percents).size > 30, `${percents}`);
			assert.deepEqual([last["journal"], last["keys"], last["startPercent"] ?? 0], [READY, 256, 0]);
		});
	});

describe("the log that a node of profile F leaves to its next boot", () => {
	function mostEntries(level: number): number {
		const node = new WearingNode({ profile: "F", level, valueBytes: 8, keys: 8000 });
		let most = 0;
		while (node.puts < 2 * PROFILE_F.snapshotEvery) {
			node.put();
			most = Math.max(most, node.member.journal.lastIndex - node.member.journal.snapshotIndex);
		}
		return most;
	}

	it("is short where slots move", () => assert.ok(mostEntries(HIGHEST_LEVEL) < 300));
	it("is as long as the limits allow where they would wear out", () =>
		assert.ok(mostEntries(1) >= PROFILE_F.snapshotEvery - 1));
});
