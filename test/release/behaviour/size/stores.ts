/** The stores beside which the loads run. Each release fills its own, with its public calls. */
import { Counter } from "../../../../examples/counter";
import { fill, type Kit } from "../site";

/** A load that runs alone gives this name to its job, and begins its keys with it. So its neighbours are the many keys. */
export const NAME = "pump";
const FOLDERS = ["alarm", "log", "sample", "time", "valve", "zone"];
const KEYS = 1500;
const BACKLOG = 300;
const BUSY_MS = 100;

export interface Store {
	readonly profile: "A" | "F";
	/** Of queues. It is so large that only the store limits them. */
	readonly capacity: number;
	/** Makes the options of `new Cluster`, for a cluster that has a state machine in place of the store. */
	readonly machine?: () => object;
	fill?(kit: Kit): Promise<void>;
	/** Runs on one member, beside the load. */
	beside?(kit: Kit): Promise<void>;
}

const A = { profile: "A", capacity: 136 } as const;
const F = { profile: "F", capacity: 1000 } as const;

async function putMany({ cluster }: Kit, first: number, count: number, pair: (at: number) => string[]): Promise<void> {
	await cluster.transaction({ put: Object.fromEntries(Array.from({ length: count }, (_, at) => pair(first + at))) });
}

async function makeLarge(kit: Kit): Promise<void> {
	for (let first = 0; first < KEYS; first += 15)
		await putMany(kit, first, 15, (at) => [`${NAME}/${FOLDERS[at % FOLDERS.length]}/${at}`, "21.5"]);
	const queue = new kit.Queue(kit.cluster, `${NAME}-queue`, { capacity: F.capacity });
	for (let at = 0; at < BACKLOG; at++) await queue.push(`bed ${at}`);
}

/** Leaves room for about 3 KB. */
async function fillBytes(kit: Kit): Promise<void> {
	await kit.cluster.put("meter", "0");
	await makeLarge(kit);
	try {
		for (let first = 0; ; first += 3) await putMany(kit, first, 3, (at) => [`filler${at}`, "x".repeat(256)]);
	} catch (error) {
		if (Object(error).code !== "NO_SPACE") throw error;
	}
	for (let at = 0; at < 10; at++) await kit.cluster.delete(`filler${at}`);
}

/** Leaves room for 16 keys. */
async function fillKeys({ cluster }: Kit): Promise<void> {
	await fill(cluster);
	for (let at = 0; at < 16; at++) await cluster.delete(`filler${at}`);
}

async function keepBusy({ cluster, delay }: Kit): Promise<void> {
	for (let count = 0; ; await delay(BUSY_MS)) await cluster.put("meter", `${count++ % 10}`).catch(() => {});
}

export const STORES = {
	"an empty store": F,
	"a large store": { ...F, fill: makeLarge },
	"a large, busy and nearly full store": { ...F, fill: fillBytes, beside: keepBusy },
	"a small and nearly full store": { ...A, fill: fillKeys },
	"a state machine": { ...A, machine: () => ({ machine: new Counter() }) },
} satisfies Record<string, Store>;

export type StoreName = keyof typeof STORES;
