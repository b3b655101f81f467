/**
 * The age of a value, without a timestamp in the store. Once a second the board asks the leader for the store's
 * revision. If a key has a higher revision than an answer, the key was written after the request for that answer was
 * sent:
 *
 *   sent at second   10   11   12   13
 *   revision         40   40   43   43       a key of revision 42 is no older than second 11
 */
import type { Call } from "../../core/client/call.ts";
import type { Client } from "../../core/client/client.ts";
import { DRIFT_PER_MILLE } from "../../core/configuration.ts";
import { DONE, KEY_NOT_FOUND } from "../../core/reasons.ts";
import { hasLapsed } from "../access/view.ts";
import { Cluster } from "../cluster.ts";
import { BackgroundRequest } from "../runtime/background-request.ts";
import { type Data, keyFrom } from "../runtime/data.ts";
import type { Activity, Runtime } from "../runtime/runtime.ts";
import { RevisionTimes } from "./revision-times.ts";

const PROBE_MS = 1000;

export class Ages extends BackgroundRequest implements Activity {
	isOver = false;
	readonly times = new RevisionTimes();
	/** When the board began to track the ages of values. */
	readonly sinceMs = this.runtime.nowMs;
	/** An arbitrary key. A linearizable read of it returns the leader's revision. */
	private readonly probe = Uint8Array.of(1);

	protected get subject(): string {
		return "ageOf";
	}

	/**
	 * @returns the earliest uptime at which the value written at the store's `revision` may reach the age `ageMs`,
	 * allowing for clock drift; -Infinity if its age is unknown
	 */
	reachesMs(revision: number, ageMs: number): number {
		return this.times.writtenAfterMs(revision) + Math.floor((ageMs * (1000 - DRIFT_PER_MILLE)) / 1000);
	}

	close(): void {
		this.isOver = true;
	}

	turn(nowMs: number): number {
		return this.isOver ? Infinity : this.attempt(nowMs);
	}

	begin(client: Client, call: number): number {
		return client.get(call, this.probe, 0, this.probe.length);
	}

	protected ended(reason: number, call: Call | null): void {
		if (call === null || (reason !== DONE && reason !== KEY_NOT_FOUND)) return;
		this.times.note(call.revision, call.sentMs);
		this.dueMs = call.sentMs + PROBE_MS;
	}
}

/** @returns the board's tracker of how long ago each value in the store was written. The first call starts it */
export function agesOf(runtime: Runtime): Ages {
	const isTracking = (one: Activity): one is Ages => one instanceof Ages && !one.isOver;
	return runtime.activities.find(isTracking) ?? runtime.begin(new Ages(runtime));
}

/**
 * Tells how long ago the value that `Cluster.get` returns was written. The result is never too low. It is too high by at
 * most 10 % plus 2 s if this board reached the leader at the time of the write.
 *
 * The board begins to track ages at the first call, so make one call at the start of the program.
 *
 * To track ages, the board reads from the leader once a second, writes nothing, and takes 4 KB of RAM. The age counts
 * from the commit of the write, which in an outage can be up to `timeoutMs` after the call of `put`.
 * @returns milliseconds; `Infinity` if the key is missing, or was written before this board began to track ages
 * @example
 * import { ageOf } from "balsa/recipes";
 *
 * await cluster.put("sensors/cellar", "12.5");
 * const isFresh = ageOf(cluster, "sensors/cellar") < 60_000;
 * trace(isFresh ? "fresh" : "unknown or old", "\n"); // unknown or old
 */
export function ageOf(cluster: Cluster, key: Data): number {
	const runtime = Cluster.runtimeOf(cluster, "ageOf");
	if (!runtime.side.isMember) throw new TypeError("ageOf needs a copy of the store, which only a member has");
	const bytes = keyFrom(key, runtime.host.limits);
	const { times } = agesOf(runtime);
	const view = runtime.side.local();
	const found = view?.find(bytes);
	const afterMs = times.writtenAfterMs(view && found && !hasLapsed(view, found) ? found.modRevision : 0);
	// Overestimate the age, because the board's clock may run slow, and it rounds to milliseconds.
	return Math.ceil(((runtime.nowMs + 1 - afterMs) * 1000) / (1000 - DRIFT_PER_MILLE));
}
