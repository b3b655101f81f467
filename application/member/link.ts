/**
 * The program's client, which shares the socket of this board's node. It needs no configuration, because it reads the
 * cluster id, the cluster key, the members' addresses and the leader from the node. A "seal" in the drawing is the
 * layer that authenticates datagrams.
 *
 *   other members <-> socket <-> Link <-> seal of the node <-> node
 *                                 |
 *                         seal of the client <-> client
 *
 * A datagram for this board's own node takes the same path as any other, but does not leave the board.
 */
import { copy } from "../../core/bytes.ts";
import { DUE, RESTING, WAITING } from "../../core/client/call.ts";
import { Client } from "../../core/client/client.ts";
import { COMMAND_OVERHEAD_BYTES } from "../../core/client/limits.ts";
import { NOBODY } from "../../core/configuration.ts";
import type { Network } from "../../core/ports.ts";
import type { Member } from "../../core/replica/member.ts";
import { OWN_NODE } from "../../core/replica/shared-network.ts";
import { ClientSeal, WANTS_AGAIN } from "../../core/secure/client-seal.ts";
import { CURRENT } from "../../core/secure/keys.ts";
import { CLIENT_ID, RECEIVER_AT, SENDER_AT } from "../../core/wire/frame.ts";
import type { Host } from "../access/host.ts";

/** A dummy port for this board's own node, because the address OWN_NODE alone identifies that node. */
const OWN_PORT = 1;

export class Link implements Network {
	sourceAddress = 0;
	sourcePort = 0;
	changedMs = 0;
	/** The client that sends the program's calls; null until this board's node has run. */
	client: Client | null = null;
	/** The network driver. The host sets this field before it creates the node. */
	network!: Network;
	private readonly host: Host;
	private readonly listener: { settle(client: Client): void };
	private seal: ClientSeal | null = null;
	private key: { id: number; readonly user: 0; bytes: Uint8Array } | null = null;
	/** The id of the leader that the node knew at the last call of `follow`; 0 for none. */
	private leader = 0;

	/** @param listener handles the answers that the client receives. Their bytes are valid only until `settle` returns */
	constructor(host: Host, listener: { settle(client: Client): void }) {
		this.host = host;
		this.listener = listener;
	}

	/** True if the node knows a leader, so that it is worth sending a call. */
	get hasLeader(): boolean {
		return this.leader !== 0;
	}

	get leaderlessSinceMs(): number {
		return this.leader === 0 ? this.changedMs : Infinity;
	}

	private get member(): Member | null {
		return this.host.node?.member ?? null;
	}

	/**
	 * Aims the client at the leader that the node knows now. The node learns of a new leader sooner than a client could
	 * by asking the members.
	 */
	follow(): void {
		const { member } = this;
		const before = this.leader;
		this.leader = member === null || member.raft.leader === NOBODY ? 0 : member.raft.slots.ids[member.raft.leader];
		if (this.leader !== before) this.changedMs = Math.floor(this.host.clock.milliseconds());
		if (member === null) return;
		this.client ??= this.connect(member);
		if (this.leader === 0 || this.leader === before) return;
		this.client.members.ids[0] = this.leader;
		this.repeat(this.client);
	}

	private connect({ codec, journal }: Member): Client {
		const { entropy, limits, node } = this.host;
		const keys = node?.status.sealed?.keys;
		if (keys !== undefined) {
			this.key = { id: 0, user: 0, bytes: keys.clients[CURRENT] };
			// Give the authentication layer a retransmission buffer of size 0. If a node asks for a datagram again, the
			// client resends its pending requests instead.
			this.seal = new ClientSeal(keys.cipher, entropy, this.key, 0);
		}
		// The client needs room for only one member, the leader, whose address is read from the node at each send.
		const room = { members: 1, writes: 1, reads: 2, requestBytes: limits.commandBytes - COMMAND_OVERHEAD_BYTES };
		const random = () => entropy.random32();
		const client = new Client(room, journal.clusterHigh, journal.clusterLow, random(), random(), random());
		client.datagrams.codec = codec;
		client.members.set(journal.id, OWN_NODE, OWN_PORT);
		return client;
	}

	/** Sends all calls under way again, at once. */
	private repeat({ attempts }: Client): void {
		for (let at = 0; at < attempts.used; at++) {
			const call = attempts.calls[at];
			if (call.phase === WAITING || call.phase === RESTING) call.phase = DUE;
		}
	}

	/**
	 * Sends the program's pending requests, until a datagram is for the Raft node on this same board. That one skips the
	 * network: it stays in `buffer`, from which the node receives it.
	 * @returns that datagram's length, -1 if there was no memory to authenticate it, or 0 if no datagram is for this node
	 */
	private sendRequests(client: Client, member: Member, buffer: Uint8Array): number {
		while (client.nextDatagram()) {
			const length = this.wrap(client, buffer);
			const id = client.members.ids[0];
			if (id === member.journal.id) {
				this.sourceAddress = OWN_NODE;
				this.sourcePort = OWN_PORT;
				return length || -1;
			}
			const slot = member.raft.leader;
			if (length === 0 || slot === NOBODY || member.raft.slots.ids[slot] !== id) continue;
			const { addresses, ports } = member.addresses;
			if (addresses[slot] !== 0) this.network.send(addresses[slot], ports[slot], buffer, length);
		}
		return 0;
	}

	/**
	 * Receives a datagram, and passes it to the client if it is an answer. The client's requests are sent from here too,
	 * because they need the node's buffer, which is available only during this call.
	 * @returns the next datagram for the node, as `Network.receive` does
	 */
	receive(buffer: Uint8Array): number {
		const { client, member, network } = this;
		// `member` is null while the node has lost its Raft state. The node then sends client requests itself to rejoin, so
		// answers must go to the node, and not to the program's client.
		const isOn = client !== null && member !== null;
		const ownLength = isOn ? this.sendRequests(client, member, buffer) : 0;
		if (ownLength !== 0) return ownLength;
		const length = network.receive(buffer);
		this.sourceAddress = network.sourceAddress;
		this.sourcePort = network.sourcePort;
		if (!isOn || length <= RECEIVER_AT || buffer[RECEIVER_AT] !== CLIENT_ID || buffer[SENDER_AT] === CLIENT_ID)
			return length;
		if (!this.take(client, buffer, length)) network.unproven?.();
		return -1;
	}

	send(address: number, port: number, buffer: Uint8Array, length: number): void {
		if (address !== OWN_NODE || port !== OWN_PORT) this.network.send(address, port, buffer, length);
		else if (this.client !== null) this.take(this.client, buffer, length);
	}

	unproven(): void {
		if (this.sourceAddress !== OWN_NODE || this.sourcePort !== OWN_PORT) this.network.unproven?.();
	}

	refused(reason: number): number {
		return this.network.refused?.(reason) ?? 0;
	}

	/**
	 * Writes the client's datagram to `target`, sealed (authenticated) with the node's current key.
	 * @returns its length, or 0 if there was no memory to seal it
	 */
	private wrap({ datagram, datagramLength }: Client, target: Uint8Array): number {
		const { key, seal } = this;
		const keys = this.host.node?.status.sealed?.keys;
		if (seal === null || key === null || keys === undefined) {
			copy(target, 0, datagram, 0, datagramLength);
			return datagramLength;
		}
		key.id = keys.ids[CURRENT];
		key.bytes = keys.clients[CURRENT];
		return seal.seal(target, datagram, datagramLength);
	}

	/**
	 * Passes a received datagram to the client object through which this board's program makes its requests.
	 * @returns false if the datagram is not authentic
	 */
	private take(client: Client, buffer: Uint8Array, length: number): boolean {
		const opened = this.seal === null ? length : this.seal.open(buffer, length);
		if (opened === WANTS_AGAIN) this.repeat(client);
		else if (opened > 0) {
			client.receive(buffer, opened);
			this.listener.settle(client);
		}
		return opened !== 0;
	}
}
