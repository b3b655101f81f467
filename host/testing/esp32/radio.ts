/** The Wi-Fi interface and the sockets of a simulated chip, for one boot. */
import { CONNECTED } from "../../../platform/moddable/backoff.ts";
import { addressNumber } from "../../../platform/node/drivers/network.ts";
import type { Air, Datagram } from "./air.ts";
import { Association } from "./association.ts";
import { EspNow } from "./esp-now.ts";
import { PagePort } from "./page-port.ts";

export const MDNS_GROUP = addressNumber("224.0.0.251");
export const MDNS_PORT = 5353;

class Socket {
	port = 0;
	last: Datagram | undefined;
	readonly waiting: Datagram[] = [];

	offer(datagram: Datagram, room: number): void {
		if (this.port === datagram.toPort && this.waiting.length < room) this.waiting.push(datagram);
	}

	take(): Uint8Array | undefined {
		this.last = this.waiting.length > 0 ? this.waiting.shift() : undefined;
		return this.last?.bytes;
	}
}

export class Radio {
	readonly association: Association;
	readonly espNow: EspNow;
	readonly page = new PagePort();
	address = "";
	/** True if the access point has forgotten this station without telling it. Nothing passes until it joins again. */
	isForgotten = false;
	/** Without it, a real chip panics when the program opens a socket. */
	hasIpStack = false;
	/** The router names one, unless the address is fixed. */
	nameServer: string;
	onChanged = () => {};
	private onReadable = () => {};
	private fixed = "";
	private readonly node = new Socket();
	private readonly multicast = new Socket();
	private readonly air: Air;
	/** The last byte of the address that the router gives. */
	host: number;
	/** `address` as a number. */
	private own = 0;

	constructor(air: Air, host: number, mac: string) {
		this.association = new Association(air, mac, () => this.noteConnection());
		this.espNow = new EspNow(air, mac, this.association);
		this.air = air;
		this.host = host;
		this.nameServer = `${air.subnet}.1`;
	}

	get connection(): number {
		return this.association.connection;
	}

	connect(options: { SSID: string; password?: string }): void {
		this.association.connect(options.SSID, options.password ?? "");
	}

	disconnect(): void {
		this.association.disconnect();
		this.address = "";
	}

	configure(options: { static: { address: string } }): void {
		this.fixed = options.static.address;
		this.association.hasFixedAddress = true;
		this.nameServer = "";
	}

	get hasWork(): boolean {
		return this.node.waiting.length > 0 || this.association.hasWork || this.espNow.hasEvent;
	}

	run(): void {
		if (this.node.waiting.length > 0) this.onReadable();
		this.association.run();
		this.espNow.run();
	}

	private noteConnection(): void {
		this.isForgotten = false;
		this.address = this.connection === CONNECTED ? this.fixed || `${this.association.router.subnet}.${this.host}` : "";
		if (this.address !== "") this.own = addressNumber(this.address);
		this.onChanged();
	}

	hear(datagram: Datagram): void {
		if (this.address === "" || this.isForgotten) return;
		const { own } = this;
		if (datagram.from === own || (datagram.to !== own && datagram.to !== MDNS_GROUP)) return;
		if (!this.association.isServed || (this.air.second && datagram.from >>> 8 !== own >>> 8)) return;
		// The receive rings of the real drivers hold about this many datagrams.
		this.node.offer(datagram, 150);
		this.multicast.offer(datagram, 7);
	}

	private sender(socket: Socket) {
		return (to: number, toPort: number, buffer: Uint8Array, length: number) => {
			if (toPort < 1 || toPort > 65535) throw new RangeError("invalid port");
			if (this.address === "" || this.isForgotten || socket.port === 0) return;
			const bytes = buffer.slice(0, length);
			if (this.association.isServed) this.air.send({ from: this.own, fromPort: socket.port, to, toPort, bytes });
			else this.espNow.sendInVain(bytes);
		};
	}

	natives() {
		const { multicast, node } = this;
		return {
			...this.association.natives(),
			...this.espNow.natives(),
			...this.page.natives(),
			keepRadioAwake: () => true,
			startIpStack: () => void (this.hasIpStack = true),
			setNameServer: (address: string) => void (this.nameServer = address),
			datagramOpen: (port: number, onReadable: () => void) => {
				node.port = port;
				this.onReadable = onReadable;
			},
			datagramReceive: (buffer: Uint8Array) => {
				const bytes = node.take();
				if (bytes === undefined) return 0;
				buffer.set(bytes);
				return bytes.length;
			},
			datagramAddress: () => node.last?.from ?? 0,
			datagramPort: () => node.last?.fromPort ?? 0,
			datagramSend: this.sender(node),
			datagramHear: () => {},
			datagramUnproven: () => {},
			datagramRefused: () => 0,
			datagramsDropped: () => 0,
			multicastJoin: () => {
				multicast.port = MDNS_PORT;
				return true;
			},
			multicastHear: () => {},
			multicastReceive: () => {
				const bytes = multicast.take();
				return bytes && Uint8Array.from(bytes).buffer;
			},
			multicastAddress: () => multicast.last?.from ?? 0,
			multicastPort: () => multicast.last?.fromPort ?? 0,
			multicastSend: this.sender(multicast),
		};
	}
}
