/** What simulated chips share: the time, and the Wi-Fi router. */
import { Random } from "../../../sim/random.ts";
import { SIMPLE } from "./timing.ts";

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

/** A chip, as the frames of ESP-NOW reach it. */
export interface Antenna {
	readonly mac: string;
	/** The channel on which it listens; 0 while it is off or deaf. */
	readonly channel: number;
	hearFrame(fromMac: string, bytes: Uint8Array): void;
}

export type Router = Pick<Air, "ssid" | "password" | "subnet" | "channel" | "bssid" | "routerBoots">;

export const TICK_MS = 10;

export class Air {
	nowMs = 0;
	/** The true time when `nowMs` was 0, in milliseconds since 1970. */
	startMs = 0;
	hasInternet = true;
	/** They have characters that a console and a shell must quote. */
	ssid = 'the "café"';
	password = "100% sure \\ thing";
	/** The first three bytes of the addresses that the router gives. */
	subnet = "192.168.1";
	/** True for an access point that keeps its clients apart. */
	isolates = false;
	/** False for a router that lets stations in, but gives them no address. */
	hasDhcp = true;
	channel = 6;
	bssid = "f09fc2000001";
	/** Counts the restarts of the access point, in each of which it forgets its stations. */
	routerBoots = 0;
	/** A second router. Its stations do not reach those of the first one, so it needs another subnet. */
	second: Router | null = null;
	/** The MAC addresses of the chips that reach each other chip, but not the access point. */
	readonly outOfRange = new Set<string>();
	/** By MAC address: the access point of a chip that does not use the router's own. */
	readonly accessPoints = new Map<string, Router>();
	timing = SIMPLE;
	readonly random: Random;
	readonly devices: Device[] = [];
	readonly antennas: Antenna[] = [];
	/** By channel: when its last frame ends. */
	private readonly busyUntilMs: number[] = [];

	constructor(random = new Random(1)) {
		this.random = random;
	}

	/** @param ssid "" switches the access point off */
	setRouter(ssid: string, channel = this.channel): void {
		if (ssid !== this.ssid || channel !== this.channel) this.routerBoots++;
		this.ssid = ssid;
		this.channel = channel;
	}

	/** Makes a mesh. From its next join on, this chip uses a second access point, which fails with the router. */
	addAccessPoint(mac: string, channel: number): void {
		this.accessPoints.set(mac, Object.assign(Object.create(this), { channel, bssid: "f09fc20000a2" }));
	}

	/** Takes a channel for a time, as soon as it is free. @returns when that time ends */
	occupy(channel: number, durationMs: number): number {
		return (this.busyUntilMs[channel] = Math.max(this.nowMs, this.busyUntilMs[channel] ?? 0) + durationMs);
	}

	/** Carries a frame from the chip that is running to another. @returns false if it is lost */
	carry(_to: Antenna, arrive: () => void): boolean {
		arrive();
		return true;
	}

	/** Whether an answer reaches the chip that is running. @param _from null for the access point */
	reachesSender(_from: Antenna | null): boolean {
		return true;
	}

	send(datagram: Datagram): void {
		if (!this.isolates) for (const device of this.devices) device.hear(datagram);
	}

	advance(milliseconds: number): void {
		for (const endMs = this.nowMs + milliseconds; this.nowMs < endMs; this.nowMs += TICK_MS)
			for (const device of this.devices) device.run();
	}
}
