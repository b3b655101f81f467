/**
 * Limits the delivered posts of the whole site, because ntfy.sh accepts only 250 a day. A problem gets less the more it
 * repeats. Each board counts the occurrences of each problem, and an alarm chatters once it has had more than MANY.
 *
 * The post that tells of an occurrence of an alarm that does not chatter comes from an allowance of its own, which
 * lasts for ten such occurrences and for the beginnings of ten alarms that turn out to chatter. All other posts share
 * a bucket, into which some may reach deeper than others (`depthOf`). That makes at most 120 + 54 + 72 posts a day.
 */
import { crc32c } from "../../bytes";
import { countedBytes } from "../../text/problem-report";
import { TokenBucket } from "../token-bucket";
import { DAY_MS, type Entry, type Kind, UNSENT } from "./entry";

/** For yesterday and today together, so that it holds for any 24 hours. */
const ALLOWANCE = 120;
const PAUSE_MS = 1_200_000;
const DEPTH_MAX = 54;
const FEW = 2;
/** Each day takes so many off each count. It is one more than ten, because a restart may count an occurrence twice. */
const MANY = 11;
/** A state that has held for so long is probably the last word on its problem, and after LASTING_MS almost certainly. */
const STEADY_MS = 240_000;
const LASTING_MS = 7_200_000;
/** Room for the counts of 64 problems. Further ones count as rare. */
const COUNTS_LENGTH_MAX = 64 * 8;

export type SavedPace = [paidMs: number, dayMs: number, yesterday: number, today: number, counts: string];

function isRare({ count = 0, isAlarm }: Entry): boolean {
	return isAlarm && count <= MANY;
}

export function isPromised(entry: Entry, kind: Kind): boolean {
	return isRare(entry) && !entry.isCopy && (kind === "begin" || entry.isMissed === true);
}

export class Pace {
	private readonly bucket = new TokenBucket(PAUSE_MS);
	/** When the present day of counting began. */
	private dayMs = 0;
	/** The posts that the allowance has paid yesterday and today. */
	private yesterday = 0;
	private today = 0;
	/** As in " 3k9zq:b": the checksum of each problem's id and its count, in base 36. An object would take much more RAM. */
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
		const bytes = countedBytes(id, Infinity);
		const key = ` ${(crc32c(0, bytes, 0, bytes.length) >>> 8).toString(36)}:`;
		const { 0: before, 1: after = "0" } = this.counts.split(key);
		const count = Math.min(Number.parseInt(after[0], 36) + more, 2 * MANY);
		if (this.isIdle) this.dayMs = nowMs;
		this.isIdle = false;
		if (before.length < COUNTS_LENGTH_MAX) this.counts = before + key + count.toString(36) + after.slice(1);
		return count;
	}

	tick(nowMs: number): void {
		if (this.isIdle || nowMs < this.dayMs + DAY_MS) return;
		const less = this.counts.replace(/\w\b(?!:)/g, (one) => Math.max(0, Number.parseInt(one, 36) - MANY).toString(36));
		this.counts = less.replace(/ \w+:0/g, "");
		this.yesterday = this.today;
		this.today = 0;
		this.dayMs = nowMs;
		this.isIdle = this.counts.length + this.yesterday === 0 && nowMs >= this.bucket.paidMs;
	}

	/** @returns how many tokens may be missing from the bucket after this post */
	depthOf(entry: Entry, kind: Kind, nowMs: number): number {
		const { count = 0, statusMs } = entry;
		if (isPromised(entry, kind)) return count <= FEW ? DEPTH_MAX : 50;
		// The owner takes the problem for over, or may have missed a whole alarm. Neither can repeat as chatter does.
		if (kind === "begin" ? entry.state === UNSENT && !entry.isCopy : entry.isHearsay && isRare(entry)) return 40;
		const isFirm = count <= FEW || kind === "reminder" || nowMs >= statusMs + STEADY_MS;
		// On a busy day, an alarm that returns may be about to chatter, and its quick ends would use up the last words.
		if (!isFirm) return isRare(entry) && this.today <= MANY ? 20 : 8;
		return isRare(entry) || nowMs >= statusMs + LASTING_MS ? 36 : 24;
	}

	/** @returns the earliest time at which the limit allows this post, which may reach deeper as its state lasts */
	freeMs(entry: Entry, kind: Kind, tokens: number): number {
		if (this.isAllowed(entry, kind, tokens)) return 0;
		const from = (atMs: number) => Math.max(atMs, this.bucket.freeMs(this.depthOf(entry, kind, atMs) + 1 - tokens));
		return Math.min(from(entry.statusMs), from(entry.statusMs + STEADY_MS), from(entry.statusMs + LASTING_MS));
	}

	/** Pays for a delivered post, also for that of another board, and also if the limit would not have allowed it. */
	spend(entry: Entry, kind: Kind, tokens: number, nowMs: number): void {
		if (this.isAllowed(entry, kind, tokens)) this.today += tokens;
		else this.bucket.spend(nowMs, tokens, DEPTH_MAX + 1);
	}

	private isAllowed(entry: Entry, kind: Kind, tokens: number): boolean {
		return isPromised(entry, kind) && this.yesterday + this.today + tokens <= ALLOWANCE;
	}
}
