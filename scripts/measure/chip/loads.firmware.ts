/**
 * An entry, and then the loads of the chips' model, on five nodes with a key. A line tells how many marks the board has
 * passed at a load's end. A mark stops the watchdog, and the second one starts the model.
 */
import { PROFILE_M } from "../../../core/limits.ts";
import { NATIVE_CIPHER } from "../../../platform/native/cipher.ts";
import { exit, stopWatchdog as mark, print } from "../../../platform/qemu/board";
import { BenchCluster } from "../../../sim/bench/cluster.ts";
import { BenchClient } from "../../../sim/bench/requests.ts";
import { FLASH_BYTES, measure, PAYLOAD_BYTES, SHAPES } from "../../../sim/bench/run.ts";
import { boardMeter } from "../firmware/meter.ts";

const PUTS = 32;
const IDLE_SECONDS = 3;
const STEP_MS = 150;

export default function main(): void {
	const sealing = { cipher: NATIVE_CIPHER, integrityOnly: false };
	let marks = 0;
	const pass = () => {
		mark();
		marks++;
	};
	const between = (load: string, count: number, work: () => void) => {
		pass();
		work();
		pass();
		print(JSON.stringify({ load, count, marks }));
	};
	pass();
	// As bench.firmware.ts: without a key, and with its share of the snapshots. A tick is 1,000 instructions.
	print(
		measure(boardMeter(), SHAPES[0], 256, 1024, (ticks, n) => ({
			instructions_per_entry: Math.round((1000 * ticks) / n),
		})),
	);
	const [client, five] = [new BenchClient(sealing), new BenchCluster(PROFILE_M, FLASH_BYTES, PAYLOAD_BYTES, sealing)];
	// The watch needs an event.
	client.run("put");
	for (const request of ["watch event", "get"] as const)
		client.run(request, (count, send) => between(request, count, send));
	between("idle second", IDLE_SECONDS, () => {
		for (let ms = 0; ms < 1000 * IDLE_SECONDS; ms += STEP_MS) five.wait(STEP_MS);
	});
	five.run(PUTS, 1);
	between("put", PUTS, () => five.run(PUTS, 1));
	five.checkEqual();
	exit(0);
}
