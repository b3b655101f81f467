/**
 * One UDP socket for a node and a client in the same program. The node has this as its network. An answer to the client
 * does not reach the node, and what the client sends to the node of its own board does not leave the board:
 *
 *   other members <-> socket <-> SharedNetwork <-> node
 *                                      |
 *                                    client
 *
 * The driver below filters nothing then (`Network.hear`), because its filter knows only frames for the node.
 */
import { copy } from "../bytes";
import type { Client } from "../client/client";
import { NO_ENDPOINT } from "../client/endpoints";
import type { Configuration } from "../configuration";
import type { Network } from "../ports";
import { CLIENT_ID, HELLO_FLAG, RECEIVER_AT, SENDER_AT } from "../wire/frame";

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

	/** Lets a client send and receive. @param answered called after each answer: it must take it before it returns */
	connect(client: Client, answered: () => void): void {
		this.client = client;
		this.answered = answered;
	}

	/** Sends what the client has to send, and gives it its answers. @returns the length of a datagram for the node, or 0 */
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
 * Tells a client where its node reaches a member now, from a frame that the node sends. Every node sends to the leader. A
 * HELLO proves nothing, because it may go to a rumoured address.
 */
function followNode({ members }: Client, address: number, port: number, frame: Uint8Array): void {
	const id = frame[RECEIVER_AT];
	if (id === CLIENT_ID || id === frame[SENDER_AT] || frame[SENDER_AT] === CLIENT_ID) return;
	if ((frame[0] & HELLO_FLAG) !== 0) return;
	if (members.count === members.ids.length && members.placeOf(id) === NO_ENDPOINT) {
		// Former members have filled the list. If the place is that of a present one, a frame to it brings it back.
		let place = id % members.count;
		if (members.addresses[place] === OWN_NODE) place = (place + 1) % members.count;
		if (members.addresses[place] === OWN_NODE) return;
		members.ids[place] = id;
	}
	members.set(id, address, port);
}

/** Tells a client the members of a configuration. @param own id of the node in the same program, or 0 */
export function learnMembers(client: Client, configuration: Configuration, own: number): void {
	const { addresses, count, ids, ports } = configuration;
	for (let place = 0; place < count; place++)
		if (ids[place] !== 0)
			client.members.set(ids[place], ids[place] === own ? OWN_NODE : addresses[place], ports[place]);
}
