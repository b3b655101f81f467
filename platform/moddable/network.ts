/** Datagrams on an ESP32, over the UDP socket of datagram.c. They are copied from and to the caller's buffers. */
import type { Network } from "../../core/ports.ts";
import {
	datagramAddress,
	datagramHear,
	datagramOpen,
	datagramPort,
	datagramReceive,
	datagramRefused,
	datagramSend,
	datagramsDropped,
	datagramUnproven,
} from "./natives";

export class DeviceNetwork implements Network {
	sourceAddress = 0;
	sourcePort = 0;

	/** @param onReadable called when datagrams wait, once for all of them */
	constructor(port: number, onReadable: () => void) {
		datagramOpen(port, onReadable);
	}

	/** @internal The board calls it many times a second, for the timers of a subclass. */
	step(_nowMs: number): void {}

	receive(buffer: Uint8Array): number {
		return this.receiveUdp(buffer);
	}

	/** For a subclass, because a method with `super` does not become compact code. */
	protected receiveUdp(buffer: Uint8Array): number {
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

	/** @returns how many datagrams were lost since boot, by cause and in words */
	losses(): string {
		return `${datagramsDropped(0)} found no room, ${datagramsDropped(1)} had a wrong size, ${datagramsDropped(2)} could not be sent`;
	}
}
