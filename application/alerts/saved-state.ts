/**
 * Keeps in two of the board's settings what the alerts must remember across a restart: the limit, when each problem was
 * last posted, and the posts and alarms of the site that the store has not recorded. A board may not know the date, so
 * times are measured in its total uptime over all boots.
 */
import type { Host } from "../access/host.ts";
import type { SavedAlarms } from "../problems/saved-alarms.ts";
import { Note, readNote } from "../runtime/note.ts";
import { type Entry, UNSENT } from "./entry.ts";
import type { Ledger } from "./ledger.ts";
import type { SavedPace } from "./pace.ts";

const CLOCK = "alertsClock";
const MEMO = "alertsMemo";
/** How often the total uptime is saved while there are problems. A restart loses at most this much of it. */
const CLOCK_MS = 60_000;
const ENTRIES_MAX = 12;
/** Each post writes twice, so this burst outlasts a bad night. After it, a change waits for a later save of the clock. */
const WRITES_AT_ONCE = 960;
const EMPTY = "[[0,0,[],1],[],0,0,0,null,[],null]";

/**
 * The setting, as JSON. The unnamed places are unused, and keep the others where stored settings have them.
 * An entry's `sentMs` is the time of its problem's last post, or 0 if the store has not recorded the problem.
 */
type Saved = { 1: [id: string, sentMs: number][]; 5?: SavedPace; 6?: string[][]; 7?: string };

export class SavedAlertState extends Note {
	/** The board's total uptime over all earlier boots. */
	readonly bootMs: number;
	readonly alarms: SavedAlarms;
	private readonly host: Host;
	private readonly ledger: Ledger;
	private clockMs: number;
	/** The saved times of the last posts, until the board has read from the store what was posted. */
	private times: Saved[1] = [];

	constructor(host: Host, ledger: Ledger, alarms: SavedAlarms) {
		super();
		this.host = host;
		this.ledger = ledger;
		this.alarms = alarms;
		this.bootMs = this.clockMs = Number(readNote(host, CLOCK)) || 0;
		try {
			const { 1: entries, 5: pace, 6: held = [], 7: unanswered }: Saved = JSON.parse(readNote(host, MEMO) || EMPTY);
			if (pace && this.bootMs > 0) ledger.pace.saved = pace;
			// Count a post that the restart has interrupted. Otherwise one that causes a brownout would repeat without limit.
			if (unanswered) ledger.spend(ledger.entryOf(unanswered), "begin", 1, this.bootMs);
			for (const { 0: id, 1: sentMs } of entries) if (sentMs === 0) ledger.entryOf(id).close();
			this.times = entries.filter(({ 1: sentMs }) => sentMs > 0);
			alarms.restore(held);
		} catch {
			// Ignore a saved state that cannot be parsed. At worst, the board sends a few extra posts.
		}
	}

	/**
	 * Restores the time of each problem's last post. Call it once the board has read from the store what was posted.
	 * @param isStale true if the store comes from a backup, and so may lack a problem whose end is still to be posted
	 */
	restoreTimes(isStale: boolean): void {
		while (this.times.length > 0) {
			const { 0: id, 1: sentMs } = this.times.pop() as Saved[1][number];
			const entry = this.ledger.entryOf(id);
			entry.sentMs = sentMs;
			if (!isStale || entry.recorded !== UNSENT) continue;
			entry.close();
			this.alarms.hold(entry.problem);
		}
	}

	/** Saves the state if it has changed. Call it before and after each post, and when the ledger has changed. */
	save(nowMs: number): void {
		const { current, entries, pace, unanswered } = this.ledger;
		const isOpen = (one: Entry) => one.recorded === UNSENT && (one.state !== UNSENT || one === current || one.failed);
		const open = entries.filter(isOpen).slice(0, ENTRIES_MAX);
		const sent = entries.filter((one) => one.recorded !== UNSENT).slice(0, ENTRIES_MAX);
		const times = this.times.length > 0 ? this.times : sent.map(({ id, sentMs }) => [id, sentMs]);
		const lines = [...open.map(({ id }) => [id, 0]), ...times].slice(0, ENTRIES_MAX);
		const text = JSON.stringify([[0, 0, [], 1], lines, 0, 0, 0, pace.saved, this.alarms.update(), unanswered]);
		if (text === (readNote(this.host, MEMO) || EMPTY) || nowMs < this.freeMs(WRITES_AT_ONCE)) return;
		this.saveClock(nowMs);
		this.write(this.host, MEMO, text, nowMs);
	}

	/** Saves the total uptime while it matters, a new alarm with it, and the end of a saved alarm at once. */
	tick(nowMs: number): void {
		const { entries, pace } = this.ledger;
		const pauseMs = entries.length > 0 ? CLOCK_MS : pace.isIdle ? Infinity : 10 * CLOCK_MS;
		if (nowMs >= this.clockMs + pauseMs) this.saveClock(nowMs);
		if (nowMs === this.clockMs || this.alarms.hasEnded) this.save(nowMs);
	}

	private saveClock(nowMs: number): void {
		this.clockMs = nowMs;
		this.host.memos?.write(CLOCK, String(nowMs));
	}
}
