/**
 * Carries through a restart what the store cannot: the budget, the times of the last posts, and the posts that are not
 * recorded. A board may not know the date, so these times are on a clock that adds up its boots. Two settings hold them.
 */
import type { Host } from "../host";
import { NEWS, type SavedBudget } from "./budget";
import { type Entry, UNSENT } from "./entry";
import type { Ledger, Unanswered } from "./ledger";

const CLOCK = "alertsClock";
const MEMO = "alertsMemo";
/** A restart sets the clock back by at most this time. */
const CLOCK_MS = 60_000;
const ENTRIES_MAX = 12;
const EMPTY = "[[0,0,[],1],[]]";

/** The time is 0 for a post that the store does not know. */
type Saved = [budget: SavedBudget, entries: [id: string, sentMs: number][], ...Partial<Unanswered>];

export class SavedAlertState {
	/** The time of this boot on the saved clock. */
	readonly bootMs: number;
	private readonly settings: Host["memos"];
	private readonly ledger: Ledger;
	private clockMs: number;
	/** The saved times, until the shards have been read. */
	private times: Saved[1] = [];

	constructor({ memos: settings }: Host, ledger: Ledger) {
		this.settings = settings;
		this.ledger = ledger;
		this.bootMs = this.clockMs = Number(settings?.read(CLOCK)) || 0;
		try {
			const [budget, entries, unanswered, tokens = 1, rank]: Saved = JSON.parse(settings?.read(MEMO) || EMPTY);
			if (this.bootMs > 0) ledger.budget.saved = budget;
			// The radio's current may be what restarts the board, so this can repeat without end.
			if (unanswered) ledger.budget.spend(unanswered, rank ?? NEWS, tokens, this.bootMs, rank !== undefined);
			for (const [id, sentMs] of entries) if (sentMs === 0) ledger.entryOf(id).close();
			this.times = entries.filter(([, sentMs]) => sentMs > 0);
		} catch {
			// Without the saved state, the board only posts a little more.
		}
	}

	/** Call it when the ledger has all shards. */
	restoreTimes(): void {
		while (this.times.length > 0) {
			const [id, sentMs] = this.times.pop() as Saved[1][number];
			this.ledger.entryOf(id).sentMs = sentMs;
		}
	}

	/** Call it when a post begins or ends, and when a shard has changed or an entry has gone. */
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

	/** A healthy site writes nothing. */
	tick(nowMs: number): void {
		const { budget, entries } = this.ledger;
		if (nowMs >= this.clockMs + CLOCK_MS && (entries.length > 0 || this.clockMs < budget.paidMs)) this.saveClock(nowMs);
	}

	private saveClock(nowMs: number): void {
		this.clockMs = nowMs;
		this.settings?.write(CLOCK, String(nowMs));
	}
}
