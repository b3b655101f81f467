/** Runs loads with two versions, and says in what the later one is worse. */
import type { Release } from "../../released";
import { Recording } from "../recording";
import type { Host } from "./loads";
import { type Measurement, type Pace, type Prepared, Stage } from "./stage";
import { STORES, type StoreName } from "./stores";

/** The later version may need this many times as much time or as many bytes for a unit of work. */
const FACTOR = 1.5;
/** Calls replace some heartbeats, so a small part of the idle traffic cannot be told from that of a load. */
const NOISE = 0.1;

const PACES = {
	"15 s": { runMs: 15_000, stepMs: 1000 },
	"an hour": { runMs: 3_600_000, stepMs: 30_000 },
} satisfies Record<string, Pace>;

export interface Run {
	readonly host: Host;
	readonly store: StoreName;
	readonly pace: keyof typeof PACES;
	/** They run at the same time. Without any, the run shows the idle traffic. */
	readonly loads: readonly string[];
}

const recording = new Recording<Measurement>("size", [
	"size/computer.ts",
	"size/loads.ts",
	"size/stage.ts",
	"size/stores.ts",
]);
const stores = new Map<string, Prepared>();
const measurements = new Map<string, Measurement>();

async function cached<Value>(cache: Map<string, Value>, key: unknown[], make: () => Promise<Value>): Promise<Value> {
	if (!cache.has(`${key}`)) cache.set(`${key}`, await make());
	return cache.get(`${key}`)!;
}

/** @param release undefined for today's code */
function measure(release: Release | undefined, { host, loads, pace, store }: Run): Promise<Measurement> {
	const title = [host, store, ...Object.values(PACES[pace]), ...loads].join("; ");
	const compute = async () => {
		const prepared = await cached(stores, [release?.version, host, store], () =>
			Stage.prepare(release, host, STORES[store]),
		);
		return Stage.measure(prepared, loads, PACES[pace]);
	};
	return cached(measurements, [release?.version, title], () =>
		release ? recording.of(release, title, compute) : compute(),
	);
}

/** @returns the bytes for each unit of work, without those that flow anyway */
async function costOf(release: Release | undefined, run: Run): Promise<number> {
	const { bytes, tallies } = await measure(release, run);
	if (run.loads.length === 0) return bytes;
	const idle = await measure(release, { ...run, pace: "15 s", loads: [] });
	const idleBytes = (idle.bytes * PACES[run.pace].runMs) / PACES["15 s"].runMs;
	const work = Object.values(tallies).reduce((sum, tally) => sum + tally.work, 0);
	return Math.round(Math.max(bytes - idleBytes, NOISE * idleBytes) / work);
}

/** @returns one line for each finding, in the form `HOST, STORE, PACE: LOAD: WHAT` */
export async function findings(earlier: Release, later: Release | undefined, run: Run): Promise<string[]> {
	const [before, after] = [await measure(earlier, run), await measure(later, run)];
	const found: string[] = [];
	for (const [name, was] of Object.entries(before.tallies)) {
		const is = after.tallies[name];
		if (was.work + is.work === 0) found.push(`${name}: does no work with either version: ${is.outcomes}`);
		if (FACTOR * is.work < was.work) found.push(`${name}: work fell from ${was.work} to ${is.work}`);
		for (const outcome of is.outcomes) if (!was.outcomes.includes(outcome)) found.push(`${name}: now ${outcome}`);
	}
	const [was, is] = [await costOf(earlier, run), await costOf(later, run)];
	if (is > FACTOR * was) found.push(`${titleOf(run)}: bytes rose from ${was} to ${is}`);
	return found.map((line) => `${run.host}, ${run.store}, ${run.pace}: ${line}`);
}

export function titleOf({ loads }: Run): string {
	return loads.length > 1 ? "all calls at once" : (loads[0] ?? "no call");
}
