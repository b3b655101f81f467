/** A client of core/client with its UDP socket, its timer, and a promise for each call. */
import { randomBytes } from "node:crypto";
import type { Socket } from "node:dgram";
import { once } from "node:events";
import { performance } from "node:perf_hooks";
import { membersOfAny } from "../../../core/client/administration.ts";
import { type Call, RESTING } from "../../../core/client/call.ts";
import { Client } from "../../../core/client/client.ts";
import type { ClientLimits } from "../../../core/client/limits.ts";
import { Scout, type ScoutDriver } from "../../../core/client/scout.ts";
import type { Watch } from "../../../core/client/watch.ts";
import { WINDOW } from "../../../core/command.ts";
import { DATAGRAM_BYTES } from "../../../core/limits.ts";
import { LEADER } from "../../../core/raft/data/role.ts";
import { DONE, NO_LEADER } from "../../../core/reasons.ts";
import { ClientSeal, WANTS_AGAIN } from "../../../core/secure/client-seal.ts";
import { clientKey } from "../../../core/secure/keys.ts";
import {
	isAboutNode,
	MEMBERS_OF_ANY,
	OPERATION_MEMBERS,
	OPERATION_PEERS,
	PEERS_ADDRESSES,
} from "../../../core/wire/client-messages.ts";
import { timeoutOf } from "../arguments.ts";
import { Alarm } from "../drivers/alarm.ts";
import { NODE_CIPHER } from "../drivers/cipher.ts";
import { NodeClock } from "../drivers/clock.ts";
import type { ClusterId } from "../drivers/cluster-id.ts";
import { NodeEntropy } from "../drivers/entropy.ts";
import { endpointOf, hasAddress, type NamedEndpoint, Names, WARN, type Warn } from "../drivers/names.ts";
import { addressName, addressNumber, directSocket, type Endpoint } from "../drivers/network.ts";
import type { ClientSecret } from "../files/secret-file.ts";
import {
	type Answer,
	addressesOf,
	answerOf,
	badRequest,
	type MembersAnswer,
	membersOf,
	refusal,
	type StatusAnswer,
	statusOf,
} from "./answers.ts";
import { Burst } from "./burst.ts";
import type { ClientOptions } from "./client-options.ts";
import type { Place } from "./membership.ts";
import { Silence } from "./silence.ts";

export const LIMITS: ClientLimits = Object.freeze({
	members: 15,
	writes: 256,
	window: WINDOW,
	reads: 256,
	requestBytes: 1280,
});
/** Timeout of the request that asks for the address of an unknown leader. */
const MEET_MS = 1000;
/** A call that finds no leader for this long may be asking the wrong incarnation of a member. */
const NAMESAKE_MS = 1000;
/** When a client that follows the cluster first asks for the addresses, which is after most commands have ended. */
const FIRST_REFRESH_MS = 500;
const REFRESH_MS = 2000;
/** A timer stands still while the host sleeps. So none is longer than this, and the client soon notices that it woke. */
export const TIMER_MS_MAX = 200;
/** The port of a member whose host name has no address. The client sends nothing there. */
const NO_PORT = 0;

/**
 * Begins a call of core/client.
 * @returns DONE, or the reason why no answer will follow
 */
export type Verb = (client: Client, call: number) => number;

/** @returns what seals the datagrams of a client of the cluster */
function sealOf(cluster: ClusterId, { bytes, id, user = 0 }: ClientSecret): ClientSeal {
	const own = user === 0 ? clientKey(NODE_CIPHER, cluster, { id, bytes }) : bytes;
	return new ClientSeal(NODE_CIPHER, new NodeEntropy(), { id, user, bytes: own });
}

/** @returns a copy of the first `length` bytes. Node.js takes small Buffers from a pool, which is fast */
function copyOf(bytes: Uint8Array, length: number): Buffer {
	const buffer = Buffer.allocUnsafe(length);
	buffer.set(bytes.subarray(0, length));
	return buffer;
}

export class Connection {
	readonly #client: Client;
	readonly #nonceLow: number;
	readonly #socket: Socket;
	readonly #seal: ClientSeal | undefined;
	readonly #members: readonly Endpoint[];
	readonly #waiting = new Map<number, (call: Call) => void>();
	readonly defaultTimeoutMs: number;
	/**
	 * The longest wait before a question about a node, such as that for its status, is sent again. With the usual backoff,
	 * a short timeout allows too few attempts to tell a lossy link from a dead node.
	 */
	nodeRetryMsMax = Infinity;
	readonly #burst: Burst;
	// Node.js reads its sockets between a timer and an immediate.
	readonly #alarm = new Alarm(() => setImmediate(() => this.#input(() => this.#burst.release())));
	readonly #outgoing = new Uint8Array(DATAGRAM_BYTES);
	/** Ids of the members that the options do not name, the least recently learned first. */
	readonly #learned = new Set<number>();
	#calls = 0;
	#isOpen = true;
	readonly #locate: ClientOptions["locate"];
	#isLearning = false;
	readonly #options: ClientOptions;
	/** The earliest time for the next search for a namesake, and the number of searches so far. */
	#namesakeMs = 0;
	#namesakeSearches = 0;
	/** undefined with `locate`, which knows better than the members. */
	readonly #scout: Scout | undefined;
	readonly #search: ClientOptions["search"];
	/** Ends the search that is under way. */
	#searching: AbortController | undefined;
	readonly #names: Names;
	/** Gets problems that fail no call. */
	readonly warn: Warn;
	readonly #silence: Silence;
	readonly #clock: NodeClock;
	#jumps = 0;

	/** Use `Connection.open`. */
	private constructor(options: ClientOptions, socket: Socket, clock: NodeClock) {
		this.#clock = clock;
		const random = randomBytes(12);
		this.#nonceLow = random.readUInt32LE(4);
		this.#client = new Client(
			LIMITS,
			options.clusterHigh,
			options.clusterLow,
			random.readUInt32LE(0),
			this.#nonceLow,
			random.readUInt32LE(8),
		);
		this.#burst = new Burst(this.#client.attempts);
		this.#members = options.members;
		this.#options = options;
		this.#locate = options.locate;
		this.warn = options.warn ?? WARN;
		this.#silence = new Silence(options, this.warn);
		this.#names = new Names((member) => this.#setAddress(member), this.warn);
		for (const member of options.members) this.learn(member);
		this.defaultTimeoutMs = options.timeoutMs ?? this.#client.timeoutMs;
		this.#socket = socket;
		this.#seal = options.key === undefined ? undefined : sealOf(options, options.key);
		socket.on("message", (datagram, { address, port }) => this.#hear(datagram, address, port));
		// Ignore errors: a datagram that could not be sent is lost like any other, and the client sends it again.
		socket.on("error", () => {});
		this.#search = options.search;
		this.#scout = options.locate === undefined ? this.#newScout() : undefined;
		if (options.search !== undefined) this.#alarm.set(FIRST_REFRESH_MS);
	}

	#newScout(): Scout {
		const driver: ScoutDriver = {
			sendTo: (address, port, length) => this.#send(copyOf(this.#client.datagram, length), addressName(address), port),
			found: (id, address, port) => {
				if (this.#makeRoom(id)) this.#client.members.set(id, address, port);
			},
			lost: () => void this.#searchMembers(),
		};
		if (this.#search === undefined) return new Scout(this.#client, driver, Infinity, Infinity);
		return new Scout(this.#client, driver, this.now() + FIRST_REFRESH_MS, REFRESH_MS);
	}

	/**
	 * @param options as `resolveOptions` returns them
	 * @returns a connection with its socket bound; `destroy` frees it
	 */
	static async open(options: ClientOptions, clock = new NodeClock()): Promise<Connection> {
		const socket = directSocket();
		const bound = once(socket, "listening");
		socket.bind(0);
		await bound;
		return new Connection(options, socket, clock);
	}

	/** @returns whole milliseconds: `performance.now()` plus the time for which the host has slept since `open` */
	now(): number {
		return Math.floor(performance.now() + this.#clock.sleptMs());
	}

	/** Converts a time by the clock of `now` to the clock of `performance.now()`. */
	withoutSleep(ms: number): number {
		return Math.floor(ms - this.#clock.sleptMs());
	}

	/** Lets all later writes take the store's spare room. */
	writeForPerson(): void {
		this.#client.writesForPerson = true;
	}

	get isOpen(): boolean {
		return this.#isOpen;
	}

	/** How often the wall clock has jumped ahead of `now`: somebody has set it, or the host has slept without reporting it. */
	get jumps(): number {
		if (this.#clock.stood()) this.#jumps++;
		return this.#jumps;
	}

	/** Adds a member that the client may ask, or changes its address. If there is no room, the client ignores the member. */
	learn(given: NamedEndpoint): void {
		const member = endpointOf(given, "member", NO_PORT);
		if (!this.#makeRoom(member.id)) return;
		this.#setAddress(member);
		this.#names.set(member);
	}

	/** The members that the client can ask, at their present addresses. */
	get endpoints(): NamedEndpoint[] {
		const { addresses, count, ids, ports } = this.#client.members;
		return Array.from(ids.subarray(0, count), (id, at) => {
			const named = this.#names.members.find((member) => member.id === id);
			if (named !== undefined && ports[at] === NO_PORT) return named;
			return { ...named, id, address: addressName(addresses[at]), port: ports[at] };
		});
	}

	/**
	 * Lets the client ask all members of a configuration. Its addresses may be old, or may not work from here. So for a
	 * member that the client knows, they are only rumours.
	 */
	introduce({ member: reporter, membership }: MembersAnswer): void {
		const latest = new Map(membership?.rows.map((row) => [row.id, row]));
		this.#input(() => {
			for (const { address, id, port } of latest.values()) {
				const isGiven = this.#members.some((member) => member.id === id);
				const located = isGiven ? undefined : this.#locate?.(id);
				if (located !== undefined) this.learn(located);
				else if (this.#client.members.placeOf(id) >= 0) this.#scout?.report(reporter, id, address, port);
				else if (address !== 0) this.learn({ id, address: addressName(address), port });
			}
		});
	}

	/** Looks for members when none answers. They may also be back at the addresses that the client was given. */
	async #searchMembers(): Promise<void> {
		const rumour = ({ address, id, port }: Endpoint) => this.#scout?.rumour(id, addressNumber(address), port);
		for (const member of this.#names.members) rumour(member);
		if (this.#search === undefined || this.#searching !== undefined) return;
		this.#searching = new AbortController();
		// A search fails while this machine has no network. The scout's next round begins another.
		await this.#search((member) => this.#input(() => rumour(member)), this.#searching.signal).catch(() => undefined);
		this.#searching = undefined;
	}

	#setAddress(member: Endpoint): void {
		this.#client.members.set(member.id, addressNumber(member.address), hasAddress(member) ? member.port : NO_PORT);
	}

	/**
	 * Finds a slot for a member. If the table is full, it evicts the member that was learned least recently.
	 * @returns false if members from the options fill all slots, because those are never evicted
	 */
	#makeRoom(id: number): boolean {
		const { members } = this.#client;
		if (members.placeOf(id) < 0 && members.count === LIMITS.members) {
			const [oldest] = this.#learned;
			if (!this.#learned.delete(oldest)) return false;
			members.ids[members.placeOf(oldest)] = id;
		}
		this.#learned.delete(id);
		if (!this.#members.some((member) => member.id === id)) this.#learned.add(id);
		return true;
	}

	/** Closes the socket. Calls under way end as if they had timed out. */
	destroy(): void {
		if (!this.#isOpen) return;
		this.#isOpen = false;
		this.#burst.release();
		this.#client.tick(Number.POSITIVE_INFINITY);
		this.#drain();
		this.#alarm.clear();
		this.#names.clear();
		this.#searching?.abort();
		this.#socket.close();
	}

	/**
	 * Makes a call.
	 * @param verb may throw a BadNumber before it queues the call. Then the answer is BAD_REQUEST
	 * @param extra adds the fields of this kind of call; it gets undefined for a call that was refused at once
	 */
	call(timeoutMs: number | undefined, verb: Verb): Promise<Answer>;
	call<Extra extends object>(
		timeoutMs: number | undefined,
		verb: Verb,
		extra: (call: Call | undefined) => Extra,
	): Promise<Answer & Extra>;
	call(
		timeoutMs: number | undefined,
		verb: Verb,
		extra: (call: Call | undefined) => object = () => ({}),
	): Promise<Answer> {
		if (!this.#isOpen) return Promise.reject(new Error("the client is closed"));
		return new Promise((resolve, reject) => {
			const number = ++this.#calls;
			this.#input(() => {
				const refused = this.#begin(timeoutMs, verb, number);
				if (refused !== undefined) {
					resolve({ ...refused, ...extra(undefined) });
					return;
				}
				this.#waiting.set(number, (call) => {
					try {
						resolve(Object.assign(answerOf(call, this.#nonceLow), extra(call)));
					} catch (error) {
						reject(error);
					}
				});
			});
		});
	}

	#status(id: number): Promise<StatusAnswer> {
		return this.call(
			MEET_MS,
			(client, call) => client.status(call, id),
			(call) => (call?.reason === DONE ? { status: statusOf(call) } : {}),
		);
	}

	/** @returns the answer if the call is refused at once */
	#begin(timeoutMs: number | undefined, verb: Verb, call: number): Answer | undefined {
		try {
			this.#client.timeoutMs = timeoutOf(timeoutMs ?? this.defaultTimeoutMs);
			const reason = verb(this.#client, call);
			return reason === DONE ? undefined : refusal(reason);
		} catch (error) {
			return badRequest(error);
		}
	}

	/** @returns the client, and a number for all calls of a watch */
	attach(): { readonly client: Client; readonly call: number } {
		return { client: this.#client, call: ++this.#calls };
	}

	/**
	 * Lets a watch send its next request, if that is due.
	 * @param answered gets the next answer to its call
	 * @returns milliseconds until its next turn, Infinity if it waits for the answer; undefined if the connection is closed
	 */
	turn(watch: Watch, call: number, answered: (call: Call) => void): number | undefined {
		if (!this.#isOpen) return undefined;
		this.#waiting.set(call, answered);
		this.#input(() => watch.turn());
		return watch.nextDeadlineMs() - this.#client.attempts.nowMs;
	}

	/**
	 * Handles a datagram. Datagrams that waited while this process was busy must be handled before any timer expires. So
	 * the client's time stops just before its next deadline here.
	 */
	#hear(datagram: Buffer, address: string, port: number): void {
		if (!this.#isOpen) return;
		const length = this.#seal === undefined ? datagram.length : this.#seal.open(datagram, datagram.length);
		if (length === WANTS_AGAIN) this.#sendSealed(this.#seal?.again(this.#outgoing, datagram[4]) ?? 0, address, port);
		if (length <= 0) return;
		const client = this.#client;
		client.tick(Math.max(client.attempts.nowMs, Math.min(this.now(), client.nextDeadlineMs() - 1)));
		if (this.#scout === undefined) client.receive(datagram, length);
		else this.#scout.receive(datagram, length, addressNumber(address), port);
		this.#burst.received();
		this.#drain();
	}

	/** Gives the client an input: first the time, then the input, and then takes its outputs. */
	#input(input: () => void): void {
		if (!this.#isOpen) return;
		this.#client.tick(this.now());
		input();
		this.#drain();
	}

	/** Sends a frame that nobody else will change. It is sealed only here, so that frames leave in the order of their numbers. */
	#send(frame: Buffer, address: string, port: number): void {
		if (port === NO_PORT) return;
		if (this.#seal === undefined) this.#socket.send(frame, port, address);
		else this.#sendSealed(this.#seal.seal(this.#outgoing, frame, frame.length), address, port);
	}

	/** @param length of the datagram in `#outgoing`, or 0 */
	#sendSealed(length: number, address: string, port: number): void {
		if (length > 0) this.#socket.send(copyOf(this.#outgoing, length), port, address);
	}

	#drain(): void {
		const client = this.#client;
		if (this.#isOpen) this.#scout?.turn();
		let lacksLeader = false;
		for (let call = client.attempts.nextDue(); call !== null; call = client.attempts.nextDue()) {
			if (call.silent !== 0) this.#doubt(call.silent);
			client.nextDatagram();
			if (isAboutNode(call.operation))
				call.timerMs = Math.min(call.timerMs, client.attempts.nowMs + this.nodeRetryMsMax);
			lacksLeader ||= call.reason === NO_LEADER && client.attempts.nowMs >= call.sentMs + NAMESAKE_MS;
			const { sendAddress, sendPort } = client;
			const frame = copyOf(client.datagram, client.datagramLength);
			this.#burst.add(call, () => this.#send(frame, addressName(sendAddress), sendPort));
		}
		for (let call = client.nextAnswer(); call !== null; call = client.nextAnswer()) {
			// No member has answered. With a short timeout, that happens before the client has tried a second member.
			if (call.member === 0 && call.attempts > 0 && this.#isOpen) {
				this.#doubt(1 << call.target);
				// Otherwise every later call with such a timeout would go to the same dead leader.
				client.leader.lost(call.target);
				this.#silence.note(call.sentMs, client.attempts.nowMs);
			} else if (call.member !== 0) this.#silence.end();
			const answered = this.#waiting.get(call.call);
			this.#waiting.delete(call.call);
			answered?.(call);
		}
		if (client.leader.stranger !== 0 && this.#isOpen) void this.#meet(client.leader.stranger);
		if (lacksLeader && this.#scout !== undefined && this.now() >= this.#namesakeMs) void this.#seekNamesake();
		const waitMs = client.nextDeadlineMs() - this.now();
		if (this.#isOpen && waitMs < Infinity) this.#alarm.set(Math.max(0, Math.min(waitMs, TIMER_MS_MAX)));
		if (this.#isOpen && this.#scout !== undefined) this.#alarm.set(Math.max(0, this.#scout.dueMs - this.now()));
	}

	/**
	 * Looks up the names of silent members again.
	 * @param silent one bit for each index in the table of members
	 */
	#doubt(silent: number): void {
		const { count, ids } = this.#client.members;
		for (let index = 0; index < count; index++) if ((silent & (1 << index)) !== 0) this.#names.doubt(ids[index]);
	}

	#ask(locate: (id: number) => Endpoint | undefined, id: number): void {
		try {
			const found = locate(id);
			if (found !== undefined) this.learn(found);
		} catch (error) {
			this.warn(`locate has failed for member ${id}: ${error instanceof Error ? error.message : "it has thrown"}`);
		}
	}

	/**
	 * Around a replacement, two incarnations of a member may run. If the client knows the one and the other leads, all
	 * hints point to the wrong node. The scout does not help, because it keeps an address that answers.
	 */
	async #seekNamesake(): Promise<void> {
		this.#namesakeMs = Infinity;
		// A blank node that answers also hides from the scout that all members have moved.
		void this.#searchMembers();
		// The members take turns, because a blank or a dead one tells nothing.
		const asked = this.#namesakeSearches++ % this.#client.members.count;
		const verb =
			(operation: number, limit: number): Verb =>
			(client, call) =>
				client.ask(call, client.question(operation, limit), asked);
		try {
			const { membership } = await this.call(MEET_MS, verb(OPERATION_MEMBERS, MEMBERS_OF_ANY), membersOf);
			const rows = membership?.rows ?? [];
			await Promise.all(rows.map((row) => this.#tryNamesake(row)));
			// The configuration has only the first address of a member that has moved.
			const current = membership && (await this.call(MEET_MS, verb(OPERATION_PEERS, PEERS_ADDRESSES), addressesOf));
			for (const place of current?.addresses ?? [])
				for (const row of rows)
					if (row.id === place.id && (row.address !== place.address || row.port !== place.port))
						await this.#tryNamesake({ ...row, ...place });
		} catch {
			// The page does not decode, or the client was closed.
		}
		this.#namesakeMs = this.now() + NAMESAKE_MS;
	}

	/** Takes the address of a member if it leads, and the node at the known address is another incarnation. */
	async #tryNamesake({ address, id, incarnation, port }: Place): Promise<void> {
		const other = { id, address: addressName(address), port };
		const known = this.endpoints.find((member) => member.id === id);
		if (known === undefined || address === 0 || (known.address === other.address && known.port === port)) return;
		// Members behind forwarded ports have the addresses of a network that is not ours.
		if (known.address.startsWith("127.") !== other.address.startsWith("127.")) return;
		const { status } = await this.#status(id);
		if (status === undefined || status.incarnation === incarnation) return;
		const probe = await Connection.open({ ...this.#options, members: [other], locate: () => undefined });
		const answer = await probe.#status(id).finally(() => probe.destroy());
		if (answer.status?.role !== LEADER || !this.#isOpen) return;
		this.#input(() => {
			this.#setAddress(other);
			for (const call of this.#client.attempts.calls) if (call.phase === RESTING) call.timerMs = this.now();
		});
	}

	/** Finds the address of an unknown leader. Calls under way are sent again anyway, and then reach it. */
	async #meet(stranger: number): Promise<void> {
		this.#client.leader.stranger = 0;
		if (this.#isLearning) return;
		if (this.#locate !== undefined) return this.#ask(this.#locate, stranger);
		this.#isLearning = true;
		try {
			this.introduce(await this.call(MEET_MS, membersOfAny, membersOf));
		} catch {
			// The page does not decode. The next answer that names an unknown leader makes the client ask again.
		} finally {
			this.#isLearning = false;
		}
	}
}
