/**
 * A feed is one watch at the members, shared by any number of subscribers in the gateway, so that they take only one
 * watch slot. Besides that watch, a feed has at most two short requests under way: one for past revisions, and one for
 * a progress report that a client waits for.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { COMPACTED, DONE, UNREACHABLE, WATCH_LIMIT } from "../../../core/reasons.ts";
import {
	type BalsaClient,
	type Revision,
	WatchFailure,
	type WatchOptions,
} from "../../../platform/node/client/client.ts";
import { Census } from "./census.ts";
import { Follower, type Source } from "./follower.ts";
import { type Entry, entryOf, gapOfAll, History } from "./history.ts";
import { shared } from "./shared.ts";
import { boundsOf, bytesOf, covers, isOneKey, type Span } from "./span.ts";
import { UnchangedKeys } from "./unchanged.ts";

/** If no member has a free watch slot for so long, the feed ends, and its subscribers get the reason. */
const SLOT_WAIT_MS = 5000;
/** The longest that a new subscriber waits for the list of keys (census.ts). Only a large store takes longer. */
const CENSUS_MS = 1000;

/** A revision, and a member that has it. */
export interface Present {
	readonly member: number;
	readonly revision: number;
}

/** A subscriber that waits for past revisions, and the first of them. */
type Recall = [subscriber: Follower, first: number];

export class Feed implements Source {
	readonly history: History;
	/**
	 * Resolves when the keys are listed (census.ts), or after CENSUS_MS. With that list, a gap in the feed ends only the
	 * subscribers whose keys it may have changed.
	 */
	ready: Promise<unknown> = Promise.resolve();
	isOpen = true;
	readonly #client: BalsaClient;
	readonly #span: Span;
	readonly #withBefore: boolean;
	readonly #subscribers = new Set<Follower>();
	/** Subscribers that wait for past revisions, each with the first revision that the members must still have. */
	readonly #recalling = new Map<Follower, number>();
	readonly #ending = new AbortController();
	/** Only needed once a subscriber watches fewer keys than the feed does. */
	#census: Census | undefined;
	#isInGap = false;
	/** The last known leader. It has every revision and every compaction that a client can know of. */
	#member: number;
	/** The revision that clients wait for. */
	#wanted = 0;
	#slotTimer: NodeJS.Timeout | undefined;
	readonly #recallAll = shared(() => this.#readPast().catch((error) => this.#fail(error)));
	readonly #hurryAll = shared(() => this.#readPresent().catch(() => undefined));

	/** @param member id of the member to watch at first; 0 for any */
	constructor(client: BalsaClient, span: Span, withBefore: boolean, present: Present, member: number) {
		this.#client = client;
		this.#span = span;
		this.#withBefore = withBefore;
		this.#member = present.member;
		this.history = new History(present.revision);
		this.#run(member).catch((error) => this.#fail(error));
	}

	follow(span: Span, first: number, present: Present): Follower {
		const subscriber = new Follower(this, span, first);
		this.#subscribers.add(subscriber);
		this.#member = present.member;
		if (this.#census === undefined && !covers(span, this.#span)) {
			this.#census = new Census(this.#client, this.#span);
			this.ready = Promise.race([this.#census.ready, sleep(CENSUS_MS, undefined, { ref: false })]);
		}
		return subscriber;
	}

	leave(subscriber: Follower): void {
		this.#subscribers.delete(subscriber);
		this.#recalling.delete(subscriber);
	}

	recall(subscriber: Follower, first: number): void {
		subscriber.isRecalling = true;
		this.#recalling.set(subscriber, first);
		void this.#recallAll();
	}

	hurry(revision: number, member: number): void {
		if (revision <= this.history.end) return;
		this.#wanted = Math.max(this.#wanted, revision);
		this.#member = member;
		void this.#hurryAll();
	}

	/** Ends the feed and all its subscribers. */
	end(reason: number, oldest = 0): void {
		this.isOpen = false;
		clearTimeout(this.#slotTimer);
		this.#ending.abort();
		for (const subscriber of this.#subscribers) subscriber.end(reason, oldest);
	}

	#fail(error: unknown): void {
		if (error instanceof WatchFailure) this.end(error.reason, error.oldest);
		else this.end(UNREACHABLE);
	}

	#watch(revision: number, more: WatchOptions): AsyncGenerator<Revision, void> {
		const [from, to] = boundsOf(this.#span);
		const common = { withBefore: this.#withBefore, withProgress: true, signal: this.#ending.signal };
		const options = { ...common, onPlace: () => undefined, revision, ...more };
		return this.#client.watch(from, isOneKey(this.#span) ? undefined : to, options);
	}

	async #run(member: number): Promise<void> {
		while (this.isOpen) {
			try {
				await this.#read(member);
				// The client is closed, unless the feed has ended already.
				this.end(UNREACHABLE);
			} catch (error) {
				if (!(error instanceof WatchFailure) || error.reason !== COMPACTED) throw error;
				await this.#passGap(error);
			}
		}
	}

	/**
	 * Reads until no subscriber is left. It stops only after an answer, so that no request stays behind in a watch slot.
	 */
	async #read(member: number): Promise<void> {
		const onPlace = (hasSlot: boolean) => {
			clearTimeout(this.#slotTimer);
			if (!hasSlot) this.#slotTimer = setTimeout(() => this.end(WATCH_LIMIT), SLOT_WAIT_MS);
		};
		for await (const revision of this.#watch(this.history.end + 1, { isResumed: true, member, onPlace })) {
			this.#take(revision);
			if (this.#subscribers.size === 0) return this.end(DONE);
		}
	}

	#take(found: Revision): void {
		if (found.revision <= this.history.end || this.#isInGap) return;
		this.#census?.note(found);
		this.#advance(found.revision, found.events.length > 0 ? entryOf(found) : undefined);
	}

	#advance(revision: number, entry: Entry | undefined): void {
		const isAwaited = this.history.end < this.#wanted;
		this.history.end = revision;
		if (entry !== undefined) {
			this.history.append(entry);
			for (const subscriber of this.#subscribers) subscriber.hear(entry);
		}
		if (isAwaited) for (const subscriber of this.#subscribers) subscriber.wake();
	}

	async #passGap({ oldest }: WatchFailure): Promise<void> {
		clearTimeout(this.#slotTimer);
		const { end } = this.history;
		if (oldest - 1 <= end) return;
		if (this.#subscribers.size === 0) return this.end(COMPACTED, oldest);
		this.#isInGap = true;
		// Without a census, every subscriber watches all keys of the feed, and the member has found that the gap affects
		// them.
		const gap = await (this.#census?.gap(end, oldest - 1) ?? gapOfAll(oldest - 1));
		this.#isInGap = false;
		if (gap !== undefined) this.#advance(gap.revision, gap);
	}

	/** Fetches the latest revisions now. The feed's waiting watch reports revisions without events only after seconds. */
	async #readPresent(): Promise<void> {
		if (this.history.end >= this.#wanted) return;
		const wanted = this.#wanted;
		for await (const found of this.#watch(this.history.end + 1, { isResumed: true, member: this.#member })) {
			if (this.#isInGap) return;
			this.#take(found);
			if (this.history.end >= wanted) return;
		}
	}

	/**
	 * Serves the subscribers that wait for past revisions. One request serves all whose revisions the members still have.
	 */
	async #readPast(): Promise<void> {
		let waiting = [...this.#recalling];
		this.#recalling.clear();
		while (waiting.length > 0) {
			const oldest = await this.#readFrom(waiting.reduce((least, [, first]) => Math.min(least, first), Infinity));
			if (oldest === 0) break;
			waiting = await this.#passCompacted(waiting, oldest);
		}
		for (const [subscriber] of waiting) {
			subscriber.isRecalling = false;
			subscriber.wake();
		}
	}

	/**
	 * Ends the subscribers that want revisions before `oldest`, unless their one key is unchanged (unchanged.ts).
	 * @returns those that go on, each with the first revision that it needs now
	 */
	async #passCompacted(waiting: readonly Recall[], oldest: number): Promise<Recall[]> {
		const unchanged = new UnchangedKeys(this.#client, oldest);
		const left: Recall[] = [];
		for (const [subscriber, wanted] of waiting) {
			const { span } = subscriber;
			const first = wanted < oldest && isOneKey(span) ? await unchanged.resumption(bytesOf(span.from), wanted) : wanted;
			if (first < oldest) {
				subscriber.end(COMPACTED, oldest);
				continue;
			}
			subscriber.skipTo(first);
			left.push([subscriber, first]);
		}
		return left;
	}

	/**
	 * Extends the history back to the revision `first`. It asks the members even if the history has that revision,
	 * because a client may have compacted it since.
	 * @returns 0; or the members' oldest revision, if they have compacted `first`
	 */
	async #readFrom(first: number): Promise<number> {
		const { begin } = this.history;
		const entries: Entry[] = [];
		try {
			for await (const found of this.#watch(first, { member: this.#member })) {
				if (found.events.length > 0 && found.revision <= begin) entries.push(entryOf(found));
				if (found.revision < begin) continue;
				if (first <= begin && this.history.begin === begin) this.history.prepend(first, entries);
				break;
			}
			return 0;
		} catch (error) {
			if (error instanceof WatchFailure && error.reason === COMPACTED) return error.oldest;
			throw error;
		}
	}
}
