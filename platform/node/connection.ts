/** A client of core/client with its UDP socket, its timer, and a promise for each call. */
import { randomBytes } from "node:crypto";
import type { Socket } from "node:dgram";
import { performance } from "node:perf_hooks";
import { membersOfAny } from "../../core/client/administration";
import type { Call } from "../../core/client/call";
import { Client } from "../../core/client/client";
import type { ClientLimits } from "../../core/client/limits";
import type { Watch } from "../../core/client/watch";
import { WINDOW } from "../../core/command";
import { DATAGRAM_BYTES } from "../../core/limits";
import { DONE } from "../../core/reasons";
import { ClientSeal, WANTS_AGAIN } from "../../core/secure/client-seal";
import { clientKey } from "../../core/secure/keys";
import { Alarm } from "./alarm";
import { type Answer, answerOf, membersOf, refusal } from "./answers";
import { Burst } from "./burst";
import { NODE_CIPHER } from "./cipher";
import type { ClusterId } from "./cluster-id";
import { NodeEntropy } from "./entropy";
import { addressName, addressNumber, directSocket, type Endpoint } from "./network";
import type { ClientSecret } from "./secret-file";

export interface ClientOptions extends ClusterId {
	readonly members: readonly Endpoint[];
	/** If the cluster has a key: that key, or the client's own. */
	readonly key?: ClientSecret | undefined;
	/** Longest time from a call to its answer, by default 10,000. */
	readonly timeoutMs?: number;
	/**
	 * Finds the address of a leader that is not among `members`. Without it, the client asks the members for addresses.
	 * These are the ones that members use for each other, so they must work from here too.
	 */
	readonly locate?: (id: number) => Endpoint | undefined;
}

export const LIMITS: ClientLimits = Object.freeze({
	members: 15,
	writes: 256,
	window: WINDOW,
	reads: 256,
	requestBytes: 1280,
});
/** Timeout of the question for the address of an unknown leader. */
const MEET_MS = 1000;

/** Begins a call of core/client. @returns DONE, or the reason why no answer will follow */
export type Verb = (client: Client, call: number) => number;

/** @returns what seals the datagrams of a client of the cluster */
function sealOf(cluster: ClusterId, { bytes, id, user = 0 }: ClientSecret): ClientSeal {
	const own = user === 0 ? clientKey(NODE_CIPHER, cluster, { id, bytes }) : bytes;
	return new ClientSeal(NODE_CIPHER, new NodeEntropy(), { id, user, bytes: own });
}

/** @returns the first bytes in a Buffer of their own. A small one comes from a pool */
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
	readonly #defaultTimeoutMs: number;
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

	/** Use `Connection.open`. */
	private constructor(options: ClientOptions, socket: Socket) {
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
		this.#locate = options.locate;
		for (const member of options.members)
			this.#client.members.set(member.id, addressNumber(member.address), member.port);
		this.#defaultTimeoutMs = options.timeoutMs ?? this.#client.timeoutMs;
		this.#socket = socket;
		this.#seal = options.key === undefined ? undefined : sealOf(options, options.key);
		socket.on("message", (datagram, { address, port }) => this.#hear(datagram, address, port));
		// Ignore errors: a datagram that could not be sent is lost like any other, and the client sends it again.
		socket.on("error", () => {});
	}

	/** @returns a connection with its socket bound; `destroy` frees it */
	static async open(options: ClientOptions): Promise<Connection> {
		const socket = directSocket();
		await new Promise<void>((resolve, reject) => {
			socket.once("error", reject);
			socket.bind(0, () => {
				socket.removeListener("error", reject);
				resolve();
			});
		});
		return new Connection(options, socket);
	}

	/** Adds a member that the client may ask, or changes its address. If there is no room, the client ignores the member. */
	learn(member: Endpoint): void {
		const { members } = this.#client;
		if (!this.#makeRoom(member.id)) return;
		members.set(member.id, addressNumber(member.address), member.port);
	}

	/**
	 * Gives a new member the place of the one that was learned least recently, once former members have filled the list.
	 * @returns false if the options have named so many that there is no place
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
		this.#socket.close();
	}

	/** Makes a call. @param extra adds the fields of this kind of call; it gets undefined for a call that was refused at once */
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
				this.#client.timeoutMs = timeoutMs ?? this.#defaultTimeoutMs;
				const reason = verb(this.#client, number);
				if (reason !== DONE) {
					resolve({ ...refusal(reason), ...extra(undefined) });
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

	/** @returns the client, and a number for all calls of a watch */
	attach(): { readonly client: Client; readonly call: number } {
		return { client: this.#client, call: ++this.#calls };
	}

	/**
	 * Lets a watch take its turn.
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
		client.tick(Math.max(client.attempts.nowMs, Math.min(now(), client.nextDeadlineMs() - 1)));
		client.receive(datagram, length);
		this.#burst.received();
		this.#drain();
	}

	/** Gives the client an input: first the time, then the input, and then takes its outputs. */
	#input(input: () => void): void {
		if (!this.#isOpen) return;
		this.#client.tick(now());
		input();
		this.#drain();
	}

	/** Sends a plain frame, which the socket may keep for a while. It is sealed only now, so that its number is the latest. */
	#send(frame: Buffer, address: string, port: number): void {
		if (this.#seal === undefined) this.#socket.send(frame, port, address);
		else this.#sendSealed(this.#seal.seal(this.#outgoing, frame, frame.length), address, port);
	}

	/** @param length of the datagram in `#outgoing`, or 0 */
	#sendSealed(length: number, address: string, port: number): void {
		if (length > 0) this.#socket.send(copyOf(this.#outgoing, length), port, address);
	}

	#drain(): void {
		const client = this.#client;
		for (let call = client.attempts.nextDue(); call !== null; call = client.attempts.nextDue()) {
			client.nextDatagram();
			const { sendAddress, sendPort } = client;
			const frame = copyOf(client.datagram, client.datagramLength);
			this.#burst.add(call, () => this.#send(frame, addressName(sendAddress), sendPort));
		}
		for (let call = client.nextAnswer(); call !== null; call = client.nextAnswer()) {
			const answered = this.#waiting.get(call.call);
			this.#waiting.delete(call.call);
			answered?.(call);
		}
		if (client.leader.stranger !== 0 && this.#isOpen) void this.#meet(client.leader.stranger);
		if (this.#isOpen) this.#alarm.set(Math.max(0, client.nextDeadlineMs() - now()));
	}

	/** Finds the address of an unknown leader. Calls under way are sent again anyway, and then reach it. */
	async #meet(stranger: number): Promise<void> {
		this.#client.leader.stranger = 0;
		if (this.#isLearning) return;
		const found = this.#locate?.(stranger);
		if (found !== undefined) this.learn(found);
		if (this.#locate !== undefined) return;
		this.#isLearning = true;
		try {
			const { membership } = await this.call(MEET_MS, membersOfAny, membersOf);
			for (const { address, id, port } of membership?.rows ?? [])
				if (address !== 0 && !this.#members.some((member) => member.id === id))
					this.learn({ id, address: addressName(address), port });
		} catch {
			// The page does not decode. The next answer that names an unknown leader makes the client ask again.
		} finally {
			this.#isLearning = false;
		}
	}
}

/** @returns whole milliseconds since the process began */
export function now(): number {
	return Math.floor(performance.now());
}
