/** The simulated network's end at one node or client: a bounded inbox. The world carries the datagrams. */
import type { Network } from "../../core/ports.ts";

/** Datagrams that may wait at a node. Further ones are dropped, as by a driver's queue. */
const INBOX_MAX = 80;

export interface Datagram {
	readonly fromAddress: number;
	readonly fromPort: number;
	readonly bytes: Uint8Array;
}

/** Carries a datagram to its receiver. */
export type Transmit = (address: number, port: number, datagram: Datagram) => void;

export class SimulatedNetwork implements Network {
	sourceAddress = 0;
	sourcePort = 0;
	dropped = 0;
	private readonly inbox: Datagram[] = [];
	private readonly transmit: Transmit;
	/** The address of this end; the router assigns that of a node (router.ts). */
	address: number;
	private readonly port: number;

	constructor(address: number, port: number, transmit: Transmit) {
		this.address = address;
		this.port = port;
		this.transmit = transmit;
	}

	arrive(datagram: Datagram): void {
		if (this.inbox.length === INBOX_MAX) this.dropped++;
		else this.inbox.push(datagram);
	}

	receive(buffer: Uint8Array): number {
		const datagram = this.inbox.shift();
		if (datagram === undefined) return 0;
		buffer.set(datagram.bytes);
		this.sourceAddress = datagram.fromAddress;
		this.sourcePort = datagram.fromPort;
		return datagram.bytes.length;
	}

	send(address: number, port: number, buffer: Uint8Array, length: number): void {
		// A driver would drop it. But every receiver is, or was, in a configuration that names its address.
		if (address === 0 || port === 0) throw new Error("a datagram is sent to nowhere");
		this.transmit(address, port, {
			fromAddress: this.address,
			fromPort: this.port,
			bytes: buffer.slice(0, length),
		});
	}

	/** Loses all waiting datagrams, because the node has lost power. */
	clear(): void {
		this.inbox.length = 0;
	}
}
