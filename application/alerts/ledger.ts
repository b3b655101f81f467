/**
 * Decides which post is due, by comparing the active problems with those already
 * announced. Every board keeps this ledger, so that any board can post. The boards share it through the store
 * (shards.ts), or through the leader if the store is full (gossip.ts). These rules hold:
 *
 * 1. An alarm that ends and returns is a new occurrence, whether or not its posts were delivered (entry.ts). One of
 *    Balsa's own problems stays one occurrence until its end is posted, unless the owner has acknowledged it.
 * 2. Only delivered posts count towards the limit (pace.ts). Failed posts back off until one succeeds (backoff.ts).
 */
import { type Problem, THE_SITE } from "../../core/wire/problems.ts";
import { Backoff } from "./backoff.ts";
import {
	END_MS,
	Entry,
	isSent,
	type Kind,
	SEEN,
	SENT,
	STANDING_MS,
	type State,
	type Status,
	UNCERTAIN,
	UNSENT,
} from "./entry.ts";
import { isPromised, Pace } from "./pace.ts";
import { isDelivered, mayHaveArrived, NO_URL, tidy } from "./post.ts";

/** Above this many tracked problems, the ledger forgets those that are neither active nor recorded in the store. */
const ENTRIES_MAX = 32;
/** The most new problems that one call of `see` adds, to keep the turn short. */
const ADDED_MAX = 16;
/**
 * After another board has delivered a post, this board delays its retries by this time, to let that board
 * send the other pending posts.
 */
const HANDOVER_MS = 15_000;
/** An alarm that has stood on another board for longer may have another cause, so a new one needs its own post. */
const COPY_MS = 360_000;
/**
 * The post about a fault at a job waits so long. One cause may be about to reach the other boards too, and then only the
 * job's stop is told. And a fit board may be about to join the queue of a job that seems to have stopped.
 */
const FAULT_MS = 10_000;
/** After a job's stop, the boards that have not resumed it return within their backoff of at most a minute. */
const RESUMING_MS = 70_000;

export class Ledger {
	entries: Entry[] = [];
	readonly pace = new Pace();
	readonly backoff = new Backoff();
	/** The tracked problem about which this board is sending a post right now. */
	current: Entry | undefined = undefined;
	/**
	 * The problem of the last post that got no response, and so may have arrived. That post counts towards the limit after
	 * a restart, which resets the backoff. A board that keeps restarting could otherwise send without limit.
	 */
	unanswered: string | undefined = undefined;
	/** The delay from the first post about a problem to the first reminder that it is still active. */
	remindMs = Infinity;
	/** How many boards may each send the same post, because neither the store nor the leader tells them of it. */
	senders = 1;
	lacksMajority = false;
	/**
	 * When this board last learned that another board had delivered a post. The wait for this board's turn to
	 * send restarts then.
	 */
	othersMs = 0;

	get hasUnrecorded(): boolean {
		for (let at = 0; at < this.entries.length; at++) if (this.entries[at].recorded === UNSENT) return true;
		return false;
	}

	entryOf(id: string): Entry {
		return this.entries.find((entry) => entry.id === id) ?? this.entries[this.entries.push(new Entry(id)) - 1];
	}

	/**
	 * @param ids the entries' ids, listed for a quick search. A permanent list would take RAM for each problem
	 * @returns the index of the entry with this id, which is added if it is missing
	 */
	private indexOf(id: string, ids: string[]): number {
		const at = ids.indexOf(id);
		if (at >= 0) return at;
		ids.push(id);
		return this.entries.push(new Entry(id)) - 1;
	}

	/**
	 * Updates the tracked problems from one shard.
	 * @param isFirst true at the first read after a boot, when the recorded posts are old and must not count
	 * against the rate limit again
	 */
	read(shard: number, lines: ReadonlyMap<string, State>, isFirst: boolean, nowMs: number): void {
		const ids = this.entries.map(({ id }) => id);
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

	/** Applies what another board has stored or told (gossip.ts). */
	adopt(entry: Entry, state: State, isOld: boolean, nowMs: number): void {
		// A "Seen" that has waited for the first post follows it so soon that a board may read both as one change.
		const news = state === SEEN && !isSent(entry.state) && !isSent(entry.recorded) ? SENT : state;
		const isPost = !isOld && news !== entry.state && news !== UNCERTAIN && news !== SEEN;
		if (isPost) {
			this.spend(entry, news === UNSENT ? "end" : news === SENT ? "begin" : "reminder", 1, nowMs);
			this.backoff.reset(nowMs + HANDOVER_MS);
			this.othersMs = nowMs;
			if (!this.current) this.unanswered = undefined;
			// While this board was cut off, the others may have posted and ended the same problem of the site.
			for (const one of this.entries)
				if (one.isSentAlone && one.recorded === UNSENT && one.problem.board === THE_SITE) one.close();
		}
		const isUnseen = entry.isAlarm && entry.state === UNSENT && entry.status !== "active";
		if (state === UNCERTAIN && isUnseen) entry.isHearsay = true;
		if (state === SEEN && entry.state !== SEEN) entry.seenMs = isOld || this.lacksMajority ? -1 : nowMs;
		entry.adopt(state, isPost, nowMs);
	}

	/**
	 * Updates the status of each entry from the list of active problems.
	 * @param statusOf gives the status of an entry whose problem is not in the list
	 * @returns false if there were too many new problems, so that it must be called again
	 */
	see(list: readonly Problem[], statusOf: (entry: Entry) => Status, nowMs: number): boolean {
		const { entries } = this;
		const ids = this.entries.map(({ id }) => id);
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
		this.forgetLeftovers(entries);
		if (!this.current && !this.entries.some((one) => one.failed)) this.retryAll();
		return true;
	}

	private forgetLeftovers(entries: Entry[]): void {
		const isLeftover = (one: Entry) => one.status !== "active" && one.recorded === UNSENT && one !== this.current;
		if (!entries.some(isLeftover)) return;
		let excess = entries.length - ENTRIES_MAX;
		// One copy of an alarm that is over but untold must stay, because nothing else would tell of it.
		const untold: string[] = [];
		const isKept = ({ isCopy, isMissed, problem: { name } }: Entry) =>
			isMissed && !isCopy && !untold.includes(name) && untold.push(name) <= ADDED_MAX;
		this.entries = entries.filter((one) => !isLeftover(one) || isKept(one) || (excess-- <= 0 && one.state !== UNSENT));
	}

	/** Marks the problems that have been gone for `goneMs` as ended, so that one that returns gets a new post. */
	closeEnded(goneMs: number, nowMs: number): void {
		for (let at = 0; at < this.entries.length; at++) {
			const entry = this.entries[at];
			// Another board's post of a new occurrence may be known here before the problem is listed again.
			const sinceMs = Math.max(entry.statusMs, entry.sentMs ?? 0);
			if ((entry.status !== "cleared" && entry.status !== "absent") || nowMs < sinceMs + goneMs) continue;
			if (entry.count !== undefined) entry.isPast = true;
			if (entry.state === SEEN || (entry.isAlarm && isSent(entry.state))) entry.close();
		}
	}

	/** Notes the gaps of each alarm, and finds those that have stood for long. */
	followCauses(list: { isEnding(problem: Problem): boolean }, nowMs: number): void {
		for (let at = 0; at < this.entries.length; at++) {
			const entry = this.entries[at];
			if (!entry.isAlarm || entry.status === "unknown") continue;
			entry.followCause(entry.status !== "active" || list.isEnding(entry.problem), nowMs);
			if (entry.outlastsChatter === undefined && nowMs >= entry.standsMs + STANDING_MS)
				this.pace.countStanding(entry, nowMs);
		}
	}

	/**
	 * Counts one new occurrence, or looks up the count of one from before the boot.
	 * @returns false if there was none
	 */
	countNext(nowMs: number): boolean {
		for (let at = 0; at < this.entries.length; at++) if (this.count(this.entries[at], nowMs)) return true;
		return false;
	}

	private count(entry: Entry, nowMs: number, kind = entry.next): boolean {
		if (!kind || (entry.count !== undefined && !(kind === "begin" && entry.isPast))) return false;
		// While no post can have arrived, occurrences cost nothing, and must not make an untold alarm chatter.
		const isOutage = this.backoff.isFailing && this.unanswered === undefined;
		entry.count = this.pace.count(entry.id, kind === "begin" && !isOutage ? 1 : 0, nowMs);
		if (kind === "end") entry.isPast = true;
		if (kind !== "begin") return true;
		delete entry.isPast;
		delete entry.gaps;
		if (entry.problem.code === "JOB_FAULT") this.holdFault(entry, nowMs);
		const fresh = this.namesakesOf(entry).filter((one) => !one.problem.isLastKnown && nowMs < one.statusMs + COPY_MS);
		const isTold = (one: Entry) => one.status === "active" && isSent(one.state) && isPromised(one, "begin");
		if (fresh.some(isTold)) entry.isCopy = true;
		else delete entry.isCopy;
		return true;
	}

	/** A board's fault is neither a warning nor a stop during an election, so each kind of fault must wait. */
	private holdFault(entry: Entry, nowMs: number): void {
		const followsStop = this.namesakesOf(entry).some(({ problem }) => problem.board === THE_SITE);
		entry.heldMs = nowMs + (followsStop ? RESUMING_MS : FAULT_MS);
	}

	/**
	 * Schedules another post for each announced problem that has just ended or returned. Call it when this board
	 * is cut off from the majority, because the other boards may then announce the end of a problem that is active again.
	 */
	closeUnconfirmed(id: number, nowMs: number): void {
		for (const entry of this.entries) {
			const { problem, sentMs = 0, state, status, statusMs } = entry;
			if (problem.board !== THE_SITE && problem.board !== id) continue;
			if (isSent(state) && entry.recorded === UNSENT) entry.isSentAlone = true;
			const hasJustReturned = status === "active" && sentMs < statusMs && nowMs < statusMs + END_MS;
			if (isSent(state) && (status === "cleared" || hasJustReturned)) entry.close();
		}
	}

	/** @returns true if every problem, apart from warnings, is known to have been cleared for at least END_MS */
	isCalm(nowMs: number): boolean {
		const isOver = ({ status, statusMs }: Entry) => status === "cleared" && nowMs >= statusMs + END_MS;
		return this.entries.every((one) => one.problem.isWarning || isOver(one));
	}

	/** @returns the problems of other boards with the same code and name */
	private namesakesOf({ id, problem: { code, name } }: Entry): Entry[] {
		return this.entries.filter((one) => one.problem.name === name && one.problem.code === code && one.id !== id);
	}

	/** @returns a problem with the same code and name that is active on another board */
	copyOf(entry: Entry): Problem | undefined {
		return this.namesakesOf(entry).find(({ status }) => status === "active")?.problem;
	}

	/** @returns what this board's post costs. Without a majority, an alarm in time matters more than the limit */
	private tokensOf(entry: Entry, kind: Kind): number {
		return entry.recorded !== UNSENT || (this.lacksMajority && isPromised(entry, kind)) ? 1 : this.senders;
	}

	/**
	 * @param turns gives the time at which this board may send a post, after other boards have had their chance
	 * @returns the tracked problem with the most urgent post that is due now
	 */
	due(nowMs: number, turns: { turnMs(entry: Entry, readyMs: number): number }): Entry | undefined {
		const { backoff, entries, pace } = this;
		const mayRetry = backoff.allowsRetry(nowMs);
		let best: Entry | undefined;
		for (let at = 0, bestRank = -1; at < entries.length && (mayRetry || backoff.allowsFirstTry); at++) {
			const entry = entries[at];
			const kind = entry.next;
			if (kind === undefined || (kind === entry.failed && !mayRetry)) continue;
			const readyMs = entry.readyMs(kind, this.remindMs);
			if (nowMs < readyMs) continue;
			// Retries come last. Of equal posts, the one whose state has held longest goes first.
			const rank = kind === entry.failed ? 0 : pace.depthOf(entry, kind, nowMs) - entry.statusMs / (nowMs + 1);
			if (rank <= bestRank) continue;
			// Once posts keep failing, retries are exempt from the limit, so that one of them can clear the board's alarm.
			const isExempt = entry.failed && backoff.isFailing;
			const freeMs = isExempt ? 0 : pace.freeMs(entry, kind, this.tokensOf(entry, kind));
			if (nowMs < turns.turnMs(entry, Math.max(readyMs, freeMs))) continue;
			best = entry;
			bestRank = rank;
		}
		return best;
	}

	begin(entry: Entry): void {
		this.current = entry;
		// Only a post's first try is saved, to count towards the limit after a restart. Saving each retry would wear the flash.
		if (!entry.failed) this.unanswered = entry.id;
	}

	/** Updates the problem's state, the rate limit and the backoff once a post has succeeded or failed. */
	settle(entry: Entry, kind: Kind, outcome: number, nowMs: number): void {
		this.current = undefined;
		if (!mayHaveArrived(outcome)) this.unanswered = undefined;
		// If no URL is set for posts, a problem's first one fails and is retried, but a reminder or an all-clear
		// counts as delivered. Those two are still rate-limited, because recording them in the store wears the flash.
		if (!isDelivered(outcome) && (outcome !== NO_URL || kind === "begin"))
			return this.fail(entry, kind, outcome, nowMs);
		this.spend(entry, kind, this.tokensOf(entry, kind), nowMs);
		entry.delivered(kind, nowMs);
		if (isDelivered(outcome)) this.retryAll();
	}

	/** Ends the backoff, so that all posts that could not be delivered are due again. */
	retryAll(): void {
		for (let at = 0; at < this.entries.length; at++) delete this.entries[at].failed;
		this.backoff.reset();
		this.unanswered = undefined;
	}

	private fail(entry: Entry, kind: Kind, outcome: number, nowMs: number): void {
		this.backoff.failed(entry.failed === kind, nowMs);
		if (kind === "end" || (mayHaveArrived(outcome) && entry.state === UNSENT)) entry.close();
		entry.failed = kind;
		// Move this problem to the end, so that other posts are retried first. The server may refuse only this one.
		this.entries.push(this.entries.splice(this.entries.indexOf(entry), 1)[0]);
	}

	spend(entry: Entry, kind: Kind, tokens: number, nowMs: number): void {
		this.count(entry, nowMs, kind);
		this.pace.spend(entry, kind, tokens, nowMs);
		if (isPromised(entry, kind)) for (const one of this.namesakesOf(entry)) if (!isSent(one.state)) one.isCopy = true;
	}
}
