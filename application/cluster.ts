/**
 * The class through which a program uses Balsa (docs/application.md). It is the same on every platform, because a
 * `Host` provides all that differs.
 */

import { FIRMWARE_PHASE, PHASE_ON_TRIAL } from "../core/ports.ts";
import { Expiry, TTL_SECONDS_MAX } from "./calls/expiry.ts";
import {
	answerOf,
	machineCopyOf,
	newCopy,
	type OnState,
	revisionOf,
	StateWatch,
	sendCommand,
	sendQuery,
} from "./calls/own-machine.ts";
import { Presence } from "./calls/presence.ts";
import { Commit, Deletion, EphemeralPut, Put, Read, rejecting } from "./calls/promised.ts";
import { Draft, draftOf, type Transaction } from "./calls/transaction.ts";
import { Wait } from "./calls/waiting.ts";
import { Campaign, checkCampaign, type Job, LEAD_OPTIONS, type LeadOptions } from "./job/campaign.ts";
import { LastBoot } from "./job/lease.ts";
import { LoneCampaign } from "./job/lone-campaign.ts";
import type { Output, OutputOptions } from "./job/output.ts";
import { ownOutput } from "./job/own-output.ts";
import { Place } from "./job/place.ts";
import {
	type AsBytes,
	bytesFrom,
	bytesOfKept,
	type CallOptions,
	checkCall,
	checkOptions,
	checkRange,
	type Data,
	type Kept,
	kept,
	keyFrom,
	type ReadOptions,
	textOf,
	valueFrom,
	WEEK_MS,
	withoutIndex,
} from "./runtime/data.ts";
import { CLOSED, ClusterError } from "./runtime/errors.ts";
import type { Runtime } from "./runtime/runtime.ts";
import { type OnChange, Watcher } from "./watch/watcher.ts";

/** The options of `Cluster.put`. */
export interface PutOptions extends CallOptions {
	/** Makes the cluster delete the key when this board dies. */
	readonly ephemeral?: boolean;
	/**
	 * With `false`, the board does not write an ephemeral key again when somebody deletes it. It still does so after a
	 * network outage has ended the board's lease.
	 */
	readonly restore?: boolean;
	/**
	 * Deletes the key unless it is put again within this many seconds after the call. It is never deleted earlier, and
	 * usually within twice that time.
	 */
	readonly ttlSeconds?: number;
}

function wantsBytes(options?: { readonly bytes?: boolean }): boolean {
	if (options === undefined) return false;
	checkOptions(options, { bytes: "boolean" });
	return options.bytes === true;
}

/**
 * Gives the program access to this board's member of the cluster, and to the shared key-value store. A program makes one
 * `Cluster`, and may use it at once: it does not have to wait for the network or for a leader.
 *
 * Each member keeps a local copy of the store. `get`, `list` and `watch` use that copy, so they also work without a
 * leader, but they may be behind. `read`, `put`, `delete` and `transaction` go to the Raft leader. Up to eight of those
 * calls may wait at once, each for 10 s or its option `timeoutMs`. A call that fails rejects with a `ClusterError`.
 * @example
 * import Cluster from "balsa";
 *
 * const cluster = new Cluster();
 * await cluster.put("pump/mode", "auto");
 * trace(cluster.get("pump/mode"), "\n"); // auto
 */
export class Cluster {
	readonly #runtime: Runtime;
	readonly #hasStore: boolean;
	#presence: Presence | null = null;
	#isClosed = false;
	#hasWarnedBlank = false;

	/**
	 * @param hasStore false if the program's own state machine replaces the key-value store
	 * @param isFirst false if the member has started ahead of the program, with a `Cluster` of its own
	 */
	constructor(runtime: Runtime, hasStore: boolean, isFirst = true) {
		this.#runtime = runtime;
		this.#hasStore = hasStore;
		if (isFirst && runtime.side.isMember) runtime.begin(hasStore ? new LastBoot(runtime) : newCopy(runtime));
	}

	/**
	 * Returns a `Cluster`'s internal state, for modules such as `balsa/recipes`.
	 * @internal
	 */
	static runtimeOf(cluster: Cluster, verb: string, needsView = true): Runtime {
		if (!(cluster instanceof Cluster)) throw new TypeError(`${verb} needs the Cluster as its first argument`);
		cluster.#check(verb, true);
		if (needsView) cluster.#checkCopy(verb);
		return cluster.#runtime;
	}

	/**
	 * The member id of this board, known from the start of the program. On a blank board it is 0 until `balsa adopt` has
	 * made the board a member.
	 */
	get id(): number {
		const { host } = this.#runtime;
		if (host.id === 0 && !this.#hasWarnedBlank) {
			this.#hasWarnedBlank = true;
			host.print("cluster.id is 0, because this board is no member yet; `balsa adopt` gives it an id");
		}
		return host.id;
	}

	/**
	 * Whether this board has a copy of the store, or of your own state machine. It is false until the board is adopted,
	 * and after each boot until the board has caught up with a leader. It stays true if the board is cut off later.
	 */
	get isReady(): boolean {
		const runtime = this.#runtime;
		return this.#hasStore || !runtime.side.isMember
			? runtime.side.local() !== undefined
			: machineCopyOf(runtime, "isReady").isReady;
	}

	/**
	 * Whether this board is the Raft leader, as far as it knows. A leader that is cut off believes so until its election
	 * timeout, and meanwhile another board may lead. So use this to choose the board that sends a command, and never to
	 * decide which board drives a pin.
	 * @example
	 * trace(cluster.isLeader, "\n"); // true
	 */
	get isLeader(): boolean {
		return this.#runtime.side.isLeader === true;
	}

	/**
	 * Waits until this board has an id and its first copy of the state, by default without a limit. A client board has no
	 * copy, so it waits for its id and the network.
	 * @returns the id of this board
	 * @example
	 * const id = await cluster.ready();
	 * trace("board ", id, " is ready\n"); // board 1 is ready
	 */
	ready(options: CallOptions = {}): Promise<number> {
		return this.#runtime.watched(this.#ready(options));
	}

	async #ready(options: CallOptions): Promise<number> {
		this.#check("ready", this.#hasStore);
		checkCall(options);
		const runtime = this.#runtime;
		const copy = this.#hasStore || !runtime.side.isMember ? runtime : machineCopyOf(runtime, "ready");
		await new Wait(runtime, "ready", options).until(() => copy.isReady);
		return this.id;
	}

	/**
	 * Returns the value of a key from this board's copy of the store, without using the network. The copy may be behind
	 * the cluster. Use `read` if you need the latest value.
	 *
	 * The copy never goes back to an older state, and never shows half of a transaction. After `await put`, it has the
	 * new value, unless this board was cut off at that very moment. `get`, `list` and `watch` drop a key with a lease
	 * once no leader has confirmed the copy for the lease's time, or for three election timeouts if that is longer.
	 *
	 * A board whose program calls `get`, `list` or `watch` without a copy restarts when the copy is there. It takes no
	 * exclusive job before that. `isReady` tells whether it has one.
	 * @returns the value, or `undefined` if the key does not exist or the board is not ready
	 * @example
	 * trace(cluster.get("pump/mode") ?? "off", "\n"); // off
	 * await cluster.put("calibration", Uint8Array.of(7, 200));
	 * trace(cluster.get("calibration", { bytes: true })[1], "\n"); // 200
	 */
	get(key: Data): string | undefined;
	get(key: Data, options: AsBytes): Uint8Array | undefined;
	get(key: Data, options?: AsBytes): string | Uint8Array | undefined {
		const { follower } = this.#runtime;
		if (follower && options === undefined && typeof key === "string") return follower.get(key, this as never);
		const bytes = this.#key(key, "get");
		const asBytes = wantsBytes(options);
		this.#checkCopy("get");
		const copy = this.#runtime.side.local();
		this.#runtime.noteRead();
		return copy?.value(bytes, asBytes);
	}

	/**
	 * Lists the keys that begin with a prefix, with their values, from this board's copy of the store. The keys come in
	 * byte order, and the keys of jobs, locks and receipts (the idempotency records of `balsa/recipes`) are left out. The
	 * list is read one key at a time, so a loop sees one consistent state only if it does not `await`.
	 * @example
	 * await cluster.put("sensors/cellar", "12.5");
	 * for (const [key, value] of cluster.list("sensors/"))
	 * 	trace(key, " is ", value, "\n"); // sensors/cellar is 12.5
	 */
	list(prefix: Data): Iterable<[string, string]>;
	list(prefix: Data, options: AsBytes): Iterable<[string, Uint8Array]>;
	list(prefix: Data, options = {}): Iterable<[string, string | Uint8Array]> {
		this.#check("list", true);
		this.#checkCopy("list");
		return this.#runtime.side.pairs(this.#prefix(prefix), wantsBytes(options));
	}

	/**
	 * Calls a function for each key that begins with a prefix: first with the key's current value, and then after each
	 * change. The watch follows this board's copy of the store, and survives network outages. After a long one it reports
	 * only the net changes, not each value in between. A member that has its copy reports the existing keys before `watch`
	 * returns.
	 *
	 * To find those changes, the watch keeps the names of its keys in RAM. It hides the same keys as `list`.
	 * @param onChange gets the key and its value, which is `undefined` if the key was deleted
	 * @returns an object whose `close()` ends the watch
	 * @example
	 * const watch = cluster.watch("pump/", (key, value) => {
	 * 	trace(key, " is ", value ?? "deleted", "\n"); // pump/mode is auto
	 * });
	 * await cluster.put("pump/mode", "auto");
	 * watch.close();
	 */
	watch(prefix: Data, onChange: OnChange): { close(): void };
	watch(prefix: Data, onChange: OnChange<Uint8Array>, options: AsBytes): { close(): void };
	watch(prefix: Data, onChange: OnChange<never>, options = {}): { close(): void } {
		this.#check("watch", true);
		this.#checkCopy("watch");
		if (typeof onChange !== "function") throw new TypeError("watch needs a function as its second argument");
		const runtime = this.#runtime;
		const watcher = runtime.begin(new Watcher(runtime, this.#prefix(prefix), onChange, wantsBytes(options)));
		// The program's next line may use what the callback keeps in a variable.
		if (runtime.side.isMember) watcher.turn();
		return watcher;
	}

	/**
	 * Reads the latest value of a key from the Raft leader. The read is linearizable: it sees every write that had
	 * finished, on any board, before the call began.
	 * @returns the value, or `undefined` if the key does not exist
	 * @throws `ClusterError` if no leader answers in time
	 * @example
	 * await cluster.put("door", "open");
	 * trace(await cluster.read("door"), "\n"); // open
	 */
	read(key: Data, options?: CallOptions & { readonly bytes?: false }): Promise<string | undefined>;
	read(key: Data, options: AsBytes & CallOptions): Promise<Uint8Array | undefined>;
	read(key: Data, options: ReadOptions = {}): Promise<string | Uint8Array | undefined> {
		return rejecting(() => {
			const bytes = this.#key(key, "read");
			const timeoutMs = checkCall(options, { bytes: "boolean" });
			return new Read(this.#runtime, kept(key, bytes), options.bytes).start(timeoutMs);
		});
	}

	/**
	 * Sets a key. When the promise resolves, a majority of the voters has the write on flash.
	 *
	 * With `{ ephemeral: true }`, the key lives only as long as this board: the cluster deletes it about ten seconds
	 * after the board has died. While the board runs, it writes the key again whenever the key is missing, even if this
	 * call has failed in a network outage.
	 *
	 * Such a late write replaces only a value that the board had received before the call. In other cases, the board does
	 * not replace another writer's value. A key that is deleted again and again returns after a pause, which doubles up
	 * to a minute. The board stops maintaining the key when the program changes it with a plain `put`, a `delete` or a
	 * transaction.
	 * @throws `ClusterError`, whose `mayHaveHappened` says whether the key may have been set anyway
	 * @example
	 * await cluster.put("pump/mode", "auto");
	 * await cluster.put(`online/${cluster.id}`, "yes", { ephemeral: true });
	 * trace(cluster.get("online/1"), "\n"); // yes
	 */
	put(key: Data, value: Data, options: PutOptions = {}): Promise<void> {
		return rejecting(() =>
			this.#put(kept(key, this.#key(key, "put")), kept(value, valueFrom(value, this.#runtime.host.limits)), options),
		);
	}

	#put(key: Kept, value: Kept, options: PutOptions): Promise<void> {
		const runtime = this.#runtime;
		const timeoutMs = checkCall(options, { ephemeral: "boolean", restore: "boolean", ttlSeconds: "number" });
		const { ephemeral, restore = true, ttlSeconds } = options;
		if (ttlSeconds !== undefined) {
			if (ephemeral) throw new TypeError("a key is either ephemeral or has ttlSeconds; leave out one of the options");
			checkRange(ttlSeconds, "ttlSeconds", 1, TTL_SECONDS_MAX);
			const expiry = new Expiry(runtime, `the put of ${textOf(bytesOfKept(key))}`, {
				timeoutMs: timeoutMs ?? runtime.calls.timeoutMs,
			});
			return runtime.watched(expiry.put(key, value, ttlSeconds));
		}
		if (!ephemeral) return new Put(runtime, key, value).start(timeoutMs);
		this.#checkCopy("an ephemeral key");
		this.#presence ??= runtime.begin(new Presence(runtime));
		return new EphemeralPut(runtime, key, value, this.#presence, restore).start(timeoutMs);
	}

	/**
	 * Deletes a key.
	 * @returns true if the key existed, and false if it did not
	 * @throws `ClusterError`, whose `mayHaveHappened` says whether the key may have been deleted anyway
	 * @example
	 * await cluster.put("alarm", "frost");
	 * trace(await cluster.delete("alarm"), "\n"); // true
	 */
	delete(key: Data, options: CallOptions = {}): Promise<boolean> {
		return rejecting(() =>
			new Deletion(this.#runtime, kept(key, this.#key(key, "delete"))).start(checkCall(withoutIndex(options))),
		);
	}

	/**
	 * Changes several keys atomically, provided that all conditions hold.
	 * @returns true if the changes were made, and false if a condition did not hold and nothing has changed
	 * @throws `ClusterError`, whose `mayHaveHappened` says whether the changes may have been made anyway
	 * @example
	 * await cluster.put("mode", "auto");
	 * // Only if "mode" is "auto" and "alarm" does not exist.
	 * const isDone = await cluster.transaction({
	 * 	when: { mode: "auto", alarm: undefined },
	 * 	put: { speed: "40" },
	 * 	delete: ["pause"],
	 * });
	 * trace(isDone, " ", cluster.get("speed"), "\n"); // true 40
	 */
	transaction(transaction: Transaction, options: CallOptions = {}): Promise<boolean> {
		return rejecting(() => {
			// The transactions of `balsa/recipes` are allowed after `close`, so that a queue worker can finish its current
			// item.
			if (!(transaction instanceof Draft)) this.#check("transaction", true);
			const { changed, program } =
				transaction instanceof Draft ? transaction : draftOf(transaction, this.#runtime.host.limits);
			return new Commit(this.#runtime, program, changed).start(checkCall(withoutIndex(options)));
		});
	}

	/**
	 * Competes for a job that only one board may do at a time. Of all boards that call `lead` with the same name, at most
	 * one is between `onStart` and `onStop`. If that board dies or is cut off, another one takes over. This board keeps
	 * competing until you call `close()`. The holder of a job need not be the Raft leader.
	 *
	 * Drive pins through the job's `output`, which also goes off if the program hangs. `onStart` and `onStop` are for all
	 * other work. docs/application.md lists the conditions of the guarantee.
	 * @param name identifies the job
	 * @example
	 * const job = cluster.lead("pump", {
	 * 	seconds: 5,
	 * 	onStart() {
	 * 		trace("this board drives the pump\n"); // this board drives the pump
	 * 	},
	 * 	onStop() {
	 * 		trace("another board may take over\n");
	 * 	},
	 * });
	 * job.output(4).follow(() => true);
	 */
	lead(name: Data, options: Partial<LeadOptions> = {}): Job {
		const { limits } = this.#runtime.host;
		const bytes = this.#key(name, "lead");
		this.#checkCopy("lead");
		checkOptions(options, LEAD_OPTIONS);
		const seconds = checkCampaign("lead", bytes, options, limits);
		checkRange(options.allowManyHoldersAfterMs ?? 0, "allowManyHoldersAfterMs", 0, WEEK_MS);
		valueFrom(options.label ?? "", limits);
		const Kind = options.allowManyHoldersAfterMs === undefined ? Campaign : LoneCampaign;
		return this.#runtime.begin(new Kind(this.#runtime, new Place(this.#runtime, bytes, seconds, options), options));
	}

	/**
	 * Opens a pin for a machine that is wired only to this board. It needs no job, key or majority, and otherwise behaves as
	 * the output of a job. It goes off in a crash, in a hang with its `watchdogMs` or after five seconds, and once the
	 * board knows that it has been removed. Its `restMs` also begins at each boot. A `record` is written when there is a
	 * majority, and never keeps the pin off.
	 *
	 * A second call with the same pin and options returns the same object.
	 * @example
	 * const strike = cluster.output(4, { watchdogMs: 2000 });
	 * strike.write(1);
	 * trace(strike.isOn, "\n"); // true
	 */
	output(pin: number, options: OutputOptions = {}): Output {
		this.#check("output", this.#hasStore);
		return ownOutput(this.#runtime, pin, options);
	}

	/**
	 * Sends a command to your own state machine (docs/state-machine.md), which gets it once. It needs the option `machine`.
	 * @returns the `answerBytes` bytes that `apply` of `defineMachine` has written, in a buffer of their own
	 * @throws ClusterError with the reason that `apply` has returned. After OUTCOME_UNKNOWN, the state machine gets the
	 * command once or never
	 * @example
	 * import Cluster from "balsa";
	 * import { DRAW, tickets } from "./tickets"; // examples/tickets/tickets.js
	 *
	 * const cluster = new Cluster({ machine: tickets });
	 * const answer = await cluster.submit(Uint8Array.of(DRAW));
	 * trace("ticket ", new DataView(answer.buffer).getUint32(0), "\n"); // ticket 1
	 */
	submit(command: Data, options: CallOptions = {}): Promise<Uint8Array> {
		return rejecting(() => {
			this.#check("submit", false);
			return sendCommand(this.#runtime, command, options, answerOf);
		});
	}

	/**
	 * This board's copy of the state of `defineMachine`, or `undefined` until the board is ready. It needs no network, and
	 * may be behind the cluster. It never shows half of a command or of a snapshot, and never goes back to an older state.
	 * After `await submit` it has that command, unless this board was cut off at that very moment.
	 *
	 * It is always the same object. Writing to it changes nothing in the cluster.
	 * @example
	 * import Cluster from "balsa";
	 * import { DRAW, tickets } from "./tickets"; // examples/tickets/tickets.js
	 *
	 * const cluster = new Cluster({ machine: tickets });
	 * await cluster.ready();
	 * await cluster.submit(Uint8Array.of(DRAW));
	 * trace(cluster.state.getUint32(0), " drawn\n"); // 1 drawn
	 */
	get state(): DataView | undefined {
		this.#check("state", false);
		return machineCopyOf(this.#runtime, "state").state;
	}

	/**
	 * Calls a function with `state`: first when the board is ready, and then after each command that was not refused. A
	 * board that catches up from a snapshot skips the states in between.
	 *
	 * With a `StateMachine` of your own, the function gets no argument, and one call may cover several commands. Read the
	 * fields of your state machine inside the function, because they are whole then.
	 * @returns an object whose `close()` ends the watch
	 * @example
	 * import Cluster from "balsa";
	 * import { DRAW, tickets } from "./tickets"; // examples/tickets/tickets.js
	 *
	 * const cluster = new Cluster({ machine: tickets });
	 * cluster.watchState((state) => {
	 * 	trace(state.getUint32(0), " drawn\n"); // 1 drawn
	 * });
	 * await cluster.submit(Uint8Array.of(DRAW));
	 */
	watchState(onState: OnState): { close(): void } {
		this.#check("watchState", false);
		if (typeof onState !== "function") throw new TypeError("watchState needs a function as its argument");
		return this.#runtime.begin(new StateWatch(this.#runtime, onState));
	}

	/**
	 * As `submit`, but with another result. Until the update to 0.9.0 is complete, the state machine may get a command twice.
	 * @returns the revision in the state machine's reply. With `defineMachine`, it counts the commands that were not refused
	 * @throws ClusterError with the reason of that reply, unless it is DONE. After OUTCOME_UNKNOWN, the state machine gets
	 * the command once or never
	 * @example
	 * import Cluster from "balsa";
	 * import { Counter } from "./counter"; // examples/counter.ts
	 *
	 * const cluster = new Cluster({ machine: new Counter() });
	 * // Button 2 has been pressed 5 times. The counter's revision is the sum of all presses.
	 * trace(await cluster.propose(Uint8Array.of(2, 5, 0)), "\n"); // 5
	 */
	propose(command: Data, options: CallOptions = {}): Promise<number> {
		return rejecting(() => {
			this.#check("propose", false);
			return sendCommand(this.#runtime, command, options, revisionOf);
		});
	}

	/**
	 * Passes a question to the `query` method of your own state machine, on the Raft leader. It needs the option
	 * `machine`. The answer is linearizable: it reflects every command that had finished before the call began.
	 * @returns the bytes of the answer
	 * @example
	 * import Cluster from "balsa";
	 * import { Counter } from "./counter"; // examples/counter.ts
	 *
	 * const cluster = new Cluster({ machine: new Counter() });
	 * await cluster.propose(Uint8Array.of(2, 5, 0));
	 * const [presses] = await cluster.query(Uint8Array.of(2));
	 * trace(presses, "\n"); // 5
	 */
	query(question: Data = "", options: CallOptions = {}): Promise<Uint8Array> {
		return rejecting(() => {
			this.#check("query", false);
			return sendQuery(this.#runtime, question, options);
		});
	}

	/**
	 * Rejects a firmware update. After `balsa update`, the new image is on trial for some seconds (docs/update.md).
	 * During the trial, this call closes the `Cluster` and restarts the board with its old image.
	 * @param why is printed on the board's console
	 * @returns true if the board will restart, and false if the image is not on trial, in which case the call only prints
	 * `why`
	 * @example
	 * const isRestarting = cluster.declareUnhealthy("the sensor does not answer");
	 * if (!isRestarting) trace("keeping this image\n"); // keeping this image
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
	 * Puts a client board into deep sleep. When the board wakes, the program starts again from its beginning, so await
	 * each write before you call `sleep`. A board that has not been adopted yet stays awake.
	 * @param milliseconds a whole number from 1 to 604,800,000, which is a week
	 * @throws `TypeError` on a member, because a member must stay awake
	 * @example
	 * await cluster.put("sensors/cellar", "12.5").finally(() => cluster.sleep(60_000));
	 */
	sleep(milliseconds: number): void {
		const { side } = this.#runtime;
		if (!side.sleep) throw new TypeError("a member must stay awake; build this program with manifest-client.json");
		if (!(Number.isInteger(milliseconds) && milliseconds >= 1 && milliseconds <= WEEK_MS))
			throw new RangeError(`sleep takes a whole number of milliseconds from 1 to ${WEEK_MS}`);
		this.close();
		side.sleep(milliseconds);
	}

	/**
	 * Ends all watches, jobs, outputs and ephemeral keys of this program. `onStop` runs for each job that the board holds. Calls
	 * that have not been sent yet, and all later calls, fail with `CLOSED`. The board remains a member of the cluster.
	 * @example
	 * cluster.close();
	 * await cluster.put("mode", "off").catch((error) => {
	 * 	trace(error.code, "\n"); // CLOSED
	 * });
	 */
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
		if (!this.#runtime.side.hasViews)
			throw new TypeError(`${verb} needs a copy of the store, which a board that is only a client lacks; use read`);
	}

	#prefix(prefix: Data): Uint8Array {
		const bytes = bytesFrom(prefix, "the prefix");
		this.#runtime.side.local();
		this.#runtime.noteRead();
		return bytes;
	}

	#key(key: Data, verb: string): Uint8Array {
		this.#check(verb, true);
		return keyFrom(key, this.#runtime.host.limits);
	}
}
