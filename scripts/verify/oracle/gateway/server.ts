/** A server of etcd's API as the oracle calls it. Numbers of 64 bits are decimal text here, so they stay exact. */
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server as Listener, type Socket } from "node:net";
import { join } from "node:path";
import { Client, type ClientDuplexStream, credentials, type ServiceError } from "@grpc/grpc-js";
import { loadSync, type ServiceDefinition } from "@grpc/proto-loader";

const HOST = "127.0.0.1";
const PROTO = join(import.meta.dirname, "../../../../host/gateway/etcd.proto");
const SERVICES = loadSync(PROTO, { keepCase: true, longs: String, enums: String, defaults: true });

/** Only a server that hangs takes so long. */
export const PATIENCE_MS = 60_000;

// biome-ignore lint/suspicious/noExplicitAny: the oracle treats all requests and responses alike, and etcd checks their form
export type Message = { readonly [field: string]: any };

export interface Call {
	/** SERVICE.METHOD */
	readonly name: string;
	readonly request: Message;
}

function methodOf(name: string) {
	const [service, method] = name.split(".");
	return (SERVICES[`etcdserverpb.${service}`] as ServiceDefinition)[method];
}

function errorOf({ code, details }: ServiceError): Message {
	return { error: { code, details } };
}

export class Connection {
	readonly #client: Client;

	constructor(address: string) {
		const options = { "grpc.use_local_subchannel_pool": 1, "grpc.enable_retries": 0, "grpc.enable_channelz": 0 };
		this.#client = new Client(address, credentials.createInsecure(), options);
	}

	/** @param begun gets a function that cancels the call @returns the response, or `error` with code and text */
	call({ name, request }: Call, timeoutMs = PATIENCE_MS, begun?: (cancel: () => void) => void): Promise<Message> {
		const { path, requestSerialize, requestStream, responseDeserialize } = methodOf(name);
		return new Promise((resolve) => {
			if (requestStream) {
				// One request, and then the client closes its half.
				const stream = this.stream(name).end(request);
				stream.on("data", resolve).on("error", (error: ServiceError) => resolve(errorOf(error)));
				stream.on("status", () => setImmediate(resolve, { error: { details: "no response" } }));
				return;
			}
			const take = (error: ServiceError | null, response = {}) => resolve(error ? errorOf(error) : response);
			const options = { deadline: Date.now() + timeoutMs };
			const call = this.#client.makeUnaryRequest(path, requestSerialize, responseDeserialize, request, options, take);
			begun?.(() => call.cancel());
		});
	}

	stream(name: string): ClientDuplexStream<Message, Message> {
		const { path, requestSerialize, responseDeserialize } = methodOf(name);
		return this.#client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize);
	}

	close(): void {
		this.#client.close();
	}
}

export class Server {
	readonly steady: Connection;
	/** This one goes through a relay, so that it can be lost. */
	fragile: Connection;
	readonly #relay: Listener;
	readonly #sockets = new Set<Socket>();

	private constructor(address: string, relay: Listener) {
		this.#relay = relay;
		this.steady = new Connection(address);
		this.fragile = this.#throughRelay();
		relay.on("connection", (near) => {
			const far = connect({ host: HOST, port: Number(address.split(":")[1]), noDelay: true });
			for (const socket of [near, far]) this.#sockets.add(socket.on("error", () => undefined));
			near.pipe(far).pipe(near);
		});
	}

	/** @param address of this machine */
	static async open(address: string): Promise<Server> {
		const relay = createServer({ noDelay: true }).listen(0, HOST);
		await once(relay, "listening");
		return new Server(address, relay);
	}

	#throughRelay(): Connection {
		return new Connection(`${HOST}:${(this.#relay.address() as AddressInfo).port}`);
	}

	/** Loses the fragile connection without a word to the server, and makes another. */
	cut(): void {
		for (const socket of this.#sockets) socket.destroy();
		this.#sockets.clear();
		this.fragile.close();
		this.fragile = this.#throughRelay();
	}

	close(): void {
		this.cut();
		this.fragile.close();
		this.steady.close();
		this.#relay.close();
	}
}
