/**
 * Posts the problems of the site, and a sign of life. Each member runs a sender, and they take turns: a board leaves each
 * post for a while to every living member with a lower id. The board that posts it notes that in the store (ledger.ts).
 */
import type { Client } from "../../client/client";
import { bytesOf } from "../../client/recipes/names";
import { PROBLEMS_LEVEL } from "../../level";
import { CONFLICT, DONE } from "../../reasons";
import type { Finding } from "../../wire/problems";
import { Chore, doubled } from "../chore";
import { Cluster } from "../cluster";
import { textOf } from "../data";
import { clusterKeysOf, levelOf, memberIdsOf } from "../member/roster";
import { SavedKeys } from "../member/saved-keys";
import { type Problem, Reporter } from "../problems/reporter";
import { type Activity, LOOK_MS, type Runtime } from "../runtime";
import { NO_STATE, type View } from "../view";
import { type Entry, Ledger, RETRY_MS_MAX, RETRY_MS_MIN } from "./ledger";
import { isDelivered, NO_STATUS, outcomeText, type Post, type Poster, postOf, UNDER_WAY } from "./post";
import { POSTED, TRIAL, URLS } from "./records";
import { Url } from "./urls";

/** How long a board leaves a post to each board before it. */
const TURN_MS = 30_000;
const ALIVE_MS = 300_000;
/** A poster has its own time limits. This one is for a poster that hangs. */
const POST_MS_MAX = 60_000;
/** A post is a problem when its backoff has grown to this, after three failures. */
const FAILING_MS = 4 * RETRY_MS_MIN;
/** The alarm of a board that cannot post. It is not posted itself. */
const OWN_ALARM = "balsa/alerts";
const UNREADABLE = "a URL is sealed with another cluster key; set it again with `balsa alerts`";

/** Writes one key at a time, unless another board has changed it first. */
class Writer extends Chore {
	private key!: Uint8Array;
	private revision = 0;
	private value!: Uint8Array;

	protected get subject(): string {
		return "the record of the alerts";
	}

	offer(key: Uint8Array, revision: number, value: Uint8Array | undefined): void {
		if (this.isUnderWay || value === undefined) return;
		this.key = key;
		this.revision = revision;
		this.value = value;
		this.attempt(this.runtime.nowMs);
	}

	begin(client: Client, call: number): number {
		const { key, revision, value } = this;
		return client.compareAndPut(call, revision, key, 0, key.length, value, 0, value.length);
	}

	override end(reason: number): void {
		super.end(reason === CONFLICT ? DONE : reason, null);
	}

	protected ended(): void {}
}

interface Trial {
	readonly url: Url;
	readonly sinceMs: number;
	answer?: Uint8Array;
}

class Sender implements Activity {
	isOver = false;
	private readonly runtime: Runtime;
	private readonly poster: Poster;
	private readonly reporter: Reporter;
	private readonly writer: Writer;
	private readonly ledger = new Ledger();
	/** A board that boots without a majority needs the URLs most, so it reads them from its snapshot. */
	private readonly saved: SavedKeys;
	private readonly problemsUrl = new Url("problems");
	private readonly aliveUrl = new Url("alive");
	private readonly postedKey = bytesOf(POSTED);
	private readonly trialKey = bytesOf(TRIAL);
	/** The modification revisions of those two keys when the board has read them. */
	private postedRevision = NO_STATE;
	private trialRevision = 0;
	private trial: Trial | undefined = undefined;
	/** The list that the ledger has seen. */
	private list: readonly Problem[] | undefined = undefined;
	private lacksMajority = false;
	/** How long the board leaves a post to others. */
	private waitMs = 0;
	private lookMs = 0;
	/** Takes the outcome of the post that is under way. */
	private onOutcome: ((outcome: number, nowMs: number) => void) | undefined = undefined;
	/** When that post is given up. Without one: when the next may begin. */
	private untilMs = 0;
	private lastFailure = 0;
	private aliveMs = 0;
	private aliveBackoffMs = 0;

	constructor(runtime: Runtime, poster: Poster) {
		this.runtime = runtime;
		this.poster = poster;
		this.writer = new Writer(runtime);
		this.saved = new SavedKeys(runtime.host, bytesOf(URLS));
		this.reporter = Reporter.of(runtime);
		this.reporter.follow();
	}

	get isPassive(): boolean {
		return true;
	}

	close(): void {
		if (!this.isOver) this.reporter.unfollow();
		this.isOver = true;
	}

	problem(): Finding | undefined {
		const { entries } = this.ledger;
		let text = this.problemsUrl.isUnreadable || this.aliveUrl.isUnreadable ? UNREADABLE : "";
		for (let at = 0; at < entries.length && text === ""; at++)
			if (entries[at].isPending && entries[at].backoffMs >= FAILING_MS) text = outcomeText(this.lastFailure);
		return text === "" ? undefined : { code: "ALARM", name: OWN_ALARM, text };
	}

	turn(nowMs: number): number {
		if (this.isOver || nowMs < this.lookMs) return this.lookMs;
		this.lookMs = nowMs - (nowMs % LOOK_MS) + LOOK_MS;
		const { ledger, runtime, writer } = this;
		const view = runtime.view(this.postedKey);
		const hasCopy = view.revision !== NO_STATE;
		this.followUrls(nowMs);
		if (this.onOutcome) this.poll(nowMs);
		if (hasCopy) this.followStore(view, nowMs);
		if (this.reporter.list !== this.list) this.followList(nowMs);
		// Until the board has its copy, it does not know what the others have posted.
		if (!this.onOutcome && nowMs >= this.untilMs && (hasCopy || this.lacksMajority)) this.beginNext(nowMs);
		writer.offer(this.trialKey, this.trialRevision, this.trial?.answer);
		if (hasCopy)
			writer.offer(this.postedKey, this.postedRevision, ledger.change(nowMs, runtime.host.limits.valueBytes));
		return this.lookMs;
	}

	private followUrls(nowMs: number): void {
		const { aliveUrl, problemsUrl, saved, writer } = this;
		const { host } = this.runtime;
		if (saved.look(nowMs)) {
			problemsUrl.read(saved);
			aliveUrl.read(saved);
			// What has failed may work with the new URLs.
			for (const entry of this.ledger.entries) entry.retryMs = entry.backoffMs = 0;
			this.aliveMs = 0;
		}
		saved.save(nowMs);
		writer.offer(problemsUrl.key, problemsUrl.revision, problemsUrl.follow(clusterKeysOf(host), host.entropy));
		writer.offer(aliveUrl.key, aliveUrl.revision, aliveUrl.follow(clusterKeysOf(host), host.entropy));
	}

	private followStore(view: View, nowMs: number): void {
		const posted = view.find(this.postedKey)?.modRevision ?? 0;
		if (posted !== this.postedRevision) {
			this.ledger.read(textIn(view, this.postedKey), nowMs);
			this.list = undefined;
		}
		this.postedRevision = posted;
		const revision = view.find(this.trialKey)?.modRevision ?? 0;
		if (revision === this.trialRevision) return;
		const asked = textIn(view, this.trialKey);
		const url = asked === "problems" ? this.problemsUrl : asked === "alive" ? this.aliveUrl : undefined;
		this.trial = url && { url, sinceMs: nowMs };
		this.trialRevision = revision;
	}

	private followList(nowMs: number): void {
		const { host } = this.runtime;
		this.list = this.reporter.list;
		const list = (this.list ?? []).filter(({ name }) => name !== OWN_ALARM);
		const has = (id: number, wanted?: string) =>
			list.some(({ board, code }) => board === id && code === (wanted ?? code));
		this.lacksMajority = has(host.id, "NO_MAJORITY");
		const before = memberIdsOf(host).filter((id) => id < host.id && !has(id, "NO_ANSWER"));
		this.waitMs = this.lacksMajority ? 0 : before.length * TURN_MS;
		const isLed = this.list !== undefined && !this.lacksMajority;
		// A board that has other problems may be silent, or its report may be cut off. It knows best what has ended.
		const isInSight = (id: number) => isLed && (id === host.id || (levelOf(host) >= PROBLEMS_LEVEL && !has(id)));
		this.ledger.see(list, isInSight, nowMs);
	}

	private beginNext(nowMs: number): void {
		const { trial } = this;
		if (trial && !trial.answer && nowMs >= trial.sinceMs + this.waitMs) return this.postTrial(trial);
		// Below that level, no other board knows the problems of this one.
		const entry = this.ledger.due(nowMs, levelOf(this.runtime.host) < PROBLEMS_LEVEL ? 0 : this.waitMs);
		if (entry) this.postProblem(entry);
		// Each board sends its own, because an agreement on the sender would need a write for each.
		else if (this.list?.length === 0 && nowMs >= this.aliveMs) this.postAlive();
	}

	private postTrial(trial: Trial): void {
		const board = this.runtime.host.id;
		this.post(trial.url, { message: `A trial message (board ${board})`, state: "trial", board }, (outcome) => {
			trial.answer = bytesOf(`${board} ${outcome}`);
		});
	}

	private postProblem(entry: Entry): void {
		const { ledger } = this;
		const isBegin = entry.stands === true;
		ledger.current = entry;
		this.post(this.problemsUrl, postOf(entry, isBegin ? "begun" : "ended"), (outcome, nowMs) => {
			ledger.current = this.list = undefined;
			ledger.settle(entry, isBegin, outcome, nowMs);
			if (isDelivered(outcome)) return;
			this.lastFailure = outcome;
			// Many posts that fail must not come in a burst.
			this.untilMs = nowMs + RETRY_MS_MIN;
			this.runtime.host.print(`the post about ${entry.name || entry.code} is repeated: ${outcomeText(outcome)}`);
		});
	}

	private postAlive(): void {
		const board = this.runtime.host.id;
		this.post(this.aliveUrl, { message: `All is well (board ${board})`, state: "alive", board }, (outcome, nowMs) => {
			this.aliveBackoffMs = isDelivered(outcome) ? 0 : doubled(this.aliveBackoffMs, FAILING_MS, RETRY_MS_MAX);
			this.aliveMs = nowMs + (this.aliveBackoffMs || ALIVE_MS);
		});
	}

	private post(url: Url, post: Post, onOutcome: (outcome: number, nowMs: number) => void): void {
		const { nowMs } = this.runtime;
		if (!this.poster.postBegin(url.text, bytesOf(JSON.stringify(post)))) return onOutcome(NO_STATUS, nowMs);
		this.onOutcome = onOutcome;
		this.untilMs = nowMs + POST_MS_MAX;
	}

	private poll(nowMs: number): void {
		const { onOutcome } = this;
		const outcome = this.poster.postOutcome();
		if (outcome === UNDER_WAY && nowMs < this.untilMs) return;
		this.onOutcome = undefined;
		this.untilMs = 0;
		onOutcome?.(outcome || NO_STATUS, nowMs);
	}
}

function textIn(view: View, key: Uint8Array): string {
	const entry = view.get(key);
	return entry ? textOf(entry.value) : "";
}

/** Serves `sendAlerts` of the module "balsa/alerts", to which each platform adds its poster. */
export function beginAlerts(cluster: Cluster, poster: Poster): { close(): void } {
	const runtime = Cluster.runtimeOf(cluster, "sendAlerts", false);
	if (!runtime.side.isMember) throw new TypeError("sendAlerts works only on a member; call it in the members' program");
	if (runtime.activities.some((one) => one instanceof Sender && !one.isOver))
		throw new Error("this board sends alerts already; call sendAlerts once, at the start of the program");
	return runtime.begin(new Sender(runtime, poster));
}
