/** Makes calls, and reports the memory in use. The last byte of the flash chooses the script. */
import { Cluster } from "../../../core/application/cluster";
import { ClusterError } from "../../../core/application/errors";
import { add, pulseCounter, Queue, update } from "../../../core/application/recipes/all";
import { PROFILE_A } from "../../../core/limits";
import { Replica } from "../../../core/replica/replica";
import pump from "../../../examples/pump/main.js";
import { MemberCluster } from "../../../firmware/application/cluster";
import { state } from "../../../firmware/emulated/chip/stand-ins";
import { exit, flashRead, flashSetTimes, flashSize, print, setTurn, stopWatchdog } from "../../../platform/qemu/board";
import { CLUSTER, run } from "../../../scripts/measure/esp32/budget.firmware";
import { report } from "../../../scripts/measure/firmware/footprint.firmware";

const STEP_MS = 20;
/** Longer than all timeouts. Each further minute costs several seconds, because the engine collects all the time. */
const OUTAGE_MS = 60_000;

/** Yields how long the board runs next. All promises settle between two steps, as on a chip. */
type Script = Generator<number, void, void>;

function* start(program: () => void): Generator<number, Cluster, void> {
	state().boot = program;
	yield 10_000;
	return (globalThis as { balsa?: Cluster }).balsa as Cluster;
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

/** Makes each kind of call beside examples/pump. */
function* measure(): Script {
	const cluster = yield* start(pump);
	report("idle");
	void cluster.put("n", "1");
	yield* follow(cluster, "put", "n", "1");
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
function* pileUp(): Script {
	const cluster = yield* start(pump);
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
function* flood(): Script {
	const cluster = yield* start(() => new MemberCluster(Replica, PROFILE_A));
	const queue = new Queue(cluster, "q", { capacity: 100 });
	let [errors, added] = [0, 0];
	const count = (outcome: unknown) => (outcome instanceof ClusterError ? errors++ : added++);
	// With this start, the outage interrupts a push, which takes more memory than an `add`.
	for (let ms = -1200; ms < OUTAGE_MS + 5000; ms += 100) {
		if (ms === 0) cut(cluster, "send");
		if (ms === OUTAGE_MS / 2) cut(cluster, "hasLeader");
		if (ms === OUTAGE_MS) cut(cluster);
		add(cluster, "visitors").then(count, count);
		queue.push("water bed 3").catch(count);
		cluster.put("sensors/cellar", "12.5").catch(count);
		// Longer steps save time while nothing gets through.
		const stepMs = ms >= 0 && ms < OUTAGE_MS ? 100 : STEP_MS;
		for (let left = 100; left > 0; left -= stepMs) yield stepMs;
		if (ms % 7000 === 0) report("flood");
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
	play([measure, pileUp, flood][lastByte()]());
}

function lastByte(): number {
	const byte = new Uint8Array(1);
	flashRead(flashSize() - 1, byte, 0, 1);
	return byte[0];
}

function play(script: Script): void {
	setTurn(() => {
		run(script.next().value ?? exit(0));
		return 0;
	});
}
