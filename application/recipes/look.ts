/**
 * Scans a work queue from its oldest item to the first one that this board may lock and process. The scan may be spread
 * over several turns.
 */
import { CLAIM, isItem, isNote, NOTE, noteOf, spellingOf } from "../../core/client/keys.ts";
import { endOf, keyOf, SORTABLE_BYTES } from "../../core/client/recipes/names.ts";
import type { Entry, View } from "../access/view.ts";
import { isInherited } from "../member/inherited.ts";
import { boundsDeliveries, isFreeFor, letterOf, type Patience } from "./backoff.ts";
import type { Offer } from "./claim.ts";
import type { Receipts } from "./receipts.ts";

/**
 * A scan of the queue stops after this many items that wait for a retry. That bounds the scan's work, and the number of
 * items that a broken board can take and fail one after the other.
 */
const DELAYED_MAX = 8;
/**
 * An item that is so many revisions old counts as restored. A restore adds more, unless it follows the previous one
 * within 100 s (platform/node/member/first-revision.ts), and a site that writes each second needs four months.
 */
const JUMP_MIN = 10_000_000;

export class Look {
	/** The revision of this board's copy of the store when this scan of the queue began. */
	readonly revision: number;
	/**
	 * The result of the queue scan: the oldest item that this board may take at once, or a key to clean up, because it
	 * counts the delivery attempts of an item that has been deleted.
	 */
	found: Offer | Entry | undefined = undefined;
	/** Of the items that the scan has passed because they are in backoff, the one with the fewest failures. */
	delayed: Offer | undefined = undefined;
	/**
	 * A board locks a queue item with a key whose value names the board. These are the values of the locks that the scan
	 * has passed, so they show which boards are busy.
	 */
	readonly marks: string[] = [];
	/**
	 * The last key that matters to a queue scan that stopped early. A partial copy of the queue must reach this key for
	 * the scan's result to be valid.
	 */
	lastKey: Uint8Array | undefined = undefined;
	private delayedCount = 0;
	private readonly receipts: Receipts;
	private readonly view: View;
	private readonly prefix: Uint8Array;
	private readonly patience: Patience;
	private readonly rest: Iterator<Entry | undefined>;

	constructor(receipts: Receipts, view: View, prefix: Uint8Array, patience: Patience) {
		this.receipts = receipts;
		this.view = view;
		this.prefix = prefix;
		this.patience = patience;
		this.revision = view.revision;
		this.rest = (view.scan?.(prefix) ?? view.entries(prefix))[Symbol.iterator]();
	}

	/** @returns false if the scan has paused to keep this turn short, and must be continued */
	advance(): boolean {
		for (let step = this.rest.next(); !step.done; step = this.rest.next()) {
			const entry = step.value;
			if (!entry) {
				this.receipts.runtime.host.wake();
				return false;
			}
			if (isNote(entry)) this.visitNote(entry);
			else if (isItem(entry.key, this.prefix)) this.visitItem(entry);
			if (!this.found && this.delayedCount < DELAYED_MAX) continue;
			this.lastKey = keyOf(entry.key, NOTE);
			break;
		}
		return true;
	}

	private visitNote(note: Entry): void {
		const { prefix, receipts, view } = this;
		const key = itemOf(note);
		receipts.clocks.meet(noteOf(note.value), receipts.runtime, prefix);
		if (isItem(key, prefix) && !view.find(key) && !view.find(keyOf(key, CLAIM))) this.found = note;
	}

	private visitItem(item: Entry): void {
		const claim = this.view.get(keyOf(item.key, CLAIM));
		if (claim) return void this.marks.push(spellingOf(claim.value));
		const stored = this.view.get(keyOf(item.key, NOTE));
		// Ignore a try counter that is older than the item, because it belongs to an earlier item with the same key.
		let note = noteOf(stored && stored.modRevision >= item.createRevision ? stored.value : undefined);
		// With the option `countOutages`, every delivery of a queue item counts towards its retry limit. Boards without the
		// option may leave attempts that an outage interrupted out of `failures`, so use the delivery count `takes`.
		if (boundsDeliveries(this.patience)) note = { ...note, failures: note.takes };
		// The work may have been done after the backup was taken.
		const age = this.view.revision - item.createRevision;
		if (this.patience.tries === 1 && isInherited(this.receipts.runtime.host, age, JUMP_MIN))
			note = { ...note, failures: 1 };
		const offer = { item, note, noteRevision: stored?.modRevision ?? 0 };
		if (isFreeFor(note, letterOf(this.receipts.runtime.host.id), this.patience)) this.found = offer;
		else if (this.delayedCount++ === 0 || note.failures < (this.delayed as Offer).note.failures) this.delayed = offer;
	}
}

/** @returns the key of a queue item, given the companion key that counts the item's delivery attempts */
export function itemOf({ key }: Pick<Entry, "key">): Uint8Array {
	return key.slice(0, -NOTE.length);
}

/**
 * Lets a scan of a queue skip keys that have the queue's prefix but belong to no queued item, such as `NAME/aside/…`.
 * @returns the end of the range of such keys that contains `key`; undefined if `key` belongs to an item
 */
export function endOfForeign(key: Uint8Array, prefix: Uint8Array): Uint8Array | undefined {
	const at = spellingOf(key.subarray(prefix.length, prefix.length + SORTABLE_BYTES)).search(/[^0-9a-f]/);
	return at < 0 ? undefined : endOf(key.subarray(0, prefix.length + at + 1));
}
