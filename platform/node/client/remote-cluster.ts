/** The `Cluster` that `connect` returns (docs/client.md). It overrides the calls for which a board uses its copy of the store. */
import { setTimeout as sleep } from "node:timers/promises";
import { draftOf, type Transaction } from "../../../application/calls/transaction.ts";
import { Cluster } from "../../../application/cluster.ts";
import {
	type AsBytes,
	bytesFrom,
	type CallOptions,
	checkCall,
	type Data,
	type ReadOptions,
	textOf,
	valueAs,
} from "../../../application/runtime/data.ts";
import { CLOSED, ClusterError } from "../../../application/runtime/errors.ts";
import { isHidden } from "../../../core/client/keys.ts";
import type { Driver } from "../../../core/client/recipes/driver.ts";
import { Ownership } from "../../../core/client/recipes/line.ts";
import { TARGET_CREATE_REVISION } from "../../../core/program.ts";
import { DONE } from "../../../core/reasons.ts";
import { withPrefix } from "./data.ts";
import { readOneState } from "./one-state.ts";
import { RecipeDriver } from "./recipe-driver.ts";
import type { RemoteHost } from "./remote-host.ts";
import { strayLeases } from "./remote-view.ts";

/** How long `close` waits for the cluster in each of its steps. Leases and sessions also end by themselves. */
const FAREWELL_MS = 1000;
const FAREWELL_POLL_MS = 5;

/** Keys with their values. Await it: only a member can iterate over the result of `list` at once. */
export type Listing<Value> = Promise<[string, Value][]> & Iterable<[string, Value]>;

/** A transaction that is applied only while this process holds a lock or has won an election (docs/client.md). */
type LockedTransaction = Omit<Transaction, "leading"> & { readonly leading: Ownership };

/**
 * The `Cluster` that `connect` returns. The process is a client and has no copy of the store, so every read uses the
 * network. docs/client.md says what else differs from a board.
 */
export class RemoteCluster extends Cluster {
	/**
	 * Connects the recipes of `balsa/client`, such as `Lock`, to this cluster.
	 * @example
	 * const held = await new Lock(cluster.driver, "printer").acquire();
	 * await held.release();
	 */
	readonly driver: Driver;
	readonly #host: RemoteHost;
	#closed: Promise<void> | undefined;

	/** Programs call `connect` instead. */
	constructor(host: RemoteHost, hasStore: boolean) {
		super(host.runtime, hasStore);
		this.#host = host;
		this.driver = new RecipeDriver(host.connection);
	}

	/**
	 * Is not available, because this process has no copy of the store. Use `read`.
	 * @throws TypeError always
	 */
	override get(): never {
		throw new TypeError("get needs a copy of the store, which only a member has; use `await cluster.read(key)`");
	}

	/**
	 * Is not available, because a process has no deep sleep.
	 * @throws TypeError always
	 */
	override sleep(): never {
		throw new TypeError("only a client board can sleep; on Node.js, use a timer or `await cluster.close()`");
	}

	/**
	 * Reads the keys that begin with a prefix from the leader, linearizably. It leaves out receipts and the keys of jobs.
	 * @returns the keys and their values, in the order of the keys' bytes
	 * @throws ClusterError if the read fails
	 * @example for (const [key, value] of await cluster.list("sensors/")) console.log(key, "is", value);
	 */
	override list(prefix: Data, options?: CallOptions & { readonly bytes?: false }): Listing<string>;
	override list(prefix: Data, options: AsBytes & CallOptions): Listing<Uint8Array>;
	override list(prefix: Data, options = {}): Listing<string | Uint8Array> {
		return Object.assign(this.#host.runtime.traced(this.#list(prefix, options)), {
			[Symbol.iterator](): never {
				throw new TypeError("list asks the leader here, so write `await cluster.list(prefix)`");
			},
		});
	}

	async #list(prefix: Data, options: ReadOptions): Promise<[string, string | Uint8Array][]> {
		Cluster.runtimeOf(this, "list", false);
		const { connection } = this.#host;
		const [bytes, timeoutMs] = [bytesFrom(prefix, "the prefix"), checkCall(options, { bytes: "boolean" })];
		try {
			const { pairs, reason } = await readOneState(connection, ...withPrefix(bytes), timeoutMs);
			if (reason !== DONE) throw new ClusterError(reason, `the listing of "${textOf(bytes)}"`);
			const leases = await strayLeases(connection, pairs);
			const shown = pairs.filter((pair) => !isHidden(pair, { hasLease: (id) => leases.has(id) }));
			return shown.map(({ key, value }) => [textOf(key), valueAs(value, options.bytes)]);
		} catch (error) {
			throw connection.isOpen || error instanceof ClusterError ? error : new ClusterError(CLOSED, "list");
		}
	}

	/**
	 * Changes several keys at once, if all conditions hold. `leading` takes the result of `lead`, or a lock that is held.
	 * @returns false if a condition did not hold, and then nothing has changed
	 * @throws ClusterError if the cluster refuses the transaction or does not answer
	 * @example await cluster.transaction({ when: { mode: "auto" }, put: { speed: "40" }, delete: ["pause"] });
	 */
	override async transaction(transaction: Transaction | LockedTransaction, options?: CallOptions): Promise<boolean> {
		const { leading, ...rest } = transaction ?? {};
		if (!(leading instanceof Ownership)) return super.transaction(transaction as Transaction, options);
		const draft = draftOf(rest, Cluster.runtimeOf(this, "transaction").host.limits);
		return super.transaction(draft.expect(leading.key, TARGET_CREATE_REVISION, leading.token), options);
	}

	/**
	 * Ends all watches and campaigns, and closes the socket, so that the process can end. If this process holds a job, `onStop`
	 * runs first and the next holder starts at once. The promise never rejects.
	 * @example await cluster.close();
	 */
	override close(): Promise<void> {
		super.close();
		this.#closed ??= this.#leave();
		return this.#closed;
	}

	async #leave(): Promise<void> {
		const { connection, runtime } = this.#host;
		// `close` may have been called by `onStop`, whose promise is not known before it has returned.
		await sleep(0);
		await new Promise<void>((resolve) => runtime.windDown(resolve));
		const endMs = runtime.nowMs + FAREWELL_MS;
		while (!runtime.isIdle && runtime.nowMs < endMs) await sleep(FAREWELL_POLL_MS);
		const receipt = runtime.receipts?.key;
		if (receipt) await connection.call(FAREWELL_MS, (client, call) => client.delete(call, receipt, 0, receipt.length));
		await connection.call(FAREWELL_MS, (client, call) => client.close(call));
		this.#host.destroy();
	}
}
