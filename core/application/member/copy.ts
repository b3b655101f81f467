/**
 * This board's copy of the store, as a program may see it: never half changed, and never older than it was before. The
 * first copy after a boot has every write that had finished before that boot.
 */

import { compare } from "../../bytes";
import type { Call } from "../../client/call";
import type { Client } from "../../client/client";
import { endOf, nextKey } from "../../client/recipes/names";
import { TIMEOUT_MS } from "../../client/timing";
import { DONE, KEY_NOT_FOUND } from "../../reasons";
import { leaderAgeMs } from "../../replica/calls/node-reads";
import { NO_LEASE } from "../../store/leases";
import { Range } from "../../store/range";
import { Store } from "../../store/store";
import { type Calls, Request } from "../calls";
import type { Host } from "../host";
import { type Entry, entryAt, type Listener, NO_STATE, type Revisions, type View } from "../view";

/** Far more turns than the longest command and the largest snapshot take. Only damaged flash reaches it. */
const TURNS_MAX = 1000;
const UNASKED = -1;

/** @returns the store, however old; null while it is half changed, and on a board that has none */
export function committedOf(host: Host): Store | null {
	const member = host.node?.member ?? null;
	if (member === null) return null;
	const { machine, raft, work } = member;
	if (!(machine instanceof Store) || work.isMidway) return null;
	return raft.isBlank || raft.isWitness || raft.refusal.reason !== DONE ? null : machine;
}

/** Outside a turn of the runtime, call `finish` before reading. On a client, the copy never has a state. */
export class Copy implements View {
	private readonly host: Host;
	/**
	 * The lowest revision that the program may see: first the leader's, and then the highest that the program has seen.
	 * It is UNASKED after a boot, and Infinity until the leader has answered. The store falls below it while the node
	 * rebuilds its state.
	 */
	floor = UNASKED;
	/** The store at the last `look`, if the program may see it. */
	private store: Store | null = null;

	constructor(host: Host) {
		this.host = host;
	}

	get revision(): number {
		return this.store?.revision ?? NO_STATE;
	}

	get changes(): number {
		return this.store === null ? NO_STATE : this.store.revision + this.store.leases.changes;
	}

	/** The revision that the node has applied, whether the program may see it or not. */
	get applied(): number {
		return this.host.node?.member?.machine.revision ?? 0;
	}

	/** The revision of the log that this boot has found; 0 until the node has applied that log. */
	get bootRevision(): number {
		const member = this.host.node?.member;
		if (!member) return 0;
		return member.raft.appliedIndex === member.applier.bootIndex ? this.applied : member.applier.bootRevision;
	}

	/** Asks the leader for its revision, if the copy still waits for that. */
	ask(calls: Calls, nowMs: number): void {
		if (this.floor !== UNASKED || !calls.link.hasLeader || committedOf(this.host) === null) return;
		this.floor = Infinity;
		calls.add(new FirstRead(this), nowMs + TIMEOUT_MS);
	}

	/** Follows the node after its turn. */
	look(): void {
		const store = committedOf(this.host);
		this.store = null;
		if (store === null || this.floor === UNASKED || store.revision < this.floor) return;
		if (this.host.node?.member?.applier.isReplaying) return;
		this.floor = store.revision;
		this.store = store;
	}

	/**
	 * As `look`, but first lets the node finish a change that is half done. Never call it within a turn of the node.
	 * @returns null if there is no copy
	 */
	finish(): Store | null {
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

	find(key: Uint8Array): Revisions | undefined {
		const { store } = this;
		return store?.view.get(key, 0, key.length, 0) ? store.view.found : undefined;
	}

	get(key: Uint8Array): Entry | undefined {
		return this.store !== null && this.find(key) ? foundIn(this.store) : undefined;
	}

	/** It seeks again for each key, because the caller may read other keys in between, or await. */
	*entries(prefix: Uint8Array): Iterable<Entry> {
		const rest = rangeOf(prefix);
		for (let store = this.finish(); store !== null; store = this.finish()) {
			store.view.seek(rest, 0, NO_LEASE);
			if (!store.view.next()) return;
			const entry = foundIn(store);
			rest.bytes = nextKey(entry.key);
			rest.length = rest.bytes.length;
			yield entry;
		}
	}

	/** It allocates nothing for the changes of other keys. */
	replay(prefix: Uint8Array, since: number, listener: Listener): boolean {
		const { store } = this;
		if (store === null || since < store.history.compacted) return false;
		const { history, keys, view } = store;
		let index = history.count;
		while (index > 0 && history.revisionOf(history.at(index - 1)) > since) index--;
		for (; index < history.count; index++) {
			const event = history.at(index);
			const slot = history.slots[event];
			const offset = keys.keyOffset(slot);
			const length = keys.keyLength(slot);
			if (compare(keys.bytes, offset, Math.min(length, prefix.length), prefix, 0, prefix.length) !== 0) continue;
			const key = keys.bytes.slice(offset, offset + length);
			const revision = history.revisionOf(event);
			listener.onEvent(key, view.look(slot, history.after(revision), revision) ? foundIn(store) : undefined);
		}
		return true;
	}

	hasLease(id: number): boolean {
		return this.store !== null && this.store.leases.find(id) !== NO_LEASE;
	}

	/** @returns true if the copy shows that a lease has ended. Its id is the log index of its grant */
	hasEnded(lease: number): boolean {
		return this.store !== null && this.store.appliedIndex >= lease && !this.hasLease(lease);
	}

	hasEvicted(session: number): boolean {
		return this.store !== null && this.store.appliedIndex >= session && !this.store.sessions.find(session);
	}

	/** @returns true if this board is a member that has yet to apply a revision */
	isBehind(revision: number): boolean {
		return !this.host.remote && this.applied < Math.max(revision, this.floor);
	}

	/** @returns false if this board is a member whose copy has not reached a revision, or is missing for long */
	keepsUp(revision: number): boolean {
		const { node, remote } = this.host;
		if (remote) return true;
		return this.applied >= revision && (this.store !== null || node?.member?.work.isMidway === true);
	}

	/** @returns the term of a leader that the node has heard since that time; -1 for none, and 0 on a client */
	termSince(sinceMs: number): number {
		const raft = this.host.node?.member?.raft;
		if (!raft) return this.host.remote ? 0 : -1;
		return raft.nowMs - leaderAgeMs(raft) < sinceMs ? -1 : raft.term;
	}
}

function foundIn({ keys, view }: Store): Entry {
	return entryAt(keys.bytes, view.found);
}

/**
 * A linearizable read of any key, whose answer has the cluster's revision. The commit index of an append would not do,
 * because its sender may have been deposed, or may not have committed an entry of its own term yet.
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

/** @returns the range of the keys that begin with a prefix */
export function rangeOf(prefix: Uint8Array): Range {
	const range = new Range(prefix);
	range.length = prefix.length;
	range.endBytes = endOf(prefix);
	range.endLength = range.endBytes.length;
	range.hideUsers();
	return range;
}
