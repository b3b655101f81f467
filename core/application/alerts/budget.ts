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
 * While each member may send its own copy of a post, the token buckets of the program's alarms refill more slowly, but
 * by at most this factor. Each bucket then still gains twelve tokens a day.
 */
const SLOWDOWN_MAX = 3;
/** How many problems a cut-off board must be able to post: the maximum of 16 alarms, plus NO_MAJORITY. */
const OWN_PROBLEMS = 17;

/**
 * The priorities of posts, the most urgent first. NEWS announces a problem of which the owner has not heard from any
 * board.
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
	 * Checksums of the problems (code and name) that have taken a token from the reserve bucket. Each problem may do so
	 * only once.
	 */
	private reserveUsers: number[] = [];
	/**
	 * The tokens that a new problem's post costs. It is 1, or the number of members while the store cannot record posts,
	 * because each member may then send its own copy.
	 */
	cost = 1;
	/**
	 * How many delivered posts the store has not recorded yet. Each has cost one token, and `raiseCost` charges it again
	 * for the copies that other members may send.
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
	 * Makes each post cost one token per member. Call it while the store cannot record posts, because each member may
	 * then send its own copy.
	 */
	raiseCost(members: number, nowMs: number): void {
		this.setCost(members, nowMs);
		if (this.unrecorded > 0) this.common.spend(nowMs, this.unrecorded * (members - 1), BURST + members);
		this.unrecorded = 0;
	}

	/** Changes the tokens that a post costs, and rescales the alarms' token buckets to allow as many posts as before. */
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

	/** @returns the earliest time at which the rate limit allows a post of this priority */
	freeMs(rank: number, hasQuota = false): number {
		const { common, cost, reserve } = this;
		if (hasQuota) return Math.min(this.freeMs(rank), this.quotaMs(rank));
		const commonMs = common.freeMs(rank > BEGIN ? BURST_OF_REPEATS : BURST - (cost - 1));
		// Enlarge the reserve bucket (for problems that no board has posted) if a post costs several tokens, so that a
		// cut-off board can post all its problems.
		return rank > NEWS ? commonMs : Math.min(commonMs, reserve.freeMs(Math.max(RESERVE, OWN_PROBLEMS * cost - BURST)));
	}

	/**
	 * @param hasQuota true if the program's alarms have token buckets of their own
	 * @param isFirstReturn true gives the post the priority of a new problem; ignored with `hasQuota`
	 * @returns the earliest time at which an alarm that has ended and returned can be posted again
	 */
	recurrenceMs(hasQuota: boolean, isFirstReturn: boolean): number {
		if (hasQuota) return Math.min(this.freeMs(END), this.quotaMs(BEGIN));
		return this.freeMs(isFirstReturn ? BEGIN : END);
	}

	/** Charges a post to the token buckets. Other boards' posts are charged too, so a bucket may go into debt. */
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

	/** @returns when the token bucket for the program's alarms of this priority allows one post */
	private quotaMs(rank: number): number {
		return this.quotaOf(rank).freeMs((QUOTA - 1) * this.quotaCost + 1);
	}

	private quotaOf(rank: number): TokenBucket {
		return this.quotas[Math.max(0, rank - BEGIN)];
	}
}
