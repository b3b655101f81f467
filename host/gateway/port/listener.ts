/** The sockets of the client port. Each speaks HTTP/1.1 or HTTP/2, with TLS or without. */
import { lookup } from "node:dns/promises";
import { once } from "node:events";
import { createServer as createHttp1Server, type IncomingMessage, type ServerResponse } from "node:http";
import {
	createServer as createHttp2Server,
	type Http2Session,
	type IncomingHttpHeaders,
	type ServerHttp2Stream,
} from "node:http2";
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import { createServer as createTlsServer, type TlsOptions } from "node:tls";
import { hostOf, isLoopback } from "../json/browsers.ts";
import { COSTS } from "./connections.ts";
import type { Wire } from "./dialect.ts";
import type { Router } from "./router.ts";

/** How a connection of HTTP/2 begins. No request of HTTP/1.1 does. */
const PREFACE = Buffer.from("PRI");
/** After so long in silence, the system asks whether a client is still there. */
const KEEP_ALIVE_MS = 60_000;
/** Further calls of a connection wait at the client. */
const STREAMS_MAX = 2200;
const SLOW_STREAMS_MAX = 32;
const SLOW_MS = 5000;
/** Connections that the system keeps until they are accepted. A client beyond them tries again after a second. */
const BACKLOG = 4096;
const HEADER_BYTES_MAX = 16 * 1024;

const ignore = () => {};

export class Listener {
	port = 0;
	readonly #router: Router;
	readonly #servers: Server[] = [];
	readonly #slowed = new WeakSet<Http2Session>();
	readonly #tls: Server | undefined;
	// Streams have no end, and etcd closes no idle connection. connections.ts bounds both.
	readonly #http1 = createHttp1Server({ requestTimeout: 0, keepAliveTimeout: 0 });
	readonly #http2 = createHttp2Server({
		maxSessionMemory: Number.MAX_SAFE_INTEGER,
		settings: { maxConcurrentStreams: STREAMS_MAX, maxHeaderListSize: HEADER_BYTES_MAX },
	});

	/** @throws Error if the certificate or the key is of no use */
	constructor(router: Router, tls: TlsOptions | undefined) {
		this.#router = router;
		this.#http1.on("request", (request, response) => this.#takeHttp1(request, response));
		this.#http2.on("stream", (stream, headers) => this.#takeHttp2(stream as ServerHttp2Stream, headers));
		if (tls === undefined) return;
		this.#tls = createTlsServer({ ...tls, ALPNProtocols: ["h2", "http/1.1"] }, (socket) =>
			this.#serve(socket.on("error", ignore), socket.alpnProtocol === "h2"),
		).on("tlsClientError", (_error, socket) => socket.destroy());
	}

	/** Listens at each address of a host. @param listen HOST:PORT @throws Error of the system if it can at none */
	async listen(listen: string): Promise<void> {
		this.port = Number(/\d+$/.exec(listen));
		let failure: unknown;
		for (const { address } of await lookup(hostOf(listen), { all: true })) {
			const options = { noDelay: true, keepAlive: true, keepAliveInitialDelay: KEEP_ALIVE_MS };
			const server = createServer(options, (socket) => this.#accept(socket));
			try {
				await once(server.listen(this.port, address, BACKLOG), "listening");
				// Without a free file descriptor, the system refuses one client.
				this.#servers.push(server.on("error", ignore));
				this.port = (server.address() as AddressInfo).port;
			} catch (error) {
				failure ??= error;
			}
		}
		if (this.#servers.length === 0) throw failure;
	}

	/** True if only programs of this machine reach it. */
	get isLoopback(): boolean {
		return this.#servers.every((server) => isLoopback((server.address() as AddressInfo).address));
	}

	close(): void {
		for (const server of this.#servers) server.close();
		this.#router.connections.close();
	}

	#accept(socket: Socket): void {
		const { connections } = this.#router;
		connections.add(socket.on("error", ignore));
		if (this.#tls === undefined) return this.#sniff(socket);
		connections.of(socket)?.charge(COSTS.tls);
		this.#tls.emit("connection", socket);
	}

	/** Without TLS, the first bytes tell the version. */
	#sniff(socket: Socket, earlier: Buffer = Buffer.alloc(0)): void {
		socket.once("data", (more: Buffer) => {
			const first = earlier.length === 0 ? more : Buffer.concat([earlier, more]);
			if (first.length < PREFACE.length) return this.#sniff(socket, first);
			socket.pause().unshift(first);
			this.#serve(socket, PREFACE.equals(first.subarray(0, PREFACE.length)));
		});
	}

	#serve(socket: Socket, isHttp2: boolean): void {
		if (isHttp2) this.#router.connections.of(socket)?.charge(COSTS.http2);
		(isHttp2 ? this.#http2 : this.#http1).emit("connection", socket);
		if (!isHttp2) socket.resume();
	}

	#takeHttp1(body: IncomingMessage, out: ServerResponse): void {
		const connection = this.#router.connections.of(body.socket);
		const { headers, method = "", url: path = "" } = body;
		const head: Wire["head"] = (code, fields) => out.writeHead(code, fields);
		out.on("error", ignore);
		if (connection !== undefined) this.#router.take(connection, { method, path, headers, body, out, head });
	}

	#takeHttp2(stream: ServerHttp2Stream, headers: IncomingHttpHeaders): void {
		stream.on("error", ignore);
		const { session } = stream;
		const connection = session && this.#router.connections.of(session.socket);
		const { ":method": method = "", ":path": path = "" } = headers;
		const head: Wire["head"] = (code, fields) => stream.respond({ ":status": code, ...fields });
		if (session === undefined || connection === undefined) return;
		this.#router.take(connection, { method, path, headers, body: stream, out: stream, head }, stream);
		if (!this.#router.connections.hasRoom(connection)) this.#slow(session);
	}

	/** A client that repeats each refused call at once would take all of the processor. So its calls wait at its own end. */
	#slow(session: Http2Session): void {
		if (this.#slowed.has(session)) return;
		const allow = (maxConcurrentStreams: number) => session.destroyed || session.settings({ maxConcurrentStreams });
		this.#slowed.add(session);
		allow(SLOW_STREAMS_MAX);
		setTimeout(() => this.#slowed.delete(session) && allow(STREAMS_MAX), SLOW_MS).unref();
	}
}
