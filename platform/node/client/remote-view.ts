/**
 * The view of a process that has no copy of the store. It reads a range of keys from the leader. While it listens, it
 * watches the range from the revision of that read, and reads again if it has fallen behind the history.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { isPassing } from "../../../core/application/errors";
import { type Entry, type Listener, NO_STATE, type View } from "../../../core/application/view";
import { type Pair, spelledLease, spellingOf } from "../../../core/client/keys";
import { timeToLive } from "../../../core/client/leases";
import { RETRY_MS_MIN } from "../../../core/client/timing";
import { COMPACTED, DONE, LEASE_NOT_FOUND } from "../../../core/reasons";
import type { Connection } from "./connection";
import { readRange } from "./range";
import { type Revision, type WatchEvent, WatchFailure, watchRange } from "./watch";

/**
 * Asks for the leases that keys spell without being attached to them (core/client/keys.ts).
 * @returns the ids of those that may exist
 */
export async function strayLeases(connection: Connection, pairs: readonly Pair[]): Promise<Set<number>> {
	const ids = pairs.flatMap(({ key, lease }) => ([0, lease].includes(spelledLease(key)) ? [] : spelledLease(key)));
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
	readonly #connection: Connection;
	readonly #from: Uint8Array;
	readonly #to: Uint8Array;
	readonly #onChange: () => void;
	#entries = new Map<string, Entry>();
	#leases = new Set<number>();
	/** The events that have led from an earlier revision to the present one. */
	#last: { readonly since: number; readonly events: readonly WatchEvent[] } | undefined;
	#reading: Promise<void> | undefined;
	#listening: AbortController | undefined;
	/** True if the owner moves the view on with `reach`, so that it can do without a slot for its watch. */
	#isPolled = false;
	#isClosed = false;

	/** @param onChange is called after each revision, so the view remembers the events of only one */
	constructor(connection: Connection, from: Uint8Array, to: Uint8Array, onChange: () => void) {
		this.#connection = connection;
		this.#from = from;
		this.#to = to;
		this.#onChange = onChange;
	}

	reach(revision: number): boolean {
		this.#isPolled = true;
		if (this.revision < revision && this.#isOpen) void this.#refresh();
		return this.revision >= revision;
	}

	find(key: Uint8Array): Entry | undefined {
		return this.get(key);
	}

	get(key: Uint8Array): Entry | undefined {
		return this.#entries.get(spellingOf(key));
	}

	entries(prefix: Uint8Array): Entry[] {
		const found = [...this.#entries.values()].filter(({ key }) => begins(key, prefix));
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
		while (this.#isOpen && !signal.aborted) {
			if (this.revision !== NO_STATE) await this.#attempt(() => this.#watch(signal));
			if (!signal.aborted) await this.#refresh();
		}
	}

	/** Runs a step that returns a reason. It pauses after a failure that passes, and notes any other. */
	async #attempt(step: () => Promise<number>): Promise<void> {
		const reason = await step().catch((error) => {
			if (error instanceof WatchFailure) return error.reason;
			if (this.#connection.isOpen) throw error;
			return DONE;
		});
		if (reason === DONE) return;
		if (reason === COMPACTED || isPassing(reason)) await sleep(RETRY_MS_MIN, undefined, { ref: false });
		else this.refusal = reason;
	}

	async #read(): Promise<number> {
		const { isOneState, pairs, reason, revision } = await readRange(this.#connection, this.#from, this.#to, {});
		if (reason !== DONE) return reason;
		if (!isOneState) return COMPACTED;
		const leases = await strayLeases(this.#connection, pairs);
		if (revision <= this.revision) return DONE;
		this.#entries = new Map(pairs.map((pair) => [spellingOf(pair.key), pair]));
		this.#last = undefined;
		this.#advance(revision, leases);
		return DONE;
	}

	async #watch(signal: AbortSignal): Promise<number> {
		const options = { revision: this.revision + 1, isResumed: true, withProgress: true, signal };
		const quiet = this.#isPolled ? { onPlace() {} } : {};
		for await (const next of watchRange(this.#connection, this.#from, this.#to, { ...options, ...quiet }))
			await this.#apply(next);
		return DONE;
	}

	async #apply({ events, revision }: Revision): Promise<void> {
		const puts = events.filter(({ isDeletion }) => !isDeletion);
		// The end of a lease without keys is no event, so ask again for the known ones.
		const known = [...this.#leases];
		const found = [...(await existing(this.#connection, known)), ...(await strayLeases(this.#connection, puts))];
		if (revision < this.revision) return;
		for (const event of events) {
			if (event.isDeletion) this.#entries.delete(spellingOf(event.key));
			else this.#entries.set(spellingOf(event.key), event);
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

function begins(key: Uint8Array, prefix: Uint8Array): boolean {
	return Buffer.compare(key.subarray(0, prefix.length), prefix) === 0;
}
