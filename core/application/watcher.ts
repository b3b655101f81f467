/**
 * One `Cluster.watch`. It reads the history of this board's copy, so it costs the cluster nothing. If the history does
 * not reach back to the last revision that the watch has reported, the watch compares the keys that it knows with the
 * current ones, and reports the difference.
 */
import type { Store } from "../store/store";
import { CALLBACK_WATCH } from "../text/thrown";
import { textFrom, valueAt } from "./data";
import { guarded } from "./errors";
import { KeySet } from "./key-set";
import { keysWith, rangeOf } from "./member/copy";
import type { Activity, Runtime } from "./runtime";

/** Used instead of a revision while the watch has reported nothing yet. */
const NOTHING = -1;

/**
 * The callback of `Cluster.watch`.
 * @param value the key's new value, or `undefined` if the key was deleted
 */
export type OnChange<Value = string> = (key: string, value: Value | undefined) => unknown;

/** @returns true for keys that programs do not see: the record of a client key, and a waiter of `lead` or of a lock */
export function isHidden(key: string): boolean {
	return key.charCodeAt(0) === 0 || /\/[wr][0-9a-f]{12}$/.test(key);
}

export class Watcher implements Activity {
	isOver = false;
	private readonly runtime: Runtime;
	private readonly prefix: Uint8Array;
	private readonly range;
	private readonly onChange: OnChange<never>;
	private readonly asBytes: boolean;
	/** The application has all changes up to this revision. */
	private revision = NOTHING;
	/** The keys that exist, as far as the application knows. */
	private readonly known = new KeySet();

	constructor(runtime: Runtime, prefix: Uint8Array, onChange: OnChange<never>, asBytes: boolean) {
		this.runtime = runtime;
		this.prefix = prefix;
		this.range = rangeOf(prefix);
		this.onChange = onChange;
		this.asBytes = asBytes;
	}

	close(): void {
		this.isOver = true;
	}

	turn(_nowMs: number, store: Store | null): number {
		if (store === null || store.revision === this.revision || this.isOver) return Infinity;
		if (this.revision < store.history.compacted) this.reportDifference(store);
		else this.reportEvents(store);
		this.revision = store.revision;
		return Infinity;
	}

	private reportEvents(store: Store): void {
		const { history, keys, view } = store;
		let index = history.count;
		while (index > 0 && history.revisionOf(history.at(index - 1)) > this.revision) index--;
		for (; index < history.count; index++) {
			const event = history.at(index);
			const slot = history.slots[event];
			if (!this.range.has(keys, slot)) continue;
			const key = keys.bytes.slice(keys.keyOffset(slot), keys.keyOffset(slot) + keys.keyLength(slot));
			const revision = history.revisionOf(event);
			this.report(key, view.look(slot, history.after(revision), revision) ? store : null);
		}
	}

	private reportDifference(store: Store): void {
		const { keys, view } = store;
		const { found } = view;
		this.known.forEach((key) => {
			if (!view.get(key, 0, key.length, 0)) this.report(key, null);
		});
		for (const _ of keysWith(this.prefix, () => store)) {
			const key = keys.bytes.slice(found.keyOffset, found.keyOffset + found.keyLength);
			if (found.modRevision > this.revision) this.report(key, store);
		}
	}

	/** @param store the store whose view has just found the value; null for a deletion */
	private report(key: Uint8Array, store: Store | null): void {
		const name = textFrom(key, 0, key.length);
		if (this.isOver || isHidden(name)) return;
		let value: unknown;
		if (store === null) this.known.delete(key);
		else {
			this.known.add(key);
			value = valueAt(store.keys.bytes, store.view.found.valueOffset, store.view.found.valueLength, this.asBytes);
		}
		guarded(this.runtime, CALLBACK_WATCH, `the watch of ${name}`, () => this.onChange(name, value as never));
	}
}
