/** The SDK's module `embedded:network/interface/wifi`. */
import { address } from "../board";
import { stationConnect, stationConnection, stationDisconnect, stationOpen, stationSetAddress } from "./radio";

const CONNECTED = 500;

export default class WiFi {
	private own = `10.77.0.${address() % 0x100}`;

	constructor(options: { onChanged: () => void }) {
		stationOpen(options.onChanged);
	}

	get connection(): number {
		return stationConnection();
	}

	get address(): string | undefined {
		return stationConnection() === CONNECTED ? this.own : undefined;
	}

	connect(options: { SSID: string; password?: string }): void {
		stationConnect(options.SSID, options.password ?? "");
	}

	disconnect(): void {
		stationDisconnect();
	}

	configure({ static: fixed }: { static: { address: string; mask: string; gateway: string } }): void {
		stationSetAddress(fixed.address, fixed.mask, fixed.gateway);
		this.own = fixed.address;
	}
}
