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
import type { Note } from "../../client/keys";

/**
 * An item's backoff doubles with each failure. The maximum is longer than the time after which a board resets its count
 * of crashes.
 */
const BACKOFF_MS_MIN = 1000;
const BACKOFF_MS_MAX = 320_000;
/** For its backoff, a board that has not failed a queue item counts at most this many failures of other boards. */
const FOREIGN_FAILURES_MAX = 3;
/**
 * An item's note names at most this many boards that have failed the item. Once the list is full, unnamed boards back
 * off too, because a process on a computer has a new id after each crash.
 */
const BOARDS_MAX = 7;
/** Of two boards that have failed the item, the one that failed earlier may claim it this much sooner. */
const HEAD_START_MS = 500;
/** The longest time for which a failed item is kept for a board that is busy with another item, and may hang. */
const BUSY_MS_MAX = 3_600_000;
/**
 * How long the board that made an item's last try has to report that an outage ended the try. After that, another board
 * sets the item aside as a dead letter.
 */
const GRACE_MS = 30_000;

/** How `take` or `work` treats failures. */
export interface Patience {
	/** From this number of failures on, an item's next try waits for a backoff. */
	readonly backoffFrom: number;
	/** The number of failures at which an item is set aside as a dead letter. */
	readonly tries: number;
	/** True if a try that an outage interrupts counts as failed. Otherwise the property is missing, to save RAM. */
	readonly countsOutages?: true;
}

/** @returns true if an item must never have more deliveries than tries */
export function boundsDeliveries({ countsOutages, tries }: Patience): boolean {
	return countsOutages === true && tries < Infinity;
}

/**
 * @returns the character that names a board in an item's note. Two clients may get the same character, and then each
 * merely backs off after the other's failures too
 */
export function letterOf(id: number): string {
	return (id % 36).toString(36);
}

/**
 * @returns the item's note as a board writes it with its claim. The note counts the try as failed in advance, because
 * the board may crash
 */
export function afterFailure(note: Note, letter: string): Note {
	const boards = note.boards.replace(letter, "").slice(1 - BOARDS_MAX) + letter;
	return { ...note, takes: note.takes + 1, failures: note.failures + 1, boards };
}

function backoffMs(failures: number, { backoffFrom }: Patience): number {
	return failures < backoffFrom ? 0 : Math.min(BACKOFF_MS_MIN << Math.min(failures - backoffFrom, 16), BACKOFF_MS_MAX);
}

/** @returns how long a board that may claim an item at once must hold the claim before its program gets the item */
export function holdMs({ failures }: Note, patience: Patience): number {
	return backoffMs(Math.min(failures, FOREIGN_FAILURES_MAX), patience);
}

/** @returns true if the board may claim the item at once */
export function isFreeFor({ boards, failures }: Note, letter: string, { backoffFrom, tries }: Patience): boolean {
	if (failures >= tries) return boards === "" || boards.endsWith(letter);
	return failures < backoffFrom || (!boards.includes(letter) && boards.length < BOARDS_MAX);
}

/**
 * Says how long a board must wait for an item that it may not claim at once, and whether later items wait too.
 * @param busy the letters of the boards that hold other items
 * @returns `awaits` is the position in `busy` of a board for which the item waits, or -1
 */
export function delayOf({ boards, failures }: Note, letter: string, patience: Patience, busy: readonly string[]) {
	if (failures >= patience.tries) return { delayMs: GRACE_MS, keepsOrder: false, awaits: -1 };
	// A broken board fails fast, so it could use up an item's tries while healthy boards are busy. It may use half.
	const awaits = 2 * failures < patience.tries ? -1 : busy.findIndex((other) => !boards.includes(other));
	if (awaits >= 0) return { delayMs: BUSY_MS_MAX, keepsOrder: false, awaits };
	const place = boards.includes(letter) ? boards.indexOf(letter) : boards.length;
	const delayMs = backoffMs(failures, patience) + place * HEAD_START_MS;
	return { delayMs, keepsOrder: place >= boards.length - 1, awaits };
}
