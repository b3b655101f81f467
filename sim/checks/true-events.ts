/**
 * Every change of a key that truly happened, by revision. The first node that reaches a revision shows it: which live
 * keys have it, and which keys are gone. This does not look at the node's history, which watches are served from.
 */
import { NO_LEASE } from "../../core/store/leases.ts";
import type { Store } from "../../core/store/store.ts";
import { turnedBack } from "../faults/memory-strikes.ts";
import { hexOf } from "../history/history.ts";
import type { SimulatedNode } from "../world/node.ts";

/** A change of a key. Keys and values are in hexadecimal digits. */
export interface TrueEvent {
	readonly revision: number;
	readonly key: string;
	/** null for a deletion. */
	readonly value: string | null;
	/** The value before, null if the key did not exist. */
	readonly before: string | null;
}

export class TrueEvents {
	/** In the order of their revisions, and of the keys in each. */
	readonly events: TrueEvent[] = [];
	/** The highest revision that any node has reached. */
	revision = 0;
	private readonly live = new Map<string, string>();

	/** Listens to a node that has just booted. */
	listen(node: SimulatedNode): void {
		const store = node.replica?.member?.store;
		if (store === undefined) return;
		const apply = store.apply.bind(store);
		store.apply = (index, type, bytes, offset, length) => {
			const reply = apply(index, type, bytes, offset, length);
			if (store.revision > this.revision) this.learn(store);
			return reply;
		};
		const resume = store.resume.bind(store);
		store.resume = (bytes, offset, length) => {
			const reply = resume(bytes, offset, length);
			if (store.revision > this.revision) this.learn(store);
			return reply;
		};
	}

	/** Compares the keys of a store with those after the revision before. */
	private learn({ everyKey, keys, revision, view, work }: Store): void {
		const { left } = work;
		const { found } = view;
		const gone = new Set(this.live.keys());
		const changes: [string, string | null][] = [];
		this.revision = revision;
		for (view.seek(everyKey, 0, NO_LEASE); view.next();) {
			const key = hexOf(keys.bytes, found.keyOffset, found.keyLength);
			gone.delete(key);
			if (found.modRevision === revision)
				changes.push([key, turnedBack(hexOf(keys.bytes, found.valueOffset, found.valueLength))]);
		}
		// The node does not pay for this look.
		work.left = left;
		for (const key of gone) changes.push([key, null]);
		for (const [key, value] of changes.sort(([one], [other]) => (one < other ? -1 : 1))) {
			this.events.push({ revision, key, value, before: this.live.get(key) ?? null });
			if (value === null) this.live.delete(key);
			else this.live.set(key, value);
		}
	}

	/** @returns what `isWanted` of the events after a revision and up to another */
	between(after: number, last: number, isWanted: (event: TrueEvent) => boolean): TrueEvent[] {
		const { events } = this;
		let at = events.length;
		while (at > 0 && events[at - 1].revision > after) at--;
		const found: TrueEvent[] = [];
		for (; at < events.length && events[at].revision <= last; at++) if (isWanted(events[at])) found.push(events[at]);
		return found;
	}
}
