/**
 * Serves the page, and the stream of a cluster as server-sent events. Other users and other web pages can reach a port on
 * loopback too. So all but the files demand a random token, which only the printed link has. It is no cookie, so a browser
 * never adds it to the request of another page.
 */
import { randomBytes, timingSafeEqual } from "node:crypto";
import { once } from "node:events";
import type { IncomingMessage, ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { isPaletteFault, type PaletteFault } from "../../../sim/options/palette.ts";
import { KEPT_EVENTS, type StreamEvent, trackOf } from "../../../sim/stream/stream.ts";
import { KEYS_FRESH_MS, type KeysReply } from "../../entities/model.ts";
import { pageFiles } from "./files.ts";
import type { Overview } from "./overview.ts";

const LOOPBACK = "127.0.0.1:0";
/** A new viewer gets so many events of the past. */
const BACKLOG_EVENTS = 10_000;
/** A viewer that has not read so much loses its connection. Its page connects again. */
const UNREAD_BYTES_MAX = 32 * 1024 * 1024;
const CONNECTIONS_MAX = 64;

const ROUTES = [
	"GET /events",
	"GET /keys",
	"GET /boards",
	"POST /strike",
	"POST /input",
	"POST /value",
	"POST /control",
];

type Reply = readonly [status: number, body: string | Buffer, type?: string];

const NO_PAGE: Reply = [404, "There is no such page."];

export function newToken(): string {
	return randomBytes(16).toString("hex");
}

function hasToken(query: URLSearchParams, token: string | undefined): boolean {
	const given = Buffer.from(query.get("token") ?? "");
	return token !== undefined && given.length === token.length && timingSafeEqual(given, Buffer.from(token));
}

/** A browser names the origin of each POST. A proxy may change the host, but then the browser's own verdict counts. */
function isCrossOrigin({ headers }: IncomingMessage): boolean {
	const { host, origin } = headers;
	return origin !== undefined && origin !== `http://${host}` && headers["sec-fetch-site"] !== "same-origin";
}

function json(content: object): Reply {
	return [200, JSON.stringify(content), "application/json"];
}

export class ViewServer {
	token = newToken();
	/** Does all that `token` does, and changes values too. Without it, no request changes a value. */
	writeToken: string | undefined;
	/** Whether `token` may use `strike` and `setInput`. `writeToken` always may. */
	tokenMayStrike = true;
	/** Whether the page opens on the overview even without an application. */
	isForOwner = false;
	overview: Overview | undefined;
	/** Causes a fault on emulated boards. */
	strike: ((fault: PaletteFault, node: number) => Promise<void>) | undefined;
	/** Sets an input of an emulated board. */
	setInput: ((query: URLSearchParams) => Promise<string>) | undefined;
	readonly #files = pageFiles();
	// An import would load the module at the start of every command in the bundle.
	readonly #server = process
		.getBuiltinModule("node:http")
		.createServer((request, response) => void this.#answer(request, response));
	/** With whether each may cause faults. */
	readonly #viewers = new Map<ServerResponse, boolean>();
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

	/** Also ends the streams that earlier tokens have opened. */
	setTokens(token: string, writeToken: string | undefined): void {
		if (token !== this.token || writeToken !== this.writeToken) for (const [viewer] of this.#viewers) viewer.destroy();
		[this.token, this.writeToken] = [token, writeToken];
	}

	publish(events: readonly StreamEvent[]): void {
		this.#backlog.push(...events);
		for (const event of this.#backlog.splice(0, this.#backlog.length - BACKLOG_EVENTS))
			this.#older.set(trackOf(event), [...(this.#older.get(trackOf(event)) ?? []), event].slice(-KEPT_EVENTS));
		for (const [viewer, mayStrike] of this.#viewers) send(viewer, events, mayStrike);
	}

	/** Until the next cluster is found, the server answers as it does before the first. */
	forgetCluster(): void {
		this.overview = this.strike = this.setInput = undefined;
		this.#backlog.length = 0;
		this.#older.clear();
	}

	close(): void {
		this.#server.close();
		this.#server.closeAllConnections();
	}

	async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
		const reply = await this.#route(request, response).catch((error: Error): Reply => [409, error.message]);
		if (reply === undefined) return;
		const [status, body, type = "text/plain"] = reply;
		const headers = { "content-type": `${type}; charset=utf-8`, "cache-control": "no-store" };
		response.writeHead(status, { ...headers, "x-content-type-options": "nosniff" }).end(body);
	}

	/** @returns undefined for the stream, which has no end */
	async #route(request: IncomingMessage, response: ServerResponse): Promise<Reply | undefined> {
		const { method, url = "" } = request;
		const { pathname: path, searchParams: query } = new URL(`http://localhost/${url.slice(1)}`);
		if (method === "GET" && path === "/" && (await this.#opensOnOverview())) {
			// The browser keeps the token, which follows "#".
			response.setHeader("location", "overview.html");
			return [302, ""];
		}
		// Another page could lay its own buttons over a frame.
		if (path === "/overview.html") response.setHeader("x-frame-options", "DENY");
		const file = this.#files.get(path.slice(1) || "index.html");
		if (method === "GET" && file !== undefined) return [200, file.bytes, file.type];
		if (!ROUTES.includes(`${method} ${path}`)) return NO_PAGE;
		const mayWrite = hasToken(query, this.writeToken);
		if (!mayWrite && !hasToken(query, this.token))
			return [403, "The token is wrong. Open the link that `balsa view` has printed."];
		const mayStrike = mayWrite || this.tokenMayStrike;
		if (path === "/events") return void this.#admit(response, mayStrike);
		if (method === "POST" && !mayStrike)
			return [403, "This link changes nothing. Open the first link of `balsa view --allow-writes`."];
		if (path === "/strike") return this.#strike(query);
		if (path === "/input")
			return this.setInput ? [200, await this.setInput(query)] : [403, "Only emulated boards have inputs to set."];
		if (method === "POST" && !mayWrite)
			return [403, "This link changes no value. Open the first link of `balsa view --allow-writes`."];
		if (method === "POST" && isCrossOrigin(request)) return [403, "Only the page of `balsa view` may change a value."];
		if (this.overview === undefined) return [503, "No board has been found yet."];
		if (path === "/keys")
			return json({
				...(await this.overview.keys()),
				mayWrite,
				mayStrike: mayStrike && !!this.strike,
			} satisfies KeysReply);
		if (path === "/boards") return json(await this.overview.boards());
		return (path === "/control" ? control : put)(this.overview, query);
	}

	async #opensOnOverview(): Promise<boolean> {
		return this.isForOwner || (await this.overview?.hasApplication()) === true;
	}

	async #strike(query: URLSearchParams): Promise<Reply> {
		if (this.strike === undefined) return [403, "Only the emulated boards of `npm start` have a palette."];
		const fault = query.get("fault") ?? "";
		if (!isPaletteFault(fault)) return [400, "The palette has no such fault."];
		await this.strike(fault, Number(query.get("node")));
		return [200, ""];
	}

	#admit(viewer: ServerResponse, mayStrike: boolean): void {
		viewer.writeHead(200, { "content-type": "text/event-stream", "cache-control": "no-store" });
		viewer.on("close", () => this.#viewers.delete(viewer));
		this.#viewers.set(viewer, mayStrike);
		const older = [...this.#older.values()]
			.flat()
			.map((event) => (event.type === "begin" ? { ...event, ms: this.#backlog[0].ms } : event));
		send(viewer, [...older, ...this.#backlog], mayStrike);
	}
}

/** A request can hang in the network, or in a paused server. `seen` is the `readMs` of what the page showed. */
function ageOf(query: URLSearchParams): number {
	return Math.max(0, Date.now() - (Number(query.get("seen")) || Date.now()) - KEYS_FRESH_MS);
}

async function control(overview: Overview, query: URLSearchParams): Promise<Reply> {
	await overview.set(query.get("key") ?? "", query.get("value") ?? "", ageOf(query), Number(query.get("seen")));
	return [200, ""];
}

async function put(overview: Overview, query: URLSearchParams): Promise<Reply> {
	const [key, value, revision] = [query.get("key") ?? "", query.get("value"), query.get("revision") ?? ""];
	if (!/^([0-9a-f]{2})+$/.test(key) || value === null || !/^\d{1,15}$/.test(revision))
		return [400, "Give a key in hexadecimal, a value, and the revision that the key has now."];
	await overview.put(Buffer.from(key, "hex"), value, Number(revision), ageOf(query));
	return [200, ""];
}

function send(viewer: ServerResponse, events: readonly StreamEvent[], mayStrike: boolean): void {
	const shown = events.map((event) => (event.type === "begin" && !mayStrike ? { ...event, strikesUntilMs: 0 } : event));
	if (viewer.writableLength > UNREAD_BYTES_MAX) viewer.destroy();
	else viewer.write(`data: ${JSON.stringify(shown)}\n\n`);
}
