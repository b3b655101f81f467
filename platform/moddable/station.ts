/**
 * The Wi-Fi station of a node. It never gives up, and the node runs without a connection. The SDK's own `setup/network`
 * would wait for an address at the start.
 */
import WiFi from "embedded:network/interface/wifi";
import Timer from "timer";
import type { Radio } from "./backoff";
import { Reconnector } from "./backoff";
import { keepRadioAwake, milliseconds, setNameServer } from "./natives";

/** Time between steps without a network to join: there is nothing to do until `join` names one. */
const IDLE_MS = 3_600_000;

export class Station implements Radio {
	readonly reconnector: Reconnector;
	/** False if the modem sleeps between beacons, which delays datagrams. */
	readonly isAwake: boolean;
	/** The IPv4 address in dotted form while the station is joined, else "". Unlike `address`, it allocates nothing. */
	joinedAddress = "";
	private readonly wifi: WiFi;
	private ssid: string;
	private password: string;
	private readonly timer: Timer;

	/**
	 * Starts the IP stack and the radio, which every other use of the network needs.
	 * @param ssid name of the network to join, "" for none yet
	 * @param fixed address, mask, gateway and name server with spaces between them; "" to ask the router. Without the
	 * last, the gateway is the name server
	 */
	constructor(ssid: string, password: string, fixed = "") {
		this.ssid = ssid;
		this.password = password;
		this.reconnector = new Reconnector(this);
		// The SDK calls this in the middle of its own work, so only schedule a step here.
		this.wifi = new WiFi({ onChanged: () => Timer.schedule(this.timer, 0, 1) });
		if (fixed !== "") {
			const [address, mask, gateway, nameServer = gateway] = fixed.split(" ");
			this.wifi.configure({ static: { address, mask, gateway } });
			setNameServer(nameServer);
		}
		this.isAwake = keepRadioAwake();
		this.timer = Timer.set(() => this.step(), 0, 1);
	}

	get connection(): number {
		return this.wifi.connection;
	}

	/** The station's IPv4 address in dotted form, "" while there is none. */
	get address(): string {
		return this.wifi.address ?? "";
	}

	/** Changes to another network, or to none with "". The same one again changes nothing. */
	join(ssid: string, password: string): void {
		if (ssid === this.ssid && password === this.password) return;
		this.ssid = ssid;
		this.password = password;
		this.rejoin();
	}

	/** Leaves the network, and joins it again. */
	rejoin(): void {
		this.joinedAddress = "";
		this.reconnector.leave(milliseconds());
		Timer.schedule(this.timer, 0, 1);
	}

	hasJoined(ssid: string, password: string): boolean {
		return this.reconnector.isJoined && ssid === this.ssid && password === this.password;
	}

	connect(): void {
		if (this.password === "") this.wifi.connect({ SSID: this.ssid });
		else this.wifi.connect({ SSID: this.ssid, password: this.password });
	}

	disconnect(): void {
		this.wifi.disconnect();
	}

	private step(): void {
		const waitMs = this.ssid === "" ? IDLE_MS : this.reconnector.step(milliseconds());
		const address = this.reconnector.isJoined ? this.address : "";
		// The address may have gone since the step looked at it.
		if (address !== this.joinedAddress) this.joinedAddress = address.includes(":") ? "" : address;
		Timer.schedule(this.timer, waitMs, waitMs);
	}
}
