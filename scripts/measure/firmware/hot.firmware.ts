/** What a cluster does all day, for the choice of the functions that are translated. The start of the nodes hardly counts. */
import { PROFILE_M } from "../../../core/limits";
import { NATIVE_CIPHER } from "../../../platform/native/cipher";
import { exit, stopWatchdog } from "../../../platform/qemu/board";
import { BenchCluster, type Sealing } from "../../../sim/bench/cluster";
import { measureRequests } from "../../../sim/bench/requests";
import { FLASH_BYTES, PAYLOAD_BYTES } from "../../../sim/bench/run";

const ENTRIES = 2048;
const HEARTBEATS = 100;
const HEARTBEAT_MS = 150;
const DEPTH = 16;
/** Batches of requests of each kind. */
const BATCHES = 6;

function commit(entries: number, depth: number, sealing?: Sealing): void {
	const cluster = new BenchCluster(PROFILE_M, FLASH_BYTES, PAYLOAD_BYTES, sealing);
	cluster.run(entries, depth);
	for (let i = 0; i < HEARTBEATS; i++) cluster.wait(HEARTBEAT_MS);
}

export default function main(): void {
	stopWatchdog();
	commit(ENTRIES, 1);
	commit(8 * ENTRIES, DEPTH);
	commit(ENTRIES / 2, 1, { cipher: NATIVE_CIPHER });
	const none = () => 0;
	const meter = { runtime: "xs-board", ticks: none, slots: none, chunkBytes: none, collections: none };
	measureRequests(meter, BATCHES, () => ({}), none);
	exit(0);
}
