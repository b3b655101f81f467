/** Only entries at depth 1, for a profile. There are so many that the start of the nodes hardly counts. */
import { PROFILE_M } from "../../../core/limits";
import { exit, stopWatchdog } from "../../../platform/qemu/board";
import { BenchCluster } from "../../../sim/bench/cluster";
import { FLASH_BYTES, PAYLOAD_BYTES } from "../../../sim/bench/run";

const ENTRIES = 3000;

export default function main(): void {
	stopWatchdog();
	new BenchCluster(PROFILE_M, FLASH_BYTES, PAYLOAD_BYTES).run(ENTRIES, 1);
	exit(0);
}
