/** Clients that write and vanish, one after the other at each of a few endpoints (docs/internals/simulator.md). */
import { type Limits, PROFILE_M } from "../../core/limits.ts";
import { DONE, isRefusal, OUTCOME_UNKNOWN, reasonName } from "../../core/reasons.ts";
import { CALM, type NetworkFaults } from "../options/links.ts";
import { World } from "../world/world.ts";
import { startAll } from "./accidents.ts";
import { Guest, OWNER } from "./guest.ts";
import { put } from "./verbs.ts";

export interface CrowdOptions {
	readonly clients: number;
	/** By default the highest. */
	readonly level?: number;
	/** How many of them live at once, and how often each writes; default 1. */
	readonly atOnce?: number;
	readonly writes?: number;
	/** Clients that stay, and how long each waits between two writes. */
	readonly residents?: number;
	readonly pauseMs?: number;
	readonly limits?: Limits;
	readonly network?: Partial<NetworkFaults>;
}

export interface CrowdResult {
	/** Writes of the crowd by their outcome. A client repeats a refused one. */
	done: number;
	unknown: number;
	refused: number;
	/** Writes of the crowd that the store has applied. */
	applied: number;
	residentWrites: number;
	entries: number;
	milliseconds: number;
}

/** @throws if a write is applied twice, an acknowledged one is missing, or a resident's write fails */
export function runCrowd(options: CrowdOptions): CrowdResult {
	const { atOnce = 1, clients, level, limits = PROFILE_M, pauseMs = 20, residents = 0, writes = 1 } = options;
	const network = { ...CALM, ...options.network };
	const world = new World({ seed: 1, nodes: 3, limits, flashBytes: 512 * 1024, network, level });
	const result = { done: 0, unknown: 0, refused: 0, applied: 0, residentWrites: 0, entries: 0, milliseconds: 0 };
	startAll(world);
	world.run(5000);
	const store = world.leader()?.replica?.member?.store;
	if (store === undefined) throw new Error("there is no leader");
	const first = store.appliedIndex;
	let begun = 0;
	let ended = 0;
	let serial = 0;

	// A write that is applied twice has a version one too high. Only this client writes the key meanwhile.
	const versions = new Array<{ least: number; most: number }>(atOnce).fill({ least: 0, most: 0 });
	const write = (guest: Guest, endpoint: number, left: number) =>
		guest.call(put(`crowd/${endpoint}`, `${serial++}`), ({ reason, version }) => {
			const { least, most } = versions[endpoint];
			if (reason === DONE && (version <= least || version > most + 1))
				throw new Error(`write ${serial} has version ${version} after ${least} to ${most}`);
			const open = most - least;
			if (reason === DONE) versions[endpoint] = { least: version, most: version + Math.min(open, most + 1 - version) };
			else if (reason === OUTCOME_UNKNOWN) versions[endpoint] = { least, most: most + 1 };
			result[reason === DONE ? "done" : isRefusal(reason) ? "refused" : "unknown"]++;
			if (left > 1 || isRefusal(reason)) write(guest, endpoint, isRefusal(reason) ? left : left - 1);
			else {
				guest.vanish();
				ended++;
				arrive(endpoint);
			}
		});
	const arrive = (endpoint: number) => begun++ < clients && write(new Guest(world, endpoint, OWNER), endpoint, writes);
	const stay = (guest: Guest, key: string) =>
		guest.call(put(key, "x"), ({ reason }) => {
			if (reason !== DONE) throw new Error(`a resident's write ends with ${reasonName(reason)}`);
			result.residentWrites++;
			world.after(pauseMs, () => stay(guest, key));
		});

	for (let at = 0; at < residents; at++) stay(new Guest(world, atOnce + at, OWNER), `resident/${at}`);
	for (let endpoint = 0; endpoint < atOnce; endpoint++) arrive(endpoint);
	if (!world.runUntil(() => ended === clients, world.nowMs + 20_000 + 1000 * clients))
		throw new Error(`only ${ended} of ${clients} clients have got through`);
	for (const { least } of versions) result.applied += least;
	return { ...result, entries: store.appliedIndex - first, milliseconds: world.nowMs - 5000 };
}
