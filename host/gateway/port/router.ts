/** Decides what a request at the client port is: a call in gRPC, a call in JSON, or a page. */
import type { IncomingHttpHeaders, ServerHttp2Stream } from "node:http2";
import { Server, type ServiceDefinition, status, type UntypedServiceImplementation } from "@grpc/grpc-js";
import type { Method, Root } from "protobufjs";
import { refusalOf } from "../json/browsers.ts";
import { errorOf } from "../json/errors.ts";
import { describe } from "../json/mapping.ts";
import { routeOf } from "../json/routes.ts";
import { type Connection, Connections } from "./connections.ts";
import { type Dialect, isGone, type Wire } from "./dialect.ts";
import { BUSY, Exchange } from "./exchange.ts";
import { grpcDialect } from "./grpc-dialect.ts";
import { MESSAGE_BYTES_MAX } from "./inbox.ts";
import { JsonDialect, reply } from "./json-dialect.ts";
import { Turns } from "./turns.ts";

export interface Page {
	readonly code: number;
	readonly body: object;
}

/** What the port serves, besides the services. */
export interface Offer {
	/** Paths of the .proto files. */
	readonly descriptions: readonly string[];
	readonly pages: ReadonlyMap<string, () => Promise<Page>>;
	hasLeader(): Promise<boolean>;
}

const UNIT_MS: { readonly [unit: string]: number } = { H: 3_600_000, M: 60_000, S: 1000, m: 1, u: 1e-3, n: 1e-6 };
/** grpc-js counts a deadline in 31 bits, so a later one would have passed at once. */
const DEADLINE_MS_MAX = 0x7fffffff;

export class Router {
	readonly connections = new Connections();
	/** The only host names that a request without gRPC may have; undefined for any. */
	hostNames: readonly string[] | undefined;
	readonly #offer: Offer;
	readonly #root: Root;
	/** By their paths in gRPC. */
	readonly #methods = new Map<string, Method>();
	readonly #turns = new Turns();
	/** It listens nowhere. Its limit holds for what a compressed message becomes. */
	readonly #grpc = new Server({ "grpc.enable_channelz": 0, "grpc.max_receive_message_length": MESSAGE_BYTES_MAX });

	constructor(offer: Offer) {
		this.#offer = offer;
		this.#root = describe(offer.descriptions);
	}

	addService(service: ServiceDefinition, handlers: UntypedServiceImplementation): void {
		this.#grpc.addService(service, handlers);
		for (const { path } of Object.values(service)) {
			const [, name, method] = path.split("/");
			this.#methods.set(path, this.#root.lookupService(name).methods[method]);
		}
	}

	/** @param stream of the request, if it came by HTTP/2 */
	take(connection: Connection, wire: Wire, stream?: ServerHttp2Stream): void {
		if (isGone(wire.out)) return;
		connection.admit(wire.out, 2 * (wire.path.length + Object.entries(wire.headers).join().length));
		if (stream !== undefined && wire.headers["content-type"]?.startsWith("application/grpc"))
			return this.#takeGrpc(connection, wire, grpcDialect(stream, wire.headers));
		const refusal = refusalOf(wire.headers, this.hostNames);
		if (refusal !== undefined) return reply(wire, ...refusal);
		const [path] = wire.path.split("?");
		const page = this.#offer.pages.get(path);
		if (page === undefined) this.#takeJson(connection, wire, path);
		else if (wire.method !== "GET") reply(wire, 405, "Method Not Allowed", { allow: "GET" });
		else void page().then(({ body, code }) => isGone(wire.out) || reply(wire, code, body));
	}

	#takeGrpc(connection: Connection, wire: Wire, dialect: Dialect): void {
		const method = this.#methods.get(wire.path);
		if (method !== undefined) return this.#call(connection, wire, dialect, method);
		refuse(wire, dialect, status.UNIMPLEMENTED, `The server does not implement the method ${wire.path}`);
	}

	#takeJson(connection: Connection, wire: Wire, path: string): void {
		const route = routeOf(path);
		if (route === undefined) return reply(wire, 404, "Not Found");
		if (wire.method !== "POST") return reply(wire, 405, "Method Not Allowed", { allow: "POST" });
		const method = this.#methods.get(route);
		if (method !== undefined) return this.#call(connection, wire, new JsonDialect(wire, route, method), method);
		const { body, httpCode } = errorOf(status.UNIMPLEMENTED, `NOT_IN_BALSA: ${path}`);
		reply(wire, httpCode, body);
	}

	#call(connection: Connection, wire: Wire, dialect: Dialect, method: Method): void {
		const { "grpc-timeout": timeout = "99999999H", ...others } = dialect.headers;
		const [, count, unit] = /^(\d{1,8})([HMSmun])$/.exec(String(timeout)) ?? [];
		if (unit === undefined) return refuse(wire, dialect, status.INVALID_ARGUMENT, `invalid grpc-timeout: ${timeout}`);
		if (!this.connections.hasRoom(connection)) return refuse(wire, dialect, BUSY.code, BUSY.details);
		const headers: IncomingHttpHeaders = Number(count) * UNIT_MS[unit] > DEADLINE_MS_MAX ? others : dialect.headers;
		const around = { connection, turns: this.#turns, hasLeader: this.#offer.hasLeader };
		// grpc-js has no public way to share a connection with other requests. Its version is pinned.
		this.#grpc["_streamHandler"]([], new Exchange(wire, dialect, method, around), headers);
	}
}

function refuse(wire: Wire, dialect: Dialect, code: number, details: string): void {
	dialect.end({ code, details });
	wire.body.resume();
}
