/**
 * Limits the delivered posts of the whole site, because the push service ntfy.sh accepts only 250 a day. A post may go
 * if one of these token buckets has a token for it:
 *
 *   bucket    tokens     gains one every   is for
 *   common    32         10 minutes        all posts, but the last 16 tokens only for begins
 *   reserve   24         2 hours           news, once for each subject
 *   quotas    3 × 12     40 minutes        the begins, reminders and ends of the program's alarms
 *
 * A begin is a problem's first post. It is news if no board has posted the problem's subject (its code and name).
 * The first two buckets allow 212 posts a day. A post that only its quota allows puts the common bucket into debt.
 * While the store records no posts, each member may send its own copy, so the quotas refill more slowly.
 */
import { crc32c } from "../../bytes";
import { countedBytes } from "../../text/problem-report";
import { TokenBucket } from "../token-bucket";

const BURST = 32;
const PAUSE_MS = 600_000;
const BURST_OF_REPEATS = 16;
const RESERVE = 24;
const RESERVE_PAUSE_MS = 7_200_000;
const QUOTA = 12;
const QUOTA_PAUSE_MS = 2_400_000;
/**
 * While each member may send its own copy of an alert notification, the token buckets that rate-limit the program's
 * alarms refill more slowly, but by at most this factor. Each bucket then still gains twelve tokens a day.
 */
const SLOWDOWN_MAX = 3;
/** The rate limit must let a cut-off board send alerts for this many problems: up to 16 alarms, plus NO_MAJORITY. */
const OWN_PROBLEMS = 17;

/**
 * The priorities of alert notifications, the most urgent first. NEWS is for a problem about which no board has notified
 * the site's owner yet.
 */
export const NEWS = 0;
export const BEGIN = 1;
export const REMINDER = 2;
export const END = 3;

export type SavedBudget = [
	commonMs: number,
	reserveMs: number,
	reserveUsers: number[],
	cost: number,
	...quotasMs: number[],
];

function checksumOf(subject: string): number {
	const bytes = countedBytes(subject, Infinity);
	return crc32c(0, bytes, 0, bytes.length) >>> 8;
}

export class Budget {
	private readonly common = new TokenBucket(PAUSE_MS);
	private readonly reserve = new TokenBucket(RESERVE_PAUSE_MS);
	private readonly quotas = [BEGIN, REMINDER, END].map(() => new TokenBucket(QUOTA_PAUSE_MS));
	/**
	 * Checksums of the problems (code and name) whose alert has used the reserve token bucket, which lets new problems
	 * through when the normal rate limit is reached. Each problem may use it only once.
	 */
	private reserveUsers: number[] = [];
	/**
	 * How many rate-limit tokens the alert for a new problem costs. It is 1, or the number of members while the store
	 * cannot record which alerts were sent, because each member may then send its own copy.
	 */
	cost = 1;
	/**
	 * How many alert notifications were delivered but are not yet marked as sent in the store. Each has cost one
	 * rate-limit token, and `raiseCost` charges it again for the duplicates that other members may send.
	 */
	unrecorded = 0;

	get saved(): SavedBudget {
		const quotasMs = this.quotas.map(({ paidMs }) => paidMs);
		return [
			this.common.paidMs,
			this.reserve.paidMs,
			this.reserveUsers,
			this.cost,
			...(quotasMs.some(Boolean) ? quotasMs : []),
		];
	}

	set saved(saved: SavedBudget) {
		let quotasMs: number[];
		[this.common.paidMs, this.reserve.paidMs, this.reserveUsers, this.cost = 1, ...quotasMs] = saved;
		for (let at = 0; at < this.quotas.length; at++) this.quotas[at].paidMs = quotasMs[at] ?? 0;
	}

	/** The time at which all token buckets will be full again. */
	get paidMs(): number {
		const { common, quotas, reserve } = this;
		return Math.max(common.paidMs, reserve.paidMs, quotas[0].paidMs, quotas[1].paidMs, quotas[2].paidMs);
	}

	hasUsedReserve(subject: string): boolean {
		return this.reserveUsers.length > 0 && this.reserveUsers.includes(checksumOf(subject));
	}

	/**
	 * Makes each alert notification cost one rate-limit token per member. Call it while the store cannot record which
	 * alerts were sent, because each member may then send its own copy.
	 */
	raiseCost(members: number, nowMs: number): void {
		this.setCost(members, nowMs);
		if (this.unrecorded > 0) this.common.spend(nowMs, this.unrecorded * (members - 1), BURST + members);
		this.unrecorded = 0;
	}

	/**
	 * Sets how many rate-limit tokens an alert notification costs. The token buckets of the program's alarms are
	 * rescaled, so that they have as many notifications left as before.
	 */
	setCost(cost: number, nowMs: number): void {
		if (cost === this.cost) return;
		const before = this.quotaCost;
		this.cost = cost;
		for (const quota of this.quotas)
			if (quota.paidMs > nowMs) quota.paidMs = nowMs + Math.floor(((quota.paidMs - nowMs) * this.quotaCost) / before);
	}

	private get quotaCost(): number {
		return Math.min(this.cost, SLOWDOWN_MAX);
	}

	/** @returns the earliest time at which the rate limit allows an alert notification of priority `rank` */
	freeMs(rank: number, hasQuota = false): number {
		const { common, cost, reserve } = this;
		if (hasQuota) return Math.min(this.freeMs(rank), this.quotaMs(rank));
		const commonMs = common.freeMs(rank > BEGIN ? BURST_OF_REPEATS : BURST - (cost - 1));
		// The first alert for a problem may also use the reserve token bucket. Enlarge that bucket if an alert costs
		// several tokens, so that a cut-off board can still send one for each of its problems.
		return rank > NEWS ? commonMs : Math.min(commonMs, reserve.freeMs(Math.max(RESERVE, OWN_PROBLEMS * cost - BURST)));
	}

	/**
	 * @param hasQuota true if the program's alarms have token buckets of their own
	 * @param isFirstReturn true gives the notification the priority of a new problem; ignored with `hasQuota`
	 * @returns when the rate limit next allows a notification for an alarm that was cleared and has been raised again
	 */
	recurrenceMs(hasQuota: boolean, isFirstReturn: boolean): number {
		if (hasQuota) return Math.min(this.freeMs(END), this.quotaMs(BEGIN));
		return this.freeMs(isFirstReturn ? BEGIN : END);
	}

	/**
	 * Takes the tokens for a sent alert notification from the rate limit's buckets. Other boards' notifications are
	 * charged too, so a bucket's balance may become negative.
	 */
	spend(subject: string, rank: number, tokens: number, nowMs: number, hasQuota = false): void {
		const { common, quotaCost } = this;
		const isBorrowed = nowMs < this.freeMs(rank) && nowMs >= this.freeMs(rank, hasQuota);
		if (hasQuota) this.quotaOf(rank).spend(nowMs, quotaCost, QUOTA * quotaCost);
		if (nowMs >= this.freeMs(END)) this.reserveUsers = [];
		if (isBorrowed) return common.spend(nowMs);
		if (nowMs >= this.freeMs(BEGIN) || nowMs < this.freeMs(rank)) return common.spend(nowMs, tokens, BURST + tokens);
		this.reserve.spend(nowMs, tokens);
		this.reserveUsers = [...this.reserveUsers.slice(1 - RESERVE), checksumOf(subject)];
	}

	/**
	 * Notifications for the program's alarms have an extra token bucket, or quota, for each priority.
	 * @returns the earliest time at which the bucket for priority `rank` allows a notification
	 */
	private quotaMs(rank: number): number {
		return this.quotaOf(rank).freeMs((QUOTA - 1) * this.quotaCost + 1);
	}

	private quotaOf(rank: number): TokenBucket {
		return this.quotas[Math.max(0, rank - BEGIN)];
	}
}
