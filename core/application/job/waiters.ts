/** Reads the queue of boards that run a job or wait to run it, from a local copy of the store's keys. */
import { EXCLUDING, isInQueueOf, isWaiter, waiterRange } from "../../client/keys";
import type { Entry, View } from "../view";

/**
 * @returns the store entries of the boards that queue for a job in one mode (`kind`: exclusive or shared). They are
 * sorted by key, not by queue position
 */
export function* waitersIn(view: View, name: Uint8Array, kind: string): Iterable<Entry> {
	const range = waiterRange(name, kind, view.leaseIdMax);
	for (const entry of view.entries(range[0], range[1]))
		if (isInQueueOf(name, entry.key) && isWaiter(entry, view)) yield entry;
}

/** @returns the store entry of the board that has queued longest among those that want the job exclusively */
export function firstWaiter(view: View, name: Uint8Array): Entry | undefined {
	let first: Entry | undefined;
	for (const waiter of waitersIn(view, name, EXCLUDING))
		if (!first || waiter.createRevision < first.createRevision) first = waiter;
	return first;
}
