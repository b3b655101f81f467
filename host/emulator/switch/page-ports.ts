/**
 * Carries a browser's connections to port 80 of the boards. The boards speak TCP through lwIP, and this is the least that
 * their peer needs (RFC 9293): it has one segment under way at a time, and takes only segments that come in order.
 */
import { once } from "node:events";
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import type { Segment } from "./frames.ts";

const FIN = 0x01;
const SYN = 0x02;
const RST = 0x04;
const ACK = 0x10;
const PAGE_PORT = 80;
const FIRST_PORT = 1024;
const SEGMENT_BYTES = 1024;
const REPEAT_MS = 500;
/** A board ends each connection sooner, unless it has lost its power. */
const LIFE_MS = 15_000;
const NOTHING = Buffer.alloc(0);

type Send = (segment: Omit<Segment, "sourcePort" | "destinationPort">) => void;

class Connection {
	readonly #socket: Socket;
	readonly #send: Send;
	/** The number of the first byte that the board has not acknowledged, and of the next byte that it will send. */
	#sequence = 0;
	#expected = 0;
	#underWay: { readonly flags: number; readonly payload: Buffer } | undefined = { flags: SYN, payload: NOTHING };

	constructor(socket: Socket, send: Send) {
		this.#socket = socket;
		this.#send = send;
		const timers = [setInterval(() => this.#transmit(), REPEAT_MS), setTimeout(() => socket.destroy(), LIFE_MS)];
		socket.on("readable", () => this.#next());
		socket.on("error", () => {});
		socket.on("close", () => {
			timers.forEach(clearTimeout);
			this.#tell(FIN | ACK);
		});
		this.#transmit();
	}

	take({ acknowledged, flags, payload, sequence }: Segment): void {
		if (flags & RST) return void (this.#socket.writableEnded || this.#socket.resetAndDestroy());
		if (flags & SYN && this.#underWay?.flags === SYN) this.#expected = (sequence + 1) >>> 0;
		if (sequence === this.#expected) {
			this.#expected = (sequence + payload.length + (flags & FIN)) >>> 0;
			if (payload.length > 0) this.#socket.write(payload);
			if (flags & FIN) this.#socket.end();
		}
		if (this.#underWay && acknowledged === this.#sequence + (this.#underWay.payload.length || 1)) {
			this.#sequence = acknowledged;
			this.#underWay = undefined;
			this.#next();
		}
		if (payload.length > 0 || flags & (SYN | FIN)) this.#tell(ACK);
	}

	#next(): void {
		if (this.#underWay) return;
		// A read of 0 bytes lets the socket notice its end.
		const payload: Buffer | null = this.#socket.read(Math.min(this.#socket.readableLength, SEGMENT_BYTES));
		if (payload === null) return;
		this.#underWay = { flags: ACK, payload };
		this.#transmit();
	}

	#transmit(): void {
		if (this.#underWay) this.#send({ ...this.#underWay, sequence: this.#sequence, acknowledged: this.#expected });
	}

	/** Sends a segment that is not repeated, behind the one that is under way. */
	#tell(flags: number): void {
		const sequence = this.#sequence + (this.#underWay?.payload.length ?? 0);
		this.#send({ flags, payload: NOTHING, sequence, acknowledged: this.#expected });
	}
}

export class PagePorts {
	readonly #send: (id: number, segment: Segment) => void;
	/** By the id of a board; 0 for the site. */
	readonly #servers = new Map<number, Server>();
	/** By the port that the board sees. */
	readonly #connections = new Map<number, { readonly socket: Socket; readonly connection: Connection }>();
	#count = 0;

	constructor(send: (id: number, segment: Segment) => void) {
		this.#send = send;
	}

	/**
	 * @param choose gives the board for each connection
	 * @returns the port of 127.0.0.1 that leads to a board from now on
	 */
	async open(id: number, choose = () => id): Promise<number> {
		const server =
			this.#servers.get(id) ?? createServer((socket) => this.#accept(choose(), socket)).listen(0, "127.0.0.1");
		this.#servers.set(id, server);
		if (!server.listening) await once(server, "listening");
		return (server.address() as AddressInfo).port;
	}

	/** @param id of the board that has sent it */
	take(id: number, segment: Segment): void {
		const { acknowledged: sequence, destinationPort: sourcePort, flags } = segment;
		const known = this.#connections.get(sourcePort);
		if (known) known.connection.take(segment);
		else if (!(flags & RST))
			this.#send(id, {
				sourcePort,
				destinationPort: PAGE_PORT,
				sequence,
				acknowledged: 0,
				flags: RST,
				payload: NOTHING,
			});
	}

	close(): void {
		for (const server of this.#servers.values()) server.close();
		for (const { socket } of this.#connections.values()) socket.destroy();
	}

	#accept(id: number, socket: Socket): void {
		const sourcePort = FIRST_PORT + (this.#count++ % (0x10000 - FIRST_PORT));
		const send: Send = (segment) => this.#send(id, { ...segment, sourcePort, destinationPort: PAGE_PORT });
		this.#connections.set(sourcePort, { socket, connection: new Connection(socket, send) });
		socket.on("close", () => this.#connections.delete(sourcePort));
	}
}
