/**
 * Clients for writes. A session has a window of 16 writes, so most of the time one is enough for all callers.
 */
import { status } from "@grpc/grpc-js";
import { WINDOW } from "../../core/command.ts";
import { BalsaClient, type ClientOptions } from "../../platform/node/client/client.ts";
import { etcdFailure } from "./failure.ts";

/** A cluster of profile M has 24 sessions for all its clients, and one of profile S has 8. */
const WRITERS_MAX = 4;
/**
 * A session that is not used for so long is closed. Otherwise the cluster could end it in favour of others, and the next
 * write would not know whether it happened.
 */
const IDLE_MS = 20_000;
/** Closing a session only helps other clients. */
const CLOSE_TIMEOUT_MS = 1000;

interface Writer {
	readonly client: Promise<BalsaClient>;
	/** Writes under way. */
	writes: number;
	idle: NodeJS.Timeout | undefined;
}

export class Writers {
	readonly #cluster: () => ClientOptions;
	readonly #writers = new Set<Writer>();
	#isClosed = false;

	/** @param cluster gives the present addresses, because a client may be opened long after the start */
	constructor(cluster: () => ClientOptions) {
		this.#cluster = cluster;
	}

	/** Makes a write with the first client that has room. @param write may make several calls, one after the other */
	async use<Result>(write: (client: BalsaClient) => Promise<Result>): Promise<Result> {
		if (this.#isClosed) throw etcdFailure(status.UNAVAILABLE, "server stopped");
		const writer = this.#choose();
		writer.writes++;
		clearTimeout(writer.idle);
		const client = await writer.client.catch((error) => {
			// There was no socket. The next write tries again.
			this.#writers.delete(writer);
			throw error;
		});
		try {
			return await write(client);
		} finally {
			writer.writes--;
			if (writer.writes === 0)
				writer.idle = setTimeout(
					() => void client.closeSession(CLOSE_TIMEOUT_MS).catch(() => undefined),
					IDLE_MS,
				).unref();
		}
	}

	/** Closes the sessions, and then the clients. Later writes are refused, so that their callers go elsewhere. */
	async close(): Promise<void> {
		this.#isClosed = true;
		const writers = [...this.#writers];
		this.#writers.clear();
		await Promise.all(
			writers.map(async ({ client, idle }) => {
				clearTimeout(idle);
				await (await client).closeSession(CLOSE_TIMEOUT_MS);
				(await client).destroy();
			}),
		);
	}

	#choose(): Writer {
		const writers = [...this.#writers];
		const free = writers.find(({ writes }) => writes < WINDOW);
		if (free !== undefined) return free;
		if (writers.length < WRITERS_MAX) {
			const writer = { client: BalsaClient.open(this.#cluster()), writes: 0, idle: undefined };
			this.#writers.add(writer);
			return writer;
		}
		return writers.reduce((best, writer) => (writer.writes < best.writes ? writer : best));
	}
}
