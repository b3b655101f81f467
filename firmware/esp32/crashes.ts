/**
 * Counts crashes across restarts. A fault that comes back at each start would restart a board twenty times a minute: each
 * boot writes to its flash, the others see a voter come and go, and nobody gets to type on the console.
 */
import { RESETS } from "../../core/text/resets";
import { isLater, type TextStore } from "./settings";

/** After so many crashes in a row, the board waits CALM_MS before it starts radio and node. */
const CRASHES_MAX = 5;
/** A node that has run so long has ended the row. */
export const CALM_MS = 300_000;

const KEY = "crashes";
/** In place of the count: a person has asked for the next restart. */
const PLANNED = "planned";

export class Crashes {
	/** Why the board started, in words; and how many crashes in a row came before. */
	readonly reason: string;
	readonly count: number;
	private readonly store: TextStore;

	/**
	 * Counts this boot. It writes to the store only around crashes and planned restarts.
	 * @param isOnTrial true for the one boot that follows an update, whose restart is no crash
	 */
	constructor(store: TextStore, resetReason: number, isOnTrial: boolean) {
		const before = isLater(store) ? "" : store.read(KEY);
		this.store = store;
		this.reason = RESETS[resetReason] ?? RESETS[0];
		const isCrash = !isOnTrial && before !== PLANNED && /software|panic|watchdog|lock-up/.test(this.reason);
		this.count = isCrash ? Number(before) + 1 : 0;
		this.note(isCrash ? String(this.count) : "");
	}

	/** Milliseconds for which the board runs only its console. */
	get pauseMs(): number {
		return this.count < CRASHES_MAX ? 0 : CALM_MS;
	}

	/** Call it when the node has run for CALM_MS. */
	calm(): void {
		this.note("");
	}

	/** Call it before a restart that is no crash. */
	plan(): void {
		this.note(PLANNED);
	}

	private note(text: string): void {
		if (this.store.read(KEY) !== text && !isLater(this.store)) this.store.write(KEY, text);
	}
}
