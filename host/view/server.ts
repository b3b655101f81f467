/**
 * Serves the page, and the stream of a cluster as server-sent events. Other users and other web pages can reach a port on
 * loopback too. So the stream and the palette demand a random token, which only the printed link has.
 */
import { randomBytes, timingSafeEqual } from "node:crypto";
import { once } from "node:events";
import type { IncomingMessage, ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { isPaletteFault, type PaletteFault } from "../../sim/options/palette";
import { KEPT_EVENTS, type StreamEvent, trackOf } from "../../sim/stream/stream";
import { pageFiles } from "./files";

const LOOPBACK = "127.0.0.1:0";
/** A new viewer gets so many events of the past. */
const BACKLOG_EVENTS = 10_000;
/** A viewer that has not read so much loses its connection. Its page connects again. */
const UNREAD_BYTES_MAX = 32 * 1024 * 1024;
const CONNECTIONS_MAX = 64;

export class ViewServer {
	readonly token = randomBytes(16).toString("hex");
	/** Causes a fault. Without it, no request changes anything. */
	strike: ((fault: PaletteFault, node: number) => Promise<void>) | undefined;
	readonly #files = pageFiles();
	// An import would load the module at the start of every command in the bundle.
	readonly #server = process
		.getBuiltinModule("node:http")
		.createServer((request, response) => void this.#answer(request, response));
	readonly #viewers = new Set<ServerResponse>();
	readonly #backlog: StreamEvent[] = [];
	/** By track: the last events that have left the backlog. */
	readonly #older = new Map<string, StreamEvent[]>();

	/** @param listen HOST:PORT; port 0 is any free one @throws Error of the socket */
	static async open(listen = LOOPBACK): Promise<ViewServer> {
		const view = new ViewServer();
		const colon = listen.lastIndexOf(":");
		view.#server.maxConnections = CONNECTIONS_MAX;
		await once(
			view.#server.listen(Number(listen.slice(colon + 1)), listen.slice(0, colon).replace(/[[\]]/g, "")),
			"listening",
		);
		return view;
	}

	get url(): string {
		const { address, family, port } = this.#server.address() as AddressInfo;
		return `http://${family === "IPv6" ? `[${address}]` : address}:${port}/`;
	}

	publish(events: readonly StreamEvent[]): void {
		this.#backlog.push(...events);
		for (const event of this.#backlog.splice(0, this.#backlog.length - BACKLOG_EVENTS))
			this.#older.set(trackOf(event), [...(this.#older.get(trackOf(event)) ?? []), event].slice(-KEPT_EVENTS));
		for (const viewer of this.#viewers) send(viewer, events);
	}

	close(): void {
		this.#server.close();
		this.#server.closeAllConnections();
	}

	async #answer({ method, url = "" }: IncomingMessage, response: ServerResponse): Promise<void> {
		const end = (status: number, body: string | Buffer, type = "text/plain") =>
			void response
				.writeHead(status, { "content-type": `${type}; charset=utf-8`, "cache-control": "no-store" })
				.end(body);
		const [path, search] = url.split("?");
		const query = new URLSearchParams(search);
		const file = this.#files.get(path.slice(1) || "index.html");
		if (method === "GET" && file !== undefined) return end(200, file.bytes, file.type);
		if (!["GET /events", "POST /strike"].includes(`${method} ${path}`)) return end(404, "There is no such page.");
		const token = Buffer.from(query.get("token") ?? "");
		if (token.length !== this.token.length || !timingSafeEqual(token, Buffer.from(this.token)))
			return end(403, "The token is wrong. Open the link that `balsa view` has printed.");
		if (path === "/events") return this.#admit(response);
		if (this.strike === undefined) return end(403, "Only the emulated boards of `npm start` have a palette.");
		const fault = query.get("fault") ?? "";
		if (!isPaletteFault(fault)) return end(400, "The palette has no such fault.");
		await this.strike(fault, Number(query.get("node"))).then(
			() => end(200, ""),
			(error: Error) => end(409, error.message),
		);
	}

	#admit(viewer: ServerResponse): void {
		viewer.writeHead(200, { "content-type": "text/event-stream", "cache-control": "no-store" });
		viewer.on("close", () => this.#viewers.delete(viewer));
		this.#viewers.add(viewer);
		const older = [...this.#older.values()]
			.flat()
			.map((event) => (event.type === "begin" ? { ...event, ms: this.#backlog[0].ms } : event));
		send(viewer, [...older, ...this.#backlog]);
	}
}

function send(viewer: ServerResponse, events: readonly StreamEvent[]): void {
	if (viewer.writableLength > UNREAD_BYTES_MAX) viewer.destroy();
	else viewer.write(`data: ${JSON.stringify(events)}\n\n`);
}
