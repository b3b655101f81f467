/** What simulated chips share: the time, and one Wi-Fi network. */

export interface Datagram {
	readonly from: number;
	readonly fromPort: number;
	readonly to: number;
	readonly toPort: number;
	readonly bytes: Uint8Array;
}

interface Device {
	/** Does what is due. */
	run(): void;
	/** Gets every datagram, also those for others. */
	hear(datagram: Datagram): void;
}

export const TICK_MS = 10;

export class Air {
	nowMs = 0;
	/** They have characters that a console and a shell must quote. */
	ssid = 'the "café"';
	password = "100% sure \\ thing";
	/** The first three bytes of the addresses that the router gives. */
	subnet = "192.168.1";
	/** True for an access point that keeps its clients apart. */
	isolates = false;
	readonly devices: Device[] = [];

	send(datagram: Datagram): void {
		if (!this.isolates) for (const device of this.devices) device.hear(datagram);
	}

	advance(milliseconds: number): void {
		for (const endMs = this.nowMs + milliseconds; this.nowMs < endMs; this.nowMs += TICK_MS)
			for (const device of this.devices) device.run();
	}
}
