/** Calls of a new client after the faults: the cluster must answer them, and they show the result of all writes. */
import type { SimulatedClient } from "../world/client.ts";
import type { Workload } from "./workload.ts";

/** A full store refuses a write (no room for keys or sessions); that counts as an answer. */
const FULL: readonly string[] = Object.freeze(["NO_SPACE", "SESSION_LIMIT"]);

export class Probe {
	readonly client: SimulatedClient;
	private readonly workload: Workload;
	private readonly keys: number;
	private write = -1;

	/** @param keys how many keys the other clients use */
	constructor(workload: Workload, keys: number) {
		this.workload = workload;
		this.keys = keys;
		this.client = workload.addClient();
	}

	/** Writes until it knows the outcome: its session may be evicted before the write. */
	isWritten(): boolean {
		if (this.write >= 0) {
			if (!this.client.isIdle) return false;
			const { outcome, reason } = this.workload.history.operations[this.write];
			if (outcome === "done" || FULL.includes(reason)) return true;
		}
		const { workload } = this;
		this.write = this.client.ask({ operation: "put", key: workload.key(0), value: workload.value() });
		return false;
	}

	/** Why the last write is not done yet. */
	get reason(): string {
		return this.workload.history.operations[this.write]?.reason || "no answer";
	}

	/** Reads the first keys, so that the history shows the result of all writes. */
	readAll(): void {
		for (let key = 0; key < Math.min(this.keys, 4); key++)
			this.client.ask({ operation: "get", key: this.workload.key(key) });
	}
}
