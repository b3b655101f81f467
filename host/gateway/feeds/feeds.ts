/**
 * All feeds of a gateway: at most eight, whatever the number of clients. A narrow feed is better than a wide one,
 * because the members send it fewer events, and changes of other keys cannot push it out of their history. So a
 * subscriber gets the first of these feeds that exists or for which there is room:
 *
 *   its own keys    room/7/lamp
 *   their folder    room/7/
 *   the top folder  room/
 *   all keys        that the gateway's key may read
 */
import { DONE, FORBIDDEN, UNREACHABLE } from "../../../core/reasons.ts";
import type { BalsaClient } from "../../../platform/node/client/client.ts";
import { Feed, type Present } from "./feed.ts";
import type { Follower } from "./follower.ts";
import { boundsOf, bytesOf, covers, type Span, spanWith } from "./span.ts";

/** For each kind of feed above: a new one begins only while the gateway has fewer feeds than this. */
const FEWER_THAN = Object.freeze([3, 5, 7, Number.POSITIVE_INFINITY]);
/** The key length that every profile supports. */
const KEY_BYTES = 64;

export interface Wish {
	readonly span: Span;
	/** The first revision wanted. */
	readonly first: number;
	readonly withBefore: boolean;
	/** A revision that the members must still have, or 0. */
	readonly past: number;
}

/**
 * Lists the range of each kind of feed for a span, or undefined for a kind that cannot serve it. If a key has no slash,
 * its first letter counts as its folder.
 */
function choicesFor(span: Span, prefix: string): (Span | undefined)[] {
	const { from } = span;
	const folders = [from.lastIndexOf("/"), from.indexOf("/", prefix.length + 1)].map((slash) =>
		spanWith(from.slice(0, Math.max(slash, prefix.length) + 1)),
	);
	const serves = (keys: Span) => covers(keys, span) && Math.max(keys.from.length, keys.to.length) <= KEY_BYTES;
	return [...[span, ...folders].map((keys) => (serves(keys) ? keys : undefined)), spanWith(prefix)];
}

export class Feeds {
	readonly #client: BalsaClient;
	readonly #feeds = new Map<string, Feed>();
	/** The prefix of the keys that the gateway may read; undefined until it is found. A client key does not reveal it. */
	#prefix: string | undefined;
	/** One search for the prefix runs at a time. */
	#search: Promise<unknown> = Promise.resolve();

	/** @param isUser true if the client has a client key, whose rights may be limited to a prefix */
	constructor(client: BalsaClient, isUser: boolean) {
		this.#client = client;
		this.#prefix = isUser ? undefined : "";
	}

	/** @returns DONE if the gateway may watch the keys; else FORBIDDEN, or why the cluster did not say */
	async permit(span: Span): Promise<number> {
		if (this.#prefix === undefined) {
			const search = this.#search.then(() => this.#findPrefix(span.from));
			this.#search = search.catch(() => undefined);
			const reason = await search;
			if (reason !== DONE) return reason;
		}
		return covers(spanWith(this.#prefix as string), span) ? DONE : FORBIDDEN;
	}

	/**
	 * Subscribes to the narrowest feed that is available.
	 * @param wish its keys must have been allowed by `permit`
	 * @returns the subscriber, on which the caller must call `leave` in the end
	 */
	async follow(wish: Wish, present: Present): Promise<Follower> {
		const feed = this.#feedFor(wish, present);
		const subscriber = feed.follow(wish.span, wish.first, present);
		if (wish.past > 0) feed.recall(subscriber, wish.past);
		await feed.ready;
		return subscriber;
	}

	close(): void {
		for (const feed of this.#feeds.values()) feed.end(UNREACHABLE);
		this.#client.destroy();
	}

	#feedFor({ span, withBefore }: Wish, present: Present): Feed {
		for (const [name, feed] of this.#feeds) if (!feed.isOpen) this.#feeds.delete(name);
		const choices = choicesFor(span, this.#prefix as string);
		const hasBefore = (kind: number) => kind > 0 || withBefore;
		const names = choices.map((keys, kind) => JSON.stringify([keys, hasBefore(kind)]));
		const kind = choices.findIndex(
			(keys, at) => keys && (this.#feeds.has(names[at]) || this.#feeds.size < FEWER_THAN[at]),
		);
		// A wider feed watches at the leader, where it lags least. A large deletion then makes it lose only that one
		// revision.
		const member = kind === 0 ? 0 : present.member;
		const feed =
			this.#feeds.get(names[kind]) ?? new Feed(this.#client, choices[kind] as Span, hasBefore(kind), present, member);
		this.#feeds.set(names[kind], feed);
		return feed;
	}

	/**
	 * Finds the prefix by trial: it is the shortest beginning of a readable key under which the gateway may read all
	 * keys.
	 */
	async #findPrefix(key: string): Promise<number> {
		if (this.#prefix !== undefined) return DONE;
		if ((await this.#client.get(bytesOf(key))).reason === FORBIDDEN) return FORBIDDEN;
		for (let length = 0; length <= key.length; length++) {
			const prefix = key.slice(0, length);
			const { reason } = await this.#client.rangePage(...boundsOf(spanWith(prefix)), { keysOnly: true, limit: 1 });
			if (reason === DONE) this.#prefix = prefix;
			if (reason !== FORBIDDEN) return reason;
		}
		return FORBIDDEN;
	}
}
