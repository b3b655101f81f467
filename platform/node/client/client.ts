/**
 * The client for applications on Node.js: promises over core/client and a UDP socket.
 *
 *   const members = [{ id: 1, address: "192.168.1.21", port: 7000 }];
 *   const client = await BalsaClient.open({ clusterHigh: 0x8f0c9a3b, clusterLow: 0x5d17e642, members });
 *   const { reason, revision } = await client.put("colour", "blue");
 *
 * Every call resolves, also when it was refused or its outcome is unknown. `reason` is DONE or another number of
 * core/reasons.ts, where `reasonName` gives its name. A number that its argument cannot have is answered with
 * BAD_REQUEST, and `problem` names the argument. Any other wrong argument rejects with a TypeError that names it.
 */

import { change, MembersPage, members } from "../../../core/client/administration.ts";
import type { Call } from "../../../core/client/call.ts";
import { propose } from "../../../core/client/commands.ts";
import { changeKeys, drain, getFrom, LOCAL, peers, transfer } from "../../../core/client/node-calls.ts";
import { compact, deleteRange, grant, revoke } from "../../../core/client/store-calls.ts";
import { RESULT, U32_MAX } from "../../../core/command.ts";
import type { Configuration } from "../../../core/configuration.ts";
import type { Secret } from "../../../core/journal/secret.ts";
import { nextDrainOrder } from "../../../core/raft/hand-over.ts";
import { DONE } from "../../../core/reasons.ts";
import { KEYS_ADD } from "../../../core/wire/client-messages.ts";
import { checkType, memberOf, wholeOf } from "../arguments.ts";
import type { Endpoint } from "../drivers/network.ts";
import {
	type Answer,
	type CountAnswer,
	countOf,
	type MembersAnswer,
	membersOf,
	type PeersAnswer,
	peersOf,
	type RangeAnswer,
	type StatusAnswer,
	statusOf,
} from "./answers.ts";
import { type ClientOptions, resolveOptions } from "./client-options.ts";
import { Connection, LIMITS } from "./connection.ts";
import { bytesOf, type Data, NO_END } from "./data.ts";
import { type FirmwareAnswer, type FirmwareOrder, orderFirmware } from "./firmware.ts";
import {
	type KeepAliveAnswer,
	keepLeaseAlive,
	type LeaseAnswer,
	type LeasesAnswer,
	readLease,
	readLeases,
} from "./leases.ts";
import { countRange, type RangeOptions, rangeOptions, readPage, readRange } from "./range.ts";
import { RecipeDriver } from "./recipe-driver.ts";
import { type NodeMetrics, type Ring, type RingPosition, readMetrics, readRing } from "./records.ts";
import type { Comparison, Operation, TransactionAnswer } from "./transaction/command.ts";
import { attempt, type Task, type TaskAnswer } from "./transaction/optimistic.ts";
import { Transaction } from "./transaction/reads.ts";
import { type Revision, type WatchOptions, watchRange } from "./watch.ts";

export type {
	Answer,
	CountAnswer,
	MembersAnswer,
	Pair,
	Peer,
	PeersAnswer,
	RangeAnswer,
	Status,
	StatusAnswer,
} from "./answers.ts";
export type { ClientOptions } from "./client-options.ts";
export { type Data, withPrefix } from "./data.ts";
export type { RangeOptions } from "./range.ts";
export type { Comparison, Operation, TransactionAnswer } from "./transaction/command.ts";
export type { Task, TaskAnswer } from "./transaction/optimistic.ts";
export { type Revision, type WatchEvent, WatchFailure, type WatchOptions } from "./watch.ts";

/**
 * Gives the result of a command (`RESULT` in core/command.ts) its own name in the answer, and clears the field that
 * carried it. Pass the returned function as the last argument of `Connection.call`.
 */
function resultAs<Name extends string>(name: Name): (call: Call | undefined) => Record<Name, number> {
	return (call) => ({ [RESULT]: 0, [name]: call?.reason === DONE ? call[RESULT] : 0 }) as Record<Name, number>;
}

export class BalsaClient {
	/** For locks, elections and other recipes: `new Lock(client.driver, "printer")` (docs/client.md). */
	readonly driver: RecipeDriver;
	/**
	 * For Balsa's own programs, which need the addresses that the client has learned.
	 * @internal
	 */
	readonly connection: Connection;
	readonly #members: readonly Endpoint[];

	/** Use `BalsaClient.open`. */
	private constructor(connection: Connection, members: readonly Endpoint[]) {
		this.driver = new RecipeDriver(connection);
		this.connection = connection;
		this.#members = members;
	}

	/**
	 * @returns a client with its socket bound; `destroy` frees it
	 * @throws TypeError or RangeError that names a wrong option; Error if no member's host name has an address
	 */
	static async open(options: ClientOptions): Promise<BalsaClient> {
		const resolved = await resolveOptions(options);
		return new BalsaClient(await Connection.open(resolved), resolved.members);
	}

	/** Opens the session now. Otherwise the first write opens it. */
	async register(timeoutMs?: number): Promise<Answer> {
		return this.connection.call(timeoutMs, (client, call) => client.register(call));
	}

	/**
	 * Sets a key.
	 * @param lease the id of a lease, or 0 for none. The key is deleted when that lease ends
	 */
	async put(key: Data, value: Data, timeoutMs?: number, lease = 0): Promise<Answer> {
		const [name, content] = [bytesOf(key), bytesOf(value, "value")];
		return this.connection.call(timeoutMs, (client, call) =>
			client.put(call, name, 0, name.length, content, 0, content.length, wholeOf(lease, "lease")),
		);
	}

	/** Deletes a key. */
	async delete(key: Data, timeoutMs?: number): Promise<Answer> {
		const name = bytesOf(key);
		return this.connection.call(timeoutMs, (client, call) => client.delete(call, name, 0, name.length));
	}

	/** Deletes the keys from `from` to `to` exclusive (empty: no end), in one revision. `withPrefix` gives both bounds. */
	async deleteRange(from: Data, to: Data, timeoutMs?: number): Promise<CountAnswer> {
		const [first, end] = [bytesOf(from, "from"), bytesOf(to, "to")].map((key) => (key.length === 0 ? NO_END : key));
		return this.connection.call(
			timeoutMs,
			(client, call) => deleteRange(client, call, first, 0, first.length, end, 0, end.length),
			countOf,
		);
	}

	/**
	 * Sets a key only if it has not changed since a revision. Otherwise the answer is CONFLICT.
	 * @param expected the modification revision that the key must have, or 0 if the key must not exist
	 */
	async compareAndPut(key: Data, expected: number, value: Data, timeoutMs?: number): Promise<Answer> {
		const [name, content] = [bytesOf(key), bytesOf(value, "value")];
		return this.connection.call(timeoutMs, (client, call) =>
			client.compareAndPut(call, wholeOf(expected, "expected"), name, 0, name.length, content, 0, content.length),
		);
	}

	/**
	 * Applies `thens` if all comparisons hold, else `elses`: as a whole or not at all, in one revision. A get sees the
	 * operations before it, and none of those after it. If others keep changing the many keys that it reads and then
	 * changes, the answer is CONFLICT, and nothing is applied.
	 */
	async transact(
		comparisons: readonly Comparison[],
		thens: readonly Operation[],
		elses: readonly Operation[] = [],
		timeoutMs?: number,
	): Promise<TransactionAnswer> {
		return new Transaction(this.connection, timeoutMs).run(comparisons, thens, elses);
	}

	/**
	 * Runs a task that reads and then writes, and applies its writes only if nobody interfered. If somebody did, the task
	 * runs again with the present state. After ten conflicts the answer is CONFLICT.
	 * @param isolation SERIALIZABLE or SNAPSHOT_ISOLATION (core/client/optimistic.ts)
	 */
	async optimistic<Result>(isolation: number, task: Task<Result>, timeoutMs?: number): Promise<TaskAnswer<Result>> {
		return attempt(this.connection, isolation, task, timeoutMs);
	}

	/** Forgets the history before a revision, which can still be read. */
	async compact(revision: number, timeoutMs?: number): Promise<Answer> {
		return this.connection.call(timeoutMs, (client, call) => compact(client, call, wholeOf(revision, "revision")));
	}

	/** Begins a lease. The answer carries its id as `lease`. */
	async grant(seconds: number, timeoutMs?: number): Promise<Answer> {
		return this.connection.call(
			timeoutMs,
			(client, call) => grant(client, call, wholeOf(seconds, "seconds", 1, U32_MAX)),
			resultAs("lease"),
		);
	}

	/** Gives a lease its full time again. The answer says until when the caller may rely on it. */
	async keepAlive(lease: number, timeoutMs?: number): Promise<KeepAliveAnswer> {
		return keepLeaseAlive(this.connection, lease, timeoutMs);
	}

	/** Reads how long a lease still lives, and its keys. */
	async timeToLive(lease: number, timeoutMs?: number): Promise<LeaseAnswer> {
		return readLease(this.connection, lease, timeoutMs);
	}

	/** Reads all leases and how long each still lives. */
	async leases(timeoutMs?: number): Promise<LeasesAnswer> {
		return readLeases(this.connection, timeoutMs);
	}

	/** Ends a lease and deletes its keys. */
	async revoke(lease: number, timeoutMs?: number): Promise<CountAnswer> {
		return this.connection.call(timeoutMs, (client, call) => revoke(client, call, wholeOf(lease, "lease")), countOf);
	}

	/**
	 * Sends a command to a cluster with a state machine of your own (docs/state-machine.md), which gets it once. The
	 * answer has the reason of its reply, and as `value` what `apply` of `defineMachine` has written. `get` asks that state machine a question.
	 */
	async propose(command: Data, timeoutMs?: number): Promise<Answer> {
		const bytes = bytesOf(command, "command");
		return this.connection.call(timeoutMs, (client, call) => propose(client, call, bytes, 0, bytes.length));
	}

	/** Reads a key, linearizably. */
	async get(key: Data, timeoutMs?: number): Promise<Answer> {
		return this.getAt(key, 0, timeoutMs);
	}

	/** Reads a key as it was at a revision, 0 for the latest. */
	async getAt(key: Data, revision: number, timeoutMs?: number): Promise<Answer> {
		const name = bytesOf(key);
		return this.connection.call(timeoutMs, (client, call) =>
			client.get(call, name, 0, name.length, wholeOf(revision ?? 0, "revision")),
		);
	}

	/**
	 * Reads a key from one member.
	 * @param how 0 for a linearizable read; 1 for the state that the member has now, and its age
	 * @param notBefore revision that the member must have reached, 0 for any
	 */
	async getFrom(member: number, how: number, key: Data, notBefore: number, timeoutMs?: number): Promise<Answer> {
		const name = bytesOf(key);
		return this.connection.call(timeoutMs, (client, call) => {
			const [way, least] = [wholeOf(how ?? 0, "how", 0, LOCAL), wholeOf(notBefore ?? 0, "notBefore")];
			return getFrom(client, call, memberOf(member), way, least, name, 0, name.length);
		});
	}

	/** Asks the leader to hand over. @param target id of the next leader, 0 for any member */
	async transfer(target: number, timeoutMs?: number): Promise<Answer> {
		return this.connection.call(timeoutMs, (client, call) =>
			transfer(client, call, wholeOf(target, "target", 0, 0xffff)),
		);
	}

	/** Asks a member to refuse leadership from now on, or to accept it again. */
	async drain(member: number, isDraining: boolean, timeoutMs?: number): Promise<Answer> {
		const asked = await this.status(member, timeoutMs);
		if (asked.status === undefined) return asked;
		const order = nextDrainOrder(asked.status["drainOrder"], isDraining);
		return this.connection.call(timeoutMs, (client, call) => drain(client, call, memberOf(member), order));
	}

	/**
	 * Gives a member one step of a rotation of the cluster's key (core/replica/admin/key-orders.ts).
	 * @param step KEYS_ADD, KEYS_USE or KEYS_REMOVE
	 */
	async changeKeys(member: number, step: number, secret: Secret, timeoutMs?: number): Promise<Answer> {
		checkType(secret, "secret", "object");
		return this.connection.call(timeoutMs, (client, call) => {
			const which = wholeOf(step, "step", 0, 0xffff);
			const id = Uint8Array.of(wholeOf(secret.id, "secret.id", 0, 255));
			const bytes = which === KEYS_ADD ? Buffer.concat([id, bytesOf(secret.bytes, "secret.bytes")]) : id;
			return changeKeys(client, call, memberOf(member), which, bytes);
		});
	}

	/** Gives a member one step of an update of its firmware. `balsa update` takes all steps (docs/update.md). */
	async update(member: number, order: FirmwareOrder, timeoutMs?: number): Promise<FirmwareAnswer> {
		return orderFirmware(this.connection, member, order, timeoutMs);
	}

	/** Asks the leader for the members. */
	async members(timeoutMs?: number): Promise<MembersAnswer> {
		return this.connection.call(timeoutMs, (client, call) => members(client, call), membersOf);
	}

	/**
	 * Asks the leader to change the configuration, and waits until the change is committed.
	 * @param next the members in ascending order, with the index of the configuration that the caller saw
	 */
	async change(next: Configuration, timeoutMs?: number): Promise<MembersAnswer> {
		if (!ArrayBuffer.isView(next?.ids)) throw new TypeError("next must be a Configuration");
		const bytes = new Uint8Array(LIMITS.requestBytes);
		const length = new MembersPage(0).write(bytes, next);
		return this.connection.call(timeoutMs, (client, call) => change(client, call, bytes, 0, length), membersOf);
	}

	/** Adds a member that the client may ask, or changes its address. If there is no room, the client ignores the member. */
	learn(member: Endpoint): void {
		this.connection.learn(member);
	}

	/** Reads one page of the keys from `from` to `to` exclusive (empty: no end). @param options as for `range` */
	async rangePage(from: Data, to: Data, options: RangeOptions | number = {}, timeoutMs?: number): Promise<RangeAnswer> {
		return readPage(this.connection, bytesOf(from, "from"), bytesOf(to, "to"), rangeOptions(options), timeoutMs);
	}

	/**
	 * Reads all keys from `from` to `to` exclusive (empty: no end), page by page. All pages are of one revision, which the
	 * answer names. Only if others write so fast that the history does not last for all pages, they are of different
	 * revisions, and `isOneState` is false.
	 * @param options a number is the limit
	 */
	async range(from: Data, to: Data, options: RangeOptions | number = {}, timeoutMs?: number): Promise<RangeAnswer> {
		return readRange(this.connection, bytesOf(from, "from"), bytesOf(to, "to"), rangeOptions(options), timeoutMs);
	}

	/** Counts the keys from `from` to `to` exclusive (empty: no end). @param revision as for `getAt` */
	async count(from: Data, to: Data, revision = 0, timeoutMs?: number): Promise<CountAnswer> {
		return countRange(this.connection, bytesOf(from, "from"), bytesOf(to, "to"), revision ?? 0, timeoutMs);
	}

	/** Asks a member for its status. @param member its id */
	async status(member: number, timeoutMs?: number): Promise<StatusAnswer> {
		return this.connection.call(
			timeoutMs,
			(client, call) => client.status(call, memberOf(member)),
			(call) => (call?.reason === DONE ? { status: statusOf(call) } : {}),
		);
	}

	/** Asks every member that was given to `open` for its status. @returns the answers in that order */
	async statuses(timeoutMs?: number): Promise<StatusAnswer[]> {
		return Promise.all(this.#members.map((member) => this.status(member.id, timeoutMs)));
	}

	/** Asks a member for its status and its metrics, in one datagram. @returns undefined if it does not answer */
	async metrics(member: number, timeoutMs?: number): Promise<NodeMetrics | undefined> {
		return readMetrics(this.connection, member, timeoutMs);
	}

	/**
	 * Reads a member's latest events or writes.
	 * @param ring a RING of core/wire/records.ts
	 * @param since an earlier result: only later rows are read
	 * @returns undefined if the member does not answer, or keeps no records
	 */
	async records(member: number, ring: number, since?: RingPosition, timeoutMs?: number): Promise<Ring | undefined> {
		return readRing(this.connection, member, ring, since, timeoutMs);
	}

	/** Asks a member what it knows of the others. Only a leader knows their progress. */
	async peers(member: number, timeoutMs?: number): Promise<PeersAnswer> {
		return this.connection.call(
			timeoutMs,
			(client, call) => peers(client, call, memberOf(member)),
			(call) => ({ peers: call?.reason === DONE ? peersOf(call) : [] }),
		);
	}

	/**
	 * Reports what changes from `from` to `to` exclusive (empty: no end; undefined: only the key `from`): the revisions in
	 * their order, each with all its events, none twice.
	 * @throws WatchFailure while it is read, if the history no longer reaches the wanted revision
	 */
	watch(from: Data, to?: Data, options: WatchOptions = {}): AsyncGenerator<Revision, void> {
		return watchRange(this.connection, from, to, options);
	}

	/** Closes the session, if there is one. This frees its row in the cluster's table at once. */
	async closeSession(timeoutMs?: number): Promise<Answer> {
		return this.connection.call(timeoutMs, (client, call) => client.close(call));
	}

	/** Closes the socket. Calls under way end as if they had timed out. */
	destroy(): void {
		this.connection.destroy();
	}
}
