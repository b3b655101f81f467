/** The rows for the calls of `Cluster`. */
import { Cluster } from "../../../application/cluster.ts";
import { lastKnown } from "../../../application/recipes/last-known.ts";
import { Watcher } from "../../../application/watch/watcher.ts";
import { bytesOf } from "../../../core/client/recipes/names.ts";
import { JSON_TEXT, KEY, LONGEST_KEY, TEXTS } from "./inputs.ts";
import { type Meter, sleep } from "./meter.ts";

async function withValue(meter: Meter, cluster: Cluster, input: string, key: string, value: string | Uint8Array) {
	const bytes = typeof value !== "string";
	const options = { bytes } as never;
	const put = () => cluster.put(key, value);
	await meter.row(`put, ${input}`, put);
	await meter.row(`get, ${input}`, () => cluster.get(key, options), { calls: 10 });
	await meter.row(`read, ${input}`, () => cluster.read(key, options));
	// The runtime does not know this watch, so its event is counted apart from the put.
	const watcher = new Watcher(Cluster.runtimeOf(cluster, "watch"), bytesOf(key), () => {}, bytes);
	await meter.row(`watch, ${input}`, () => watcher.turn(), { prepare: put, rounds: 5 });
}

export async function calls(meter: Meter, cluster: Cluster): Promise<void> {
	await withValue(meter, cluster, "256 bytes", LONGEST_KEY, bytesOf(JSON_TEXT));
	for (const [input, key, value] of TEXTS) {
		await withValue(meter, cluster, input, key, value);
		await meter.row(`transaction, ${input}`, () =>
			cluster.transaction({ when: { no: undefined }, put: { [key]: value } }),
		);
		await meter.row(`ephemeral put, ${input}`, () => cluster.put(key, value, { ephemeral: true }));
		await meter.row(`put with ttlSeconds, ${input}`, () => cluster.put(key, value, { ttlSeconds: 60 }));
	}
	const letters = "x".repeat(3000);
	await meter.row("refused put, 3,000 letters", () => cluster.put(KEY, letters).catch(() => {}), { rounds: 1 });
	await meter.row("delete", () => cluster.delete(KEY), { prepare: () => cluster.put(KEY, "1") });
	await meter.row("ready", () => cluster.ready());
	await meter.row("lead", (round) => new Promise((onStart) => cluster.lead(`job${round}`, { onStart, onStop() {} })));
	await meter.row("declareUnhealthy", () => cluster.declareUnhealthy("no sensor"), { rounds: 1 });
	await meter.row("close", () => cluster.close(), { rounds: 1 });
}

/** So many keys, which have 64 bytes with their values, nearly fill profile A beside its spare room for jobs. */
const KEYS = 116;

export async function fullStore(meter: Meter, cluster: Cluster, keyBytes = 12): Promise<void> {
	for (let at = 0; at < KEYS; at++)
		await cluster.put(`bins/${String(at).padStart(keyBytes - 5, "0")}`, "v".repeat(64 - keyBytes));
	const input = `${KEYS} keys of ${keyBytes} bytes`;
	await meter.row(`list, ${input}`, () => {
		for (const _ of cluster.list("bins/"));
	});
	const begun = (activity: { close(): void }) => sleep(1).then(() => activity.close());
	await meter.row(`start of a watch, ${input}`, () => begun(cluster.watch("bins/", () => {})), { rounds: 1 });
	await meter.row(`start of lastKnown, ${input}`, () => begun(lastKnown(cluster, "bins/")), { rounds: 1 });
}

export function longKeys(meter: Meter, cluster: Cluster): Promise<void> {
	return fullStore(meter, cluster, 64);
}

/** Needs the state machine of examples/counter.ts. */
export async function machine(meter: Meter, cluster: Cluster): Promise<void> {
	await meter.row("propose", (round) => cluster.propose(Uint8Array.of(1, round, 0)));
	await meter.row("query", () => cluster.query(Uint8Array.of(1)));
}
