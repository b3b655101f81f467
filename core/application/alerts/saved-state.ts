/**
 * Uses two of the board's persistent settings to keep the state of HTTP notifications across a restart: their rate
 * limit, when each was last sent, and those that the replicated store has not recorded yet. A board may not know the
 * date, so times are measured in its total uptime over all boots.
 */
import type { Host } from "../host";
import { NEWS, type SavedBudget } from "./budget";
import { type Entry, UNSENT } from "./entry";
import type { Ledger, Unanswered } from "./ledger";

const CLOCK = "alertsClock";
const MEMO = "alertsMemo";
/** How often the total uptime is saved. A restart loses at most this much of it. */
const CLOCK_MS = 60_000;
const ENTRIES_MAX = 12;
const EMPTY = "[[0,0,[],1],[]]";

/**
 * The alert state that survives a restart, as JSON. An entry's `sentMs` is the time of the last notification about that
 * problem, or 0 if the replicated store has not recorded the problem.
 */
type Saved = [budget: SavedBudget, entries: [id: string, sentMs: number][], ...Partial<Unanswered>];

export class SavedAlertState {
	/** The board's total uptime over all earlier boots. */
	readonly bootMs: number;
	private readonly settings: Host["memos"];
	private readonly ledger: Ledger;
	private clockMs: number;
	/**
	 * The time of each problem's last notification, as saved before the restart. The times are kept here until the board
	 * has read from the replicated store which notifications were sent.
	 */
	private times: Saved[1] = [];

	constructor({ memos: settings }: Host, ledger: Ledger) {
		this.settings = settings;
		this.ledger = ledger;
		this.bootMs = this.clockMs = Number(settings?.read(CLOCK)) || 0;
		try {
			const saved: Saved = JSON.parse(settings?.read(MEMO) || EMPTY);
			const { 0: budget, 1: entries, 2: unanswered, 3: tokens = 1, 4: rank } = saved;
			if (this.bootMs > 0) ledger.budget.saved = budget;
			// If the restart has interrupted an HTTP notification, count it against the rate limit. Otherwise one whose
			// transmission causes a brownout would be sent again at every boot, without limit.
			if (unanswered) ledger.budget.spend(unanswered, rank ?? NEWS, tokens, this.bootMs, rank !== undefined);
			for (const { 0: id, 1: sentMs } of entries) if (sentMs === 0) ledger.entryOf(id).close();
			this.times = entries.filter(({ 1: sentMs }) => sentMs > 0);
		} catch {
			// Ignore a saved state that cannot be parsed. At worst, the board sends a few extra notifications.
		}
	}

	/**
	 * Restores the time of each problem's last notification after a restart. Call it once the board has read from the
	 * replicated store which notifications were sent.
	 */
	restoreTimes(): void {
		while (this.times.length > 0) {
			const { 0: id, 1: sentMs } = this.times.pop() as Saved[1][number];
			this.ledger.entryOf(id).sentMs = sentMs;
		}
	}

	/**
	 * Saves the alert state on this board if it has changed. Call it before and after sending each HTTP notification, and
	 * when the tracked problems have changed.
	 */
	save(nowMs: number): void {
		const { budget, current, entries, unanswered = [] } = this.ledger;
		const isOpen = (one: Entry) => one.recorded === UNSENT && (one.state !== UNSENT || one === current || one.failed);
		const open = entries.filter(isOpen).slice(0, ENTRIES_MAX);
		const sent = entries.filter((one) => one.recorded !== UNSENT).slice(0, ENTRIES_MAX);
		const times = this.times.length > 0 ? this.times : sent.map(({ id, sentMs }) => [id, sentMs]);
		const lines = [...open.map(({ id }) => [id, 0]), ...times].slice(0, ENTRIES_MAX);
		const text = JSON.stringify([budget.saved, lines, ...unanswered]);
		if (text === (this.settings?.read(MEMO) || EMPTY)) return;
		this.saveClock(nowMs);
		this.settings?.write(MEMO, text);
	}

	/** Saves the total uptime once a minute, but only while there are problems or the rate limit is recovering. */
	tick(nowMs: number): void {
		const { budget, entries } = this.ledger;
		if (nowMs >= this.clockMs + CLOCK_MS && (entries.length > 0 || this.clockMs < budget.paidMs)) this.saveClock(nowMs);
	}

	private saveClock(nowMs: number): void {
		this.clockMs = nowMs;
		this.settings?.write(CLOCK, String(nowMs));
	}
}
