/** One of the watches in a stream: it sends each revision as it comes, with all its events. */
import { DONE } from "../../core/reasons";
import type { Pair, WatchEvent } from "../../platform/node/client/client";
import type { Backend } from "./backend";
import { keysOf, keyValueOf } from "./keys";
import type { WatchCreateRequest } from "./messages";

/** How often a watch tells its progress if the client asked for it and nothing happens. etcd has the same interval. */
const PROGRESS_MS = 600_000;

/** With the longest keys and values, a part is shorter than etcd's limit of 1.5 MiB. */
const PART_EVENTS = 1000;

export class OneWatch {
	/** The latest revision up to which the client has everything. */
	told: number;
	/** Sends a response with a revision, and waits while the client is slow. */
	readonly send: (response: object, revision: number) => Promise<void>;
	readonly #backend: Backend;
	readonly #request: WatchCreateRequest;
	readonly #first: number;
	readonly #ending = new AbortController();

	/** @param present the latest revision: the watch begins after it, unless the request names another one */
	constructor(backend: Backend, request: WatchCreateRequest, present: number, send: OneWatch["send"]) {
		this.#backend = backend;
		this.#request = request;
		this.#first = request.start_revision > 0 ? request.start_revision : present + 1;
		this.told = Math.min(this.#first - 1, present);
		this.send = send;
	}

	stop(): void {
		this.#ending.abort();
	}

	/** Sends events until the watch is stopped. @throws WatchFailure if it cannot go on */
	async run(): Promise<void> {
		const { filters, prev_kv, progress_notify } = this.#request;
		const { from, isOne, to } = keysOf(this.#request);
		const changes = this.#backend.watcher.watch(from, isOne ? undefined : to, {
			revision: this.#first,
			withBefore: prev_kv,
			withoutPuts: filters.includes("NOPUT"),
			withoutDeletions: filters.includes("NODELETE"),
			withProgress: true,
			signal: this.#ending.signal,
		});
		let sentMs = performance.now();
		for await (const { events, revision } of changes) {
			// A watch that waits for a revision of the future has nothing to tell.
			if (revision < this.#first) continue;
			const isDue = progress_notify && performance.now() - sentMs >= PROGRESS_MS;
			if (events.length > 0 || isDue) {
				await this.#sendAll(await Promise.all(events.map((event) => this.#eventOf(event))), revision);
				sentMs = performance.now();
			}
			this.told = revision;
		}
	}

	/** Sends the events of a revision: in one response, unless the client wants many of them in parts. */
	async #sendAll(events: readonly object[], revision: number): Promise<void> {
		const most = this.#request.fragment ? PART_EVENTS : Math.max(1, events.length);
		for (let at = 0; at === 0 || at < events.length; at += most) {
			const isLast = at + most >= events.length;
			await this.send({ events: events.slice(at, at + most), fragment: !isLast }, revision);
		}
	}

	async #eventOf(event: WatchEvent): Promise<object> {
		const type = event.isDeletion ? "DELETE" : "PUT";
		const kv = event.isDeletion ? { key: event.key, mod_revision: event.modRevision } : keyValueOf(event);
		const before = this.#request.prev_kv ? (event.before ?? (await this.#longBefore(event))) : undefined;
		return { type, kv, ...(before === undefined ? {} : { prev_kv: keyValueOf(before) }) };
	}

	/** Reads what a key was, if that was too long to come with its event. */
	async #longBefore({ isDeletion, key, modRevision, version }: WatchEvent): Promise<Pair | undefined> {
		if (!isDeletion && version === 1) return undefined;
		const answer = await this.#backend.client.getAt(key, modRevision - 1);
		return answer.reason === DONE ? { ...answer, key } : undefined;
	}
}
