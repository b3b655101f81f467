/**
 * This board's copy of the store, as a program may see it: never half changed, and never older than it was before. The
 * first copy after a boot has every write that had finished before that boot.
 */
import type { Call } from "../../client/call";
import type { Client } from "../../client/client";
import { nextKey } from "../../client/recipes/names";
import { prefixEnd } from "../../client/store-calls";
import { TIMEOUT_MS } from "../../client/timing";
import { DONE, KEY_NOT_FOUND } from "../../reasons";
import { NO_LEASE } from "../../store/leases";
import { Range } from "../../store/range";
import { Store } from "../../store/store";
import { type Calls, Request } from "../calls";
import type { Host } from "../host";

/** Far more turns than the longest command and the largest snapshot take. Only damaged flash reaches it. */
const TURNS_MAX = 1000;
const UNASKED = -1;

export class Copy {
	private readonly host: Host;
	/**
	 * The lowest revision that the program may see: first the leader's, and then the highest that the program has seen.
	 * It is UNASKED after a boot, and Infinity until the leader has answered. The store falls below it while the node
	 * rebuilds its state.
	 */
	revision = UNASKED;

	constructor(host: Host) {
		this.host = host;
	}

	/** @returns the store, however old; null while it is half changed, and on a node that has none */
	committed(): Store | null {
		const member = this.host.node?.member ?? null;
		if (member === null) return null;
		const { machine, raft, work } = member;
		if (!(machine instanceof Store) || work.isMidway) return null;
		return raft.isBlank || raft.isWitness || raft.refusal.reason !== DONE ? null : machine;
	}

	/** Asks the leader for its revision, if the copy still waits for that. */
	ask(calls: Calls, nowMs: number): void {
		if (this.revision !== UNASKED || !calls.link.hasLeader || this.committed() === null) return;
		this.revision = Infinity;
		calls.add(new FirstRead(this), nowMs + TIMEOUT_MS);
	}

	/** As `committed`, but also null while the store is behind. */
	look(): Store | null {
		const store = this.committed();
		if (store === null || this.revision === UNASKED || store.revision < this.revision) return null;
		if (this.host.node?.member?.applier.isReplaying) return null;
		this.revision = store.revision;
		return store;
	}

	/** As `look`, but first lets the node finish a change that is half done. Never call it within a turn of the node. */
	finish(): Store | null {
		const { host } = this;
		for (let turns = 0; turns < TURNS_MAX && host.node?.member?.work.isMidway; turns++) {
			host.node.turn();
			host.wake();
		}
		return this.look();
	}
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
		this.copy.revision = call !== null && (reason === DONE || reason === KEY_NOT_FOUND) ? call.revision : UNASKED;
	}
}

/** @returns the range of the keys that begin with a prefix */
export function rangeOf(prefix: Uint8Array): Range {
	const range = new Range(prefix);
	range.length = prefix.length;
	range.endBytes = new Uint8Array(prefix.length + 1);
	range.endLength = prefixEnd(range.endBytes, prefix, 0, prefix.length);
	range.hideUsers();
	return range;
}

/**
 * Iterates over the keys with a prefix. It seeks again for each key, because the caller may use the store's view in
 * between.
 * @returns the store, once for each key, with its view at that key
 */
export function* keysWith(prefix: Uint8Array, storeOf: () => Store | null): Iterable<Store> {
	const rest = rangeOf(prefix);
	for (let store = storeOf(); store !== null; store = storeOf()) {
		const { keys, view } = store;
		view.seek(rest, 0, NO_LEASE);
		if (!view.next()) return;
		rest.bytes = nextKey(keys.bytes.subarray(view.found.keyOffset, view.found.keyOffset + view.found.keyLength));
		rest.length = rest.bytes.length;
		yield store;
	}
}
