/**
 * Compares the active problems with those that have been posted, and says which post is due. There is no sender that could
 * die: all boards keep a ledger, and share it through the store (shards.ts). These rules hold:
 *
 * 1. An occurrence has a begin, an end, and perhaps an acknowledgement, whether or not its posts are delivered (entry.ts).
 *    Only a problem that flaps faster than the budget allows, and that nobody has seen, stays one occurrence.
 * 2. Only delivered posts take tokens (budget.ts). Failed ones are paced by the backoff, which one success ends (backoff.ts).
 * 3. Repeats never take the last tokens from begins, and nothing takes the reserve from news.
 * 4. From level 7 on, the program's alarms have quotas that Balsa's own problems cannot use.
 */
import { type Problem, THE_SITE } from "../../wire/problems";
import { Backoff } from "./backoff";
import { BEGIN, Budget, END, NEWS, REMINDER } from "./budget";
import { END_MS, Entry, isSent, type Kind, SEEN, SENT, type State, type Status, UNCERTAIN, UNSENT } from "./entry";
import { isDelivered, mayHaveArrived, NO_URL, tidy } from "./post";

/** Beyond so many entries, the ledger forgets those that are over and not in the store. */
const ENTRIES_MAX = 32;
/** Bounds the work of a turn. */
const ADDED_MAX = 16;
/** After another board's success, that board gets so long for each further post that has failed. */
const HANDOVER_MS = 15_000;
/** Retries come after the first tries of all ranks. */
const RETRY = END + 1;

export type Unanswered = [subject: string, tokens: number, rankOfQuota?: number];

export class Ledger {
	entries: Entry[] = [];
	readonly budget = new Budget();
	readonly backoff = new Backoff();
	/** The entry whose post is under way. */
	current: Entry | undefined = undefined;
	/** A post without an answer. It takes tokens if the board restarts, because a restart forgets the backoff. */
	unanswered: Unanswered | undefined = undefined;
	/** From a begin to its first reminder. */
	remindMs = Infinity;
	/** True from level 7 on. */
	hasPriorities = false;
	/** When another board has posted last. */
	othersMs = 0;

	entryOf(id: string): Entry {
		const { entries } = this;
		return entries.find((entry) => entry.id === id) ?? entries[entries.push(new Entry(id)) - 1];
	}

	/** For `indexOf`, which is quicker than a loop. To keep them, or a `Map`, would take RAM for each problem. */
	private ids(): string[] {
		return this.entries.map((entry) => entry.id);
	}

	/** Adds the entry if it is missing. */
	private indexOf(id: string, ids: string[]): number {
		const at = ids.indexOf(id);
		if (at >= 0) return at;
		ids.push(id);
		return this.entries.push(new Entry(id)) - 1;
	}

	/**
	 * Takes the lines of a shard.
	 * @param isFirst true if the board has not read the shard before, so that its lines tell of no recent posts
	 */
	read(shard: number, lines: ReadonlyMap<string, State>, isFirst: boolean, nowMs: number): void {
		this.budget.unrecorded = 0;
		const ids = this.ids();
		for (const id of lines.keys()) this.indexOf(id, ids);
		for (const entry of this.entries) {
			const state = lines.get(entry.id) ?? UNSENT;
			// Of two lines for one problem, that in the earlier shard counts.
			const isHere =
				entry.shard === shard || (state !== UNSENT && (entry.recorded === UNSENT || shard < (entry.shard ?? 0)));
			if (!isHere || (state === entry.recorded && shard === entry.shard)) continue;
			const isPost = !isFirst && state !== entry.state && state !== UNCERTAIN && state !== SEEN;
			if (isPost) {
				this.spend(entry, state === UNSENT ? "end" : state === SENT ? "begin" : "reminder", 1, nowMs);
				this.backoff.reset(nowMs + HANDOVER_MS);
				this.othersMs = nowMs;
				if (!this.current) this.unanswered = undefined;
			}
			entry.adopt(state, shard, isPost, nowMs);
		}
	}

	/**
	 * Takes the list of problems.
	 * @param statusOf says what it means that an entry's problem is not in the list
	 * @returns false if it has left new problems to the next call
	 */
	see(list: readonly Problem[], statusOf: (entry: Entry) => Status, nowMs: number): boolean {
		const { entries } = this;
		const ids = this.ids();
		const listed = new Uint8Array(entries.length + ADDED_MAX);
		for (const problem of list) {
			const start = `${problem.board} ${problem.code} `;
			let at = ids.indexOf(start + problem.name);
			if (at < 0 && entries.length === listed.length) return false;
			// All boards must find the same id, whether the problem is their own or not.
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

	/** Closes the occurrences whose problem has been gone for so long. */
	closeEnded(goneMs: number, nowMs: number): void {
		const { budget, entries } = this;
		for (let at = 0; at < entries.length; at++) {
			const entry = entries[at];
			if ((entry.status !== "cleared" && entry.status !== "absent") || nowMs < entry.statusMs + goneMs) continue;
			const mayRecur = entry.isAlarm && nowMs >= budget.recurrenceMs(this.hasPriorities);
			if (entry.state === SEEN || (mayRecur && isSent(entry.state))) entry.close();
		}
	}

	/** Call it when the board has lost its majority. The others may post the end of a problem whose return they have missed. */
	closeUnconfirmed(id: number, nowMs: number): void {
		for (const entry of this.entries) {
			const { problem, sentMs = 0, state, status, statusMs } = entry;
			if (problem.board !== THE_SITE && problem.board !== id) continue;
			const hasJustReturned = status === "active" && sentMs < statusMs && nowMs < statusMs + END_MS;
			if (isSent(state) && (status === "cleared" || hasJustReturned)) entry.close();
		}
	}

	/** True if nothing but warnings has been active lately, or may still be active unlisted. */
	isCalm(nowMs: number): boolean {
		const { entries } = this;
		return entries.every(
			(one) => one.problem.isWarning || (one.status === "cleared" && nowMs >= one.statusMs + END_MS),
		);
	}

	/** @returns a copy of the entry's problem that is active on another board */
	copyOf({ id, subject }: Entry): Problem | undefined {
		return this.entries.find((one) => one.subject === subject && one.id !== id && one.status === "active")?.problem;
	}

	private hasQuota(entry: Entry): boolean {
		return this.hasPriorities && entry.isAlarm;
	}

	/** The death of a further board is news. */
	private subjectOf(entry: Entry): string {
		return this.hasPriorities && entry.problem.code === "NO_ANSWER" ? entry.id : entry.subject;
	}

	/** @returns the subjects of which the owner has heard */
	private heardSubjects(): string[] {
		return this.entries.filter((one) => isSent(one.state)).map((one) => this.subjectOf(one));
	}

	private rankOf(entry: Entry, kind: Kind, heard = this.heardSubjects()): number {
		if (kind !== "begin") return kind === "end" ? END : REMINDER;
		const subject = this.subjectOf(entry);
		return heard.includes(subject) || this.budget.hasUsedReserve(subject) ? BEGIN : NEWS;
	}

	/**
	 * @param turns says when it is this board's turn for a post that is ready at a time
	 * @returns the most urgent entry whose post is due
	 */
	due(nowMs: number, turns: { turnMs(entry: Entry, readyMs: number): number }): Entry | undefined {
		const { backoff, budget, entries } = this;
		const mayRetry = backoff.allowsRetry(nowMs);
		let best: Entry | undefined;
		let heard: string[] | undefined;
		for (let at = 0, bestOrder = Infinity; at < entries.length && (mayRetry || backoff.allowsFirstTry); at++) {
			const entry = entries[at];
			const kind = entry.next;
			if (kind === undefined || (kind === entry.failed && !mayRetry)) continue;
			const hasQuota = this.hasQuota(entry);
			// The begin of an alarm goes before all news of Balsa's own.
			const headStart = hasQuota && kind === "begin" ? BEGIN + 1 : 0;
			if (NEWS - headStart >= bestOrder) continue;
			const readyMs = entry.readyMs(kind, this.remindMs);
			// The rank takes long to find, so the best one is tried first.
			if (
				nowMs < readyMs ||
				(kind === "begin" && nowMs < turns.turnMs(entry, Math.max(readyMs, budget.freeMs(NEWS, hasQuota))))
			)
				continue;
			heard ??= this.heardSubjects();
			const rank = this.rankOf(entry, kind, heard);
			const order = kind === entry.failed ? RETRY : rank - headStart;
			if (order >= bestOrder || nowMs < turns.turnMs(entry, Math.max(readyMs, budget.freeMs(rank, hasQuota)))) continue;
			best = entry;
			bestOrder = order;
		}
		return best;
	}

	begin(entry: Entry, kind: Kind, members: number): void {
		this.current = entry;
		// Retries are left out, because they would wear the flash during a long outage.
		if (entry.failed) return;
		this.unanswered = [this.subjectOf(entry), members];
		if (this.hasQuota(entry)) this.unanswered.push(this.rankOf(entry, kind));
	}

	/** Takes the outcome of the current post. */
	settle(entry: Entry, kind: Kind, outcome: number, nowMs: number): void {
		const { budget } = this;
		this.current = undefined;
		if (!mayHaveArrived(outcome)) this.unanswered = undefined;
		// Without a URL, only a begin waits for one. The others take tokens, because they are written to the store.
		if (!isDelivered(outcome) && (outcome !== NO_URL || kind === "begin"))
			return this.fail(entry, kind, outcome, nowMs);
		const needsLine = isDelivered(outcome) && entry.recorded === UNSENT;
		if (needsLine && budget.cost === 1) budget.unrecorded++;
		this.spend(entry, kind, needsLine ? budget.cost : 1, nowMs);
		entry.delivered(kind, nowMs);
		if (isDelivered(outcome)) this.retryAll();
	}

	/** Ends the backoff. */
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
		// The others are retried first, in case the server refuses only this post.
		entries.push(entries.splice(entries.indexOf(entry), 1)[0]);
	}

	private spend(entry: Entry, kind: Kind, tokens: number, nowMs: number): void {
		this.budget.spend(this.subjectOf(entry), this.rankOf(entry, kind), tokens, nowMs, this.hasQuota(entry));
	}
}
