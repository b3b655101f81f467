/**
 * The virtual Ethernet switch. It connects the boards, gives each of them a UDP port on 127.0.0.1, and gives each host
 * process that uses such a port an address in the boards' network.
 *
 *   board 1 ── unix socket ──┐              ┌── 127.0.0.1:p1 ── clients (10.77.0.100 …)
 *   board 2 ── unix socket ──┼── the switch ┼── 127.0.0.1:p2
 *   board 3 ── unix socket ──┘              └── 127.0.0.1:q  ── a member on the host (10.77.0.4)
 *
 * A datagram to port p2 goes to member 2, whether that is a board or runs on the host. Member 2 answers from p2.
 * On request, a TCP port of the host leads to the page of each board (page-ports.ts).
 * Each link between two members has its own faults, separately for each direction.
 *
 * The switch also plays the boards' Wi-Fi router. While that is off, only the frames of ESP-NOW pass (radio.ts). Only boards
 * get mDNS and ESP-NOW, and the switch sends to no address but 127.0.0.1.
 *
 * A board's own address is its id. On the network it can have another address, as after a router has assigned new ones:
 * the switch then changes the address in the board's frames. Ports of the host always stay with the same board.
 */
import type { RemoteInfo, Socket } from "node:dgram";
import { join } from "node:path";
import { directSocket } from "../../../platform/node/drivers/network.ts";
import { isOutside, MEMBER_PORT, MEMBERS_MAX, OUTSIDE } from "./addresses.ts";
import { BoardPort } from "./board-port.ts";
import {
	arpReply,
	arpRequestTarget,
	destinationOf,
	isBroadcast,
	PAYLOAD_BYTES_MAX,
	packetBytes,
	parseTcp,
	parseUdp,
	renameReceiver,
	renameSender,
	tcpFrame,
	udpFrame,
} from "./frames.ts";
import { type Faults, Link, type LinkCounters, NO_FAULTS, type Time } from "./link.ts";
import { type Outside, OutsideTable } from "./outside.ts";
import { PagePorts } from "./page-ports.ts";
import { DEAF, isRadioFrame, parseRadioFrame, type RadioOutcome, radioReport, type Wanted, wantedIn } from "./radio.ts";
import { Recording } from "./recording.ts";
import { type RouterOptions, Routers } from "./routers.ts";

const LOOPBACK = "127.0.0.1";
const RECORDING_BYTES_MAX = 256 * 1024 * 1024;
/** More than any address of an endpoint. */
const ENDPOINTS = 256;
/** Stands for all browsers among the outside processes. No process has this port. */
const BROWSERS = 0;

export interface SwitchOptions {
	/** Ids of the members, 1 to MEMBERS_MAX, each once. */
	readonly members: readonly number[];
	/** A short folder that only the switch uses, for the boards' sockets. */
	readonly folder: string;
	/** Decides which frames are lost, duplicated and so on. */
	readonly seed: number;
	/** Number of outside processes that the switch remembers. */
	readonly outsideMax?: number;
	readonly time?: Time;
}

/** Frames that the switch could not use. */
export interface SwitchCounters {
	/** For an endpoint that is not in this network or not connected. */
	unknown: number;
	/** For an endpoint on the host, but not a datagram to its port. */
	unfit: number;
	/** Datagrams of the host that are too long for one frame. */
	long: number;
}

const REAL_TIME: Time = {
	now: () => performance.now(),
	after: (milliseconds, callback) => {
		setTimeout(callback, milliseconds);
	},
};

interface Member {
	readonly id: number;
	readonly board: BoardPort;
	readonly loopback: Socket;
	readonly loopbackPort: number;
	/** UDP port of the host process that has the board's place, or 0. */
	attachedPort: number;
	/** Its address on the network: its id, unless addresses were exchanged. */
	address: number;
	/** The channel on which its radio listens, or DEAF; undefined for a firmware without a radio. */
	channel?: number;
	wanted?: Wanted;
}

export class Switch {
	readonly counters: SwitchCounters = { unknown: 0, unfit: 0, long: 0 };
	/** Called for each frame to one receiver, with the link's delay; null if the frame is lost. */
	onFrame: ((frame: Buffer, flightMs: number | null) => void) | undefined;
	readonly pages = new PagePorts((id, segment) => {
		const { address } = this.#outside.of(BROWSERS);
		if (this.#members.has(id)) this.#route(address, tcpFrame(address, this.addressOf(id), segment));
	});
	readonly #members = new Map<number, Member>();
	readonly #links = new Map<number, Link>();
	readonly #outside: OutsideTable;
	readonly #options: SwitchOptions;
	#recording: Recording | undefined;
	#isOpen = true;
	readonly #routers = new Routers();

	private constructor(options: SwitchOptions) {
		this.#outside = new OutsideTable(options.outsideMax);
		this.#options = options;
	}

	static async open(options: SwitchOptions): Promise<Switch> {
		const { members } = options;
		if (new Set(members).size !== members.length || !members.every(isMember))
			throw new Error(`members are different numbers from 1 to ${MEMBERS_MAX}, not ${members.join(" ")}`);
		const opened = new Switch(options);
		try {
			for (const id of members) await opened.add(id);
		} catch (error) {
			opened.close();
			throw error;
		}
		return opened;
	}

	/** Connects a new member, without faults. */
	async add(id: number): Promise<void> {
		if (!isMember(id) || this.#members.has(id))
			throw new Error(`a member is a new number from 1 to ${MEMBERS_MAX}, not ${id}`);
		await this.#open(id, join(this.#options.folder, `${id}.net`));
		const { seed, time = REAL_TIME } = this.#options;
		for (const other of [OUTSIDE, ...this.#members.keys()])
			for (const key of other === id ? [] : [linkKey(other, id), linkKey(id, other)])
				this.#links.set(key, new Link(seed * 65537 + key, time));
	}

	/** Disconnects a member; frames on their way to or from it are lost. */
	remove(id: number): void {
		const { address, board, loopback } = this.#member(id);
		this.#members.delete(id);
		// The board that has the removed member's address gets the address that is free now.
		for (const member of this.#members.values()) if (member.address === id) member.address = address;
		for (const other of [OUTSIDE, ...this.#members.keys()])
			for (const key of [linkKey(other, id), linkKey(id, other)]) this.#links.delete(key);
		board.close();
		loopback.close();
	}

	/** @returns path of the unix socket that the QEMU of this board connects to */
	boardPath(id: number): string {
		return this.#member(id).board.path;
	}

	/** @returns the UDP port on 127.0.0.1 at which the host reaches this member */
	loopbackPort(id: number): number {
		return this.#member(id).loopbackPort;
	}

	/** Whether a board is connected, or a host process has its place. */
	isPresent(id: number): boolean {
		const member = this.#member(id);
		return member.attachedPort !== 0 || member.board.isConnected;
	}

	/** From now on, the process at 127.0.0.1:port is this member. The switch drops what the board itself sends. */
	attach(id: number, port: number): void {
		this.#member(id).attachedPort = port;
	}

	/** Makes the board the member again. */
	detach(id: number): void {
		this.#member(id).attachedPort = 0;
	}

	/** Exchanges the network addresses of two boards. */
	swapAddresses(id: number, other: number): void {
		const [one, two] = [this.#member(id), this.#member(other)];
		[one.address, two.address] = [two.address, one.address];
	}

	/** @returns the last byte of the member's address on the network */
	addressOf(id: number): number {
		return this.#member(id).address;
	}

	/**
	 * Changes faults, beginning with the next frame.
	 * @param from,to members, OUTSIDE, or undefined for every endpoint
	 */
	setFaults(from: number | undefined, to: number | undefined, faults: Partial<Faults>): void {
		let count = 0;
		for (const [key, link] of this.#links) {
			const destination = key % ENDPOINTS;
			const source = (key - destination) / ENDPOINTS;
			if ((from ?? source) !== source || (to ?? destination) !== destination) continue;
			Object.assign(link.faults, faults);
			count += 1;
		}
		if (count === 0) throw new Error(`there is no link from ${from} to ${to}`);
	}

	/** Switches a router on or off, and tells the boards' radios. */
	setRouter(isOn: boolean, options: RouterOptions = {}): void {
		this.#routers.set(isOn, options);
		for (const member of this.#members.values()) if (member.channel !== undefined) this.#report(member, "none");
	}

	/** Ends all faults on all links, and switches the router on. */
	heal(): void {
		this.setRouter(true);
		this.setFaults(undefined, undefined, NO_FAULTS);
	}

	faults(from: number, to: number): Readonly<Faults> {
		return this.#link(from, to).faults;
	}

	linkCounters(from: number, to: number): Readonly<LinkCounters> {
		return this.#link(from, to).counters;
	}

	/** Number of frames sent from one endpoint to another, on all present links. */
	get frames(): number {
		let frames = 0;
		for (const { counters } of this.#links.values()) frames += counters.sent;
		return frames;
	}

	/** Number of frames that this member's board could not take. */
	boardDrops(id: number): number {
		return this.#member(id).board.dropped;
	}

	/** Records all frames that enter the switch, before any faults, until `stopRecording`. */
	record(path: string, bytesMax = RECORDING_BYTES_MAX): void {
		this.stopRecording();
		this.#recording = new Recording(path, bytesMax);
	}

	/** @returns the number of frames that did not fit into the file */
	stopRecording(): number {
		const dropped = this.#recording?.dropped ?? 0;
		this.#recording?.close();
		this.#recording = undefined;
		return dropped;
	}

	close(): void {
		this.#isOpen = false;
		this.stopRecording();
		for (const member of this.#members.values()) {
			member.board.close();
			member.loopback.close();
		}
		this.#outside.close();
		this.pages.close();
	}

	async #open(id: number, path: string): Promise<void> {
		const board = await BoardPort.open(path, (frame) => {
			const member = this.#members.get(id);
			if (member?.attachedPort !== 0) return;
			if (isRadioFrame(frame)) return this.#radiate(member, frame);
			if (member.address !== id) renameSender(frame, member.address);
			this.#route(id, frame);
		});
		const loopback = directSocket();
		await new Promise<void>((resolve, reject) => {
			loopback.once("error", reject);
			loopback.bind({ address: LOOPBACK, port: 0, exclusive: true }, resolve);
		});
		// A host port without a listener may cause an error here. The datagram is lost, like any other may be.
		loopback.on("error", () => {});
		loopback.on("message", (payload, sender) => this.#fromHost(id, payload, sender));
		this.#members.set(id, { id, board, loopback, loopbackPort: loopback.address().port, attachedPort: 0, address: id });
	}

	#fromHost(to: number, payload: Buffer, sender: RemoteInfo): void {
		if (payload.length > PAYLOAD_BYTES_MAX) {
			this.counters.long += 1;
			return;
		}
		const member = this.#attachedAt(sender.port);
		const source = member?.address ?? this.#outside.of(sender.port).address;
		const sourcePort = member === undefined ? sender.port : MEMBER_PORT;
		const address = this.addressOf(to);
		if (source === address) this.counters.unknown += 1;
		else this.#route(member?.id ?? source, udpFrame(source, sourcePort, address, MEMBER_PORT, payload));
	}

	/** Carries a frame of ESP-NOW to the boards on its channel. It has the faults of their links, but needs no router. */
	#radiate(sender: Member, frame: Buffer): void {
		const { channel, hasPayload } = parseRadioFrame(frame);
		sender.channel = channel;
		if (!hasPayload) {
			sender.wanted = wantedIn(frame);
			return this.#report(sender, "none");
		}
		this.#recording?.add(frame, performance.timeOrigin + performance.now());
		let isHeard = false;
		for (const member of this.#members.values()) {
			const listens = member !== sender && member.board.isConnected && member.channel === channel && channel !== DEAF;
			if (!listens || !(isBroadcast(frame) || destinationOf(frame) === member.id)) continue;
			if (this.#link(sender.id, member.id).send(() => member.board.send(sender.id, frame))) isHeard = true;
		}
		this.#report(sender, isHeard || isBroadcast(frame) ? "acknowledged" : "lost");
	}

	#report({ board, id, wanted }: Member, outcome: RadioOutcome): void {
		board.send(id, radioReport(id, outcome, this.#routers.find(wanted)?.channel ?? DEAF));
	}

	#route(from: number, frame: Buffer): void {
		this.#recording?.add(frame, performance.timeOrigin + performance.now());
		if (!isBroadcast(frame)) {
			const to = this.#endpointAt(destinationOf(frame));
			if (to === undefined || to === from) this.counters.unknown += 1;
			else this.#transmit(from, to, frame);
			return;
		}
		for (const to of this.#members.keys()) if (to !== from) this.#transmit(from, to, frame);
		const target = arpRequestTarget(frame);
		if (target !== undefined && target !== from && this.#outside.at(target) !== undefined)
			this.#transmit(from, target, frame);
	}

	/** Members reach each other through one router. The computer reaches them through any. */
	#shareRouter(from: number, to: number): boolean {
		const [one, other] = [this.#members.get(from), this.#members.get(to)];
		const router = this.#routers.find((one ?? other)?.wanted);
		return router !== undefined && router === this.#routers.find((other ?? one)?.wanted);
	}

	#transmit(from: number, to: number, frame: Buffer): void {
		if (!this.#shareRouter(from, to)) return;
		const link = this.#link(from, to);
		const arrives = link.send(() => {
			if (this.#isOpen && this.#links.has(linkKeyOf(from, to))) this.#deliver(from, to, frame);
		}, packetBytes(frame));
		if (!isBroadcast(frame)) this.onFrame?.(frame, arrives ? link.faults.delayMs : null);
	}

	#deliver(from: number, to: number, frame: Buffer): void {
		const member = this.#members.get(to);
		if (member !== undefined && member.attachedPort === 0) {
			this.#deliverToBoard(from, member, frame);
			return;
		}
		// The switch acts for endpoints on the host: it answers ARP requests for them, and unpacks their datagrams.
		const target = arpRequestTarget(frame);
		if (target !== undefined) {
			const address = member?.address ?? to;
			if (target === address) this.#route(to, arpReply(frame, address));
			return;
		}
		const datagram = parseUdp(frame);
		const process = this.#outside.at(to);
		const segment = process?.port === BROWSERS ? parseTcp(frame) : undefined;
		if (segment !== undefined) return this.pages.take(from, segment);
		const port = member?.attachedPort ?? process?.port;
		const virtualPort = member === undefined ? process?.port : MEMBER_PORT;
		if (datagram === undefined || port === undefined || datagram.destinationPort !== virtualPort) {
			if (!isBroadcast(frame)) this.counters.unfit += 1;
			return;
		}
		this.#socketOf(from)?.send(datagram.payload, port, LOOPBACK);
	}

	#deliverToBoard(from: number, { address, board, id }: Member, frame: Buffer): void {
		if (address === id) {
			board.send(from, frame);
			return;
		}
		const target = arpRequestTarget(frame);
		// Otherwise the board would take a request for another board's address as one for its own.
		if (target !== undefined && target !== address) return;
		const copy = Buffer.from(frame);
		renameReceiver(copy, id);
		board.send(from, copy);
	}

	/** The socket that stands for the sender towards a host process. */
	#socketOf(from: number): Socket | undefined {
		if (!isOutside(from)) return this.#member(from).loopback;
		const process = this.#outside.at(from);
		if (process !== undefined && process.relay === undefined) process.relay = this.#openRelay(process);
		return process?.relay;
	}

	#openRelay(process: Outside): Socket {
		const relay = directSocket();
		relay.on("error", () => {});
		relay.on("message", (payload, sender) => {
			const member = this.#attachedAt(sender.port);
			if (member === undefined || payload.length > PAYLOAD_BYTES_MAX) this.counters.unfit += 1;
			else this.#route(member.id, udpFrame(member.address, MEMBER_PORT, process.address, process.port, payload));
		});
		relay.bind({ address: LOOPBACK, port: 0, exclusive: true });
		return relay;
	}

	#attachedAt(port: number): Member | undefined {
		for (const member of this.#members.values()) if (member.attachedPort === port) return member;
		return undefined;
	}

	/** @returns the member or outside process that has this address */
	#endpointAt(address: number | undefined): number | undefined {
		for (const member of this.#members.values()) if (member.address === address) return member.id;
		return address === undefined ? undefined : this.#outside.at(address)?.address;
	}

	#member(id: number): Member {
		const member = this.#members.get(id);
		if (member === undefined) throw new Error(`the switch has no member ${id}`);
		return member;
	}

	#link(from: number, to: number): Link {
		const link = this.#links.get(linkKeyOf(from, to));
		if (link === undefined) throw new Error(`there is no link from ${from} to ${to}`);
		return link;
	}
}

function isMember(id: number): boolean {
	return id >= 1 && id <= MEMBERS_MAX;
}

/** All outside processes share their links. */
function linkKeyOf(from: number, to: number): number {
	return linkKey(isOutside(from) ? OUTSIDE : from, isOutside(to) ? OUTSIDE : to);
}

function linkKey(from: number, to: number): number {
	return from * ENDPOINTS + to;
}
