/** etcd's Watch service: many watches over one stream of gRPC. This takes the requests of a stream, in their order. */
import { type ServerDuplexStream, status, type UntypedServiceImplementation } from "@grpc/grpc-js";
import { COMPACTED, DONE, FORBIDDEN, KEY_TOO_LARGE, UNREACHABLE } from "../../../core/reasons.ts";
import type { Backend } from "../backend.ts";
import { failureOf, toFailure } from "../failure.ts";
import type { Present } from "../feeds/feed.ts";
import type { Span } from "../feeds/span.ts";
import type { WatchRequest } from "../messages.ts";
import { Quota } from "../quota.ts";
import { OneWatch, type Terms, termsOf } from "./one-watch.ts";
import { WatchSender } from "./watch-sender.ts";

/** The number of a watch that was refused, and of an answer about all watches of a stream. */
const NO_WATCH = -1;
/** How often a watch tells its progress if the client asked for it and nothing happens. etcd has the same interval. */
const PROGRESS_MS = 600_000;
/** A client may still cancel so many watches that have ended by themselves, and gets an answer as from etcd. */
const ENDED_MAX = 64;
const DENIED = "rpc error: code = PermissionDenied desc = etcdserver: permission denied";

type Call = ServerDuplexStream<WatchRequest, object>;
type Quotas = { readonly [what in "streams" | "watches" | "requests"]: Quota };
/** Answers a request. @param present asks for a revision that is not older than the request */
type Task = (present: () => Promise<Present>) => Promise<void>;

class WatchStream {
	readonly #backend: Backend;
	readonly #call: Call;
	readonly #quotas: Quotas;
	readonly #peer: string;
	readonly #sender: WatchSender;
	readonly #watches = new Map<number, OneWatch>();
	readonly #ended = new Set<number>();
	readonly #timer = setInterval(() => this.#queue((present) => this.#notify(present)), PROGRESS_MS).unref();
	#tasks: { readonly task: Task; readonly release: () => void }[] = [];
	#isWorking = false;
	#nextId = 0;
	#isOpen = true;

	constructor(backend: Backend, call: Call, quotas: Quotas) {
		this.#backend = backend;
		this.#call = call;
		this.#quotas = quotas;
		this.#peer = call.getPeer();
		const fail = (error: unknown) => this.#fail(error);
		this.#sender = new WatchSender(backend, call, (watch) => this.#tellEnd(watch), fail);
		// The end of the requests is not that of the stream: a client may close its half, and go on reading.
		call.on("data", (request: WatchRequest) => this.#take(request));
		call.on("cancelled", () => this.#close());
		backend.leadership.demand(call, fail);
	}

	#close(): void {
		this.#isOpen = false;
		clearInterval(this.#timer);
		for (const { release } of this.#tasks.splice(0)) release();
		for (const watch of this.#watches.values()) this.#stop(watch);
		this.#sender.close();
	}

	/** Ends the stream. Clients begin their watches again on another one, where these left off. */
	#fail(error: unknown): void {
		if (!this.#isOpen) return;
		this.#close();
		this.#call.emit("error", toFailure(error));
	}

	#take({ cancel_request, create_request, progress_request }: WatchRequest): void {
		if (create_request) {
			const terms = termsOf(create_request);
			this.#queue((present) => this.#create(terms, present));
		} else if (cancel_request) {
			const id = cancel_request.watch_id;
			this.#queue(async () => this.#cancel(id));
		} else if (progress_request) this.#queue((present) => this.#tellProgress(present));
	}

	#queue(task: Task): void {
		if (!this.#isOpen) return;
		try {
			this.#tasks.push({ task, release: this.#quotas.requests.take(this.#peer) });
			if (!this.#isWorking) void this.#work();
		} catch (error) {
			this.#fail(error);
		}
	}

	/** Clients tell the answers to new watches apart by their order. All requests that have come share one read. */
	async #work(): Promise<void> {
		this.#isWorking = true;
		while (this.#tasks.length > 0) {
			let read: Promise<Present> | undefined;
			const present = () => (read ??= this.#patiently(() => this.#backend.present()));
			for (const { release, task } of this.#tasks.splice(0)) {
				await this.#sender.room();
				if (this.#isOpen) await task(present).catch((error) => this.#fail(error));
				release();
			}
		}
		this.#isWorking = false;
	}

	/** Outlasts a time without a leader. On "no leader", clients would give up all watches of the stream. */
	async #patiently<Result>(ask: () => Promise<Result>): Promise<Result> {
		for (;;) {
			try {
				return await ask();
			} catch (error) {
				if (!this.#isOpen || this.#backend.isClosed || toFailure(error).code !== status.UNAVAILABLE) throw error;
			}
		}
	}

	async #create(terms: Terms, ask: () => Promise<Present>): Promise<void> {
		const present = await ask();
		const refuse = (cancel_reason: string) =>
			this.#sender.send({ watch_id: NO_WATCH, created: true, canceled: true, cancel_reason }, present.revision);
		const whyNot = await this.#whyNot(terms);
		if (whyNot !== "") return refuse(whyNot);
		let release: () => void;
		try {
			release = this.#quotas.watches.take(this.#peer);
		} catch (error) {
			return refuse(toFailure(error).details);
		}
		await this.#begin(terms, present, release);
	}

	/** @returns the reason to refuse a watch, in etcd's words if it has some; or nothing */
	async #whyNot({ id, span }: Terms): Promise<string> {
		if (span === undefined) return failureOf(KEY_TOO_LARGE).details;
		if (span.from >= span.to) return "mvcc: watcher range is empty";
		if (Number(id) !== 0 && this.#watches.has(id)) return "mvcc: duplicate watch ID provided on the WatchStream";
		return this.#patiently(async () => {
			const reason = await this.#backend.feeds.permit(span);
			if (reason >= 200) throw failureOf(reason);
			if (reason === FORBIDDEN) return DENIED;
			return reason === DONE ? "" : failureOf(reason).details;
		});
	}

	async #begin(terms: Terms, present: Present, release: () => void): Promise<void> {
		const { start, withBefore } = terms;
		const first = start > 0 ? start : present.revision + 1;
		// For etcd, a negative revision is older than any that was compacted.
		const past = start < 0 ? 1 : start <= present.revision ? start : 0;
		const follower = await this.#backend.feeds.follow({ span: terms.span as Span, first, past, withBefore }, present);
		const watch = new OneWatch(Number(terms.id) === 0 ? this.#freeId() : terms.id, terms, follower, release);
		if (!this.#isOpen) return watch.stop();
		this.#watches.set(watch.id, watch);
		this.#sender.send({ watch_id: watch.id, created: true }, present.revision);
		this.#sender.add(watch);
	}

	#freeId(): number {
		while (this.#watches.has(this.#nextId)) this.#nextId++;
		return this.#nextId++;
	}

	#stop(watch: OneWatch): void {
		watch.stop();
		this.#watches.delete(watch.id);
		this.#sender.remove(watch);
	}

	#cancel(id: number): void {
		const watch = this.#watches.get(id);
		if (watch !== undefined) this.#stop(watch);
		if (this.#ended.delete(id) || watch !== undefined) this.#sender.send({ watch_id: id, canceled: true });
	}

	#tellEnd(watch: OneWatch): void {
		const { oldest, reason } = watch.follower;
		// The gateway is closing, and another one can go on.
		if (reason === UNREACHABLE) return this.#fail(failureOf(reason));
		this.#stop(watch);
		if (this.#ended.size < ENDED_MAX) this.#ended.add(watch.id);
		const why = reason === COMPACTED ? { compact_revision: oldest } : { cancel_reason: failureOf(reason).details };
		this.#sender.send({ watch_id: watch.id, canceled: true, ...why });
	}

	/** As etcd 3.5, it tells nothing while a watch waits for a later revision: its client would go back to this one. */
	async #tellProgress(ask: () => Promise<Present>): Promise<void> {
		const present = await ask();
		const watches = [...this.#watches.values()];
		if (watches.some(({ terms }) => terms.start > present.revision + 1)) return;
		await this.#sender.progress(watches, present, (revision) => this.#sender.send({ watch_id: NO_WATCH }, revision));
	}

	/** Tells the progress of the quiet watches that want it. */
	async #notify(ask: () => Promise<Present>): Promise<void> {
		const quiet = [...this.#watches.values()].filter(({ isQuiet, terms }) => isQuiet && terms.withProgress);
		for (const watch of this.#watches.values()) watch.isQuiet = true;
		if (quiet.length === 0) return;
		const present = await ask();
		const begun = quiet.filter(({ isStopped, terms }) => !isStopped && terms.start <= present.revision + 1);
		await this.#sender.progress(begun, present, (revision) => {
			for (const { id, isStopped } of begun) if (!isStopped) this.#sender.send({ watch_id: id }, revision);
		});
	}
}

export function watchService(backend: Backend): UntypedServiceImplementation {
	const quotas: Quotas = {
		streams: new Quota("streams of watches", 4096),
		watches: new Quota("watches", 20_000),
		requests: new Quota("requests of watches that wait for their answers", 20_000),
	};
	return {
		Watch: (call: Call) => {
			try {
				call.once("cancelled", quotas.streams.take(call.getPeer()));
				new WatchStream(backend, call, quotas);
			} catch (error) {
				call.emit("error", toFailure(error));
			}
		},
	};
}
