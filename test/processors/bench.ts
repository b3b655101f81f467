/** The five-node benchmark on any engine. It prints what the nodes have sent and stored, which no engine may change. */
import { PROFILE_M } from "../../core/limits.ts";
import type { Cipher } from "../../core/ports.ts";
import { BenchCluster, type Sealing } from "../../sim/bench/cluster.ts";
import { FLASH_BYTES, PAYLOAD_BYTES, SHAPES } from "../../sim/bench/run.ts";

/** As in `npm run bench`. That is enough for each node to take snapshots. */
const WARM_UP = 256;
const ENTRIES = 1024;

/**
 * Prints one line for each shape of the benchmark, and one for a cluster with a key.
 * @param microseconds the processor's clock
 * @returns the microseconds of an entry that is proposed alone, without a key
 */
export function runBench(cipher: Cipher, microseconds: () => number, print: (line: string) => void): number {
	const run = (name: string, depth: number, entries: number, sealing?: Sealing) => {
		const cluster = new BenchCluster(PROFILE_M, FLASH_BYTES, PAYLOAD_BYTES, sealing);
		cluster.run(WARM_UP, depth);
		const start = microseconds();
		cluster.run(entries, depth);
		const cost = (microseconds() - start) / entries;
		cluster.checkEqual();
		const store = cluster.replicas[0].member?.store;
		const sent = `${cluster.messages()} messages of ${cluster.messageBytes()} bytes`;
		print(`${name}: state ${store?.stateHash()} at ${store?.appliedIndex}, ${sent}, ${cluster.flashBytes()} in flash`);
		return cost;
	};
	const [single] = SHAPES.map(({ depth, name }) => run(name, depth, ENTRIES));
	run("with a key", 4, WARM_UP, { cipher, integrityOnly: false });
	return single;
}
