/**
 * Computes how `fairShare` divides a budget, such as a fuse's amperes, among the boards. The code is pure, so every
 * board computes the same amounts from the same keys in the store.
 */

/** By member id: the part of the shared budget that the board may always use, even without a majority. */
export type SafeAmounts = Readonly<Record<number, number>>;

/** One part of a shared budget that can be overloaded, such as one phase of a mains supply. */
export interface Limit {
	/** Names this part of the budget in the option `limits`, such as "L1" for a mains phase; "" without that option. */
	readonly name: string;
	/** The configured capacity that all boards share, such as a fuse's amperes. Keys in the store can only lower it. */
	readonly total: number;
	readonly safe: SafeAmounts;
	/**
	 * How long a capacity written to the store, for example by a power meter, stays valid without an update. With
	 * Infinity it never expires, and its key may also be missing. Undefined for the default (totals.ts).
	 */
	readonly maxAgeMs: number | undefined;
}

export interface Waiter {
	readonly position: number;
	/** The part of the shared budget that this board has reserved. Its electrical load uses no more than this. */
	readonly claim: number;
	readonly least: number;
	readonly most: number;
	readonly board: number;
	/** The limits of the shared budget, such as the phases of a fuse, from which this board's electrical load draws. */
	readonly uses: readonly Limit[];
}

/** What the boards have reserved of a shared budget at one revision, as one of them sees it. */
export interface Claims {
	/** The boards that ask for a part of the budget with `fairShare`, in the order in which they asked. */
	readonly waiters: readonly Waiter[];
	/**
	 * The part of the budget held by boards that queued earlier with `share`, for a fixed amount, instead of with
	 * `fairShare`; Infinity if one of their amounts cannot be parsed.
	 */
	readonly foreign: number;
}

export function sumOf(safe: SafeAmounts): number {
	return Object.values(safe).reduce((sum, amount) => sum + amount, 0);
}

function within({ least, most }: Waiter, level: number): number {
	return Math.max(least, Math.min(level, most));
}

/** @returns the highest whole number from `from` to `to` for which `fits` is true; `from` if there is none */
function highest(from: number, to: number, fits: (level: number) => boolean): number {
	let level = from;
	let tooHigh = to + 1;
	while (level + 1 < tooHigh) {
		const middle = Math.floor((level + tooHigh) / 2);
		if (fits(middle)) level = middle;
		else tooHigh = middle;
	}
	return level;
}

export class Division {
	private readonly claims: Claims;
	private readonly limits: readonly Limit[];
	private readonly totals: readonly number[];

	/** @param totals the present capacity of each limit of the shared budget, such as the amperes of each phase */
	constructor(claims: Claims, limits: readonly Limit[], totals: readonly number[]) {
		this.claims = claims;
		this.limits = limits;
		this.totals = totals;
	}

	/** @returns the least unreserved capacity among these limits, such as phases; negative if one is overbooked */
	unclaimed(uses: readonly Limit[]): number {
		return Math.min(...uses.map((limit) => this.left(limit, this.claims.waiters, ({ claim }) => claim)));
	}

	/**
	 * @returns the capacity of a limit, such as a phase, minus the other boards' reservations. It ignores unreadable
	 * reservations, and the amounts that the option `safe` guarantees
	 */
	roomOf(own: Waiter, limit: Limit): number {
		const { foreign, waiters } = this.claims;
		const others = waiters.filter((waiter) => waiter !== own && waiter.uses.includes(limit));
		return others.reduce((room, { claim }) => room - claim, this.totalOf(limit) - (foreign < Infinity ? foreign : 0));
	}

	totalOf(limit: Limit): number {
		return this.totals[this.limits.indexOf(limit)];
	}

	/**
	 * Divides the budget by max-min fairness (progressive filling): all boards' amounts rise together, each between its
	 * own minimum and maximum. When a limit, such as a mains phase, is fully used, the boards that draw from it keep
	 * their amounts, and the others rise further.
	 * @returns the fair amount for the request `own`; 0 if it must wait
	 */
	fairOf(own: Waiter): number {
		const { admitted } = this;
		if (!admitted.includes(own)) return 0;
		const stopped: (number | undefined)[] = admitted.map(() => undefined);
		const fits = (limit: Limit, level: number) =>
			this.left(limit, admitted, (waiter, at) => stopped[at] ?? within(waiter, level)) >= 0;
		// Each round fills at least one of the budget's limits, such as a phase, so the loop ends.
		for (let open = this.limits, level = 0; ;) {
			level = highest(level, own.most, (tried) => open.every((limit) => fits(limit, tried)));
			open = open.filter((limit) => fits(limit, level + 1));
			const mustStop = ({ uses }: Waiter) => uses.some((limit) => !open.includes(limit));
			if (level === own.most || mustStop(own)) return within(own, level);
			for (let at = 0; at < admitted.length; at++)
				if (mustStop(admitted[at])) stopped[at] ??= within(admitted[at], level);
		}
	}

	/**
	 * The queued boards that get a part of the budget: first those with a guaranteed amount (the option `safe`), and then
	 * the others, the oldest first. If a board's minimum does not fit into a limit, such as a phase, it also blocks the
	 * later boards on that limit.
	 */
	private get admitted(): Waiter[] {
		const { waiters } = this.claims;
		const admitted = waiters.filter(({ board, uses }) => uses.every(({ safe }) => safe[board] !== undefined));
		const blocked: Limit[] = [];
		for (const waiter of waiters) {
			if (admitted.includes(waiter) || waiter.uses.some((limit) => blocked.includes(limit))) continue;
			const full = waiter.uses.filter((limit) => this.left(limit, [...admitted, waiter], ({ least }) => least) < 0);
			if (full.length === 0) admitted.push(waiter);
			else blocked.push(...full);
		}
		return admitted;
	}

	/**
	 * @returns the free capacity of a limit, such as a phase. Each board's guaranteed amount (the option `safe`) is
	 * subtracted, even if the board asks for nothing
	 */
	private left(limit: Limit, waiters: readonly Waiter[], amountOf: (waiter: Waiter, at: number) => number): number {
		const { safe } = limit;
		const present: number[] = [];
		let left = this.totalOf(limit) - this.claims.foreign;
		for (let at = 0; at < waiters.length; at++) {
			const { board, uses } = waiters[at];
			if (!uses.includes(limit)) continue;
			left -= Math.max(amountOf(waiters[at], at), safe[board] ?? 0);
			present.push(board);
		}
		for (const board of Object.keys(safe)) if (!present.includes(Number(board))) left -= safe[Number(board)];
		return left;
	}
}
