/** The network of a client that has a key: it seals what the client sends, and passes on only sealed answers. */
import { DATAGRAM_BYTES } from "../limits.ts";
import type { Network } from "../ports.ts";
import { SENDER_AT } from "../wire/frame.ts";
import { type ClientSeal, WANTS_AGAIN } from "./client-seal.ts";

/** Returned by `receive` for a datagram that is not for the client. */
const NOT_FOR_CLIENT = -1;

/**
 * Opens the frame in `buffer[0, length)`, which `network` has received. If the frame issues a ticket, the client's last
 * datagram to that node is sent again with the new ticket.
 * @param scratch has room for a datagram
 * @returns bytes of the plain frame, or a negative number if it is not for the client
 */
export function receiveAsClient(
	seal: ClientSeal,
	network: Network,
	buffer: Uint8Array,
	length: number,
	scratch: Uint8Array,
): number {
	const opened = seal.open(buffer, length);
	if (opened > 0) return opened;
	const again = opened === WANTS_AGAIN ? seal.again(scratch, buffer[SENDER_AT]) : 0;
	if (again > 0) network.send(network.sourceAddress, network.sourcePort, scratch, again);
	return NOT_FOR_CLIENT;
}

export class ClientNetwork implements Network {
	sourceAddress = 0;
	sourcePort = 0;
	private readonly network: Network;
	private readonly seal: ClientSeal;
	private readonly sealed = new Uint8Array(DATAGRAM_BYTES);

	constructor(network: Network, seal: ClientSeal) {
		this.network = network;
		this.seal = seal;
	}

	send(address: number, port: number, buffer: Uint8Array, length: number): void {
		const bytes = this.seal.seal(this.sealed, buffer, length);
		if (bytes > 0) this.network.send(address, port, this.sealed, bytes);
	}

	receive(buffer: Uint8Array): number {
		const { network, seal, sealed } = this;
		const length = network.receive(buffer);
		if (length <= 0) return length;
		this.sourceAddress = network.sourceAddress;
		this.sourcePort = network.sourcePort;
		return receiveAsClient(seal, network, buffer, length, sealed);
	}
}
