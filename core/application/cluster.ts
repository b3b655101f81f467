/** What an application sees of Balsa (docs/application.md). It is the same on every platform; a `Host` has the rest. */
import type { Client } from "../client/client";
import { propose } from "../client/commands";
import { TRANSACTION } from "../command";
import { FIRMWARE_PHASE, PHASE_ON_TRIAL } from "../ports";
import { BUSY, DONE, LEASE_NOT_FOUND, OUTCOME_UNKNOWN } from "../reasons";
import { Campaign, checkCampaign, type Leadership, type LeadOptions } from "./campaign";
import { keysWith } from "./copy";
import { bytesFrom, checkOptions, type Data, keyFrom, textFrom, valueAt, valueFrom } from "./data";
import { CLOSED, ClusterError, isPassing } from "./errors";
import { LastBoot } from "./lease";
import { Presence, UNWRITTEN } from "./presence";
import { type Order, promise } from "./promised";
import type { Runtime } from "./runtime";
import { programOf, type Transaction } from "./transaction";
import { until } from "./waiting";
import { isHidden, type OnChange, Watcher } from "./watcher";

/** A week. */
const SLEEP_MS_MAX = 604_800_000;

/** Asks for values as a Uint8Array in place of a string. */
export interface AsBytes {
	readonly bytes: true;
}

function wantsBytes(options: { readonly bytes?: boolean }): boolean {
	checkOptions(options, { bytes: "boolean" });
	return options.bytes === true;
}

function subjectOf(verb: string, key: Uint8Array): string {
	return `the ${verb} of ${textFrom(key, 0, key.length)}`;
}

export class Cluster {
	readonly #runtime: Runtime;
	readonly #hasStore: boolean;
	#presence: Presence | null = null;
	#isClosed = false;
	#hasToldBlank = false;

	/** @param hasStore false if the node has a state machine of the application */
	constructor(runtime: Runtime, hasStore: boolean) {
		this.#runtime = runtime;
		this.#hasStore = hasStore;
		if (hasStore && !runtime.host.remote) runtime.begin(new LastBoot(runtime));
	}

	/** Gives the module `balsa/recipes` what is behind a `Cluster`. It is no part of the stable interface. */
	static runtimeOf(cluster: Cluster, verb: string, needsCopy = true): Runtime {
		if (!(cluster instanceof Cluster)) throw new TypeError(`${verb} needs the Cluster as its first argument`);
		cluster.#check(verb, true);
		if (needsCopy) cluster.#checkCopy(verb);
		return cluster.#runtime;
	}

	/** The id of this board's node, from the start of the program on. It is 0 on a blank board, until that is adopted. */
	get id(): number {
		const { host } = this.#runtime;
		if (host.id === 0 && !this.#hasToldBlank) {
			this.#hasToldBlank = true;
			host.print("cluster.id is 0, because this board is no member yet; `balsa adopt` gives it an id");
		}
		return host.id;
	}

	/** False while this board has no copy of the store: until it is adopted, and after a start until it has caught up. */
	get isReady(): boolean {
		return this.#runtime.copy.finish() !== null;
	}

	/**
	 * Waits, however long it takes, until this board has an id and its first copy of the store. A board that is only a client
	 * waits for its id and the network.
	 * @returns the id
	 */
	async ready(): Promise<number> {
		this.#check("ready", true);
		const { remote } = this.#runtime.host;
		await until(this.#runtime, "ready", (store) => remote?.link.hasLeader ?? store !== null);
		return this.id;
	}

	/** @returns the value in this board's copy, which may be behind; undefined if the key is missing or the board not ready */
	get(key: Data): string | undefined;
	get(key: Data, options: AsBytes): Uint8Array | undefined;
	get(key: Data, options = {}): string | Uint8Array | undefined {
		const [bytes, asBytes] = [this.#key(key, "get"), wantsBytes(options)];
		this.#checkCopy("get");
		const store = this.#runtime.copy.finish();
		if (store === null || !store.view.get(bytes, 0, bytes.length, 0)) return undefined;
		const { valueLength, valueOffset } = store.view.found;
		return valueAt(store.keys.bytes, valueOffset, valueLength, asBytes);
	}

	/**
	 * Gives the keys with a prefix and their values from this board's copy, in the order of their bytes. It reads one key at a
	 * time, so a loop sees one state of the store only if it does not `await`.
	 * @example for (const [key, value] of cluster.list("sensors/")) trace(key, " is ", value, "\n");
	 */
	list(prefix: Data): Iterable<[string, string]>;
	list(prefix: Data, options: AsBytes): Iterable<[string, Uint8Array]>;
	list(prefix: Data, options = {}): Iterable<[string, string | Uint8Array]> {
		this.#check("list", true);
		this.#checkCopy("list");
		return this.#pairs(bytesFrom(prefix, "the prefix"), wantsBytes(options));
	}

	*#pairs(prefix: Uint8Array, asBytes: boolean): Iterable<[string, string | Uint8Array]> {
		for (const { keys, view } of keysWith(prefix, () => this.#runtime.copy.finish())) {
			const { keyLength, keyOffset, valueLength, valueOffset } = view.found;
			const key = textFrom(keys.bytes, keyOffset, keyLength);
			if (!isHidden(key)) yield [key, valueAt(keys.bytes, valueOffset, valueLength, asBytes)];
		}
	}

	/** Tells the present values of the keys with a prefix, and then each change, from this board's copy. */
	watch(prefix: Data, onChange: OnChange): { close(): void };
	watch(prefix: Data, onChange: OnChange<Uint8Array>, options: AsBytes): { close(): void };
	watch(prefix: Data, onChange: OnChange<never>, options = {}): { close(): void } {
		this.#check("watch", true);
		this.#checkCopy("watch");
		if (typeof onChange !== "function") throw new TypeError("watch needs a function as its second argument");
		const runtime = this.#runtime;
		return runtime.begin(new Watcher(runtime, bytesFrom(prefix, "the prefix"), onChange, wantsBytes(options)));
	}

	/** Reads linearizably: the value includes every write that had ended before. @returns undefined if the key is missing */
	read(key: Data): Promise<string | undefined>;
	read(key: Data, options: AsBytes): Promise<Uint8Array | undefined>;
	async read(key: Data, options = {}): Promise<string | Uint8Array | undefined> {
		const [bytes, asBytes] = [this.#key(key, "read"), wantsBytes(options)];
		return promise(this.#runtime, {
			subject: subjectOf("read", bytes),
			verb: (client, call) => client.get(call, bytes, 0, bytes.length),
			result: ({ answer, answerLength, answerOffset, reason }) =>
				reason === DONE ? valueAt(answer, answerOffset, answerLength, asBytes) : undefined,
		});
	}

	/**
	 * Sets a key. With `ephemeral`, the cluster deletes it some ten seconds after this board has died. Until then the board
	 * puts it again whenever it is missing, also if this call has failed in an outage.
	 */
	async put(key: Data, value: Data, options: { readonly ephemeral?: boolean } = {}): Promise<void> {
		const [name, bytes] = [this.#key(key, "put"), valueFrom(value, this.#runtime.host.limits)];
		checkOptions(options, { ephemeral: "boolean" });
		const subject = subjectOf("put", name);
		const put = (client: Client, call: number, lease = 0) =>
			client.put(call, name, 0, name.length, bytes, 0, bytes.length, lease);
		if (!options.ephemeral) return this.#change([name], { subject, verb: put, result() {} });
		this.#checkCopy("an ephemeral key");
		this.#presence ??= this.#runtime.begin(new Presence(this.#runtime));
		const presence = this.#presence;
		const { lease } = presence;
		return promise(this.#runtime, {
			subject,
			verb: (client, call) => (this.#runtime.nowMs < lease.untilMs ? put(client, call, lease.id) : BUSY),
			result: ({ revision }) => presence.keep(name, bytes, revision),
			failed(reason) {
				const goesOn = isPassing(reason) || reason === LEASE_NOT_FOUND;
				if (goesOn) presence.keep(name, bytes, UNWRITTEN);
				return goesOn;
			},
		});
	}

	/** @returns false if the key did not exist */
	async delete(key: Data): Promise<boolean> {
		const name = this.#key(key, "delete");
		return this.#change([name], {
			subject: subjectOf("deletion", name),
			verb: (client, call) => client.delete(call, name, 0, name.length),
			result: ({ reason }) => reason === DONE,
		});
	}

	/** Changes several keys at once, if all conditions hold. @returns false if one did not hold; then nothing has changed */
	async transaction(transaction: Transaction): Promise<boolean> {
		this.#check("transaction", true);
		const { changed, program } = programOf(transaction, this.#runtime.host.limits);
		return this.#change(changed, {
			subject: "the transaction",
			verb: (client, call) => client.write(call, TRANSACTION, 0, program, 0, program.length, program, 0, 0),
			result: ({ holds }) => holds,
		});
	}

	/** Campaigns forever. Of all boards that call it with one name, at most one is between `onStart` and `onStop`. */
	lead(name: Data, options: LeadOptions): Leadership {
		const { limits } = this.#runtime.host;
		const bytes = this.#key(name, "lead");
		this.#checkCopy("lead");
		checkOptions(options, { seconds: "number", label: "string", onStart: "function", onStop: "function" });
		const seconds = checkCampaign("lead", bytes, options, limits);
		valueFrom(options.label ?? "", limits);
		return this.#runtime.begin(new Campaign(this.#runtime, bytes, seconds, options));
	}

	/** Sends a command to the application's own state machine, which may get it twice. @returns the revision of its reply */
	async propose(command: Data): Promise<number> {
		this.#check("propose", false);
		const bytes = bytesFrom(command, "the command");
		return promise(this.#runtime, {
			subject: "the command",
			verb: (client, call) => propose(client, call, bytes, 0, bytes.length),
			result: ({ revision }) => revision,
		});
	}

	/** Asks the `query` of the application's own state machine, linearizably. */
	async query(question: Data): Promise<Uint8Array> {
		this.#check("query", false);
		const bytes = bytesFrom(question, "the question");
		return promise(this.#runtime, {
			subject: "the query",
			verb: (client, call) => client.get(call, bytes, 0, bytes.length),
			result: ({ answer, answerLength, answerOffset }) => answer.slice(answerOffset, answerOffset + answerLength),
		});
	}

	/**
	 * Gives up an image that is on trial after an update: closes this object, and restarts the board with the old image.
	 * @param why for the operator
	 * @returns false if the image is not on trial; then it only prints the reason
	 */
	declareUnhealthy(why: string): boolean {
		const { host } = this.#runtime;
		const isOnTrial = host.firmware?.state(FIRMWARE_PHASE) === PHASE_ON_TRIAL;
		host.print(
			`the image is unhealthy: ${why}; ${isOnTrial ? "the old one returns" : "it is not on trial, and stays"}`,
		);
		if (!isOnTrial) return false;
		this.close();
		host.firmware?.restart();
		return true;
	}

	/**
	 * Puts a board that is only a client into deep sleep. Then the program starts again from its beginning, so await each write
	 * before. The board stays awake until it has been adopted.
	 * @example await cluster.put("sensors/cellar", "12.5").finally(() => cluster.sleep(60_000));
	 */
	sleep(milliseconds: number): void {
		const { remote } = this.#runtime.host;
		if (!remote) throw new TypeError("a member must stay awake; build this program with manifest-client.json");
		if (!(Number.isInteger(milliseconds) && milliseconds >= 1 && milliseconds <= SLEEP_MS_MAX))
			throw new RangeError(`sleep takes a whole number of milliseconds from 1 to ${SLEEP_MS_MAX}`);
		this.close();
		remote.sleep(milliseconds);
	}

	/** Ends all watches, campaigns and ephemeral keys. Calls that have not left reject with CLOSED. The node goes on. */
	close(): void {
		this.#isClosed = true;
		this.#runtime.closeAll();
	}

	#check(verb: string, needsStore: boolean): void {
		if (this.#isClosed) throw new ClusterError(CLOSED, verb);
		if (needsStore !== this.#hasStore)
			throw new TypeError(`${verb} works only ${needsStore ? "without" : "with"} the option machine`);
	}

	#checkCopy(verb: string): void {
		if (this.#runtime.host.remote)
			throw new TypeError(`${verb} needs a copy of the store, which a board that is only a client lacks; use read`);
	}

	#key(key: Data, verb: string): Uint8Array {
		this.#check(verb, true);
		return keyFrom(key, this.#runtime.host.limits);
	}

	/** Makes a call that sets or deletes keys. Once that may have happened, none of them is ephemeral any more. */
	#change<Result>(keys: readonly Uint8Array[], order: Order<Result>): Promise<Result> {
		const forget = () => {
			for (const key of keys) this.#presence?.forget(key);
		};
		return promise(this.#runtime, {
			...order,
			result(call) {
				if (call.command !== TRANSACTION || call.holds) forget();
				return order.result(call);
			},
			failed(reason) {
				if (reason === OUTCOME_UNKNOWN) forget();
				return false;
			},
		});
	}
}
