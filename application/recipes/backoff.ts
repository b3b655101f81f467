/**
 * Decides when this board may try a queue item that has failed before. The item's note, a key that counts its tries,
 * names the boards on which it has failed:
 *
 *   a board that is not named   claims the item at once, and holds it through a short backoff
 *   a board that is named       waits for the whole backoff without a claim, so that the others can try first
 *
 * The board that has failed last takes no other item while it waits, so a single board keeps the order of the items.
 * The other boards go on with the next items.
 */
import type { Note } from "../../core/client/keys.ts";

/** A queue item's first backoff, which doubles with each further failure. */
const BACKOFF_MS_MIN = 1000;
/**
 * The longest backoff. It exceeds the 5 minutes of uptime that reset a board's crash count, so a queue item that
 * crashes a board on each try cannot keep that board in safe mode.
 */
const BACKOFF_MS_MAX = 320_000;
/** On a board where a queue item has not failed, the item's backoff stops growing after this many failures. */
const FOREIGN_FAILURES_MAX = 3;
/**
 * The most boards that are recorded as having failed one queue item. Once that list is full, unlisted boards back off
 * too. Otherwise a worker on a computer, which has a new id after each crash, would always skip the backoff.
 */
const BOARDS_MAX = 7;
/** Staggers retries: of two boards on which a queue item has failed, the earlier one may retry this much sooner. */
const HEAD_START_MS = 500;
/**
 * The longest that a failed queue item waits for a board that has not tried it yet but is busy with another item. The
 * wait is limited because that board may hang.
 */
const BUSY_MS_MAX = 3_600_000;
/**
 * When an item has used up its tries, other boards wait this long before they set it aside as a dead letter. The board
 * that tried last can meanwhile take back its failed try, if a cluster outage caused the failure.
 */
const GRACE_MS = 30_000;

/** How a queue's `take` or `work` retries items that fail. */
export interface Patience {
	/** From this number of failures on, an item's next try waits for a backoff. */
	readonly backoffFrom: number;
	/** The number of failures at which an item is set aside as a dead letter. */
	readonly tries: number;
	/** True if a try that a cluster outage interrupts counts as failed. Missing instead of false, to save RAM. */
	readonly countsOutages?: true;
}

/** @returns true if an item may be delivered at most `tries` times, even if cluster outages interrupt the tries */
export function boundsDeliveries({ countsOutages, tries }: Patience): boolean {
	return countsOutages === true && tries < Infinity;
}

/**
 * @returns the character that names a board in an item's list of failed boards. Two clients may get the same character,
 * and then each merely backs off after the other's failures too
 */
export function letterOf(id: number): string {
	return (id % 36).toString(36);
}

/**
 * @returns the retry counters to store when this board takes a queue item. They count the new try as failed in advance,
 * because the board may crash
 */
export function afterFailure(note: Note, letter: string): Note {
	const boards = note.boards.replace(letter, "").slice(1 - BOARDS_MAX) + letter;
	return { ...note, takes: note.takes + 1, failures: note.failures + 1, boards };
}

function backoffMs(failures: number, { backoffFrom }: Patience): number {
	return failures < backoffFrom ? 0 : Math.min(BACKOFF_MS_MIN << Math.min(failures - backoffFrom, 16), BACKOFF_MS_MAX);
}

/** @returns how long a board backs off after locking a queue item that has failed, before its program gets the item */
export function holdMs({ failures }: Note, patience: Patience): number {
	return backoffMs(Math.min(failures, FOREIGN_FAILURES_MAX), patience);
}

/** @returns true if the board named by `letter` may take the queue item at once, without waiting for a backoff */
export function isFreeFor({ boards, failures }: Note, letter: string, { backoffFrom, tries }: Patience): boolean {
	if (failures >= tries) return boards === "" || boards.endsWith(letter);
	return failures < backoffFrom || (!boards.includes(letter) && boards.length < BOARDS_MAX);
}

/**
 * Says how long a board must wait before it may take a queue item that has failed, and whether later items wait too.
 * @param busy the boards that work on other items, each as its one-character id from `letterOf`
 * @returns `awaits` is the index in `busy` of a board that should try the item first, or -1
 */
export function delayOf({ boards, failures }: Note, letter: string, patience: Patience, busy: readonly string[]) {
	if (failures >= patience.tries) return { delayMs: GRACE_MS, keepsOrder: false, awaits: -1 };
	// A broken board fails fast and could use up an item's tries. So once half are used, leave the item to a board that
	// has not failed it, even if that board is still busy with another item.
	const awaits = 2 * failures < patience.tries ? -1 : busy.findIndex((other) => !boards.includes(other));
	if (awaits >= 0) return { delayMs: BUSY_MS_MAX, keepsOrder: false, awaits };
	const place = boards.includes(letter) ? boards.indexOf(letter) : boards.length;
	const delayMs = backoffMs(failures, patience) + place * HEAD_START_MS;
	return { delayMs, keepsOrder: place >= boards.length - 1, awaits };
}
