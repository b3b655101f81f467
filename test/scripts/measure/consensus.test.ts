import assert from "node:assert/strict";
import { ConsensusCluster } from "../../../sim/bench/consensus.ts";
import { PAYLOAD_BYTES } from "../../../sim/bench/run.ts";

/** More than a node has room for without compaction. */
const ENTRIES = 3200;
/** The heartbeat that ends a run, and its responses. */
const HEARTBEAT_MESSAGES = 8;

describe("the benchmark of consensus alone", () => {
	for (const [depth, messages] of [
		[1, 8],
		[16, 8],
		[64, 12],
	])
		it(`applies every entry on all nodes, with ${messages} messages for a batch of ${depth}`, () => {
			const cluster = new ConsensusCluster(PAYLOAD_BYTES);
			const before = cluster.messages();
			cluster.run(ENTRIES, depth);
			assert.equal(cluster.messages() - before, (messages * ENTRIES) / depth + HEARTBEAT_MESSAGES);
			for (const { commands, raft } of cluster.nodes) {
				assert.equal(commands, ENTRIES);
				assert.ok(raft.log.baseIndex >= 2048);
			}
		});

	it("fails if a node gets no entries", () => {
		const cluster = new ConsensusCluster(PAYLOAD_BYTES);
		cluster.nodes[4].raft.receive = () => undefined;
		assert.throws(() => cluster.run(2, 1), /has not applied all entries/);
	});
});
