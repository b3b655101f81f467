/** The production client at its end of the simulated network: its turns, datagrams, and one answer for each call. */
import { type Call, WAITING } from "../../core/client/call.ts";
import { Client } from "../../core/client/client.ts";
import type { ClientLimits } from "../../core/client/limits.ts";
import type { Watch } from "../../core/client/watch.ts";
import { DATAGRAM_BYTES } from "../../core/limits.ts";
import type { Network } from "../../core/ports.ts";
import { DONE } from "../../core/reasons.ts";
import { OPERATION_WRITE } from "../../core/wire/client-messages.ts";
import type { SimulatedNetwork } from "./network.ts";
import { clientNetwork } from "./sealing.ts";
import type { World } from "./world.ts";
import { BASE_ADDRESS, CLUSTER_HIGH, CLUSTER_LOW, PORT } from "./world.ts";

const LIMITS = Object.freeze({ members: 7, writes: 4, reads: 4, requestBytes: 512 });

/** @returns the network address of client `number`, from 0 */
export function clientAddress(number: number): number {
	return BASE_ADDRESS + 0x100 + number;
}

export class ClientEnd {
	client: Client;
	/** What the client watches; and what reads the events of each answer. */
	watch: Watch | null = null;
	onEvents: ((watch: Watch) => void) | null = null;
	private readonly world: World;
	private readonly limits: ClientLimits;
	private readonly onAnswer: (call: Call) => void;
	private readonly end: SimulatedNetwork;
	/** The same, with the cluster's key if it has one. */
	private readonly network: Network;
	private readonly inbox = new Uint8Array(DATAGRAM_BYTES);
	/** Open calls of this client instance. */
	private readonly open = new Set<number>();
	private wakeMs = Infinity;
	/** Number of address deals by the router when this client was last told the addresses. */
	private toldDeals = 0;
	/** How long the client will be cut off once a write waits for its answer. */
	private comingOutageMs = 0;
	private cutOffUntilMs = 0;

	/**
	 * @param number its slot in the network, from 0
	 * @param onAnswer called for each call that ends
	 * @param limits those that differ from the usual ones
	 * @param client by default, a new client with a nonce that the world draws
	 */
	constructor(
		world: World,
		number: number,
		onAnswer: (call: Call) => void,
		limits: Partial<ClientLimits> = {},
		client?: Client,
	) {
		this.world = world;
		this.limits = { ...LIMITS, ...limits };
		this.onAnswer = onAnswer;
		this.end = world.addStranger(clientAddress(number), PORT, () => this.turn());
		const entropy = { random32: () => world.random.next() };
		const cluster = { clusterHigh: CLUSTER_HIGH, clusterLow: CLUSTER_LOW };
		this.network = clientNetwork(this.end, world.options.cipher, entropy, cluster);
		this.client = client ?? this.newClient();
		this.tellAddresses(this.client);
	}

	private newClient(): Client {
		const { random } = this.world;
		const client = new Client(this.limits, CLUSTER_HIGH, CLUSTER_LOW, random.next(), random.next(), random.next());
		this.tellAddresses(client);
		return client;
	}

	/** A person looks up where the nodes are and tells the client. */
	private tellAddresses(client: Client): void {
		this.toldDeals = this.world.router.deals;
		for (const node of this.world.nodes) client.members.set(node.id, node.address, PORT);
	}

	/** The client restarts and forgets everything: its open calls never get an answer. */
	restart(): void {
		this.open.clear();
		this.watch = null;
		this.end.clear();
		this.client = this.newClient();
	}

	/** Cuts the client off after its next write has left. Its retries are lost too, so its session becomes idle. */
	loseAnswers(durationMs: number): void {
		this.comingOutageMs = durationMs;
	}

	private cutOffIfWriting(): void {
		const { calls } = this.client.attempts;
		if (!calls.some(({ operation, phase }) => operation === OPERATION_WRITE && phase === WAITING)) return;
		this.cutOffUntilMs = this.world.nowMs + this.comingOutageMs;
		this.comingOutageMs = 0;
	}

	/** Open calls. */
	get underWay(): number {
		return this.open.size;
	}

	/**
	 * Begins a call under `call`; its answer carries the same number.
	 * @param verb asks the client for something
	 * @param begun called before anything is sent, if the client accepts the call
	 * @returns false when the client has no room for the call
	 */
	begin(call: number, verb: (client: Client) => number, begun?: () => void): boolean {
		this.client.tick(this.world.nowMs);
		if (verb(this.client) !== DONE) return false;
		begun?.();
		this.open.add(call);
		this.turn();
		return true;
	}

	private turn(): void {
		const { client, inbox, network, world } = this;
		if (this.toldDeals !== world.router.deals) this.tellAddresses(client);
		client.tick(world.nowMs);
		for (let length = network.receive(inbox); length !== 0; length = network.receive(inbox)) {
			if (length < 0 || world.nowMs < this.cutOffUntilMs) continue;
			client.receive(inbox, length);
			this.drain();
		}
		this.watch?.turn();
		this.drain();
		this.sleep();
	}

	/** Watches from now on, instead of what it watched before. */
	beginWatch(watch: Watch): void {
		this.watch = watch;
		this.turn();
	}

	private drain(): void {
		const { client } = this;
		while (client.nextDatagram())
			if (this.world.nowMs >= this.cutOffUntilMs)
				this.network.send(client.sendAddress, client.sendPort, client.datagram, client.datagramLength);
		if (this.comingOutageMs > 0) this.cutOffIfWriting();
		for (let call = client.nextAnswer(); call !== null; call = client.nextAnswer()) {
			if (this.watch?.take(call) === true) {
				this.onEvents?.(this.watch);
				continue;
			}
			// An earlier watch may still get an answer.
			if (!this.open.delete(call.call) && this.watch === null) throw new Error(`call ${call.call} was answered twice`);
			this.onAnswer(call);
		}
	}

	private sleep(): void {
		const next = Math.min(this.client.nextDeadlineMs(), this.watch?.nextDeadlineMs() ?? Infinity);
		if (next === Infinity || next >= this.wakeMs) return;
		this.wakeMs = next;
		this.world.after(Math.max(1, Math.ceil(next - this.world.nowMs)), () => {
			this.wakeMs = Infinity;
			this.turn();
		});
	}
}

/** @param hex two digits a byte */
export function bytesOf(hex: string): Uint8Array {
	const bytes = new Uint8Array(hex.length / 2);
	for (let i = 0; i < bytes.length; i++) bytes[i] = 16 * digit(hex, 2 * i) + digit(hex, 2 * i + 1);
	return bytes;
}

/** @returns the value of a lower-case hexadecimal digit */
function digit(hex: string, at: number): number {
	const code = hex.charCodeAt(at);
	return code < 0x61 ? code - 0x30 : code - 0x61 + 10;
}
