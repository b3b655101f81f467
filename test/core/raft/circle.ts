/** The five bare nodes of the benchmark, with reads, timers and a digest of their messages. They run on V8 and on XS. */
import { assert } from "../../../core/assert.ts";
import { crc32c } from "../../../core/bytes.ts";
import type { Message } from "../../../core/raft/data/messages.ts";
import { DONE } from "../../../core/reasons.ts";
import { ConsensusCluster } from "../../../sim/bench/consensus.ts";

const COMMAND_BYTES = 16;
/** Later columns may still hold an earlier message. */
const DIGESTED_COLUMNS = 3;

/** The digest after the election and two calls of `run`, on every engine. */
export const DIGEST_OF_RUN = 2995970751;

export class Circle {
	/** CRC-32C of all messages. */
	digest = 0;
	private readonly row = new Float64Array(DIGESTED_COLUMNS);
	private readonly rowBytes = new Uint8Array(this.row.buffer);
	readonly cluster = new ConsensusCluster(COMMAND_BYTES, (message) => this.note(message));

	/** Single entries, batches, reads and heartbeats. It allocates nothing. */
	run(): void {
		const { cluster } = this;
		const { leader, nodes } = cluster;
		for (let i = 0; i < 100; i++) cluster.commit(1);
		for (let i = 0; i < 20; i++) cluster.commit(16);
		for (let call = 1; call <= 20; call++) {
			assert(leader.raft.read(call) === DONE, "not read");
			cluster.settle();
		}
		for (let i = 0; i < 10; i++) {
			for (let slot = 0; slot < nodes.length; slot++) nodes[slot].raft.tick(nodes[slot].raft.nowMs + 150);
			cluster.settle();
		}
	}

	/** @returns true if all nodes have applied the same number of entries */
	isLevel(): boolean {
		const { leader, nodes } = this.cluster;
		return nodes.every(({ raft }) => raft.appliedIndex === leader.raft.appliedIndex);
	}

	private note(message: Message): void {
		const { row, rowBytes } = this;
		for (let column = 0; column < row.length; column++) row[column] = message.fields[column];
		this.digest = crc32c(this.digest, rowBytes, 0, rowBytes.length);
		this.digest = crc32c(this.digest, message.bytes, 0, message.length);
	}
}
