/**
 * Bounds the memory that clients make the gateway hold. Each connection is charged for itself, for its open calls, and for
 * the bytes that wait in either direction. When memory is short, a connection above its share gets no more calls. When it
 * is used up, connections are closed.
 */
import type { Socket } from "node:net";

const KIB = 1024;
/** With what Node.js needs anyway, and with garbage, the process stays below 300 MB (`npm run gateway-flood`). */
const BYTES_MAX = 140 * KIB * KIB;
const SHORT_BYTES = BYTES_MAX / 2;
const SHARE_BYTES = KIB * KIB;
/** What each thing takes of the process's memory, rounded up. A socket may hold the unfinished head of a request. */
export const COSTS = Object.freeze({ socket: 18 * KIB, tls: 34 * KIB, http2: 18 * KIB, call: 18 * KIB });

export class Connection {
	readonly name: string;
	/** A closed socket no longer tells it. */
	readonly peer: Pick<Socket, "remoteAddress" | "remotePort">;
	/** What it is charged. */
	bytes = 0;
	isOpen = true;
	readonly #socket: Socket;
	readonly #charged: (bytes: number) => void;
	readonly #calls = new Set<() => void>();

	constructor(socket: Socket, charged: (bytes: number) => void) {
		this.peer = { remoteAddress: socket.remoteAddress, remotePort: socket.remotePort };
		this.name = nameOf(socket);
		this.#socket = socket;
		this.#charged = charged;
	}

	/** @param bytes negative for what the gateway no longer holds */
	charge(bytes: number): void {
		if (!this.isOpen) return;
		this.bytes += bytes;
		this.#charged(bytes);
	}

	/** Charges a call until its response is closed. */
	admit(response: NodeJS.EventEmitter, headerBytes: number): void {
		const bytes = COSTS.call + headerBytes;
		// Node.js does not close a response of HTTP/1.1 that waits behind another one.
		const close = () => response.emit("close");
		this.#calls.add(close);
		response.on("close", () => this.#calls.delete(close) && this.charge(-bytes));
		this.charge(bytes);
	}

	close(): void {
		this.charge(-this.bytes);
		this.isOpen = false;
		// Not now: Node.js may be in the middle of this socket's bytes.
		setImmediate(() => {
			this.#socket.destroy();
			for (const close of this.#calls) close();
		});
	}
}

/** A socket of TLS has the same name as the one below it. */
function nameOf({ localAddress, remoteAddress, remotePort }: Socket): string {
	return `${remoteAddress} ${remotePort} ${localAddress}`;
}

export class Connections {
	/** The oldest first. */
	readonly #open = new Map<string, Connection>();
	#bytes = 0;

	add(socket: Socket): void {
		const name = nameOf(socket);
		this.#close(name);
		const connection = new Connection(socket, (bytes) => this.#charged(bytes));
		this.#open.set(name, connection);
		socket.once("close", () => this.#open.get(name) === connection && this.#close(name));
		connection.charge(COSTS.socket);
	}

	/** @returns undefined if it is closed */
	of(socket: Socket): Connection | undefined {
		return this.#open.get(nameOf(socket));
	}

	hasRoom(connection: Connection): boolean {
		return this.#bytes < SHORT_BYTES || connection.bytes < SHARE_BYTES;
	}

	close(): void {
		for (const name of this.#open.keys()) this.#close(name);
	}

	#close(name: string): void {
		const connection = this.#open.get(name);
		this.#open.delete(name);
		connection?.close();
	}

	#charged(bytes: number): void {
		this.#bytes += bytes;
		while (bytes > 0 && this.#bytes > BYTES_MAX) this.#close(this.#chooseVictim());
	}

	/**
	 * @returns a connection of the address that holds most: its largest, if that is above its share. Otherwise the address
	 * has too many, and the one in the middle goes. So old connections last, and a new one has time for its calls.
	 */
	#chooseVictim(): string {
		const sums = new Map<unknown, number>();
		for (const { bytes, peer } of this.#open.values())
			sums.set(peer.remoteAddress, (sums.get(peer.remoteAddress) ?? 0) + bytes);
		const [greediest] = [...sums].reduce((most, sum) => (sum[1] > most[1] ? sum : most));
		const own = [...this.#open.values()].filter(({ peer }) => peer.remoteAddress === greediest);
		const largest = own.reduce((most, one) => (one.bytes > most.bytes ? one : most));
		return (largest.bytes > SHARE_BYTES ? largest : own[own.length >> 1]).name;
	}
}
