/**
 * Sends posts about the site's problems, and a heartbeat. Every member runs a sender. To avoid duplicates, the boards take
 * turns (turns.ts), and each post about a problem is recorded in the store (shards.ts).
 */
import { bytesOf } from "../../core/client/recipes/names.ts";
import { DONE } from "../../core/reasons.ts";
import type { Finding, Problem } from "../../core/wire/problems.ts";
import { NO_STATE, type View } from "../access/view.ts";
import { Cluster } from "../cluster.ts";
import { clusterKeysOf, memberIdsOf } from "../member/roster.ts";
import { SavedKeys } from "../member/saved-keys.ts";
import { ProblemList, type Reminders } from "../problems/list.ts";
import { bootDelayMsOf, OWN_ALARM } from "../problems/reporting.ts";
import { SavedAlarms } from "../problems/saved-alarms.ts";
import { Writer } from "../problems/writer.ts";
import { NONE } from "../runtime/findings.ts";
import { type Activity, LOOK_MS, type Runtime } from "../runtime/runtime.ts";
import { RETRY_MS_MIN } from "./backoff.ts";
import { Courier } from "./courier.ts";
import { END_MS, type Entry, isSent, type Kind, SEEN, type Status, UNCERTAIN, UNSENT } from "./entry.ts";
import { Gossip } from "./gossip.ts";
import { Heartbeat } from "./heartbeat.ts";
import { Ledger } from "./ledger.ts";
import { blamesServer, isDelivered, NO_STATUS, NO_URL, outcomeText, type Poster } from "./post.ts";
import { URLS } from "./records.ts";
import { SavedAlertState } from "./saved-state.ts";
import { Shards } from "./shards.ts";
import { Trial } from "./trial.ts";
import { Turns } from "./turns.ts";
import { UNREADABLE, Url } from "./urls.ts";
import { type AlertOptions, checkAlertOptions, Wording } from "./wording.ts";

/** The pause between two pieces of the sender's work, which lets the Raft node run. */
const STEP_MS = 7;
const CROWD = 8;
/**
 * How often to poll for the result of a post. The sooner its success is recorded, the less often a power
 * cut causes a duplicate.
 */
const POLL_MS = 250;

class Sender implements Activity, Reminders {
	isOver = false;
	private readonly runtime: Runtime;
	private readonly courier: Courier;
	private readonly list: ProblemList;
	private readonly wording: Wording;
	private readonly writer: Writer;
	private readonly ledger = new Ledger();
	private readonly shards = new Shards(this.ledger);
	/**
	 * Tells other boards which posts were sent, so that they send no duplicates when the store cannot record
	 * that. To save RAM, it is created only at the first problem.
	 */
	declare private gossip?: Gossip;
	private readonly savedState: SavedAlertState;
	/**
	 * The store's entries that hold the alert URLs. They are saved for the next boot, so that a board that boots without
	 * a majority can post.
	 */
	private readonly saved: SavedKeys;
	private readonly problemsUrl = new Url("problems");
	private readonly aliveUrl = new Url("alive");
	private readonly turns = new Turns();
	private readonly trial = new Trial();
	private readonly heartbeat = new Heartbeat();
	/** The list of active problems that was last checked for posts to send; null forces another check. */
	private seen: readonly Problem[] | null = null;
	private version = 0;
	/** True from a refused write until all posts are recorded, which proves that the store accepts writes again. */
	private isUnrecorded = false;
	/**
	 * True if the board cannot decrypt a stored URL. Outdated URLs that it sees while it catches up with the log do not
	 * count.
	 */
	private lacksKey = false;
	private lookMs = 0;
	/** The outcome of the last post about a problem that was not delivered. */
	declare private lastFailure?: number;

	constructor(runtime: Runtime, poster: Poster, options: AlertOptions) {
		this.runtime = runtime;
		this.courier = new Courier(poster);
		this.wording = new Wording(options);
		this.ledger.remindMs = 60_000 * (options.remindMinutes ?? Infinity);
		this.writer = new Writer(runtime);
		this.saved = new SavedKeys(runtime.host, bytesOf(URLS));
		this.list = ProblemList.follow(runtime);
		this.list.reminders = this;
		this.savedState = new SavedAlertState(runtime.host, this.ledger, new SavedAlarms(this.list));
	}

	get outlivesProgram(): boolean {
		return true;
	}

	/** The board's total uptime over all boots, which is the clock for all alert timing. */
	private get nowMs(): number {
		return this.savedState.bootMs + this.runtime.nowMs;
	}

	get areOn(): boolean {
		const { entries, remindMs } = this.ledger;
		return !this.isOver && remindMs < Infinity && entries.some(({ next }) => next === "reminder");
	}

	get acknowledged(): Map<Problem, number> {
		const seen = new Map<Problem, number>();
		const { entries } = this.ledger;
		for (let at = 0; at < entries.length; at++) {
			const entry = entries[at];
			if (entry.isSeen) seen.set(entry.problem, (entry.seenMs ?? -1) - this.savedState.bootMs);
		}
		return seen;
	}

	get areShared(): boolean {
		return this.ledger.entries.every(({ recorded, state }) => state !== SEEN || recorded === SEEN);
	}

	get hasUrl(): boolean {
		return !this.isOver && this.problemsUrl.revision > 0;
	}

	catchUp(): boolean {
		if (this.isOver || this.list.isRemoved || this.ledger.remindMs === Infinity || !this.isBehind) return true;
		this.lookMs = Math.min(this.lookMs, this.runtime.nowMs + STEP_MS);
		return false;
	}

	/** True if the list of problems has yet to be checked for posts to send. */
	private get isBehind(): boolean {
		return this.seen === null || this.list.version !== this.version;
	}

	end(seenMs: number): void {
		for (const entry of this.ledger.remindMs < Infinity ? this.ledger.entries : [])
			if (entry.status === "active" && entry.statusMs <= this.savedState.bootMs + seenMs) {
				if (!entry.isSeen) entry.seenMs = this.nowMs;
				entry.acknowledge();
				if (entry.state === SEEN) this.tell(entry);
			}
	}

	/**
	 * Tells the other boards that the owner was notified of a problem or has acknowledged it, so that they do not repeat
	 * the post. A board without a majority skips this, because its message would arrive too late.
	 */
	private tell(entry: Entry): void {
		if (!this.ledger.lacksMajority) this.gossip?.tell(entry);
	}

	close(): void {
		if (!this.isOver) this.list.unfollow();
		this.isOver = true;
	}

	problem(): Finding | undefined {
		const { lastFailure = 0 } = this;
		const { backoff, entries } = this.ledger;
		let text = this.lacksKey ? UNREADABLE : "";
		// Raise an alarm if posts keep failing. An unreachable server does not count for a mere warning, such as
		// NO_WIFI, because an alarm switches the pins that signal a fault.
		for (let at = 0; backoff.isFailing && at < entries.length && text === ""; at++)
			if (entries[at].failed && entries[at].next && (!entries[at].problem.isWarning || lastFailure >= NO_STATUS))
				text = outcomeText(lastFailure);
		if (text !== "") return { code: "ALARM", name: OWN_ALARM, text };
		// The first heartbeat shows this, so a person can set the URL before an alarm needs it.
		if (!this.courier.needsUrl || this.problemsUrl.revision > 0) return undefined;
		return { code: "ALARM", name: OWN_ALARM, text: outcomeText(NO_URL), isWarning: true };
	}

	turn(uptimeMs: number): number {
		if (this.isOver || uptimeMs < this.lookMs) return this.lookMs;
		// With many problems, updating the list of problems has already taken long in this turn, so
		// postpone the alert sender's work.
		const isCrowded = this.lookMs % LOOK_MS === 0 && (this.list.problems?.length ?? 0) > CROWD;
		const hasMore = isCrowded || (!this.list.isRemoved && this.step(this.nowMs));
		const pauseMs = this.courier.isBusy ? POLL_MS : LOOK_MS;
		this.lookMs = hasMore ? this.runtime.nowMs + STEP_MS : uptimeMs - (uptimeMs % pauseMs) + pauseMs;
		return this.lookMs;
	}

	/**
	 * Does one slice of the alert sender's work, to keep the turn short.
	 * @returns true if more work may be waiting
	 */
	private step(nowMs: number): boolean {
		const { ledger, runtime } = this;
		const view = runtime.view(this.trial.key);
		const copy = view.revision === NO_STATE ? undefined : view;
		// Only the board's copy of the store says what the others have posted. A board without a majority cannot wait for it.
		const mayPost = copy !== undefined || ledger.lacksMajority;
		if (this.learn(copy, nowMs) || (mayPost && ledger.countNext(nowMs))) return true;
		this.tick(nowMs);
		if (!mayPost) return false;
		this.lacksKey = this.problemsUrl.isUnreadable || this.aliveUrl.isUnreadable;
		if (copy) this.followOthers(copy, nowMs);
		if (this.courier.isFree(nowMs) && this.beginNext(nowMs)) return true;
		if (copy) this.record(copy, nowMs);
		return false;
	}

	/**
	 * Brings one piece of news into the ledger: the outcome of a post, another board's post, or a change of the problems.
	 * @returns false if there was none
	 */
	private learn(copy: View | undefined, nowMs: number): boolean {
		const { courier, runtime, savedState, shards, writer } = this;
		if (courier.poll(nowMs) || (copy && shards.read(copy, writer, runtime.host, nowMs)) || this.gossip?.read(nowMs)) {
			savedState.save(nowMs);
			this.seen = null;
			return true;
		}
		if (copy) savedState.restoreTimes(shards.areStale);
		if (!this.isBehind) return false;
		this.followList(nowMs);
		return true;
	}

	private tick(nowMs: number): void {
		const { ledger } = this;
		ledger.pace.tick(nowMs);
		this.savedState.tick(nowMs);
		// Boards with higher ids mark a problem as ended a little later, so that the boards' writes do not conflict.
		ledger.closeEnded(END_MS + this.turns.waitMs / 10, nowMs);
		ledger.followCauses(this.list, nowMs);
		this.followRecording();
		this.followUrls(nowMs);
	}

	/** Offers the writes that are due. The writer takes the first. */
	private record(copy: View, nowMs: number): void {
		const { trial, writer } = this;
		const { host } = this.runtime;
		writer.offer(trial.key, trial.revision, trial.answer);
		this.shards.write(writer, host.limits.valueBytes, nowMs);
		if (this.turns.followSenders(copy, writer, host.id)) this.seen = null;
	}

	private followRecording(): void {
		const { ledger } = this;
		if (this.writer.refusal !== DONE || this.shards.areFull || ledger.lacksMajority) this.isUnrecorded = true;
		else this.isUnrecorded &&= ledger.entries.some(({ recorded, state }) => state !== UNSENT && recorded === UNSENT);
		ledger.senders = ledger.lacksMajority ? memberIdsOf(this.runtime.host).length || 1 : 1;
	}

	private followOthers(copy: View, nowMs: number): void {
		const { ledger } = this;
		this.trial.follow(copy, this.problemsUrl, this.aliveUrl, nowMs);
		if (ledger.entries.length > 0) this.gossip ??= new Gossip(this.runtime, ledger);
		this.gossip?.exchange(this.isUnrecorded);
	}

	private followUrls(nowMs: number): void {
		const { aliveUrl, problemsUrl, saved, writer } = this;
		const { host } = this.runtime;
		if (saved.look(nowMs)) {
			for (const url of [problemsUrl, aliveUrl]) url.read(saved);
			// Posts that have failed may succeed with the new URLs.
			this.ledger.retryAll();
			this.heartbeat.dueMs = 0;
		}
		saved.save(nowMs);
		problemsUrl.follow(clusterKeysOf(host), host.entropy, writer);
		aliveUrl.follow(clusterKeysOf(host), host.entropy, writer);
	}

	private followList(nowMs: number): void {
		const { ledger } = this;
		const { problems = NONE } = this.list;
		const { length } = ledger.entries;
		this.version = this.list.version;
		this.followBoards(problems, nowMs);
		const list = problems.filter(({ name }) => name !== OWN_ALARM);
		this.seen = ledger.see(list, (entry) => this.statusOf(entry), nowMs) ? problems : null;
		if (ledger.entries.length < length) this.savedState.save(nowMs);
	}

	/** Works out from the boards' faults how long this board waits before it sends or retries a post. */
	private followBoards(problems: readonly Problem[], nowMs: number): void {
		const { ledger } = this;
		const { host } = this.runtime;
		const faults = problems.filter(({ code, name }) => code !== "ALARM" || name === OWN_ALARM);
		const lacksMajority = faults.some(({ code }) => code === "NO_MAJORITY");
		if (lacksMajority && !ledger.lacksMajority) ledger.closeUnconfirmed(host.id, nowMs);
		ledger.lacksMajority = lacksMajority;
		this.turns.followBoards(host, faults, lacksMajority);
		const failing = faults.filter((one) => one.name === OWN_ALARM && !one.isLastKnown && blamesServer(one.text));
		ledger.backoff.takeTurns(
			failing.map(({ board }) => board),
			host.id,
			nowMs,
		);
	}

	/**
	 * @returns the status of a problem that is missing from the list of active problems. An alarm that may or may not
	 * have ended counts as active until its post has been sent, so that the owner does not miss it
	 */
	private statusOf(entry: Entry): Status {
		const { isAlarm, problem } = entry;
		if (this.list.statusOf(problem) !== "unknown") return "cleared";
		if ((isAlarm && entry.next === "begin") || entry.isMissed) return "active";
		return isAlarm && problem.board === this.runtime.host.id && this.ledger.lacksMajority ? "absent" : "unknown";
	}

	/** @returns when this board sends a problem's post, unless a board with a lower id has sent it by then */
	turnMs(entry: Entry, dueMs: number): number {
		const { problem, status } = entry;
		const { host } = this.runtime;
		const readyMs = Math.max(dueMs, this.settledMs(entry));
		const isOnlyHere = problem.board === host.id && status === "active" && !this.list.isShared(problem);
		return isOnlyHere ? this.turns.loneTurnMs(readyMs) : this.turns.turnMs(entry, readyMs, this.ledger.othersMs, host);
	}

	/**
	 * Some problems are normal for a while after a boot. Another board's boot time is unknown, so for its problems that
	 * while begins when they appear.
	 * @returns when it ends
	 */
	private settledMs({ problem, state, statusMs }: Entry): number {
		const { runtime, savedState } = this;
		const bootMs = problem.board === runtime.host.id ? savedState.bootMs : statusMs;
		// A restart that has interrupted the post about the restarts would interrupt each quick repeat too.
		const isInterrupted = problem.code === "RESTARTS" && state === UNCERTAIN;
		const isDoubtful = isInterrupted || savedState.alarms.isDoubtful(problem, runtime.nowMs);
		return bootMs + (isDoubtful ? END_MS : bootDelayMsOf(problem.code));
	}

	/**
	 * Starts the next HTTP post that is due.
	 * @returns true if a post has started
	 */
	private beginNext(nowMs: number): boolean {
		const { courier, heartbeat, ledger, trial, wording } = this;
		const { id } = this.runtime.host;
		// A board that cannot decrypt the webhook URL skips all posts of problems. Otherwise it would mark an all-clear
		// message as sent without sending it, as it does when no URL is set, and no other board would send it.
		const entry = this.problemsUrl.isUnreadable ? undefined : ledger.due(nowMs, this);
		if (nowMs >= trial.sinceMs + this.turns.waitMs)
			trial.send(courier, wording.sign("A trial message", "trial", id), nowMs);
		// Record a problem's end in the store before sending the all-clear message. If this board dies right after sending
		// it, the others then still notify the owner when the problem returns.
		else if (entry?.next === "end" && isSent(entry.recorded)) entry.close();
		else if (entry?.next) this.postProblem(entry, entry.next);
		else if (nowMs >= heartbeat.dueMs && this.list.isWell && ledger.isCalm(nowMs))
			heartbeat.send(courier, this.aliveUrl, wording.sign("All is well", "alive", id), nowMs);
		return courier.isBusy;
	}

	private postProblem(entry: Entry, kind: Kind): void {
		const { ledger, runtime } = this;
		ledger.begin(entry);
		this.savedState.save(this.nowMs);
		const { isMissed } = entry;
		const ending = isMissed ? "missed" : this.list.isUnwatched(entry.problem) ? "unwatched" : undefined;
		const isListed = this.seen?.includes(entry.problem);
		const problem = isListed ? entry.problem : { ...entry.problem, isLastKnown: true };
		const post = this.wording.post(kind, problem, ledger.copyOf(entry), ending);
		this.courier.send(this.problemsUrl, post, this.nowMs, (outcome, nowMs) => {
			ledger.settle(entry, kind, outcome, nowMs);
			if (isDelivered(outcome) && !entry.isHearsay) this.turns.ownMs = nowMs;
			if (!entry.failed) this.tell(entry);
			if (this.ledger.lacksMajority && isSent(entry.state)) entry.isSentAlone = true;
			// This post announced an alarm that is already over. Mark the alarm as ended, so that the owner is
			// notified again if it returns.
			if (entry.isSentAlone && isMissed && !isListed && isDelivered(outcome)) {
				entry.see("unknown", nowMs);
				entry.close();
			}
			if (isDelivered(outcome)) return;
			this.lastFailure = outcome;
			// Pause after a failed post, so that a failing server does not get all waiting posts in a burst.
			this.courier.untilMs = nowMs + RETRY_MS_MIN;
			runtime.host.print(`the post about ${post.name || post.code} is repeated: ${outcomeText(outcome)}`);
		});
	}
}

/** Implements `sendAlerts` of the module "balsa/alerts". Each platform passes its HTTP client as `poster`. */
export function beginAlerts(cluster: Cluster, poster: Poster, options: AlertOptions = {}): { close(): void } {
	const runtime = Cluster.runtimeOf(cluster, "sendAlerts", false);
	if (!runtime.side.isMember) throw new TypeError("sendAlerts works only on a member; call it in the members' program");
	if (runtime.activities.some((one) => one instanceof Sender && !one.isOver))
		throw new Error("this board sends alerts already; call sendAlerts once, at the start of the program");
	checkAlertOptions(options);
	return runtime.begin(new Sender(runtime, poster, options));
}
