/**
 * Counts crashes across restarts. A fault that comes back at each start would restart a board twenty times a minute: each
 * boot writes to its flash, the others see a voter come and go, and nobody gets to type on the console.
 */
import { RESETS } from "../../core/text/resets.ts";
import { isLater, type TextStore } from "./settings.ts";

/** So many crashes in a row are a loop. */
const CRASHES_MAX = 5;
/** A node that has run so long has ended the row. */
export const CALM_MS = 300_000;

const KEY = "crashes";
/** In place of the count: a person has asked for the next restart. */
const PLANNED = "planned";

export class Crashes {
	/** Why the board started: an index into RESETS. */
	readonly resetReason: number;
	/** How many crashes in a row came before this boot. */
	readonly count: number;
	readonly store: TextStore;

	/**
	 * Counts this boot. It writes to the store only around crashes and planned restarts.
	 * @param isOnTrial true for the one boot that follows an update, whose restart is no crash
	 * @param isExcused true if the restart leaves the count as it is
	 */
	constructor(store: TextStore, resetReason: number, isOnTrial: boolean, isExcused = false) {
		const before = isLater(store) ? "" : store.read(KEY);
		this.store = store;
		this.resetReason = resetReason;
		const isCrash = !isOnTrial && before !== PLANNED && /software|panic|watchdog|lock-up/.test(this.reason);
		this.count = isCrash ? Number(before) + (isExcused ? 0 : 1) : 0;
		this.note(this.count > 0 ? String(this.count) : "");
	}

	/** Why the board started, in words. */
	get reason(): string {
		return RESETS[this.resetReason] ?? RESETS[0];
	}

	get isLooping(): boolean {
		return this.count >= CRASHES_MAX;
	}

	/** True if one more crash makes a loop. */
	get isLastTry(): boolean {
		return this.count === CRASHES_MAX - 1;
	}

	/** True if the board has crashed twice more in a loop, so that the program may not be the cause. */
	get isLoopingOn(): boolean {
		return this.count >= CRASHES_MAX + 2;
	}

	/** Milliseconds for which the board runs only its console. */
	get pauseMs(): number {
		return this.isLooping ? CALM_MS : 0;
	}

	/** True if the measures against a loop have not ended it. */
	get isLoopingLong(): boolean {
		return this.count >= 2 * CRASHES_MAX;
	}

	/** Call it when the node has run for CALM_MS. */
	calm(): void {
		this.note("");
	}

	/** Call it before a restart that is no crash. */
	plan(): void {
		this.note(PLANNED);
	}

	/** Call it before a restart that tries the program again. One more crash is then a loop. */
	planRetry(): void {
		this.note(String(CRASHES_MAX - 2));
	}

	/** Writes a text unless it is there already, or a later version has written the settings. */
	note(text: string, key = KEY): void {
		if (this.store.read(key) !== text && !isLater(this.store)) this.store.write(key, text);
	}
}
