/** Counts the instructions of `Cluster.list` in the ESP32's whole firmware, beside examples/pump. */
import type { Cluster } from "../../../application/cluster.ts";
import { microseconds, print, stopWatchdog } from "../../../platform/qemu/board";
import { besidePump, fill } from "./pump.firmware.ts";

/** Enough for the garbage collector to take its share. */
const ROUNDS = 10;

async function measure(cluster: Cluster): Promise<void> {
	const keys = await fill(cluster, "bins/");
	for (const options of [{}, { bytes: true }]) {
		let listed = 0;
		stopWatchdog();
		const before = microseconds();
		for (let round = 0; round < ROUNDS; round++) for (const _ of cluster.list("bins/", options as never)) listed++;
		const instructions_per_key = Math.round((1000 * (microseconds() - before)) / listed);
		stopWatchdog();
		if (listed === ROUNDS * keys) print(JSON.stringify({ keys, ...options, instructions_per_key }));
	}
}

export default function main(): void {
	besidePump(measure);
}
