/** Makes calls, and reports the memory in use. The last two bytes of the flash are an outage's minutes and the script. */
import { Cluster } from "../../../application/cluster.ts";
import { add, pulseCounter, Queue, update } from "../../../application/recipes/all.ts";
import { ClusterError } from "../../../application/runtime/errors.ts";
import { PROFILE_A } from "../../../core/limits.ts";
import { Replica } from "../../../core/replica/replica.ts";
import { MemberCluster } from "../../../firmware/application/cluster.ts";
import { state } from "../../../firmware/emulated/chip/stand-ins.ts";
import { exit, flashRead, flashSetTimes, flashSize, print, setTurn, stopWatchdog } from "../../../platform/qemu/board";
import { CLUSTER, run } from "../../../scripts/measure/esp32/budget.firmware.ts";
import { bootPump } from "../../../scripts/measure/esp32/pump.firmware.ts";
import { report } from "../../../scripts/measure/firmware/footprint.firmware.ts";

const STEP_MS = 20;

/** Yields how long the board runs next. All promises settle between two steps, as on a chip. */
type Script = Generator<number, void, void>;

function start(program: () => void, begin: (cluster: Cluster) => void): void {
	state().boot = program;
	setTurn(() => {
		run(10_000);
		begin((globalThis as { balsa?: Cluster }).balsa as Cluster);
		return 0;
	});
}

function* follow(cluster: Cluster, stage: string, key: string, value: string): Script {
	for (let stepsLeft = 3; stepsLeft > 0; yield STEP_MS) {
		report(stage);
		if (cluster.get(key) === value) stepsLeft--;
	}
}

async function takeAndFinish(queue: Queue, count: number): Promise<void> {
	for (let left = count; left > 0; left--) await (await queue.take()).finish({ add: { done: 1 } });
}

/** Makes each kind of call beside examples/pump. It is no generator, whose stack would count as a chunk. */
function measure(cluster: Cluster): void {
	report("idle");
	void cluster.put("n", "1");
	play(follow(cluster, "put", "n", "1"), () => play(measureRecipes(cluster)));
}

function* measureRecipes(cluster: Cluster): Script {
	void add(cluster, "n");
	yield* follow(cluster, "add", "n", "2");
	void update(cluster, "n", () => "3");
	yield* follow(cluster, "update", "n", "3");
	for (let at = 0; at < 3; at++) void add(cluster, `n${at}`);
	yield* follow(cluster, "three adds", "n2", "1");
	const queue = new Queue(cluster, "q");
	void queue.push("n").then(() => cluster.put("n", "4"));
	yield* follow(cluster, "push", "n", "4");
	void takeAndFinish(queue, 4);
	yield* follow(cluster, "take", "done", "1");
	for (let at = 0; at < 3; at++) void queue.push("n");
	yield* follow(cluster, "three pushes and take", "done", "4");
	pulseCounter(cluster, "pulses", { seconds: 1 }).add();
	yield* follow(cluster, "pulseCounter", "pulses", "1");
	void queue.push("n");
	queue.work((item) => item.finish({ add: { done: 1 } }));
	yield* follow(cluster, "work", "done", "5");
}

/**
 * The only voter cannot lose its majority, so an outage is made at the program's link to the node.
 * @param fault loses all answers, or hides the leader; undefined ends the outage
 */
function cut(cluster: Cluster, fault?: "send" | "hasLeader"): void {
	const link: { send?: unknown; hasLeader?: unknown } = Cluster.runtimeOf(cluster, "").calls.link;
	delete link.send;
	delete link.hasLeader;
	if (fault) Object.defineProperty(link, fault, { value: fault === "send" && (() => {}), configurable: true });
}

const one = () => "1";
const CALLS: Readonly<Record<string, (cluster: Cluster, key: string, queue: Queue) => Promise<unknown>>> =
	Object.freeze({
		add: (cluster, key) => add(cluster, key),
		update: (cluster, key) => update(cluster, key, one),
		push: (_, key, queue) => queue.push(key),
		retry: (_, __, queue) => queue.retry(),
		put: (cluster, key) => cluster.put(key, "1"),
		ephemeral: (cluster, key) => cluster.put(key, "1", { ephemeral: true }),
		read: (cluster, key) => cluster.read(key),
		delete: (cluster, key) => cluster.delete(key),
		transaction: (cluster, key) => cluster.transaction({ put: { [key]: "1" } }),
	});

/** Makes eight calls of each kind beside examples/pump in an outage, and reports the memory after each call. */
function* pileUp(cluster: Cluster): Script {
	const queue = new Queue(cluster, "q");
	let pending = 0;
	const onEnd = () => pending--;
	for (const kind of Object.keys(CALLS)) {
		cut(cluster, "hasLeader");
		for (; pending < 8; pending++) {
			CALLS[kind](cluster, `n${pending}`, queue).then(onEnd);
			yield STEP_MS;
			yield STEP_MS;
			report(kind);
		}
		cut(cluster);
		while (pending > 0) yield STEP_MS;
	}
}

/** A program that calls `add`, `push` and `put` ten times a second, from before an outage until after it. */
function* flood(cluster: Cluster): Script {
	const queue = new Queue(cluster, "q", { capacity: 100 });
	let [errors, added] = [0, 0];
	const count = (outcome: unknown) => (outcome instanceof ClusterError ? errors++ : added++);
	const outageMs = byteFromEnd(2) * 60_000;
	// With this start, the outage interrupts the transaction of the first write, where the calls take most memory.
	for (let ms = -140; ms < outageMs + 5000;) {
		if (ms === 0) cut(cluster, "send");
		if (ms === 0.75 * outageMs) cut(cluster, "hasLeader");
		if (ms === outageMs) cut(cluster);
		if (ms % 100 === (ms < 0 ? -40 : 0)) {
			add(cluster, "visitors").then(count, count);
			queue.push("water bed 3").catch(count);
			cluster.put("sensors/cellar", "12.5").catch(count);
		}
		// Longer steps save time while nothing gets through.
		const stepMs = ms >= 0 && ms < outageMs ? 100 : STEP_MS;
		yield stepMs;
		if (ms % 7000 === 0) report("flood");
		ms += stepMs;
	}
	for (let step = 0; step < 100; step++) yield STEP_MS;
	void Promise.all([add(cluster, "visitors").then(count), queue.push("last")]).then(() => cluster.put("n", "1"));
	while (cluster.get("n") !== "1") yield STEP_MS;
	print(JSON.stringify({ stage: "end", errors, added, counter: Number(cluster.get("visitors")) }));
}

export default function main(): void {
	stopWatchdog();
	flashSetTimes(0, 0);
	Object.assign(state().settings, { ssid: "barn", mac: "000000000000", identity: `${CLUSTER}/1.1` });
	const script = byteFromEnd(1);
	if (script === 0) start(bootPump, measure);
	else if (script === 1) start(bootPump, (cluster) => play(pileUp(cluster)));
	else start(bareCluster, (cluster) => play(flood(cluster)));
}

function bareCluster(): Cluster {
	return new MemberCluster(Replica, PROFILE_A);
}

function byteFromEnd(place: number): number {
	const byte = new Uint8Array(1);
	flashRead(flashSize() - place, byte, 0, 1);
	return byte[0];
}

function play(script: Script, onEnd: () => void = () => exit(0)): void {
	setTurn(() => {
		const { done, value } = script.next();
		if (done) onEnd();
		else run(value);
		return 0;
	});
}
