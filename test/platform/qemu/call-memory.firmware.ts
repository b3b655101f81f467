/** Makes calls beside examples/pump, and reports the memory in use after each step of the board. */
import type { Cluster } from "../../../core/application/cluster";
import { add, pulseCounter, Queue, update } from "../../../core/application/recipes/all";
import pump from "../../../examples/pump/main.js";
import { state } from "../../../firmware/emulated/chip/stand-ins";
import { exit, flashSetTimes, print, stopWatchdog } from "../../../platform/qemu/board";
import { CLUSTER, run } from "../../../scripts/measure/esp32/budget.firmware";
import { report } from "../../../scripts/measure/firmware/footprint.firmware";

const STEP_MS = 20;
/** Enough for all promises to settle that a step has resolved. */
const JOBS = 40;

async function follow(cluster: Cluster, stage: string, key: string, value: string): Promise<void> {
	for (let stepsLeft = 3; stepsLeft > 0; run(STEP_MS)) {
		for (let job = 0; job < JOBS; job++) await 0;
		report(stage);
		if (cluster.get(key) === value) stepsLeft--;
	}
}

async function takeAndFinish(queue: Queue, count: number): Promise<void> {
	for (let left = count; left > 0; left--) await (await queue.take()).finish({ add: { done: 1 } });
}

async function measure(): Promise<void> {
	run(10_000);
	report("idle");
	const cluster = (globalThis as { balsa?: Cluster }).balsa as Cluster;
	void cluster.put("n", "1");
	await follow(cluster, "put", "n", "1");
	void add(cluster, "n");
	await follow(cluster, "add", "n", "2");
	void update(cluster, "n", () => "3");
	await follow(cluster, "update", "n", "3");
	for (let at = 0; at < 3; at++) void add(cluster, `n${at}`);
	await follow(cluster, "three adds", "n2", "1");
	const queue = new Queue(cluster, "q");
	void queue.push("n").then(() => cluster.put("n", "4"));
	await follow(cluster, "push", "n", "4");
	void takeAndFinish(queue, 4);
	await follow(cluster, "take", "done", "1");
	for (let at = 0; at < 3; at++) void queue.push("n");
	await follow(cluster, "three pushes and take", "done", "4");
	pulseCounter(cluster, "pulses", { seconds: 1 }).add();
	await follow(cluster, "pulseCounter", "pulses", "1");
	void queue.push("n");
	queue.work((item) => item.finish({ add: { done: 1 } }));
	await follow(cluster, "work", "done", "5");
}

export default function main(): void {
	stopWatchdog();
	flashSetTimes(0, 0);
	Object.assign(state().settings, { ssid: "barn", mac: "000000000000", identity: `${CLUSTER}/1.1` });
	state().boot = pump;
	measure().then(
		() => exit(0),
		(error) => {
			print(`failed: ${error.message}`);
			exit(1);
		},
	);
}
