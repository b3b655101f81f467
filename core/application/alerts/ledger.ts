/**
 * Decides which post (an HTTP notification about a problem) is due, by comparing the active problems with those already
 * announced. Every board keeps this ledger, so that any board can post. The boards share it through the store
 * (shards.ts), or through the leader if the store is full (gossip.ts). These rules hold:
 *
 * 1. A problem that ends and returns is a new occurrence, whether or not its posts were delivered (entry.ts). It stays
 *    one occurrence only if it flaps faster than the rate limit allows, and the owner has not acknowledged it.
 * 2. Only delivered posts take rate-limit tokens (budget.ts). Failed posts back off until one succeeds (backoff.ts).
 * 3. Reminders and all-clears must leave some tokens for the first post of an occurrence. A separate reserve serves
 *    only problems of which no board has notified the site's owner yet.
 * 4. From cluster level 7 on, the program's alarms have token buckets that Balsa's own problems cannot use.
 */
import { type Problem, THE_SITE } from "../../wire/problems";
import { Backoff } from "./backoff";
import { BEGIN, Budget, END, NEWS, REMINDER } from "./budget";
import { END_MS, Entry, isSent, type Kind, SEEN, SENT, type State, type Status, UNCERTAIN, UNSENT } from "./entry";
import { isDelivered, mayHaveArrived, NO_URL, tidy } from "./post";

/** Above this many tracked problems, the ledger forgets those that are neither active nor recorded in the store. */
const ENTRIES_MAX = 32;
/** The most new problems that one call of `see` adds, so that it does not block the main loop for long. */
const ADDED_MAX = 16;
/**
 * After another board has delivered an HTTP notification, this board delays its retries by this time, to let that board
 * send the other pending notifications.
 */
const HANDOVER_MS = 15_000;
/** The priority of a failed notification's retry. A higher number is less urgent, so all first tries go before it. */
const RETRY = END + 1;

export type Unanswered = [subject: string, tokens: number, rankOfQuota?: number];

export class Ledger {
	entries: Entry[] = [];
	readonly budget = new Budget();
	readonly backoff = new Backoff();
	/** The tracked problem about which this board is sending an HTTP notification right now. */
	current: Entry | undefined = undefined;
	/**
	 * The last HTTP notification that got no response, and so may have arrived. It counts against the rate limit after a
	 * restart. A restart resets the backoff, so a board that keeps restarting could otherwise send without limit.
	 */
	unanswered: Unanswered | undefined = undefined;
	/** The delay from the first notification about a problem to the first reminder that it is still active. */
	remindMs = Infinity;
	/** True from cluster level 7 on, where the program's alarms have priority over Balsa's own problems. */
	hasPriorities = false;
	/**
	 * When this board last learned that another board had delivered a notification. The wait for this board's turn to
	 * send restarts then.
	 */
	othersMs = 0;

	get hasUnrecorded(): boolean {
		for (let at = 0; at < this.entries.length; at++) if (this.entries[at].recorded === UNSENT) return true;
		return false;
	}

	entryOf(id: string): Entry {
		const { entries } = this;
		return entries.find((entry) => entry.id === id) ?? entries[entries.push(new Entry(id)) - 1];
	}

	/**
	 * Lists the entries' ids for a quick search with `indexOf`. A permanent list or a `Map` would take RAM for each
	 * problem.
	 */
	private ids(): string[] {
		return this.entries.map((entry) => entry.id);
	}

	/** @returns the index of the entry with this id, which is added if it is missing */
	private indexOf(id: string, ids: string[]): number {
		const at = ids.indexOf(id);
		if (at >= 0) return at;
		ids.push(id);
		return this.entries.push(new Entry(id)) - 1;
	}

	/**
	 * Updates the tracked problems from one shard: one of the store's keys that record which notifications were sent.
	 * @param isFirst true at the first read after a boot, when the recorded notifications are old and must not count
	 * against the rate limit again
	 */
	read(shard: number, lines: ReadonlyMap<string, State>, isFirst: boolean, nowMs: number): void {
		this.budget.unrecorded = 0;
		const ids = this.ids();
		for (const id of lines.keys()) this.indexOf(id, ids);
		for (const entry of this.entries) {
			const state = lines.get(entry.id) ?? UNSENT;
			// If two of the store's keys (shards) record the same problem, the one with the lower index wins.
			const isHere =
				entry.shard === shard || (state !== UNSENT && (entry.recorded === UNSENT || shard < (entry.shard ?? 0)));
			const isSame = state === entry.recorded && shard === entry.shard;
			if (isSame) entry.dropOutdatedReminder(nowMs);
			if (isSame || !isHere) continue;
			this.adopt(entry, state, isFirst, nowMs);
			entry.recorded = state;
			entry.shard = shard;
		}
	}

	/** Applies another board's report of which alerts it has sent about a problem (gossip.ts). */
	hear(id: string, state: State, nowMs: number): void {
		this.adopt(this.entryOf(id), state, false, nowMs);
	}

	private adopt(entry: Entry, state: State, isOld: boolean, nowMs: number): void {
		const isPost = !isOld && state !== entry.state && state !== UNCERTAIN && state !== SEEN;
		if (isPost) {
			this.spend(entry, state === UNSENT ? "end" : state === SENT ? "begin" : "reminder", 1, nowMs);
			this.backoff.reset(nowMs + HANDOVER_MS);
			this.othersMs = nowMs;
			if (!this.current) this.unanswered = undefined;
		}
		entry.adopt(state, isPost, nowMs);
	}

	/**
	 * Updates the status of each entry from the list of active problems.
	 * @param statusOf gives the status of an entry whose problem is not in the list
	 * @returns false if there were too many new problems, so that it must be called again
	 */
	see(list: readonly Problem[], statusOf: (entry: Entry) => Status, nowMs: number): boolean {
		const { entries } = this;
		const ids = this.ids();
		const listed = new Uint8Array(entries.length + ADDED_MAX);
		for (const problem of list) {
			const start = `${problem.board} ${problem.code} `;
			let at = ids.indexOf(start + problem.name);
			if (at < 0 && entries.length === listed.length) return false;
			// Shorten the name as it is shortened for other boards, so that all boards give the problem the same id.
			if (at < 0) at = this.indexOf(start + tidy(problem.name), ids);
			entries[at].problem = problem;
			listed[at] = 1;
		}
		for (let at = 0; at < entries.length; at++) entries[at].see(listed[at] ? "active" : statusOf(entries[at]), nowMs);
		this.forgetLeftovers();
		if (!this.current && !this.entries.some((one) => one.failed)) this.retryAll();
		return true;
	}

	private forgetLeftovers(): void {
		const isLeftover = (one: Entry) => one.status !== "active" && one.recorded === UNSENT && one !== this.current;
		if (!this.entries.some(isLeftover)) return;
		let excess = this.entries.length - ENTRIES_MAX;
		this.entries = this.entries.filter((one) => !isLeftover(one) || (excess-- <= 0 && one.state !== UNSENT));
	}

	/** Marks the problems that have been gone for `goneMs` as ended, so that one that returns gets a new notification. */
	closeEnded(goneMs: number, nowMs: number): void {
		const { budget, entries } = this;
		for (let at = 0; at < entries.length; at++) {
			const entry = entries[at];
			if ((entry.status !== "cleared" && entry.status !== "absent") || nowMs < entry.statusMs + goneMs) continue;
			const mayRecur = entry.isAlarm && nowMs >= budget.recurrenceMs(this.hasPriorities, !entry.hasReturned);
			if (entry.state === SEEN || (mayRecur && isSent(entry.state))) entry.close();
		}
	}

	/**
	 * Schedules another notification for each announced problem that has just ended or returned. Call it when this board
	 * is cut off from the majority, because the other boards may then announce the end of a problem that is active again.
	 */
	closeUnconfirmed(id: number, nowMs: number): void {
		for (const entry of this.entries) {
			const { problem, sentMs = 0, state, status, statusMs } = entry;
			if (problem.board !== THE_SITE && problem.board !== id) continue;
			const hasJustReturned = status === "active" && sentMs < statusMs && nowMs < statusMs + END_MS;
			if (isSent(state) && (status === "cleared" || hasJustReturned)) entry.close();
		}
	}

	/** @returns true if every problem, apart from warnings, is known to have been cleared for at least END_MS */
	isCalm(nowMs: number): boolean {
		const { entries } = this;
		return entries.every(
			(one) => one.problem.isWarning || (one.status === "cleared" && nowMs >= one.statusMs + END_MS),
		);
	}

	/** @returns a problem with the same code and name that is active on another board */
	copyOf({ id, subject }: Entry): Problem | undefined {
		return this.entries.find((one) => one.subject === subject && one.id !== id && one.status === "active")?.problem;
	}

	/**
	 * @returns when the rate limit allows a notification about this problem. Once notifications keep failing, retries are
	 * exempt, so that a successful retry can clear the board's "cannot post" alarm
	 */
	private freeMs(entry: Entry, rank: number): number {
		return entry.failed && this.backoff.isFailing ? 0 : this.budget.freeMs(rank, this.hasQuota(entry));
	}

	private hasQuota(entry: Entry): boolean {
		return this.hasPriorities && entry.isAlarm;
	}

	/**
	 * @returns the key by which the notification rate limit tells problems apart, normally their code and name. From
	 * cluster level 7 on, each board that does not answer counts as a separate problem
	 */
	private subjectOf(entry: Entry): string {
		return this.hasPriorities && entry.problem.code === "NO_ANSWER" ? entry.id : entry.subject;
	}

	/** @returns the problems, by code and name, about which some board has already delivered a notification */
	private heardSubjects(): string[] {
		return this.entries.filter((one) => isSent(one.state)).map((one) => this.subjectOf(one));
	}

	private rankOf(entry: Entry, kind: Kind, heard = this.heardSubjects()): number {
		if (kind !== "begin") return kind === "end" ? END : REMINDER;
		const subject = this.subjectOf(entry);
		return heard.includes(subject) || this.budget.hasUsedReserve(subject) ? BEGIN : NEWS;
	}

	/**
	 * @param turns gives the time at which this board may send a notification, after other boards have had their chance
	 * @returns the tracked problem with the most urgent notification that is due now
	 */
	due(nowMs: number, turns: { turnMs(entry: Entry, readyMs: number): number }): Entry | undefined {
		const { backoff, entries } = this;
		const mayRetry = backoff.allowsRetry(nowMs);
		let best: Entry | undefined;
		let heard: string[] | undefined;
		for (let at = 0, bestOrder = Infinity; at < entries.length && (mayRetry || backoff.allowsFirstTry); at++) {
			const entry = entries[at];
			const kind = entry.next;
			if (kind === undefined || (kind === entry.failed && !mayRetry)) continue;
			// The first notification of an alarm that the user's program raised goes before all about Balsa's own problems.
			const headStart = this.hasQuota(entry) && kind === "begin" ? BEGIN + 1 : 0;
			if (NEWS - headStart >= bestOrder) continue;
			const readyMs = entry.readyMs(kind, this.remindMs);
			// Computing a notification's priority is slow, so first skip those that would not be due even at the highest
			// priority.
			if (
				nowMs < readyMs ||
				(kind === "begin" && nowMs < turns.turnMs(entry, Math.max(readyMs, this.freeMs(entry, NEWS))))
			)
				continue;
			heard ??= this.heardSubjects();
			const rank = this.rankOf(entry, kind, heard);
			const order = kind === entry.failed ? RETRY : rank - headStart;
			if (order >= bestOrder || nowMs < turns.turnMs(entry, Math.max(readyMs, this.freeMs(entry, rank)))) continue;
			best = entry;
			bestOrder = order;
		}
		return best;
	}

	begin(entry: Entry, kind: Kind, members: number): void {
		this.current = entry;
		// Only a notification's first try is saved, to count against the rate limit after a restart. Saving each retry
		// would wear the flash.
		if (entry.failed) return;
		this.unanswered = [this.subjectOf(entry), members];
		if (this.hasQuota(entry)) this.unanswered.push(this.rankOf(entry, kind));
	}

	/** Updates the problem's state, the rate limit and the backoff once an HTTP notification has succeeded or failed. */
	settle(entry: Entry, kind: Kind, outcome: number, nowMs: number): void {
		const { budget } = this;
		this.current = undefined;
		if (!mayHaveArrived(outcome)) this.unanswered = undefined;
		// If no URL is set for notifications, a problem's first one fails and is retried, but a reminder or an all-clear
		// counts as delivered. Those two are still rate-limited, because recording them in the store wears the flash.
		if (!isDelivered(outcome) && (outcome !== NO_URL || kind === "begin"))
			return this.fail(entry, kind, outcome, nowMs);
		const needsLine = isDelivered(outcome) && entry.recorded === UNSENT;
		if (needsLine && budget.cost === 1) budget.unrecorded++;
		this.spend(entry, kind, needsLine ? budget.cost : 1, nowMs);
		entry.delivered(kind, nowMs);
		if (isDelivered(outcome)) this.retryAll();
	}

	/** Ends the backoff, so that all notifications that could not be delivered are due again. */
	retryAll(): void {
		for (let at = 0; at < this.entries.length; at++) delete this.entries[at].failed;
		this.backoff.reset();
		this.unanswered = undefined;
	}

	private fail(entry: Entry, kind: Kind, outcome: number, nowMs: number): void {
		const { entries } = this;
		this.backoff.failed(entry.failed === kind, nowMs);
		if (kind === "end" || (mayHaveArrived(outcome) && entry.state === UNSENT)) entry.close();
		entry.failed = kind;
		// Move this problem to the end, so that other notifications are retried first. The server may refuse only this one.
		entries.push(entries.splice(entries.indexOf(entry), 1)[0]);
	}

	private spend(entry: Entry, kind: Kind, tokens: number, nowMs: number): void {
		this.budget.spend(this.subjectOf(entry), this.rankOf(entry, kind), tokens, nowMs, this.hasQuota(entry));
	}
}
