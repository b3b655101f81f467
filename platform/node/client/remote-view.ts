/**
 * The view of a process that has no copy of the store. It reads a range of keys from the leader. While it listens, it
 * watches the range from the revision of that read, and reads again if it has fallen behind the history.
 *
 * In a busy store, the history may not last for all pages of a read. The later pages are then of later revisions, and
 * the view has the revision of the first page. The watch runs during the read, and brings the earlier pages up to date:
 *
 *   read    keys a to f at 20   keys g to m at 57
 *   watch   from 21 on:  b changes at 31, which is applied;  h changes at 44, which its page already has
 */
import { setTimeout as sleep } from "node:timers/promises";
import { type Entry, type Listener, NO_STATE, type View } from "../../../application/access/view.ts";
import { isPassing } from "../../../application/runtime/errors.ts";
import { LEASE_ID_MAX, possibleLease, spellingOf } from "../../../core/client/keys.ts";
import { timeToLive } from "../../../core/client/leases.ts";
import { RETRY_MS_MIN } from "../../../core/client/timing.ts";
import { COMPACTED, DONE, LEASE_NOT_FOUND } from "../../../core/reasons.ts";
import type { Connection } from "./connection.ts";
import { nextKey, withPrefix } from "./data.ts";
import { readPage } from "./range.ts";
import { Voucher } from "./voucher.ts";
import { type Revision, type WatchEvent, WatchFailure, watchRange } from "./watch.ts";

/** The number of keys that a view reads at first if it skims. */
const SKIMMED_KEYS = 8;

/** The keys from `from` up to the next part were read at this revision. */
interface Part {
	readonly from: Uint8Array;
	readonly revision: number;
}

/** The result of a read. */
interface Contents {
	readonly entries: Map<string, Entry>;
	readonly parts: Part[];
	/** The first key that was not read, if the read has stopped at its limit. */
	rest?: Uint8Array;
}

/**
 * Asks for the leases that keys spell without being attached to them (core/client/keys.ts).
 * @returns the ids of those that may exist
 */
export async function strayLeases(connection: Connection, pairs: readonly Entry[]): Promise<Set<number>> {
	const ids = pairs.flatMap((pair) => [possibleLease(pair.key, pair)].filter((id) => id !== 0 && id !== pair.lease));
	return existing(connection, ids);
}

async function existing(connection: Connection, ids: Iterable<number>): Promise<Set<number>> {
	const found = new Set(ids);
	for (const id of found) {
		const answer = await connection.call(undefined, (client, call) =>
			timeToLive(client, call, id, Uint8Array.of(255), 0, 1),
		);
		if (answer.reason === LEASE_NOT_FOUND) found.delete(id);
	}
	return found;
}

export class RemoteView implements View {
	revision = NO_STATE;
	changes = 0;
	refusal = DONE;
	readonly leaseIdMax = LEASE_ID_MAX;
	readonly #connection: Connection;
	readonly #from: Uint8Array;
	readonly #to: Uint8Array;
	readonly #onChange: () => void;
	#contents: Contents = { entries: new Map(), parts: [] };
	/** A read stops after this many keys. */
	#limit = Infinity;
	#endOfGap: ((key: Uint8Array) => Uint8Array | undefined) | undefined;
	#leases = new Set<number>();
	/** The events that have led from an earlier revision to the present one. */
	#last: { readonly since: number; readonly events: readonly WatchEvent[] } | undefined;
	#reading: Promise<void> | undefined;
	#listening: AbortController | undefined;
	/** True if the owner moves the view on with `reach`, so that it can do without a slot for its watch. */
	#isPolled = false;
	#isClosed = false;
	/** Only a view that is asked for the times of its leases has one, so jobs and recipes send no further requests. */
	#voucher: Voucher | undefined;

	/** @param onChange is called after each revision, so the view remembers the events of only one */
	constructor(connection: Connection, from: Uint8Array, to: Uint8Array, onChange: () => void) {
		this.#connection = connection;
		this.#from = from;
		this.#to = to;
		this.#onChange = onChange;
	}

	get leaseIds(): number[] {
		return [...new Set(Array.from(this.#contents.entries.values(), ({ lease }) => lease))];
	}

	/** True if the watch has brought the pages that were read first up to the revision of the last one. */
	get isOneState(): boolean {
		return this.revision >= (this.#contents.parts.at(-1)?.revision ?? Infinity);
	}

	reach(revision: number): boolean {
		this.#isPolled = true;
		if (this.revision < revision && this.#isOpen) void this.#refresh();
		return this.revision >= revision;
	}

	find(key: Uint8Array, length?: number): Entry | undefined {
		return this.get(key.subarray(0, length));
	}

	get(key: Uint8Array): Entry | undefined {
		return this.#contents.entries.get(spellingOf(key));
	}

	entries(from: Uint8Array, to?: Uint8Array): Entry[] {
		const found = [...this.#contents.entries.values()].filter(({ key }) =>
			to ? Buffer.compare(key, from) >= 0 && Buffer.compare(key, to) < 0 : begins(key, from),
		);
		return found.sort((one, other) => Buffer.compare(one.key, other.key));
	}

	replay(prefix: Uint8Array, revision: number, listener: Listener): boolean {
		if (this.#last?.since !== revision) return false;
		for (const event of this.#last.events)
			if (begins(event.key, prefix)) listener.onEvent(event.key, event.isDeletion ? undefined : event);
		return true;
	}

	hasLease(id: number): boolean {
		return this.#leases.has(id);
	}

	get lapsedSeconds(): number {
		return this.#voucher?.lapsedSeconds ?? 0;
	}

	leaseSeconds(id: number): number {
		this.#voucher ??= new Voucher(this.#connection, {
			revision: () => this.revision,
			probe: () => this.#probe(),
			leases: () => (this.#isOpen ? Array.from(this.#contents.entries.values(), ({ lease }) => lease) : []),
			onChange: this.#onChange,
		});
		return this.#voucher.secondsOf(id);
	}

	skim(endOfGap: (key: Uint8Array) => Uint8Array | undefined): void {
		this.#endOfGap = endOfGap;
		this.#limit = SKIMMED_KEYS;
	}

	keepEtcdKeys(name: Uint8Array): void {
		this.#endOfGap = (key) => {
			const at = spellingOf(key.subarray(name.length + 1)).search(/[^0-9a-f]/);
			return at < 0 ? undefined : withPrefix(key.subarray(0, name.length + at + 2))[1];
		};
	}

	covers(key: Uint8Array | undefined): boolean {
		const { entries, rest } = this.#contents;
		if (!rest || (key && Buffer.compare(key, rest) < 0)) return true;
		this.#limit = Math.max(SKIMMED_KEYS, 2 * entries.size);
		// A read that the watch overtakes would be dropped.
		this.listen(false);
		if (this.#isOpen) void this.#refresh();
		return false;
	}

	listen(isOn: boolean): void {
		if (isOn === (this.#listening !== undefined)) return;
		this.#listening?.abort();
		this.#listening = isOn ? new AbortController() : undefined;
		if (this.#listening) void this.#follow(this.#listening.signal);
	}

	close(): void {
		this.#isClosed = true;
		this.listen(false);
	}

	get #isOpen(): boolean {
		return !this.#isClosed && this.refusal === DONE && this.#connection.isOpen;
	}

	#refresh(): Promise<void> {
		this.#reading ??= this.#attempt(() => this.#read()).then(() => {
			this.#reading = undefined;
			this.#onChange();
		});
		return this.#reading;
	}

	async #follow(signal: AbortSignal): Promise<void> {
		if (this.revision !== NO_STATE) await this.#attempt(() => this.#watch(this.revision, signal));
		while (this.#isOpen && !signal.aborted)
			await this.#attempt(async () => {
				const now = await this.#probe();
				return now.reason === DONE ? this.#watch(now.revision, signal) : now.reason;
			});
	}

	/** Asks the leader for the store's revision. */
	#probe(): Promise<{ readonly reason: number; readonly revision: number }> {
		return readPage(this.#connection, this.#from, this.#to, { keysOnly: true, limit: 1 });
	}

	/** Runs a step that returns a reason. It pauses after a failure that passes, and notes any other. */
	async #attempt(step: () => Promise<number>): Promise<void> {
		const reason = await step().catch((error) => {
			if (error instanceof WatchFailure) return error.reason;
			if (this.#connection.isOpen) throw error;
			return DONE;
		});
		if (reason === DONE) return;
		if (reason === COMPACTED || isPassing(reason)) return sleep(RETRY_MS_MIN, undefined, { ref: false });
		this.refusal = reason;
		this.#onChange();
	}

	async #read(): Promise<number> {
		const contents: Contents = { entries: new Map(), parts: [] };
		const reason = await this.#readPages(contents);
		if (reason !== DONE) return reason;
		const leases = await strayLeases(this.#connection, [...contents.entries.values()]);
		const [{ revision }] = contents.parts;
		if (revision < this.revision) return DONE;
		this.#last = { since: this.revision, events: difference(this.#contents.entries, contents.entries) };
		this.#contents = contents;
		this.#advance(revision, leases);
		return DONE;
	}

	/** Reads each page at the revision of the page before it, or at the latest revision if the history has moved on. */
	async #readPages(contents: Contents): Promise<number> {
		const { entries, parts } = contents;
		const keysMax = this.#limit;
		let [from, revision] = [this.#from, 0];
		while (entries.size < keysMax) {
			const limit = keysMax === Infinity ? 0 : keysMax - entries.size;
			let page = await readPage(this.#connection, from, this.#to, { limit, revision });
			if (page.reason === COMPACTED) {
				revision = 0;
				page = await readPage(this.#connection, from, this.#to, { limit });
			}
			if (page.reason !== DONE) return page.reason;
			revision ||= page.revision;
			if (revision !== parts.at(-1)?.revision) parts.push({ from, revision });
			for (const pair of page.pairs) {
				const endOfGap = this.#endOfGap?.(pair.key);
				if (!endOfGap) entries.set(spellingOf(pair.key), pair);
				from = endOfGap ?? nextKey(pair.key);
			}
			if (!page.more || page.pairs.length === 0) return DONE;
		}
		contents.rest = from;
		return DONE;
	}

	/** Applies the changes after a revision. If the view is older than that, they wait for a read. */
	async #watch(since: number, signal: AbortSignal): Promise<number> {
		const options = { revision: since + 1, isResumed: true, withProgress: true, signal };
		const quiet = this.#isPolled ? { onPlace() {} } : {};
		let applied = this.#readUpTo(since, signal);
		try {
			for await (const next of watchRange(this.#connection, this.#from, this.#to, { ...options, ...quiet })) {
				applied = applied.then(() => (this.revision < since ? undefined : this.#apply(next)));
				// During the read the watch must not pause, or it would fall behind the history. A rejection is thrown below.
				if (this.revision < since) applied.catch(() => {});
				else await applied;
			}
		} finally {
			await applied;
		}
		return DONE;
	}

	async #readUpTo(revision: number, signal: AbortSignal): Promise<void> {
		while (this.revision < revision && this.#isOpen && !signal.aborted) await this.#refresh();
	}

	async #apply({ events: all, revision }: Revision): Promise<void> {
		const puts = all.filter(({ isDeletion }) => !isDeletion);
		// The end of a lease without keys is no event, so ask again for the known ones.
		const known = [...this.#leases];
		const found = [...(await existing(this.#connection, known)), ...(await strayLeases(this.#connection, puts))];
		if (revision < this.revision) return;
		const { entries, parts } = this.#contents;
		const partOf = (key: Uint8Array) => parts.filter(({ from }) => Buffer.compare(from, key) <= 0).at(-1);
		const events = all.filter(({ key }) => revision > (partOf(key)?.revision ?? 0));
		for (const event of events) {
			if (event.isDeletion) entries.delete(spellingOf(event.key));
			else entries.set(spellingOf(event.key), event);
		}
		this.#last = { since: this.revision, events };
		this.#advance(revision, new Set([...found, ...[...this.#leases].filter((id) => !known.includes(id))]));
		this.#onChange();
	}

	#advance(revision: number, leases: Set<number>): void {
		this.revision = revision;
		this.#leases = leases;
		this.changes++;
	}
}

/** @returns the events that lead from one state to another, the deletions first */
function difference(before: Map<string, Entry>, after: Map<string, Entry>): WatchEvent[] {
	const events: WatchEvent[] = [];
	for (const [name, entry] of before) if (!after.has(name)) events.push({ ...entry, isDeletion: true });
	for (const [name, entry] of after)
		if (before.get(name)?.modRevision !== entry.modRevision) events.push({ ...entry, isDeletion: false });
	return events;
}

function begins(key: Uint8Array, prefix: Uint8Array): boolean {
	return Buffer.compare(key.subarray(0, prefix.length), prefix) === 0;
}
