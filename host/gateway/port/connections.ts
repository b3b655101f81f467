/**
 * Bounds the memory that clients make the gateway hold. Each connection is charged for itself, for its open calls, and for
 * the bytes that wait in either direction. When memory is short, a connection above its share gets no more calls. When it
 * is used up, connections are closed.
 */
import type { Socket } from "node:net";

const KIB = 1024;
/** With what Node.js needs anyway, and with garbage, the process stays below 300 MB. */
const BYTES_MAX = 116 * KIB * KIB;
const SHORT_BYTES = BYTES_MAX / 2;
const SHARE_BYTES = KIB * KIB;
/** The part of equal connections that goes when memory is used up. A search for each one would take longer than its accept. */
const CLOSED_AT_ONCE = 0.01;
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
		while (bytes > 0 && this.#bytes > BYTES_MAX) for (const { name } of this.#chooseVictims()) this.#close(name);
	}

	/**
	 * @returns connections of the address that holds most: its largest, if that is above its share. Otherwise the address
	 * has too many of one size, and some in their middle go. So old connections last, a new one has time for its calls,
	 * and a small one does not pay for those that hoard.
	 */
	#chooseVictims(): Connection[] {
		const own = heaviest(this.#open.values(), ({ peer }) => peer.remoteAddress);
		const largest = own.reduce((most, one) => (one.bytes > most.bytes ? one : most));
		if (largest.bytes > SHARE_BYTES) return [largest];
		const alike = heaviest(own, ({ bytes }) => Math.clz32(bytes));
		const middle = alike.length >> 1;
		return alike.slice(middle, middle + Math.ceil(alike.length * CLOSED_AT_ONCE));
	}
}

/** @returns the connections of the kind that holds most, in their order */
function heaviest(connections: Iterable<Connection>, kindOf: (connection: Connection) => unknown): Connection[] {
	const kinds = new Map<unknown, { bytes: number; members: Connection[] }>();
	for (const connection of connections) {
		const name = kindOf(connection);
		const kind = kinds.get(name) ?? { bytes: 0, members: [] };
		if (kind.members.push(connection) === 1) kinds.set(name, kind);
		kind.bytes += connection.bytes;
	}
	return [...kinds.values()].reduce((most, kind) => (kind.bytes > most.bytes ? kind : most)).members;
}
