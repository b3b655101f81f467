/**
 * Limits the posts of the whole site, because ntfy.sh refuses all after 250 a day. The common allowance gives 32 + 144 a
 * day. When it is spent, a reserve of 24 + 12 is left for subjects of which the owner has not heard.
 */
import { crc32c } from "../../bytes";
import { countedBytes } from "../../text/problem-report";
import { TokenBucket } from "../token-bucket";

const BURST = 32;
const PAUSE_MS = 600_000;
/** Posts that can wait leave the rest of the burst to begins. A flapping alarm cannot take that, because it needs its ends. */
const BURST_OF_LESSER = 16;
const RESERVE = 24;
const RESERVE_PAUSE_MS = 7_200_000;
/** The 16 alarms of a board, and its lack of a majority. */
const OWN_PROBLEMS = 17;

/** How urgent a post is. Lower ranks go first. */
export const NEWS = 0;
export const BEGIN = 1;
export const REPETITION = 2;
export const END = 3;

export type SavedBudget = [commonMs: number, reserveMs: number, reserveUsers: number[], cost: number];

function checksumOf(subject: string): number {
	const bytes = countedBytes(subject, Infinity);
	return crc32c(0, bytes, 0, bytes.length) >>> 8;
}

export class Budget {
	private readonly common = new TokenBucket(PAUSE_MS);
	private readonly reserve = new TokenBucket(RESERVE_PAUSE_MS);
	/** The checksums of the subjects that have drawn on the reserve. A board that keeps restarting must not draw again. */
	private reserveUsers: number[] = [];
	/** What a post costs that needs a new line in the store. */
	cost = 1;
	/** The posts that have cost 1 in the hope of such a line. */
	unrecorded = 0;

	get saved(): SavedBudget {
		return [this.common.paidMs, this.reserve.paidMs, this.reserveUsers, this.cost];
	}

	set saved(saved: SavedBudget) {
		[this.common.paidMs, this.reserve.paidMs, this.reserveUsers, this.cost = 1] = saved;
	}

	/** When nothing is owed any more. */
	get paidMs(): number {
		return Math.max(this.common.paidMs, this.reserve.paidMs);
	}

	hasUsedReserve(subject: string): boolean {
		return this.reserveUsers.length > 0 && this.reserveUsers.includes(checksumOf(subject));
	}

	/** The last post must be affordable at its whole cost. */
	private get burst(): number {
		return BURST - (this.cost - 1);
	}

	/**
	 * A board that is cut off can post all its own problems, at any cost. If each member does that, a site of five still
	 * stays below 250 a day, but a larger one may not.
	 */
	private get reserveBurst(): number {
		return Math.max(RESERVE, OWN_PROBLEMS * this.cost - BURST);
	}

	/** While the store takes no line, each member may send the same post. That includes the posts on credit. */
	raiseCost(members: number, nowMs: number): void {
		this.cost = members;
		if (this.unrecorded === 0) return;
		this.common.spend(nowMs, this.unrecorded * (members - 1), BURST + members);
		this.unrecorded = 0;
	}

	/** Pays for a post that has arrived and needs a new line. */
	spendUnrecorded(subject: string, isNews: boolean, nowMs: number): void {
		if (this.cost === 1) this.unrecorded++;
		this.spend(subject, isNews, this.cost, nowMs);
	}

	/** @returns from when a post of this rank is allowed */
	freeMs(rank: number): number {
		const commonMs = this.common.freeMs(rank > BEGIN ? BURST_OF_LESSER : this.burst);
		return rank === NEWS ? Math.min(commonMs, this.reserve.freeMs(this.reserveBurst)) : commonMs;
	}

	/** @param count more than 1 if other boards may send the same post without this board's knowledge */
	spend(subject: string, isNews: boolean, count: number, nowMs: number): void {
		const { common, reserve } = this;
		if (nowMs >= common.freeMs(BURST_OF_LESSER)) this.reserveUsers = [];
		// Another board's post may find both spent. The reserve would forgive it, and leave this board a post of its own.
		const isOfReserve = isNews && nowMs < common.freeMs(this.burst) && nowMs >= reserve.freeMs(this.reserveBurst);
		if (!isOfReserve) return common.spend(nowMs, count, BURST + count);
		reserve.spend(nowMs, count);
		this.reserveUsers = [...this.reserveUsers.slice(1 - RESERVE), checksumOf(subject)];
	}
}
