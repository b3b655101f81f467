/** What the gateway knows of the lines of locks and elections. All who wait in a line, or observe it, share one copy. */
import { COMPACTED, DONE, KEY_TOO_LARGE, WATCH_LIMIT } from "../../core/reasons.ts";
import { type BalsaClient, type Pair, type Revision, withPrefix } from "../../platform/node/client/client.ts";
import { check, failureOf } from "./failure.ts";
import type { Present } from "./feeds/feed.ts";
import type { Feeds } from "./feeds/feeds.ts";
import type { Follower } from "./feeds/follower.ts";
import { shared } from "./feeds/shared.ts";
import { bytesOf, spanWith, textOf } from "./feeds/span.ts";
import { Quota } from "./quota.ts";

/** No profile has a longer key. */
const PREFIX_BYTES = 128;

/** A line at a revision. */
export interface Places extends Present {
	/** In the order of their creation. The first one leads. */
	readonly places: readonly Pair[];
}

interface Listener {
	hear(now: Places): void;
	fail(error: unknown): void;
}

function inOrder(places: readonly Pair[]): Pair[] {
	return [...places].sort((one, other) => one.createRevision - other.createRevision);
}

function changed({ member, places }: Places, { events, revision }: Revision): Places {
	const keys = new Set(events.map(({ key }) => textOf(key)));
	const kept = places.filter(({ key }) => !keys.has(textOf(key)));
	return { member, revision, places: inOrder([...kept, ...events.filter(({ isDeletion }) => !isDeletion)]) };
}

export class Line {
	/** Calls that use it. */
	users = 0;
	/** Reads the line, linearizably. */
	readonly read: () => Promise<Places>;
	readonly #feeds: Feeds;
	readonly #prefix: string;
	readonly #listeners = new Set<Listener>();
	/** The latest state, while the line is followed. */
	#now: Places | undefined;
	#wake: () => void = () => undefined;

	constructor(client: BalsaClient, feeds: Feeds, prefix: string) {
		this.#feeds = feeds;
		this.#prefix = prefix;
		this.read = shared(async () => {
			const { member, pairs, revision } = check(await client.range(...withPrefix(bytesOf(prefix))));
			return { member, revision, places: inOrder(pairs) };
		});
	}

	/**
	 * Shows a caller each later state of the line. If the history is too short for that, it leaves some out.
	 * @param look returns a result to end the wait, or throws
	 * @returns that result; undefined when `ended` says so
	 */
	async until<Result>(
		read: Places,
		ended: AbortSignal,
		look: (now: Places) => Result | undefined,
	): Promise<Result | undefined> {
		if (ended.aborted) return undefined;
		let listener: Listener | undefined;
		try {
			return await new Promise<Result | undefined>((resolve, fail) => {
				const hear = (now: Places) => {
					const result = now.revision > read.revision ? look(now) : undefined;
					if (result !== undefined) resolve(result);
				};
				listener = { hear, fail };
				this.#listeners.add(listener);
				ended.addEventListener("abort", () => resolve(undefined), { once: true });
				if (this.#now === undefined) void this.#run(read);
				else hear(this.#now);
			});
		} finally {
			this.#listeners.delete(listener as Listener);
			this.#wake();
		}
	}

	#tell(now: Places): void {
		this.#now = now;
		for (const { fail, hear } of this.#listeners) {
			try {
				hear(now);
			} catch (error) {
				fail(error);
			}
		}
	}

	async #run(read: Places): Promise<void> {
		this.#now = read;
		try {
			while (this.#listeners.size > 0) {
				const reason = await this.#follow(this.#now);
				if (reason === COMPACTED || reason === WATCH_LIMIT) this.#tell(await this.read());
				else if (reason !== DONE) throw failureOf(reason);
			}
		} catch (error) {
			for (const { fail } of this.#listeners) fail(error);
		}
		this.#now = undefined;
	}

	/** @returns DONE when nobody listens any more, or why the line cannot be followed from there */
	async #follow(from: Places): Promise<number> {
		const span = spanWith(this.#prefix);
		const reason = await this.#feeds.permit(span);
		if (reason !== DONE) return reason;
		const follower = await this.#feeds.follow({ span, first: from.revision + 1, past: 0, withBefore: false }, from);
		await new Promise<void>((resolve) => {
			this.#wake = follower.wake = () => this.#takeAll(follower) || resolve();
			this.#wake();
		});
		follower.leave();
		this.#wake = follower.wake = () => undefined;
		return follower.reason;
	}

	/** @returns false if the following is over */
	#takeAll(follower: Follower): boolean {
		if (this.#now === undefined || this.#listeners.size === 0) return false;
		for (let found = follower.take(); found !== undefined; found = follower.take())
			this.#tell(changed(this.#now, found));
		return follower.reason === DONE;
	}
}

export class Lines {
	readonly #client: BalsaClient;
	readonly #feeds: Feeds;
	readonly #lines = new Map<string, Line>();
	readonly #quota = new Quota("calls that wait for a lock or an election, or observe one", 4096);

	constructor(client: BalsaClient, feeds: Feeds) {
		this.#client = client;
		this.#feeds = feeds;
	}

	/** Runs a call with the line whose keys have a prefix. @throws Failure if there are too many such calls */
	async use<Result>(prefix: Uint8Array, task: (line: Line) => Promise<Result>): Promise<Result> {
		if (prefix.length > PREFIX_BYTES) throw failureOf(KEY_TOO_LARGE);
		const name = textOf(prefix);
		const release = this.#quota.take(name);
		const line = this.#lines.get(name) ?? new Line(this.#client, this.#feeds, name);
		this.#lines.set(name, line);
		line.users++;
		try {
			return await task(line);
		} finally {
			release();
			if (--line.users === 0) this.#lines.delete(name);
		}
	}
}
