/**
 * Decides when this board may try an item that has failed before. The item's note names the boards that have failed it:
 *
 *   a board that is not named   claims the item at once, and holds it through a short backoff
 *   a board that is named       waits for the whole backoff without a claim, so that the others can try first
 *
 * The board that has failed last takes no other item while it waits, so a single board keeps the order of the items.
 * The other boards go on with the next items.
 */
import type { Note } from "../../client/keys";

/** The backoff doubles. Its maximum is longer than the time after which a board forgets its crashes. */
const BACKOFF_MS_MIN = 1000;
const BACKOFF_MS_MAX = 320_000;
/** A board that has not failed the item counts at most this many of the other boards' failures. */
const FOREIGN_FAILURES_MAX = 3;
/** A note names at most this many boards. Then all boards back off, because a process has a new id after each crash. */
const BOARDS_MAX = 7;
/** Of two boards that have failed the item, the one that failed earlier may claim it this much sooner. */
const HEAD_START_MS = 500;
/** How long the item waits for a board that is busy with another item. That board's work may hang. */
const BUSY_MS_MAX = 3_600_000;
/** How long the board of the last try has for reporting an outage, before another board sets the item aside. */
const GRACE_MS = 30_000;

/** How `take` or `work` treats failures. */
export interface Patience {
	/** The number of failures from which the item has a backoff. */
	readonly backoffFrom: number;
	/** The number of failures at which the item is set aside. */
	readonly tries: number;
	/** True if a try that an outage interrupts counts as failed. Otherwise the property is missing, to save RAM. */
	readonly countsOutages?: true;
}

/** @returns true if an item must never have more deliveries than tries */
export function boundsDeliveries({ countsOutages, tries }: Patience): boolean {
	return countsOutages === true && tries < Infinity;
}

/** @returns the character that names a board in a note. Two clients may have the same, which only costs them their priority */
export function letterOf(id: number): string {
	return (id % 36).toString(36);
}

/** @returns the note that a claim writes. It counts the try as failed in advance, because the board may crash */
export function afterFailure(note: Note, letter: string): Note {
	const boards = note.boards.replace(letter, "").slice(1 - BOARDS_MAX) + letter;
	return { ...note, takes: note.takes + 1, failures: note.failures + 1, boards };
}

function backoffMs(failures: number, { backoffFrom }: Patience): number {
	return failures < backoffFrom ? 0 : Math.min(BACKOFF_MS_MIN << Math.min(failures - backoffFrom, 16), BACKOFF_MS_MAX);
}

/** @returns how long a board that was free to claim an item must hold it before the delivery */
export function holdMs({ failures }: Note, patience: Patience): number {
	return backoffMs(Math.min(failures, FOREIGN_FAILURES_MAX), patience);
}

/** @returns true if the board may claim the item at once */
export function isFreeFor({ boards, failures }: Note, letter: string, { backoffFrom, tries }: Patience): boolean {
	if (failures >= tries) return boards === "" || boards.endsWith(letter);
	return failures < backoffFrom || (!boards.includes(letter) && boards.length < BOARDS_MAX);
}

/**
 * Says how a board waits for an item that is not free for it.
 * @param busy the letters of the boards that hold other items
 * @returns `awaits` is the position in `busy` of a board for which the item waits, or -1
 */
export function delayOf({ boards, failures }: Note, letter: string, patience: Patience, busy: readonly string[]) {
	if (failures >= patience.tries) return { delayMs: GRACE_MS, keepsOrder: false, awaits: -1 };
	// A broken board is quick, so it could spend all tries while the sound boards are busy. It may spend half of them.
	const awaits = 2 * failures < patience.tries ? -1 : busy.findIndex((other) => !boards.includes(other));
	if (awaits >= 0) return { delayMs: BUSY_MS_MAX, keepsOrder: false, awaits };
	const place = boards.includes(letter) ? boards.indexOf(letter) : boards.length;
	const delayMs = backoffMs(failures, patience) + place * HEAD_START_MS;
	return { delayMs, keepsOrder: place >= boards.length - 1, awaits };
}
