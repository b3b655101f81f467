/** etcd's Watch service: many watches over one stream of gRPC. */
import type { ServerDuplexStream, UntypedServiceImplementation } from "@grpc/grpc-js";
import { COMPACTED, reasonName } from "../../core/reasons";
import { type Answer, WatchFailure } from "../../platform/node/client/client";
import type { Backend } from "./backend";
import { toFailure } from "./failure";
import { keysOf } from "./keys";
import type { WatchCreateRequest, WatchRequest } from "./messages";
import { OneWatch } from "./one-watch";

/** The number of a watch that was refused, and of an answer about all watches of a stream. */
const NO_WATCH = -1;

class WatchStream {
	readonly #backend: Backend;
	readonly #call: ServerDuplexStream<WatchRequest, object>;
	readonly #watches = new Map<number, OneWatch>();
	#nextId = 0;
	#isOpen = true;
	/** Resolves when the client can take more. */
	#drained = Promise.resolve();

	constructor(backend: Backend, call: ServerDuplexStream<WatchRequest, object>) {
		this.#backend = backend;
		this.#call = call;
		call.on("data", (request: WatchRequest) => {
			// Requests are answered in their order, because clients tell the answers to new watches apart by it. Later ones
			// wait at the client, so a client that sends and does not read costs no memory.
			call.pause();
			this.#take(request)
				.catch((error) => this.#fail(error))
				.finally(() => this.#isOpen && call.resume());
		});
		call.on("cancelled", () => this.#close());
		call.on("end", () => {
			this.#close();
			call.end();
		});
	}

	#close(): void {
		this.#isOpen = false;
		for (const watch of this.#watches.values()) watch.stop();
		this.#watches.clear();
	}

	/** Ends the stream. Clients begin their watches again on another one, where these left off. */
	#fail(error: unknown): void {
		if (!this.#isOpen) return;
		this.#close();
		this.#call.emit("error", toFailure(error));
	}

	/** Sends a response, unless the client is slow: then it waits. So a slow client costs no memory. */
	async #send(response: object): Promise<void> {
		await this.#drained;
		if (!this.#isOpen || this.#call.write(response)) return;
		this.#drained = new Promise((resolve) => this.#call.once("drain", resolve));
	}

	async #take({ cancel_request, create_request, progress_request }: WatchRequest): Promise<void> {
		if (create_request !== undefined) await this.#create(create_request);
		if (cancel_request !== undefined) await this.#cancel(cancel_request.watch_id);
		if (progress_request !== undefined) await this.#tellProgress();
	}

	async #create(request: WatchCreateRequest): Promise<void> {
		const now = await this.#backend.now();
		const header = this.#backend.header(now);
		const cancel_reason = this.#whyNot(request);
		if (cancel_reason !== "")
			return this.#send({ header, watch_id: NO_WATCH, created: true, canceled: true, cancel_reason });
		while (this.#watches.has(this.#nextId)) this.#nextId++;
		const id = request.watch_id === 0 ? this.#nextId++ : request.watch_id;
		await this.#send({ header, watch_id: id, created: true });
		if (this.#isOpen) this.#begin(id, request, now);
	}

	/** @returns the reason to refuse a watch in etcd's words, or nothing */
	#whyNot(request: WatchCreateRequest): string {
		if (request.watch_id !== 0 && this.#watches.has(request.watch_id))
			return "mvcc: duplicate watch ID provided on the WatchStream";
		const { from, to } = keysOf(request);
		return to.length > 0 && Buffer.compare(from, to) >= 0 ? "mvcc: watcher range is empty" : "";
	}

	#begin(id: number, request: WatchCreateRequest, now: Answer): void {
		const send = (response: object, revision: number) =>
			this.#send({ header: this.#backend.header(now, revision), watch_id: id, ...response });
		const watch = new OneWatch(this.#backend, request, now.revision, send);
		this.#watches.set(id, watch);
		watch.run().catch((error) => {
			if (this.#watches.get(id) !== watch) return;
			if (!(error instanceof WatchFailure)) return this.#fail(error);
			this.#watches.delete(id);
			const isCompacted = error.reason === COMPACTED;
			const why = isCompacted ? { compact_revision: error.oldest } : { cancel_reason: reasonName(error.reason) };
			void watch.send({ canceled: true, ...why }, watch.told);
		});
	}

	async #cancel(id: number): Promise<void> {
		const watch = this.#watches.get(id);
		if (watch === undefined) return;
		watch.stop();
		this.#watches.delete(id);
		await watch.send({ canceled: true }, watch.told);
	}

	/** Tells a revision up to which every watch of the stream has sent everything. */
	async #tellProgress(): Promise<void> {
		const now = await this.#backend.now();
		const revision = Math.min(now.revision, ...Array.from(this.#watches.values(), ({ told }) => told));
		await this.#send({ header: this.#backend.header(now, revision), watch_id: NO_WATCH });
	}
}

export function watchService(backend: Backend): UntypedServiceImplementation {
	return {
		Watch: (call: ServerDuplexStream<WatchRequest, object>) => void new WatchStream(backend, call),
	};
}
