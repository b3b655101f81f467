/** Datagrams on the emulated board, over lwIP's UDP. They are copied from and to the caller's buffers. */
import type { Network } from "../../core/ports.ts";
import {
	datagramAddress,
	datagramHear,
	datagramOpen,
	datagramPort,
	datagramReceive,
	datagramRefused,
	datagramSend,
	datagramUnproven,
} from "./board";

export class BoardNetwork implements Network {
	sourceAddress = 0;
	sourcePort = 0;

	/** @param port UDP port of the node. The event loop calls the turn function when a datagram waits there. */
	constructor(port: number) {
		datagramOpen(port);
	}

	receive(buffer: Uint8Array): number {
		const length = datagramReceive(buffer);
		if (length > 0) {
			this.sourceAddress = datagramAddress();
			this.sourcePort = datagramPort();
		}
		return length;
	}

	hear(heads: Uint8Array, seed: number, memberSeed: number): void {
		datagramHear(heads, seed, memberSeed);
	}

	unproven(): void {
		datagramUnproven();
	}

	refused(reason: number): number {
		return datagramRefused(-reason);
	}

	send(address: number, port: number, buffer: Uint8Array, length: number): void {
		datagramSend(address, port, buffer, length);
	}
}
