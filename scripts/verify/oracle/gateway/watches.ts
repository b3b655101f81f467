/** The watches of one stream, as a client keeps them: after a lost connection, each goes on where it left off. */
import { EventEmitter, once } from "node:events";
import type { ClientDuplexStream } from "@grpc/grpc-js";
import { type Message, PATIENCE_MS, type Server } from "./server.ts";

const NO_WATCH = "-1";

export interface Watch {
	readonly request: Message;
	id: string;
	/** The client has all events before this revision. */
	next: bigint;
	readonly events: Message[];
	/** The response that has ended it. */
	end?: Message;
}

export class Watches {
	/** All that were confirmed, in their order. */
	readonly all: Watch[] = [];
	readonly #server: Server;
	/** False for etcd 3.4, whose progress may overtake events. */
	readonly #isProgressExact: boolean;
	readonly #heard = new EventEmitter();
	#stream: ClientDuplexStream<Message, Message> | undefined;
	/** The watch whose request is under way, and the response that the last request has got. */
	#asked: Watch | undefined;
	#response: Message | undefined;
	#progresses = 0;
	#fault: string | undefined;

	constructor(server: Server, isProgressExact: boolean) {
		this.#server = server;
		this.#isProgressExact = isProgressExact;
	}

	get open(): Watch[] {
		return this.all.filter(({ end }) => end === undefined);
	}

	async create(request: Message): Promise<Message> {
		const watch = { request, id: NO_WATCH, next: BigInt(request["start_revision"] ?? 0), events: [] };
		return this.#ask({ create_request: request }, watch);
	}

	async cancel(watch: Watch): Promise<Message> {
		this.#send({ cancel_request: { watch_id: watch.id } });
		await this.until(() => watch.end !== undefined, "the end of a watch");
		return watch.end ?? {};
	}

	progress(): Promise<Message> {
		return this.#ask({ progress_request: {} });
	}

	/** @returns true if a request for progress gets no response before that of the next request, which is refused */
	async ignoresProgress(): Promise<boolean> {
		const before = this.#progresses;
		this.#send({ progress_request: {} });
		await this.create({ key: Buffer.of(2), range_end: Buffer.of(1) });
		return this.#progresses === before;
	}

	/** Loses the connection, and resumes the watches on another. */
	async reconnect(): Promise<void> {
		this.#stream = undefined;
		this.#server.cut();
		for (const watch of this.open) watch.id = NO_WATCH;
		for (const watch of this.open)
			await this.#ask({ create_request: { ...watch.request, watch_id: 0, start_revision: `${watch.next}` } }, watch);
	}

	/** Says that no more requests follow. Events must go on. */
	closeHalf(): void {
		this.#stream?.end();
	}

	close(): void {
		const stream = this.#stream;
		this.#stream = undefined;
		stream?.cancel();
	}

	/** @throws Error if the server breaks a promise of watches meanwhile, or takes too long */
	async until(isSo: () => boolean, what: string): Promise<void> {
		const late = setTimeout(() => this.#fail(`${what} did not come`), PATIENCE_MS);
		while (this.#fault === undefined && !isSo()) await once(this.#heard, "change");
		clearTimeout(late);
		if (this.#fault !== undefined) throw new Error(this.#fault);
	}

	async #ask(request: Message, watch?: Watch): Promise<Message> {
		this.#asked = watch;
		this.#response = undefined;
		this.#send(request);
		await this.until(() => this.#response !== undefined, `the response to ${Object.keys(request)}`);
		return this.#response ?? {};
	}

	#send(request: Message): void {
		if (this.#stream === undefined) {
			const stream = this.#server.fragile.stream("Watch.Watch");
			stream.on("data", (response) => stream === this.#stream && this.#take(response));
			stream.on("status", ({ details }) => stream === this.#stream && this.#fail(`the stream has ended: ${details}`));
			this.#stream = stream.on("error", () => undefined);
		}
		this.#stream.write(request);
	}

	#fail(fault: string): void {
		this.#fault ??= `${this.#isProgressExact ? "the gateway" : "etcd"}: ${fault}`;
		this.#heard.emit("change");
	}

	#take(response: Message): void {
		const { canceled, created, header, watch_id } = response;
		const revision = BigInt(header.revision);
		if (created || watch_id === NO_WATCH) this.#response = response;
		if (!created && watch_id === NO_WATCH) this.#takeProgress(revision);
		else if (!created) this.#takeEvents(response);
		else if (!canceled && this.#asked !== undefined) {
			this.#asked.id = watch_id;
			if (this.#asked.next === 0n) this.#asked.next = revision + 1n;
			if (!this.all.includes(this.#asked)) this.all.push(this.#asked);
		}
		this.#heard.emit("change");
	}

	#takeProgress(revision: bigint): void {
		this.#progresses++;
		if (!this.#isProgressExact) return;
		for (const watch of this.open) {
			const last = BigInt(watch.events.at(-1)?.["kv"].mod_revision ?? 0);
			if (last > revision) this.#fail(`progress at revision ${revision} follows an event of revision ${last}`);
			if (watch.next <= revision) watch.next = revision + 1n;
		}
	}

	#takeEvents(response: Message): void {
		const { canceled, events, watch_id } = response;
		const watch = this.open.find(({ id }) => id === watch_id);
		// etcd may send events that were on their way when it confirmed a cancellation.
		if (watch === undefined && !this.#isProgressExact) return;
		if (watch === undefined) return this.#fail(`a response is for watch ${watch_id}, which is not open`);
		if (canceled) watch.end = response;
		if (events.length === 0) return;
		const first = BigInt(events[0].kv.mod_revision);
		if (first < watch.next) this.#fail(`an event of revision ${first} follows revision ${watch.next - 1n}`);
		watch.events.push(...events);
		watch.next = BigInt(events.at(-1).kv.mod_revision) + 1n;
	}
}
