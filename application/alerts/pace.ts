/**
 * Limits the delivered posts of the whole site, because ntfy.sh accepts only 250 a day. A problem gets less the more it
 * repeats. Each board counts the occurrences of each problem, and an alarm chatters once it has had more than MANY.
 *
 * The post that tells of an occurrence of an alarm that does not chatter comes from an allowance of its own, which
 * lasts for ten such occurrences and for the beginnings of ten alarms that turn out to chatter. All other posts share
 * a bucket, into which some may reach deeper than others (DEPTH). That makes at most 120 + 54 + 72 posts a day.
 */
import { TokenBucket } from "../runtime/token-bucket.ts";
import { countIn, headOf, lowered, withCount } from "./counts.ts";
import { DAY_MS, type Entry, type Kind, STANDING_MS, UNSENT } from "./entry.ts";

/** For yesterday and today together, so that it holds for any 24 hours. */
const ALLOWANCE = 120;
const PAUSE_MS = 1_200_000;
const FEW = 2;
/** Each day takes so many off each count. It is one more than ten, because a restart may count an occurrence twice. */
const MANY = 11;
/** A state that has held for so long is probably the last word on its problem, and after LASTING_MS almost certainly. */
const STEADY_MS = 240_000;
const LASTING_MS = 7_200_000;

/**
 * By the kind of news that a post brings: how many tokens may be missing from the bucket after it. So less important posts
 * stop first, and leave the rest of the bucket to those above them.
 */
const DEPTH = Object.freeze({
	/** One of the first occurrences of an alarm, once the allowance is used up. */
	freshAlarm: 54,
	/** A later occurrence of an alarm that does not chatter. */
	rareAlarm: 50,
	/** An alarm that has chattered, and now stands. */
	standing: 45,
	/** A problem that the owner takes for over, or an alarm that the owner may have missed whole. Chatter cannot repeat it. */
	unknown: 40,
	/** A steady state of a rare alarm, or any state that is all but certainly the last word on its problem. */
	lastWord: 36,
	/** A state that has held for a while, of an alarm that chatters or of one of Balsa's own problems. */
	steady: 24,
	/** The quick end of a rare alarm on a quiet day. On a busy one, such ends would use up the last words. */
	quickEnd: 20,
	chatter: 8,
});

export type SavedPace = [paidMs: number, dayMs: number, yesterday: number, today: number, counts: string];

function isRare({ count = 0, isAlarm }: Entry): boolean {
	return isAlarm && count <= MANY;
}

export function isPromised(entry: Entry, kind: Kind): boolean {
	return isRare(entry) && !entry.isCopy && (kind === "begin" || entry.isMissed === true);
}

function isUnknown(entry: Entry, kind: Kind): boolean {
	return kind === "begin" ? entry.state === UNSENT && !entry.isCopy : entry.isHearsay === true && isRare(entry);
}

export class Pace {
	private readonly bucket = new TokenBucket(PAUSE_MS);
	/** When the present day of counting began. */
	private dayMs = 0;
	/** The posts that the allowance has paid yesterday and today. */
	private yesterday = 0;
	private today = 0;
	/** See counts.ts. */
	private counts = "";
	/** True while time changes nothing. */
	isIdle = true;

	get saved(): SavedPace | undefined {
		return this.isIdle ? undefined : [this.bucket.paidMs, this.dayMs, this.yesterday, this.today, this.counts];
	}

	set saved(saved: SavedPace) {
		[this.bucket.paidMs, this.dayMs, this.yesterday, this.today, this.counts] = saved;
		this.isIdle = false;
	}

	/** @returns how often the problem has occurred lately, after adding `more` */
	count(id: string, more: number, nowMs: number): number {
		const head = headOf(id);
		const count = Math.min(countIn(this.counts, head) + more, 2 * MANY);
		if (this.isIdle) this.dayMs = nowMs;
		this.isIdle = false;
		this.counts = withCount(this.counts, head, count);
		return count;
	}

	/**
	 * Judges an alarm that has just stood for STANDING_MS. Such long occurrences have a count of their own, so that an alarm
	 * which always lasts that long still chatters.
	 */
	countStanding(entry: Entry, nowMs: number): void {
		const beginnings = (entry.count ?? 0) + (entry.gaps ?? 0);
		entry.outlastsChatter = beginnings > FEW && this.count(`${entry.id}\n`, 1, nowMs) <= MANY && beginnings > MANY;
	}

	tick(nowMs: number): void {
		if (this.isIdle || nowMs < this.dayMs + DAY_MS) return;
		this.counts = lowered(this.counts, MANY);
		this.yesterday = this.today;
		this.today = 0;
		this.dayMs = nowMs;
		this.isIdle = this.counts.length + this.yesterday === 0 && nowMs >= this.bucket.paidMs;
	}

	/** @returns how many tokens may be missing from the bucket after this post */
	depthOf(entry: Entry, kind: Kind, nowMs: number): number {
		const { count = 0, statusMs } = entry;
		if (isPromised(entry, kind)) return count <= FEW ? DEPTH.freshAlarm : DEPTH.rareAlarm;
		if (entry.outlastsChatter && kind !== "end" && nowMs >= entry.standsMs + STANDING_MS) return DEPTH.standing;
		if (isUnknown(entry, kind)) return DEPTH.unknown;
		const isSteady = count <= FEW || kind === "reminder" || nowMs >= statusMs + STEADY_MS;
		if (isSteady) return isRare(entry) || nowMs >= statusMs + LASTING_MS ? DEPTH.lastWord : DEPTH.steady;
		return isRare(entry) && this.today <= MANY ? DEPTH.quickEnd : DEPTH.chatter;
	}

	/** @returns the earliest time at which the limit allows this post, which may reach deeper as its state lasts */
	freeMs(entry: Entry, kind: Kind, tokens: number): number {
		if (this.isAllowed(entry, kind, tokens)) return 0;
		const from = (atMs: number) => Math.max(atMs, this.bucket.freeMs(this.depthOf(entry, kind, atMs) + 1 - tokens));
		// Chatter is not announced while its cause is gone.
		const sinceMs = kind === "end" || isRare(entry) ? entry.statusMs : entry.standsMs;
		return Math.min(
			from(sinceMs),
			from(sinceMs + STEADY_MS),
			from(entry.standsMs + STANDING_MS),
			from(sinceMs + LASTING_MS),
		);
	}

	/** Pays for a delivered post, also for that of another board, and also if the limit would not have allowed it. */
	spend(entry: Entry, kind: Kind, tokens: number, nowMs: number): void {
		if (this.isAllowed(entry, kind, tokens)) this.today += tokens;
		else this.bucket.spend(nowMs, tokens, DEPTH.freshAlarm + 1);
	}

	private isAllowed(entry: Entry, kind: Kind, tokens: number): boolean {
		return isPromised(entry, kind) && this.yesterday + this.today + tokens <= ALLOWANCE;
	}
}
