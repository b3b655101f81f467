/** A stream of watches as a client sees it. */
import { once } from "node:events";
import { Client, type ClientDuplexStream, credentials, Metadata, type ServiceError } from "@grpc/grpc-js";
import { describedIn } from "../../../host/gateway/interface.ts";

interface KeyValue {
	readonly key: Buffer;
	readonly value: Buffer;
	readonly mod_revision: number;
}

export interface Response {
	readonly header: { readonly revision: number };
	readonly watch_id: number;
	readonly created: boolean;
	readonly canceled: boolean;
	readonly cancel_reason: string;
	readonly compact_revision: number;
	readonly events: readonly { readonly type: string; readonly kv: KeyValue; readonly prev_kv: KeyValue | null }[];
}

const { path, requestSerialize, responseDeserialize } = describedIn("etcd.proto")("etcdserverpb.Watch")["Watch"];

/** @returns the keys of a request: one key, or those that begin with a name that ends in a slash */
export function keysNamed(name: string): { readonly key: Buffer; readonly range_end?: Buffer } {
	const key = Buffer.from(name);
	return name.endsWith("/") ? { key, range_end: Buffer.from(`${name.slice(0, -1)}0`) } : { key };
}

export class WatchClient {
	readonly responses: Response[] = [];
	readonly stream: ClientDuplexStream<object, object>;
	/** Resolves when the stream has failed. */
	readonly failed: Promise<ServiceError>;
	readonly #client: Client;

	constructor(port: number, metadata: { readonly [key: string]: string } = {}) {
		const options = { "grpc.use_local_subchannel_pool": 1 };
		this.#client = new Client(`127.0.0.1:${port}`, credentials.createInsecure(), options);
		const headers = Metadata.fromHttp2Headers(metadata);
		this.stream = this.#client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize, headers);
		this.stream.on("data", (response: Response) => this.responses.push(response));
		this.failed = new Promise((resolve) => this.stream.on("error", resolve));
	}

	/** Waits for responses until something holds. @throws if the stream fails */
	async until(holds: () => boolean): Promise<void> {
		while (!holds()) await once(this.stream, "data");
	}

	/** Sends a request. @returns the next response that has no events */
	async ask(request: object): Promise<Response> {
		const { length } = this.responses;
		const answer = () => this.responses.slice(length).find(({ events }) => events.length === 0);
		this.stream.write(request);
		await this.until(() => answer() !== undefined);
		return answer() as Response;
	}

	/** Begins a watch. @param name as for `keysNamed` @returns its number */
	async watch(name: string, more: object = {}): Promise<number> {
		return (await this.ask({ create_request: { ...keysNamed(name), ...more } })).watch_id;
	}

	/** @returns what a watch has told: `key@revision` for a put, `-key@revision` for a deletion, and why it has ended */
	told(id: number): string[] {
		return this.responses
			.filter(({ watch_id }) => watch_id === id)
			.flatMap(({ cancel_reason, canceled, events }) =>
				canceled
					? [cancel_reason.split(":")[0] || "compacted"]
					: events.map(({ kv, type }) => `${type === "DELETE" ? "-" : ""}${kv.key}@${kv.mod_revision}`),
			);
	}

	/** @returns the same once the watches have told all that has happened */
	async allTold(...ids: readonly number[]): Promise<string[][]> {
		const { length } = this.responses;
		this.stream.write({ progress_request: {} });
		await this.until(() => this.responses.slice(length).some(({ watch_id }) => watch_id === -1));
		return ids.map((id) => this.told(id));
	}

	close(): void {
		this.stream.cancel();
		this.#client.close();
	}
}
