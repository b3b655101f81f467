/**
 * Shares one UDP socket between a node and a client in the same program. The node uses this class as its network.
 * Answers to the client do not reach the node, and requests from the client to its own node do not leave the board:
 *
 *   other members <-> socket <-> SharedNetwork <-> node
 *                                      |
 *                                    client
 *
 * This class has no `Network.hear`, so the driver below it filters nothing: its filter would drop the client's frames.
 */
import { copy } from "../bytes.ts";
import type { Client } from "../client/client.ts";
import { NO_ENDPOINT } from "../client/endpoints.ts";
import type { Configuration } from "../configuration.ts";
import type { Network } from "../ports.ts";
import { CLIENT_ID, HELLO_FLAG, RECEIVER_AT, SENDER_AT } from "../wire/frame.ts";

/** The client's address of the node in the same program: 127.0.0.1. */
export const OWN_NODE = 0x7f000001;

export class SharedNetwork implements Network {
	sourceAddress = 0;
	sourcePort = 0;
	private readonly network: Network;
	private client: Client | null = null;
	private answered: () => void = () => undefined;

	constructor(network: Network) {
		this.network = network;
	}

	/**
	 * Lets a client send and receive through this network.
	 * @param answered called after each datagram for the client; it must drain the client's answers before it returns
	 */
	connect(client: Client, answered: () => void): void {
		this.client = client;
		this.answered = answered;
	}

	/**
	 * Sends the client's datagrams and delivers its answers, until there is a datagram for the node.
	 * @returns the length of that datagram, or 0 if there is none
	 */
	receive(buffer: Uint8Array): number {
		const { client, network } = this;
		for (;;) {
			while (client?.nextDatagram()) {
				if (client.sendAddress !== OWN_NODE) {
					network.send(client.sendAddress, client.sendPort, client.datagram, client.datagramLength);
					continue;
				}
				copy(buffer, 0, client.datagram, 0, client.datagramLength);
				this.sourceAddress = OWN_NODE;
				this.sourcePort = client.sendPort;
				return client.datagramLength;
			}
			const length = network.receive(buffer);
			if (client === null || length <= RECEIVER_AT || buffer[RECEIVER_AT] !== CLIENT_ID) {
				this.sourceAddress = network.sourceAddress;
				this.sourcePort = network.sourcePort;
				return length;
			}
			client.receive(buffer, length);
			this.answered();
		}
	}

	send(address: number, port: number, buffer: Uint8Array, length: number): void {
		const { client } = this;
		if (address !== OWN_NODE) {
			if (client !== null) followNode(client, address, port, buffer);
			this.network.send(address, port, buffer, length);
		} else if (client !== null) {
			client.receive(buffer, length);
			this.answered();
		}
	}
}

/**
 * Updates the client's address of a member from a frame that the node sends to that member. Every node sends to the
 * leader, so the client learns the leader's address. HELLOs are ignored, because they may go to unconfirmed addresses.
 */
function followNode({ members }: Client, address: number, port: number, frame: Uint8Array): void {
	const id = frame[RECEIVER_AT];
	if (id === CLIENT_ID || id === frame[SENDER_AT] || frame[SENDER_AT] === CLIENT_ID) return;
	if ((frame[0] & HELLO_FLAG) !== 0) return;
	if (members.count === members.ids.length && members.placeOf(id) === NO_ENDPOINT) {
		// Former members have filled the list, so overwrite one entry. If that was a current member, the next frame to it
		// adds it again.
		let memberIndex = id % members.count;
		if (members.addresses[memberIndex] === OWN_NODE) memberIndex = (memberIndex + 1) % members.count;
		if (members.addresses[memberIndex] === OWN_NODE) return;
		members.ids[memberIndex] = id;
	}
	members.set(id, address, port);
}

/**
 * Gives a client the addresses of a configuration's members.
 * @param own id of the node in the same program, or 0
 */
export function learnMembers(client: Client, configuration: Configuration, own: number): void {
	const { addresses, count, ids, ports } = configuration;
	for (let slot = 0; slot < count; slot++)
		if (ids[slot] !== 0) client.members.set(ids[slot], ids[slot] === own ? OWN_NODE : addresses[slot], ports[slot]);
}
