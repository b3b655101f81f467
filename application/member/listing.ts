/**
 * A cursor over a range of keys. The caller may read other keys or await between two steps, so the position cannot be
 * kept in the store's shared view. With keys in RAM, the cursor keeps an index into the sorted keys until the store
 * changes. With keys in an LSM tree, each step seeks, and the tree resumes from its own cursors (core/lsm/merge.ts).
 */
import { endOf } from "../../core/client/recipes/names.ts";
import type { Limits } from "../../core/limits.ts";
import { NONE } from "../../core/store/keys.ts";
import { NO_LEASE } from "../../core/store/leases.ts";
import { Bookmark, Range } from "../../core/store/range.ts";
import type { Store } from "../../core/store/store.ts";

export class Listing {
	private readonly rest: Range;
	private readonly bookmark: Bookmark;
	private readonly isInRam: boolean;
	/** The remaining keys are those in `Keys.sorted` from this index up to `end`. */
	private index = 0;
	private end = 0;
	/** The store's revision when the cursor's position was computed. The position is stale once the store changes. */
	private revision = -1;
	private size = 0;

	/** @param to the end of the range. Without it, the range has the keys that begin with `from` */
	constructor(from: Uint8Array, limits: Limits, to?: Uint8Array) {
		this.rest = rangeOf(from, to);
		this.bookmark = new Bookmark(limits.keyBytes + 1);
		this.isInRam = limits.treeSectors === undefined;
	}

	/** False if the last call of `next` has reached the end of the range. */
	get hasMore(): boolean {
		return this.bookmark.isSet;
	}

	/**
	 * Advances to the next key of the range, and leaves it in `store.view.found`.
	 * @param mayPause true to return early when skipping deleted keys has used up the work allowed for one turn
	 * @returns false at the end of the range, and after such an early return
	 */
	next(store: Store, mayPause: boolean): boolean {
		const { keys, view } = store;
		const isFound = this.isInRam && !mayPause ? this.step(store) : this.seek(store, mayPause);
		if (isFound) this.bookmark.setAfter(keys.bytes, view.found.keyOffset, view.found.keyLength);
		return isFound;
	}

	private step({ keys, revision, view }: Store): boolean {
		const { rest } = this;
		if (revision !== this.revision || keys.size !== this.size) {
			this.bookmark.resume(rest);
			this.index = rest.start(keys);
			this.end = rest.end(keys, this.index);
			this.revision = revision;
			this.size = keys.size;
		}
		while (this.index < this.end) {
			const slot = keys.sorted[this.index++];
			if (!rest.hides(keys, slot) && view.look(slot, NONE, 0)) return true;
		}
		this.bookmark.isSet = false;
		return false;
	}

	private seek({ keys, view }: Store, mayPause: boolean): boolean {
		const { bookmark, rest } = this;
		const { work } = keys;
		// `work.left` is how much more store work the Raft node may do in one turn. This seek runs outside
		// the node and gets an allowance of its own, so save the node's value and restore it afterwards.
		const { left } = work;
		work.left = work.perTurn;
		bookmark.resume(rest);
		view.seek(rest, 0, NO_LEASE, mayPause ? bookmark : null);
		const isFound = view.next();
		work.left = left;
		return isFound;
	}
}

/** @param to the end of the range. Without it, the range has the keys that begin with `from` */
export function rangeOf(from: Uint8Array, to?: Uint8Array): Range {
	const range = new Range(from);
	range.length = from.length;
	range.endBytes = to ?? endOf(from);
	range.endLength = range.endBytes.length;
	range.hideUsers();
	return range;
}
