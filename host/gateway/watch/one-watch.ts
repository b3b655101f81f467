/** One of the watches in a stream: it makes etcd's responses of the revisions that its follower takes. */
import { DONE } from "../../../core/reasons.ts";
import type { BalsaClient, Pair, WatchEvent } from "../../../platform/node/client/client.ts";
import type { Follower } from "../feeds/follower.ts";
import { type Span, spanOf } from "../feeds/span.ts";
import { isFirstKey } from "../first-revision.ts";
import { keysOf, keyValueOf } from "../keys.ts";
import type { WatchCreateRequest } from "../messages.ts";

/** With the longest keys and values, a part is shorter than etcd's limit of 1.5 MiB. */
const PART_EVENTS = 1000;
/** No profile has a longer key, with the zero byte that makes it the end of a range. */
const BOUND_BYTES = 129;

/** A request for a watch, without the buffer that it came in. */
export interface Terms {
	readonly id: number;
	/** Undefined if a bound is longer than any key. */
	readonly span: Span | undefined;
	readonly start: number;
	readonly withBefore: boolean;
	readonly withPuts: boolean;
	readonly withDeletions: boolean;
	readonly withProgress: boolean;
	readonly inParts: boolean;
}

export function termsOf(request: WatchCreateRequest): Terms {
	const { filters, range_end } = request;
	const key = request.key.length === 0 ? Buffer.of(0) : request.key;
	const isShort = Math.max(key.length, range_end.length) <= BOUND_BYTES;
	const keys = isShort ? keysOf({ key, range_end }) : undefined;
	return {
		id: request.watch_id,
		span: keys && spanOf(keys.from, keys.to),
		start: Number(request.start_revision),
		withBefore: request.prev_kv,
		withPuts: !filters.includes("NOPUT"),
		withDeletions: !filters.includes("NODELETE"),
		withProgress: request.progress_notify,
		inParts: request.fragment,
	};
}

/** What a key was, if that was too long to come with its event. All watches share one read. */
const LONG_BEFORE = new WeakMap<WatchEvent, Promise<Pair | undefined>>();

function longBefore(client: BalsaClient, event: WatchEvent): Promise<Pair | undefined> {
	const { key, modRevision } = event;
	const read = () =>
		client.getAt(key, modRevision - 1).then((answer) => (answer.reason === DONE ? { ...answer, key } : undefined));
	const before = LONG_BEFORE.get(event) ?? read();
	LONG_BEFORE.set(event, before);
	return before;
}

export class OneWatch {
	readonly id: number;
	readonly terms: Terms;
	readonly follower: Follower;
	/** True if it has sent no event since its progress was last due. */
	isQuiet = true;
	isStopped = false;
	readonly #release: () => void;

	/** @param release gives its share of the quota back */
	constructor(id: number, terms: Terms, follower: Follower, release: () => void) {
		this.id = id;
		this.terms = terms;
		this.follower = follower;
		this.#release = release;
	}

	stop(): void {
		this.isStopped = true;
		this.follower.leave();
		this.#release();
	}

	/** @returns the responses for the events of a revision: one, unless the client wants many events in parts, or none of them */
	async responsesOf(client: BalsaClient, found: readonly WatchEvent[]): Promise<object[]> {
		const { inParts, withDeletions, withPuts } = this.terms;
		const wanted = found.filter((event) => (event.isDeletion ? withDeletions : withPuts) && !isFirstKey(event));
		const events: object[] = [];
		for (const event of wanted) events.push(await this.#eventOf(client, event));
		const most = inParts ? PART_EVENTS : events.length;
		const responses: object[] = [];
		for (let at = 0; at < events.length; at += most)
			responses.push({ watch_id: this.id, events: events.slice(at, at + most), fragment: at + most < events.length });
		return responses;
	}

	async #eventOf(client: BalsaClient, event: WatchEvent): Promise<object> {
		const { isDeletion, key, modRevision, version } = event;
		const now = isDeletion
			? { type: "DELETE", kv: { key, mod_revision: modRevision } }
			: { type: "PUT", kv: keyValueOf(event) };
		if (!this.terms.withBefore || (!isDeletion && version === 1)) return now;
		const before = event.before ?? (await longBefore(client, event));
		return before === undefined ? now : { ...now, prev_kv: keyValueOf(before) };
	}
}
