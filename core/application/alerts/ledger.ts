/**
 * Compares the problems that stand with those that have been posted, and says which post is due. There is no sender that
 * could die: all boards keep a ledger, and share it through the store (shards.ts).
 */
import type { Problem } from "../../wire/problems";
import { BEGIN, Budget, END, NEWS, REPETITION } from "./budget";
import { END_MS, Entry, isSent, type Kind, SEEN, type State, type Status, UNCERTAIN, UNSENT } from "./entry";
import { isDelivered, mayHaveArrived, NO_URL, tidy } from "./post";

/** Beyond so many entries, the ledger forgets those that are over and not in the store. */
const ENTRIES_MAX = 32;
/** Bounds the work of a turn. */
const ADDED_MAX = 16;
/** A server that has left so many tries unanswered is probably only slow, so further ones can wait. */
const UNANSWERED_MAX = 3;

export class Ledger {
	entries: Entry[] = [];
	readonly budget = new Budget();
	/** The entry whose post is under way. */
	current: Entry | undefined = undefined;
	/** From a begin to its first reminder. */
	remindMs = Infinity;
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
			if (isPost) this.budget.spend(entry.subject, state !== UNSENT && this.isNews(entry), 1, nowMs);
			if (isPost) this.othersMs = nowMs;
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
		return true;
	}

	private forgetLeftovers(): void {
		const isLeftover = (one: Entry) => one.status !== "active" && one.recorded === UNSENT && one !== this.current;
		if (!this.entries.some(isLeftover)) return;
		let excess = this.entries.length - ENTRIES_MAX;
		this.entries = this.entries.filter((one) => !isLeftover(one) || (excess-- <= 0 && one.state !== UNSENT));
	}

	/** True if no problem has stood lately, and none may still stand unlisted. */
	isCalm(nowMs: number): boolean {
		return this.entries.every(({ status, statusMs }) => status === "cleared" && nowMs >= statusMs + END_MS);
	}

	/** @returns a copy of the entry's problem that stands on another board */
	copyOf({ id, subject }: Entry): Problem | undefined {
		return this.entries.find((one) => one.subject === subject && one.id !== id && one.status === "active")?.problem;
	}

	/** @returns the subjects of which the owner has heard, or may have */
	private heardSubjects(): string[] {
		return this.entries.filter((one) => isSent(one.state) || one.unanswered).map((one) => one.subject);
	}

	private isNews({ subject }: Entry): boolean {
		return !this.heardSubjects().includes(subject) && !this.budget.hasUsedReserve(subject);
	}

	/**
	 * @param turns says when it is this board's turn for a post that is ready at a time
	 * @returns the most urgent entry whose post is due
	 */
	due(nowMs: number, turns: { turnMs(entry: Entry, readyMs: number): number }): Entry | undefined {
		const { budget, entries } = this;
		let best: Entry | undefined;
		let heard: string[] | undefined;
		for (let at = 0, bestRank = Infinity; at < entries.length && bestRank > NEWS; at++) {
			const entry = entries[at];
			const kind = entry.next;
			const readyMs = kind === undefined ? Infinity : entry.readyMs(kind, this.remindMs);
			if (nowMs < readyMs || nowMs < (entry.retryMs ?? 0)) continue;
			heard ??= this.heardSubjects();
			const isRepeated = kind === "reminder" || (entry.unanswered ?? 0) >= UNANSWERED_MAX;
			let rank = kind === "end" ? END : isRepeated ? REPETITION : BEGIN;
			const mayBeNews = rank === BEGIN && !heard.includes(entry.subject);
			const isDueAsNews = mayBeNews && nowMs >= turns.turnMs(entry, Math.max(readyMs, budget.freeMs(NEWS)));
			if (isDueAsNews && !budget.hasUsedReserve(entry.subject)) rank = NEWS;
			if (rank >= bestRank || nowMs < turns.turnMs(entry, Math.max(readyMs, budget.freeMs(rank)))) continue;
			best = entry;
			bestRank = rank;
		}
		return best;
	}

	/** Takes the outcome of the current post. One without an answer counts for each member, since each will try it. */
	settle(entry: Entry, kind: Kind, outcome: number, members: number, nowMs: number): void {
		const { budget } = this;
		const isNews = kind === "begin" && this.isNews(entry);
		this.current = undefined;
		if (isDelivered(outcome) && entry.recorded === UNSENT) budget.spendUnrecorded(entry.subject, isNews, nowMs);
		else if (mayHaveArrived(outcome)) budget.spend(entry.subject, isNews, isDelivered(outcome) ? 1 : members, nowMs);
		// An end without a URL costs too, because it is written to the store.
		else if (outcome === NO_URL && kind !== "begin") budget.spend(entry.subject, false, 1, nowMs);
		if (isDelivered(outcome) || (outcome === NO_URL && kind !== "begin")) entry.delivered(kind, nowMs);
		else entry.failed(kind, mayHaveArrived(outcome), nowMs);
	}
}
