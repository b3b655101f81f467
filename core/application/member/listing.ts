/**
 * A position among the keys with a prefix. It seeks again for each key, because its user may read other keys in between,
 * or await. If the user has done neither, an LSM tree goes on where its cursors are (core/lsm/merge.ts).
 */
import { endOf } from "../../client/recipes/names";
import type { Limits } from "../../limits";
import { NO_LEASE } from "../../store/leases";
import { Bookmark, Range } from "../../store/range";
import type { Store } from "../../store/store";

export class Listing {
	private readonly rest: Range;
	private readonly bookmark: Bookmark;

	constructor(prefix: Uint8Array, limits: Limits) {
		this.rest = rangeOf(prefix);
		this.bookmark = new Bookmark(limits.keyBytes + 1);
	}

	/** After `next`: false if it has reached the end. */
	get hasMore(): boolean {
		return this.bookmark.isSet;
	}

	/**
	 * Fills `found` of the store's view with the next key.
	 * @param mayPause true to stop when deleted keys have taken the work of a turn
	 * @returns false at the end, and at a pause
	 */
	next({ keys, view }: Store, mayPause: boolean): boolean {
		const { bookmark, rest } = this;
		const { work } = keys;
		// This runs between the node's turns, and leaves their budget as it was.
		const { left } = work;
		work.left = work.perTurn;
		bookmark.resume(rest);
		view.seek(rest, 0, NO_LEASE, mayPause ? bookmark : null);
		const isFound = view.next();
		work.left = left;
		if (isFound) bookmark.setAfter(keys.bytes, view.found.keyOffset, view.found.keyLength);
		return isFound;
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
