/** This board's copy of the store, as a program may see it: never half changed, and never older than it was before. */
import { nextKey } from "../client/recipes/names";
import { prefixEnd } from "../client/store-calls";
import { NOBODY } from "../configuration";
import { DONE } from "../reasons";
import { NO_LEASE } from "../store/leases";
import { Range } from "../store/range";
import { Store } from "../store/store";
import type { Host } from "./host";

/** Far more turns than the longest command and the largest snapshot take. Only damaged flash reaches it. */
const TURNS_MAX = 1000;

export class Copy {
	private readonly host: Host;
	/**
	 * The highest revision that the program has seen, or -1. The store falls below it while the node rebuilds its state.
	 */
	private revision = -1;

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

	/** As `committed`, but also null while the store is behind. */
	look(): Store | null {
		const store = this.committed();
		const member = this.host.node?.member;
		if (store === null || !member || store.revision < this.revision) return null;
		// After a boot the store has the last snapshot, whose values may be days old even if the log has no later entry. So
		// wait until a leader is known.
		const isUnconfirmed = this.revision < 0 && store.revision > 0 && member.raft.leader === NOBODY;
		if (member.applier.isReplaying || isUnconfirmed) return null;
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
