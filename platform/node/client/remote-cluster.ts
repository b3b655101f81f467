/** The `Cluster` that `connect` returns (docs/client.md). It overrides the calls for which a board uses its copy of the store. */
import { setTimeout as sleep } from "node:timers/promises";
import { checkCampaign, type Leadership, type LeadOptions } from "../../../core/application/campaign";
import { type AsBytes, Cluster } from "../../../core/application/cluster";
import { bytesFrom, checkOptions, type Data, keyFrom, textFrom, valueAt } from "../../../core/application/data";
import { CLOSED, ClusterError } from "../../../core/application/errors";
import { Draft, draftOf, type Transaction } from "../../../core/application/transaction";
import { isHidden, type OnChange } from "../../../core/application/watcher";
import type { Driver } from "../../../core/client/recipes/driver";
import { Ownership } from "../../../core/client/recipes/line";
import { U48_MAX } from "../../../core/command";
import { TARGET_CREATE_REVISION } from "../../../core/program";
import { DONE } from "../../../core/reasons";
import { withPrefix } from "./data";
import { readRange } from "./range";
import { RecipeDriver } from "./recipe-driver";
import { RemoteCampaign } from "./remote-campaign";
import type { RemoteHost } from "./remote-host";
import { RemoteWatcher } from "./remote-watcher";

/** How long `close` waits for the cluster in each of its steps. Leases and sessions also end by themselves. */
const FAREWELL_MS = 1000;
const FAREWELL_POLL_MS = 5;

/** Keys with their values. Await it: only a member can iterate over the result of `list` at once. */
export type Listing<Value> = Promise<[string, Value][]> & Iterable<[string, Value]>;

/** A transaction that is applied only while this process holds a lock or has won an election (docs/recipes.md). */
type LockedTransaction = Omit<Transaction, "leading"> & { readonly leading: Ownership };

function wantsBytes(options: { readonly bytes?: boolean }): boolean {
	checkOptions(options, { bytes: "boolean" });
	return options.bytes === true;
}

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
	/** The key in which `update` and `add` note their last write (core/application/recipes/receipts.ts), once they have. */
	#receipt: Uint8Array | undefined;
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
	 * Reads the keys that begin with a prefix from the leader, linearizably. It leaves out the keys of `lead` and of locks.
	 * @returns the keys and their values, in the order of the keys' bytes
	 * @throws ClusterError if the read fails
	 * @example for (const [key, value] of await cluster.list("sensors/")) console.log(key, "is", value);
	 */
	override list(prefix: Data): Listing<string>;
	override list(prefix: Data, options: AsBytes): Listing<Uint8Array>;
	override list(prefix: Data, options = {}): Listing<string | Uint8Array> {
		return Object.assign(this.#list(prefix, options), {
			[Symbol.iterator](): never {
				throw new TypeError("list asks the leader here, so write `await cluster.list(prefix)`");
			},
		});
	}

	async #list(prefix: Data, options: object): Promise<[string, string | Uint8Array][]> {
		Cluster.runtimeOf(this, "list", false);
		const { connection } = this.#host;
		const [bytes, asBytes] = [bytesFrom(prefix, "the prefix"), wantsBytes(options)];
		const { pairs, reason } = await readRange(connection, ...withPrefix(bytes), {}).catch((error) => {
			throw connection.isOpen ? error : new ClusterError(CLOSED, "list");
		});
		if (reason !== DONE) throw new ClusterError(reason, `the listing of "${textFrom(bytes, 0, bytes.length)}"`);
		return pairs.flatMap(({ key, value }) => {
			const name = textFrom(key, 0, key.length);
			return isHidden(name) ? [] : [[name, valueAt(value, 0, value.length, asBytes)]];
		});
	}

	/**
	 * Reports the present values of the keys that begin with a prefix, and then each change. The watch outlasts outages.
	 * @param onChange gets the key and its value, which is undefined after a deletion
	 * @returns an object whose `close` ends the watch
	 * @example const watch = cluster.watch("sensors/", (key, value) => console.log(key, "is", value));
	 */
	override watch(prefix: Data, onChange: OnChange): { close(): void };
	override watch(prefix: Data, onChange: OnChange<Uint8Array>, options: AsBytes): { close(): void };
	override watch(prefix: Data, onChange: OnChange<never>, options = {}): { close(): void } {
		const runtime = Cluster.runtimeOf(this, "watch", false);
		if (typeof onChange !== "function") throw new TypeError("watch needs a function as its second argument");
		return runtime.begin(new RemoteWatcher(this.#host, bytesFrom(prefix, "the prefix"), onChange, wantsBytes(options)));
	}

	/**
	 * Competes for a job until `close`. Of all processes and boards that use the same name, at most one is between `onStart`
	 * and `onStop`, unless the holder is paused for more than a second.
	 * @example cluster.lead("report", { onStart: () => console.log("on"), onStop: () => console.log("off") });
	 */
	override lead(name: Data, options: Partial<LeadOptions> = {}): Leadership {
		const runtime = Cluster.runtimeOf(this, "lead", false);
		const { limits } = this.#host;
		const bytes = keyFrom(name, limits);
		checkOptions(options, { seconds: "number", label: "string", onStart: "function", onStop: "function" });
		return runtime.begin(new RemoteCampaign(this.#host, bytes, checkCampaign("lead", bytes, options, limits), options));
	}

	/**
	 * Changes several keys at once, if all conditions hold. `leading` takes the result of `lead`, or a lock that is held.
	 * @returns false if a condition did not hold, and then nothing has changed
	 * @throws ClusterError if the cluster refuses the transaction or does not answer
	 * @example await cluster.transaction({ when: { mode: "auto" }, put: { speed: "40" }, delete: ["pause"] });
	 */
	override async transaction(transaction: Transaction | LockedTransaction): Promise<boolean> {
		// Only the recipes make drafts, and the first key that they set is the receipt.
		if (transaction instanceof Draft) this.#receipt = transaction.changed[0];
		const { leading, ...rest } = transaction ?? {};
		const isFenced = leading instanceof RemoteCampaign || leading instanceof Ownership;
		if (!isFenced) return super.transaction(transaction as Transaction);
		// No key has the highest create revision, so the condition fails while this process does not hold the job.
		const token = leading.token || U48_MAX;
		return super.transaction(draftOf(rest, this.#host.limits).expect(leading.key, TARGET_CREATE_REVISION, token));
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
		const receipt = this.#receipt;
		if (receipt) await connection.call(FAREWELL_MS, (client, call) => client.delete(call, receipt, 0, receipt.length));
		await connection.call(FAREWELL_MS, (client, call) => client.close(call));
		this.#host.destroy();
	}
}
