/**
 * Reports that no member answers for long. Jobs, locks and watches wait through outages, so no call of the program fails.
 * But after a restore they would wait forever, because the members ignore the old cluster's id.
 */
import { type ClusterId, clusterIdText } from "../drivers/cluster-id.ts";
import type { Warn } from "../drivers/names.ts";

/** Longer than an election, or the restart of a member. */
const SILENT_MS = 10_000;

export class Silence {
	readonly #cluster: ClusterId;
	readonly #warn: Warn;
	/** When the first call since the last answer has ended. A single call that fails tells its caller by itself. */
	#sinceMs: number | undefined;
	#isReported = false;

	constructor(cluster: ClusterId, warn: Warn) {
		this.#cluster = cluster;
		this.#warn = warn;
	}

	/** Notes that a member has answered a call. */
	end(): void {
		this.#sinceMs = undefined;
		this.#isReported = false;
	}

	/** Notes that a call has ended without an answer. It warns once in each outage. */
	note(sentMs: number, nowMs: number): void {
		this.#sinceMs ??= nowMs;
		if (this.#isReported || sentMs < this.#sinceMs || nowMs < this.#sinceMs + SILENT_MS) return;
		this.#isReported = true;
		const text = `UNREACHABLE: no member of the cluster ${clusterIdText(this.#cluster)} answers. Check the members, the network and the key. A restore or a recovery changes the cluster's id: after one, restart this program with the new id (docs/recovery.md)`;
		// The program's callback must not run in the middle of the client's turn.
		queueMicrotask(() => this.#warn(text));
	}
}
