/** Watches for applications on Node.js: an async iterator over core/client/watch.ts. */
import type { Call } from "../../../core/client/call.ts";
import { Watch } from "../../../core/client/watch.ts";
import { BAD_REQUEST, COMPACTED, DONE, reasonName } from "../../../core/reasons.ts";
import { WITH_BEFORE, WITHOUT_DELETIONS, WITHOUT_PUTS, WITHOUT_VALUES } from "../../../core/watch-flags.ts";
import { checkType, wholeOf } from "../arguments.ts";
import type { Pair } from "./answers.ts";
import type { Connection } from "./connection.ts";
import { bytesOf, type Data, NO_END } from "./data.ts";

export interface WatchOptions {
	/** The first revision wanted; by default, changes from now on. After a read, that is the read's revision + 1. */
	readonly revision?: number;
	/** Adds the key's previous state to each event. */
	readonly withBefore?: boolean;
	readonly withoutPuts?: boolean;
	readonly withoutDeletions?: boolean;
	readonly withoutValues?: boolean;
	/** Also yields revisions without events, to show that all changes up to that revision have been yielded. */
	readonly withProgress?: boolean;
	/** Set it if you have all changes before `revision`. The watch may then skip compacted changes of other keys. */
	readonly isResumed?: boolean;
	/** Id of the member that is asked first; by default, any. */
	readonly member?: number;
	/**
	 * Is called with `false` when no member has a free watch slot, so that the watch must wait, and with `true` when the watch
	 * has a slot again. Without this option, the client's `warn` reports the wait.
	 */
	readonly onPlace?: (hasPlace: boolean) => void;
	/** Ends the iterator, also while it waits. */
	readonly signal?: AbortSignal;
}

/** A key that was set or deleted. After a deletion only `key` and `modRevision` count. */
export interface WatchEvent extends Pair {
	readonly isDeletion: boolean;
	/** With `withBefore`: what the key was. Undefined if it did not exist, or was too long to be sent. */
	readonly before?: Pair;
}

/** The events of one revision, which is one write or one transaction. */
export interface Revision {
	readonly revision: number;
	readonly events: readonly WatchEvent[];
}

/** A watch has ended, because no member can serve it. */
export class WatchFailure extends Error {
	override readonly name = "WatchFailure";
	/** A number of core/reasons.ts. */
	readonly reason: number;
	/** After COMPACTED: the oldest revision from which a watch can begin. */
	readonly oldest: number;

	/** @param problem which argument is wrong */
	constructor({ oldest, reason }: Watch, problem?: string) {
		const lost = `: the history begins at revision ${oldest}. Read the keys, then watch from the revision after that`;
		super(`${reasonName(reason)}${reason === COMPACTED ? lost : ""}${problem === undefined ? "" : `: ${problem}`}`);
		this.reason = reason;
		this.oldest = oldest;
	}
}

export const NO_PLACE =
	"WATCH_LIMIT: no member has a slot for this watch, or the client has too many; it reports nothing until a slot is free. End other watches, or watch through `balsa gateway`";

const NOTHING = new Uint8Array(0);
/** Stands for a missing page: the member was silent, or had no free watch slot. */
const NO_ANSWER: readonly WatchEvent[] = Object.freeze([]);

/** @returns the flags of core/watch-flags.ts */
function flagsOf(options: WatchOptions): number {
	return (
		(options.withBefore ? WITH_BEFORE : 0) +
		(options.withoutPuts ? WITHOUT_PUTS : 0) +
		(options.withoutDeletions ? WITHOUT_DELETIONS : 0) +
		(options.withoutValues ? WITHOUT_VALUES : 0)
	);
}

/**
 * Checks the option `revision`.
 * @returns 0 for changes from now on
 * @throws WatchFailure BAD_REQUEST
 */
function firstOf({ revision }: WatchOptions): number {
	try {
		return wholeOf(revision ?? 0, "revision");
	} catch (error) {
		throw new WatchFailure({ oldest: 0, reason: BAD_REQUEST } as Watch, (error as Error).message);
	}
}

/**
 * Yields revisions as they come. It asks for more only when the caller wants more, so it never holds more than one
 * answer and one revision.
 * @param to empty for no end, undefined for the one key `from`
 * @throws WatchFailure if the watch cannot go on; TypeError that names a wrong argument
 */
export async function* watchRange(
	connection: Connection,
	from: Data,
	to: Data | undefined,
	options: WatchOptions,
): AsyncGenerator<Revision, void> {
	checkType(options, "options", "object");
	const { signal } = options;
	if (signal !== undefined && signal !== null && typeof signal.addEventListener !== "function")
		throw new TypeError("signal must be an AbortSignal");
	if (options.onPlace) checkType(options.onPlace, "onPlace", "function");
	const end = to === undefined ? NOTHING : bytesOf(to, "to");
	const pages = new Pages(
		connection,
		bytesOf(from, "from"),
		to !== undefined && end.length === 0 ? NO_END : end,
		options,
	);
	const { watch } = pages;
	const stop = (): void => pages.stop();
	signal?.addEventListener("abort", stop);
	const onPlace = options.onPlace || ((hasSlot: boolean) => hasSlot || connection.warn(NO_PLACE));
	let hasSlot = true;
	let events: WatchEvent[] = [];
	try {
		while (signal?.aborted !== true) {
			const page = await pages.next();
			if (page === undefined) return;
			if (watch.reason !== DONE) throw new WatchFailure(watch);
			if (hasSlot === watch.isWithoutPlace) {
				hasSlot = !hasSlot;
				onPlace(hasSlot);
			}
			if (page === NO_ANSWER) continue;
			for (const event of page) {
				if (events.length > 0 && events[0].modRevision !== event.modRevision) {
					yield { revision: events[0].modRevision, events };
					events = [];
				}
				events.push(event);
			}
			if (watch.isPartial) continue;
			if (events.length > 0) yield { revision: events[0].modRevision, events };
			events = [];
			if (options.withProgress && watch.first > 0) yield { revision: watch.first - 1, events };
		}
	} finally {
		watch.stop();
		signal?.removeEventListener("abort", stop);
	}
}

/** The answers to a watch, one at a time. */
class Pages {
	readonly watch: Watch;
	readonly #connection: Connection;
	readonly #call: number;
	/** Ends the wait for an answer. */
	#found: (page: readonly WatchEvent[] | undefined) => void = () => undefined;

	constructor(connection: Connection, from: Uint8Array, end: Uint8Array, options: WatchOptions) {
		const { call, client } = connection.attach();
		this.#connection = connection;
		this.#call = call;
		this.watch = new Watch(client, call, from, end, firstOf(options), flagsOf(options));
		if (options.isResumed) this.watch.resume();
		this.watch.prefer(options.member ?? 0);
	}

	/**
	 * Asks for the next answer.
	 * @returns its events; undefined if the watch was stopped or the client is closed
	 */
	next(): Promise<readonly WatchEvent[] | undefined> {
		return new Promise((resolve) => {
			this.#found = resolve;
			this.#ask();
		});
	}

	stop(): void {
		this.watch.stop();
		this.#found(undefined);
	}

	#ask(): void {
		const { watch } = this;
		const wasWithoutSlot = watch.isWithoutPlace;
		const pauseMs = this.#connection.turn(watch, this.#call, (call) => this.#answered(call));
		if (pauseMs === undefined) this.#found(undefined);
		else if (watch.reason !== DONE) this.#found([]);
		else if (watch.isWithoutPlace && !wasWithoutSlot) this.#found(NO_ANSWER);
		// The client's socket keeps the process alive, not this pause.
		else if (pauseMs < Number.POSITIVE_INFINITY) setTimeout(() => this.#ask(), pauseMs).unref();
	}

	#answered(call: Call): void {
		this.watch.take(call);
		this.#found(call.reason === DONE ? eventsOf(this.watch) : NO_ANSWER);
	}
}

/** Copies the events of the answer, because the watch reuses its record. */
function eventsOf(watch: Watch): WatchEvent[] {
	const events: WatchEvent[] = [];
	while (watch.next()) {
		const { answer, event } = watch;
		const { before, isDeletion } = event;
		const key = answer.slice(event.keyOffset, event.keyOffset + event.keyLength);
		const pair = pairOf(answer, key, event);
		events.push(
			before.version === 0 ? { isDeletion, ...pair } : { isDeletion, ...pair, before: pairOf(answer, key, before) },
		);
	}
	return events;
}

function pairOf(answer: Uint8Array, key: Uint8Array, found: Watch["event"] | Watch["event"]["before"]): Pair {
	const { createRevision, lease, modRevision, valueLength, valueOffset, version } = found;
	const value = answer.slice(valueOffset, valueOffset + valueLength);
	return { key, value, createRevision, modRevision, version, lease };
}
