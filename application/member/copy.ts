/**
 * This board's copy of the store, as a program may see it: never with a command half applied, and never older than a
 * state that the program has seen. The first copy after a boot has every write that had finished before that boot.
 */

import { compare, textFrom } from "../../core/bytes.ts";
import type { Call } from "../../core/client/call.ts";
import type { Client } from "../../core/client/client.ts";
import { isHidden, mayBeHidden } from "../../core/client/keys.ts";
import { copyOf } from "../../core/client/recipes/names.ts";
import { TIMEOUT_MS } from "../../core/client/timing.ts";
import { LEADER } from "../../core/raft/data/role.ts";
import type { Raft } from "../../core/raft/raft.ts";
import { DONE, KEY_NOT_FOUND } from "../../core/reasons.ts";
import { NO_LEASE } from "../../core/store/leases.ts";
import { Store } from "../../core/store/store.ts";
import { type Calls, Request } from "../access/call-queue.ts";
import type { Host } from "../access/host.ts";
import {
	type Entry,
	entryAt,
	hasLapsed,
	type Listener,
	NO_STATE,
	type Revisions,
	SHORTEST_LEASE_SECONDS,
	type View,
} from "../access/view.ts";
import { Listing } from "./listing.ts";

/**
 * Limits how many steps of the Raft node `finish` runs to complete a half-applied change to the store. No command or
 * snapshot needs that many, unless the flash is damaged.
 */
const TURNS_MAX = 1000;
const UNASKED = -1;
/**
 * No lease lapses within so many of the longest election timeouts, because an election is no outage. A lease that meets
 * an election lasts that long in the cluster too, since the new leader counts at least two of them.
 */
const ELECTIONS_MIN = 3;

/**
 * @param known an earlier result of this function. It saves an `instanceof`, which takes XS 2,000 instructions
 * @returns the node's store, however outdated; null while a change is half applied, and on a board without a usable
 * store
 */
export function committedOf(host: Host, known: Store | null = null): Store | null {
	const member = host.node?.member ?? null;
	if (member === null) return null;
	const { machine, raft, work } = member;
	if (!(machine === known || machine instanceof Store) || work.isMidway) return null;
	return raft.isBlank || raft.isWitness || raft.refusal.reason !== DONE ? null : (machine as Store);
}

/**
 * The board's copy of the store. Outside a turn of the runtime, call `finish` before reading, because a change may be
 * half applied.
 */
export class Copy implements View {
	protected readonly host: Host;
	/**
	 * The lowest revision that the program may see, so that its reads never go back in time, even while the node rebuilds
	 * its store. It is UNASKED after a boot, Infinity while the leader is asked, then the leader's revision, and from
	 * then on the highest revision that the program has seen.
	 */
	floor = UNASKED;
	/** The store that the program reads, as set by `look`; null while it is missing, outdated or partly changed. */
	protected store: Store | null = null;
	/** The copy has all that a leader had committed at this time, by the node's clock. */
	protected vouchedMs = 0;
	lapsedSeconds = 0;
	/**
	 * Only on a board that has lagged: a leader's commit index that the node has not applied yet, and when the leader
	 * stated it. A board that is always a little behind gets its vouchers this way.
	 */
	declare private awaitedIndex?: number;
	declare private awaitedMs: number;

	constructor(host: Host) {
		this.host = host;
	}

	get revision(): number {
		return this.store?.revision ?? NO_STATE;
	}

	get changes(): number {
		return this.store === null ? NO_STATE : this.store.revision + this.store.leases.changes;
	}

	get leaseIdMax(): number {
		return this.store === null ? 0 : this.store.appliedIndex;
	}

	get leaseIds(): ArrayLike<number> {
		return this.store?.leases.ids ?? [];
	}

	/** Asks the leader for the cluster's current revision, if this board has not learned it since its boot. */
	protected ask(calls: Calls, nowMs: number): void {
		if (this.floor !== UNASKED || !calls.link.hasLeader || committedOf(this.host) === null) return;
		this.floor = Infinity;
		// The program sees nothing until the copy has reached the answer.
		this.vouchedMs = this.host.node?.member?.raft.nowMs ?? 0;
		calls.add(new FirstRead(this), nowMs + TIMEOUT_MS);
	}

	/**
	 * Refreshes `store` after the Raft node has run: it is null unless the node's store is consistent and at least at
	 * revision `floor`. Then `floor` advances to the store's revision, so that reads never go back in time.
	 */
	protected look(): void {
		const store = committedOf(this.host, this.store);
		this.store = null;
		if (store === null || this.floor === UNASKED || store.revision < this.floor) return;
		if (this.host.node?.member?.applier.isReplaying) return;
		this.floor = store.revision;
		this.store = store;
	}

	/** Takes the latest voucher of a leader, and finds the leases that have outlived it. */
	protected reviewLeases(): void {
		const raft = this.host.node?.member?.raft;
		if (!raft || this.floor === UNASKED || this.floor === Infinity) return;
		this.takeVoucher(raft);
		const silentMs = raft.nowMs - this.vouchedMs;
		if (silentMs < ELECTIONS_MIN * raft.configuration.electionMsMax) this.lapsedSeconds = 0;
		else if (this.store !== null) this.lapsedSeconds = longestLeaseWithin(this.store, silentMs / 1000);
	}

	/** To hear a leader is not enough: the node must also have applied what that leader had committed then. */
	private takeVoucher(raft: Raft): void {
		const isLeader = raft.role === LEADER;
		const index = isLeader ? Math.max(raft.commitIndex, raft.termStartIndex) : raft.leaderCommitIndex;
		const heardMs = isLeader ? raft.heldSinceMs() : raft.leaderHeardMs;
		if (raft.appliedIndex >= index) {
			if (heardMs > this.vouchedMs) this.vouchedMs = heardMs;
		} else if (index < Infinity && raft.appliedIndex >= (this.awaitedIndex ?? 0)) {
			if (this.awaitedMs > this.vouchedMs) this.vouchedMs = this.awaitedMs;
			this.awaitedIndex = index;
			this.awaitedMs = heardMs;
		}
	}

	/**
	 * Runs the Raft node until no change to the store is half applied, so that a read sees a consistent state, and then
	 * refreshes `store`. Never call it from inside the node.
	 * @returns the store, or null if it is missing, outdated or still inconsistent
	 */
	protected finish(): Store | null {
		const { host } = this;
		for (let turns = 0; turns < TURNS_MAX && host.node?.member?.work.isMidway; turns++) {
			host.node.turn();
			host.wake();
		}
		this.look();
		return this.store;
	}

	reach(revision: number): boolean {
		return this.store !== null && this.store.revision >= revision;
	}

	find(key: Uint8Array, length?: number): Revisions | undefined {
		const { store } = this;
		return store?.view.get(key, 0, length ?? key.length, 0) ? store.view.found : undefined;
	}

	get(key: Uint8Array): Entry | undefined {
		return this.store !== null && this.find(key) ? foundIn(this.store) : undefined;
	}

	value(key: Uint8Array, asBytes: boolean): string | Uint8Array | undefined {
		const found = this.find(key);
		return found && !hasLapsed(this, found) ? valueIn(this.store as Store, asBytes) : undefined;
	}

	entries(from: Uint8Array, to?: Uint8Array): Iterable<Entry> {
		return this.scan(from, false, to) as Iterable<Entry>;
	}

	*scan(from: Uint8Array, mayPause = true, to?: Uint8Array): Iterable<Entry | undefined> {
		const listing = new Listing(from, this.host.limits, to);
		for (let store = this.finish(); store !== null; store = this.finish()) {
			if (listing.next(store, mayPause)) yield foundIn(store);
			else if (listing.hasMore) yield undefined;
			else return;
		}
	}

	/**
	 * Serves `Cluster.list`. It creates no `Entry` objects, because on XS a new typed array costs more than finding a
	 * key. It has few variables, because XS copies a generator's variables twice at each `yield`.
	 */
	*pairs(prefix: Uint8Array, asBytes: boolean): Iterable<[string, string | Uint8Array]> {
		const listing = new Listing(prefix, this.host.limits);
		for (let key = this.nextShown(listing); key !== undefined; key = this.nextShown(listing))
			yield [key, valueIn(this.store as Store, asBytes)];
	}

	/** @returns the next key, skipping Balsa's internal keys and those of lapsed leases */
	private nextShown(listing: Listing): string | undefined {
		const store = this.finish();
		while (store !== null && listing.next(store, false)) {
			if (this.lapsedSeconds > 0 && hasLapsed(this, store.view.found)) continue;
			const { bytes } = store.keys;
			const { keyLength, keyOffset } = store.view.found;
			if (!mayBeHidden(bytes, keyOffset, keyLength, store.appliedIndex) || !isHidden(foundIn(store), this))
				return textFrom(bytes, keyOffset, keyLength);
		}
		return undefined;
	}

	isUnchanged(prefix: Uint8Array, since: number): boolean {
		return this.store !== null && isUnchangedIn(this.store, prefix, since);
	}

	/**
	 * Tells the listener each change to a key with this prefix after the revision `since`. It allocates nothing for the
	 * changes of other keys.
	 */
	replay(prefix: Uint8Array, since: number, listener: Listener): boolean {
		const { store } = this;
		if (store === null || since < store.history.compacted) return false;
		const { history, keys, view } = store;
		let index = history.count;
		while (index > 0 && history.revisionOf(history.at(index - 1)) > since) index--;
		for (; index < history.count; index++) {
			const event = history.at(index);
			const slot = history.slots[event];
			if (!hasPrefix(store, slot, prefix)) continue;
			const key = copyOf(keys.bytes, keys.keyOffset(slot), keys.keyLength(slot));
			const revision = history.revisionOf(event);
			listener.onEvent(key, view.look(slot, history.after(revision), revision) ? foundIn(store) : undefined);
		}
		return true;
	}

	hasLease(id: number): boolean {
		return this.store !== null && this.store.leases.find(id) !== NO_LEASE;
	}

	leaseSeconds(id: number): number {
		const leases = this.store?.leases;
		return leases?.seconds[leases.find(id)] || SHORTEST_LEASE_SECONDS;
	}
}

/** @returns the time of the longest lease that is no longer than `most` seconds */
function longestLeaseWithin({ leases }: Store, most: number): number {
	const { ids, seconds } = leases;
	let longest = SHORTEST_LEASE_SECONDS;
	for (let slot = ids.length - 1; slot > NO_LEASE; slot--)
		if (ids[slot] !== 0 && seconds[slot] > longest && seconds[slot] <= most) longest = seconds[slot];
	return longest;
}

function hasPrefix({ keys }: Store, slot: number, prefix: Uint8Array): boolean {
	const length = Math.min(keys.keyLength(slot), prefix.length);
	return compare(keys.bytes, keys.keyOffset(slot), length, prefix, 0, prefix.length) === 0;
}

/** @returns true if the store's history shows that no key with this prefix has changed after the revision `since` */
export function isUnchangedIn(store: Store, prefix: Uint8Array, since: number): boolean {
	const { history } = store;
	if (since < history.compacted || since > store.revision) return false;
	for (let index = history.count - 1; index >= 0 && history.revisionOf(history.at(index)) > since; index--)
		if (hasPrefix(store, history.slots[history.at(index)], prefix)) return false;
	return true;
}

function valueIn({ keys, view }: Store, asBytes: boolean): string | Uint8Array {
	const { pairLength, pairOffset, valueLength } = view.found;
	const offset = pairOffset + pairLength - valueLength;
	return asBytes ? copyOf(keys.bytes, offset, valueLength) : textFrom(keys.bytes, offset, valueLength);
}

function foundIn({ keys, view }: Store): Entry {
	return entryAt(keys.bytes, view.found);
}

/**
 * A linearizable read of any key, whose answer has the cluster's revision. The commit index in an AppendEntries message
 * would not do, because its sender may have been deposed, or may not have committed an entry of its own term yet.
 */
class FirstRead extends Request {
	private readonly copy: Copy;

	constructor(copy: Copy) {
		super();
		this.copy = copy;
	}

	override get isUrgent(): boolean {
		return true;
	}

	begin(client: Client, call: number): number {
		return client.get(call, Uint8Array.of(1), 0, 1);
	}

	end(reason: number, call: Call | null): void {
		this.copy.floor = call !== null && (reason === DONE || reason === KEY_NOT_FOUND) ? call.revision : UNASKED;
	}
}
