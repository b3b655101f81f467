/** Reads the queue of a job from a view of the store. */
import { EXCLUDING, isInQueueOf, isWaiter, waiterRange } from "../../client/keys";
import type { Entry, View } from "../view";

/**
 * @returns a job's waiters of one kind (exclusive or sharing), in the order of their keys, which is not the order of
 * the queue
 */
export function* waitersIn(view: View, name: Uint8Array, kind: string): Iterable<Entry> {
	const range = waiterRange(name, kind, view.leaseIdMax);
	for (const entry of view.entries(range[0], range[1]))
		if (isInQueueOf(name, entry.key) && isWaiter(entry, view)) yield entry;
}

/** @returns the oldest of the waiters that want the job exclusively */
export function firstWaiter(view: View, name: Uint8Array): Entry | undefined {
	let first: Entry | undefined;
	for (const waiter of waitersIn(view, name, EXCLUDING))
		if (!first || waiter.createRevision < first.createRevision) first = waiter;
	return first;
}
