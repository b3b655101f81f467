/** Watches of etcd, from their beginning until they have all events that the oracle asked for. */
import type { ClientDuplexStream } from "@grpc/grpc-js";
import type { Event, Seen, Watch } from "../../../sim/store/commands.ts";
import type { EtcdClient } from "../../harness/etcd-client.ts";
import { fromBounds, type KeyValue, toPair } from "./etcd-pairs.ts";

const DEADLINE_MS = 20_000;

interface WatchResponse {
	readonly watch_id: number;
	readonly created: boolean;
	readonly canceled: boolean;
	readonly compact_revision: number;
	readonly cancel_reason: string;
	readonly events: readonly { readonly type: string; readonly kv: KeyValue; readonly prev_kv: KeyValue | null }[];
}

interface Open {
	readonly watch: Watch;
	/** The error after which no more events can come. */
	reason: string;
	readonly events: Event[];
}

export class EtcdWatches {
	private readonly client: EtcdClient;
	private stream: ClientDuplexStream<object, object> | undefined;
	private opened: Open[] = [];
	/** By etcd's number of the watch. */
	private readonly byId = new Map<number, Open>();
	/** Called for each response. */
	private wake: () => void = () => {};
	/** Responses to requests that create a watch. */
	private created = 0;
	private failure: Error | undefined;

	constructor(client: EtcdClient) {
		this.client = client;
	}

	async open(watch: Watch): Promise<void> {
		const filters = [...(watch.puts ? [] : ["NOPUT"]), ...(watch.deletions ? [] : ["NODELETE"])];
		this.opened.push({ watch, reason: "", events: [] });
		this.stream ??= this.connect();
		this.stream.write({
			create_request: { ...fromBounds(watch), start_revision: watch.from, prev_kv: true, filters },
		});
		// Otherwise the next command could overtake the request.
		await this.until(() => this.created === this.opened.length, "to begin a watch");
	}

	/** @param puts,deletions revisions at which each watch gets its last event of that kind */
	async end(puts: number, deletions: number): Promise<Seen[]> {
		const { opened } = this;
		for (const one of opened) {
			const last = one.watch.deletions ? deletions : puts;
			const isComplete = () => one.reason !== "" || (one.events.at(-1)?.pair.mod ?? 0) >= last;
			await this.until(isComplete, `to send the events up to revision ${last} of ${JSON.stringify(one.watch)}`);
		}
		this.close();
		return opened.map(({ reason, events }) => ({ reason: reason || "DONE", events }));
	}

	close(): void {
		this.stream?.cancel();
		this.stream = undefined;
		this.opened = [];
		this.byId.clear();
		this.created = 0;
	}

	private connect(): ClientDuplexStream<object, object> {
		const stream = this.client.stream("Watch.Watch");
		stream.on("data", (response: WatchResponse) => {
			if (stream === this.stream) this.take(response);
		});
		stream.on("error", (error) => {
			if (stream === this.stream) this.fail(error.message);
		});
		return stream;
	}

	private take(response: WatchResponse): void {
		const { watch_id, canceled, compact_revision, cancel_reason } = response;
		// etcd begins watches in the order of the requests. A refused one has no number.
		if (response.created) this.byId.set(watch_id, this.opened[this.created++]);
		const open = this.byId.get(watch_id);
		if (open === undefined) return this.fail(`etcd answers for watch ${watch_id}, which never began`);
		if (canceled) {
			if (compact_revision === 0 && cancel_reason !== "mvcc: watcher range is empty")
				return this.fail(`etcd ended a watch: ${cancel_reason}`);
			open.reason = compact_revision > 0 ? "COMPACTED" : "BAD_REQUEST";
		}
		for (const { type, kv, prev_kv } of response.events)
			open.events.push({
				kind: type === "PUT" ? "put" : "delete",
				pair: toPair(kv),
				before: prev_kv === null ? null : toPair(prev_kv),
			});
		this.wake();
	}

	private fail(message: string): void {
		this.failure = new Error(message);
		this.wake();
	}

	private until(isSo: () => boolean, what: string): Promise<void> {
		return new Promise((resolve, reject) => {
			const late = setTimeout(() => reject(new Error(`etcd took more than ${DEADLINE_MS} ms ${what}`)), DEADLINE_MS);
			this.wake = () => {
				if (this.failure === undefined && !isSo()) return;
				clearTimeout(late);
				this.wake = () => {};
				if (this.failure === undefined) resolve();
				else reject(this.failure);
			};
			this.wake();
		});
	}
}
