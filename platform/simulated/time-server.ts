/** The time server of simulated and emulated boards. It answers at once, under any name. */
import type { TimeSocket } from "../../application/access/host.ts";
import { FRACTIONS_PER_MS, ORIGINATE_AT, SECONDS_BEFORE_1970, TRANSMIT_AT } from "../../application/time/sntp.ts";
import type { Platform } from "./wiring.ts";

/** Version 4, the mode of a server, and stratum 2. */
const HEAD = 0x2402;

export class SimulatedTimeServer implements TimeSocket {
	private readonly platform: Pick<Platform, "dateMs" | "isOnline">;
	/** Of the request that waits for its answer; 0 for none. */
	private nonce = 0;

	constructor(platform: Pick<Platform, "dateMs" | "isOnline">) {
		this.platform = platform;
	}

	send(_server: string, packet: DataView): boolean {
		this.nonce = this.platform.isOnline?.() === false ? 0 : packet.getInt32(TRANSMIT_AT);
		return true;
	}

	receive(packet: DataView): boolean {
		if (this.nonce === 0) return false;
		const dateMs = this.platform.dateMs();
		packet.setUint16(0, HEAD);
		packet.setInt32(ORIGINATE_AT, this.nonce);
		packet.setUint32(TRANSMIT_AT, Math.floor(dateMs / 1000) + SECONDS_BEFORE_1970);
		packet.setUint32(TRANSMIT_AT + 4, (dateMs % 1000) * FRACTIONS_PER_MS);
		this.nonce = 0;
		return true;
	}
}
