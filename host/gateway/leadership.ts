/** Ends the calls of clients that want no server without a leader: `WithRequireLeader` sends the metadata `hasleader`. */
import { setTimeout as sleep } from "node:timers/promises";
import { type Metadata, status } from "@grpc/grpc-js";
import { NO_LEADER } from "../../core/reasons.ts";
import { type Failure, failureOf, toFailure } from "./failure.ts";

/** So often the gateway asks for the leader while it has such calls. A watch asks its member as often. */
const LOOK_MS = 2000;
/** An election takes less. etcd waits for three election timeouts. */
const PATIENCE_MS = 4000;

/** Any call of grpc-js. It is `cancelled` also when it has ended well. */
interface Call {
	readonly metadata: Metadata;
	once(event: "cancelled", listener: () => void): unknown;
}

export class Leadership {
	readonly #ask: (timeoutMs: number) => Promise<unknown>;
	readonly #demands = new Set<(failure: Failure) => void>();
	#isLooking = false;

	/** @param ask throws if no leader answers */
	constructor(ask: (timeoutMs: number) => Promise<unknown>) {
		this.#ask = ask;
	}

	/** @param end gets etcd's "no leader" if the call demands a leader, and the cluster has none for some seconds */
	demand(call: Call, end: (failure: Failure) => void): void {
		if (!call.metadata.get("hasleader").includes("true")) return;
		this.#demands.add(end);
		call.once("cancelled", () => this.#demands.delete(end));
		if (!this.#isLooking) void this.#look();
	}

	async #look(): Promise<void> {
		this.#isLooking = true;
		while (this.#demands.size > 0) {
			const [isLed] = await Promise.all([this.#isLed(), sleep(LOOK_MS, undefined, { ref: false })]);
			if (isLed) continue;
			for (const end of this.#demands) end(failureOf(NO_LEADER));
			this.#demands.clear();
		}
		this.#isLooking = false;
	}

	#isLed(): Promise<boolean> {
		return this.#ask(PATIENCE_MS).then(
			() => true,
			(error) => toFailure(error).code !== status.UNAVAILABLE || toFailure(error).details.endsWith("server stopped"),
		);
	}
}
