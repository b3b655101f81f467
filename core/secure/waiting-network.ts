/**
 * The network of a node that has a cluster key but must not run, because it has amnesia: its flash may have lost a vote
 * or an acknowledged entry. This network opens no sessions. The node only receives the HELLOs of members, queries those
 * members as a client does, and answers requests for its status.
 */
import { DATAGRAM_BYTES } from "../limits.ts";
import type { Entropy, Network } from "../ports.ts";
import { CLIENT_ID, HELLO_FLAG, RECEIVER_AT, SENDER_AT } from "../wire/frame.ts";
import { receiveAsClient } from "./client-network.ts";
import { ClientSeal } from "./client-seal.ts";
import { AUTHENTICATED, PLAIN, type Self } from "./handshake.ts";
import { CURRENT, type Keys, NO_KEY } from "./keys.ts";
import { isHello, NOT_FOR_NODE } from "./network.ts";
import { Visitors } from "./visitors.ts";

/** Boot epochs from this value on are random ones, of nodes that have lost their real epoch. */
const UNKNOWN_BOOTS = 0x80000000;

export class WaitingNetwork implements Network {
	sourceAddress = 0;
	sourcePort = 0;
	private readonly network: Network;
	private readonly keys: Keys;
	private readonly visitors: Visitors;
	/** Seals what the node asks as a client. */
	private readonly questions: ClientSeal;
	private readonly scratch = new Uint8Array(DATAGRAM_BYTES);

	constructor(network: Network, entropy: Entropy, keys: Keys, { id, incarnation }: Omit<Self, "bootEpoch">) {
		this.network = network;
		this.keys = keys;
		// The node no longer knows how often it has started. Random numbers keep its nonces apart from those of other
		// boots.
		const self = { id, incarnation, bootEpoch: (entropy.random32() | UNKNOWN_BOOTS) >>> 0 };
		this.visitors = new Visitors(entropy, keys, self);
		const { cipher, clients, ids } = keys;
		this.questions = new ClientSeal(cipher, entropy, { id: ids[CURRENT], user: 0, bytes: clients[CURRENT] });
	}

	send(address: number, port: number, buffer: Uint8Array, length: number): void {
		const { scratch } = this;
		const bytes =
			buffer[RECEIVER_AT] === CLIENT_ID
				? this.visitors.seal(scratch, address, port, buffer, length)
				: this.questions.seal(scratch, buffer, length);
		if (bytes > 0) this.network.send(address, port, scratch, bytes);
	}

	receive(buffer: Uint8Array): number {
		const { keys, network, scratch } = this;
		const length = network.receive(buffer);
		if (length <= 0) return length;
		// Without sessions, this node cannot distinguish a member from a replay. It needs few datagrams, so the driver may
		// throttle them all.
		network.unproven?.();
		this.sourceAddress = network.sourceAddress;
		this.sourcePort = network.sourcePort;
		if (length > DATAGRAM_BYTES) return NOT_FOR_NODE;
		if (buffer[SENDER_AT] === CLIENT_ID) return this.visitors.receive(buffer, length, network, scratch);
		if (buffer[RECEIVER_AT] === CLIENT_ID) return receiveAsClient(this.questions, network, buffer, length, scratch);
		const key = keys.find(buffer[1]);
		const end = key !== NO_KEY && buffer[0] === AUTHENTICATED ? keys.check(key, buffer, length, scratch) : 0;
		if (end === 0 || !isHello(buffer)) return NOT_FOR_NODE;
		buffer[0] = PLAIN + HELLO_FLAG;
		buffer[1] = 0;
		return end;
	}
}
