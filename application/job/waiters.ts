/** Reads the queue of boards that run a job or wait to run it, from a local copy of the store's keys. */
import { copy } from "../../core/bytes.ts";
import {
	ETCD_SUFFIX_BYTES_MAX,
	EXCLUDING,
	isInQueueOf,
	isSharing,
	isWaiter,
	spellingOf,
	waiterRange,
	writeEtcdSuffix,
} from "../../core/client/keys.ts";
import { copyOf } from "../../core/client/recipes/names.ts";
import type { Entry, View } from "../access/view.ts";

/**
 * @returns the store entries of the boards that queue for a job in one mode (`kind`: exclusive or shared). They are
 * sorted by key, not by queue position
 */
export function* waitersIn(view: View, name: Uint8Array, kind: string): Iterable<Entry> {
	const range = waiterRange(name, kind, view.leaseIdMax);
	for (const entry of view.entries(range[0], range[1]))
		if (isInQueueOf(name, entry.key) && isWaiter(entry, view)) yield entry;
}

/**
 * @returns true for a process whose pins are only simulated. Its label ends with " (simulated)", or its amount of a
 * share has a leading zero, which every release reads as the same amount
 */
export function isSimulated({ key, value }: Entry): boolean {
	return (isSharing(key) ? /^0\d/ : / \(simulated\)$/).test(spellingOf(value));
}

/** @returns the store entry of the board that has queued longest among those that want the job exclusively */
export function firstWaiter(view: View, name: Uint8Array): Entry | undefined {
	let first: Entry | undefined;
	for (const waiter of waitersIn(view, name, EXCLUDING))
		if (!first || waiter.createRevision < first.createRevision) first = waiter;
	return first;
}

/**
 * Looks up the keys that an etcd client would have with each lease, because thousands of the program's keys may sort
 * between them.
 * @returns the store entry of the etcd client that has queued longest, if it has queued before the revision `position`
 */
export function etcdWaiterAhead(view: View, name: Uint8Array, position: number): Entry | undefined {
	const ids = view.leaseIds;
	// One buffer serves all lookups, because on XS a new typed array costs more than finding a key.
	const key = new Uint8Array(name.length + ETCD_SUFFIX_BYTES_MAX);
	copy(key, 0, name, 0, name.length);
	let first: Entry | undefined;
	for (let at = 0; at < ids.length; at++)
		for (let radix = 10; radix <= 16 && ids[at] > 0; radix += 6) {
			const length = writeEtcdSuffix(key, name.length, ids[at], radix);
			const found = view.find(key, length);
			if (found?.lease === ids[at] && found.createRevision < (first?.createRevision ?? position))
				first = view.get(copyOf(key, 0, length));
		}
	return first;
}
