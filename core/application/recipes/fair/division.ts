/** The arithmetic of `fairShare`. Every board computes the same division from the same keys. */
import { isWaiter, WAITER_BYTES } from "../../../client/keys";
import { keyOf } from "../../../client/recipes/names";
import { textOf } from "../../data";
import type { View } from "../../view";

/** By member id: the amount that the board may always use. */
export type SafeAmounts = Readonly<Record<number, number>>;

/** The value of a waiter's key, such as "10 of 6-16, board 2". */
export interface Ask {
	/** The board uses no more than this. */
	readonly claim: number;
	readonly least: number;
	readonly most: number;
	readonly board: number;
}

interface Waiter extends Ask {
	readonly position: number;
}

/** The value is no number, so a waiter of `share` takes it for the whole budget, and never starts behind it. */
export function askText({ board, claim, least, most }: Ask): string {
	return `${claim} of ${least}-${most}, board ${board}`;
}

export function sumOf(safe: SafeAmounts): number {
	return Object.values(safe).reduce((sum, amount) => sum + amount, 0);
}

/** The queue at one revision, as one of its waiters sees it. */
export class Division {
	/** The waiters of `fairShare`, the oldest first. */
	private readonly waiters: Waiter[] = [];
	/** What other kinds of waiters may use. */
	private foreign = 0;
	private readonly safe: SafeAmounts;
	private readonly total: number;
	readonly own: Waiter | undefined;

	/** @param position of this board's waiter */
	constructor(view: View, name: Uint8Array, position: number, safe: SafeAmounts, total: number) {
		for (const entry of view.entries(keyOf(name, "/r00"))) {
			if (entry.key.length !== name.length + WAITER_BYTES || !isWaiter(entry, view)) continue;
			const text = textOf(entry.value);
			const [, claim, least, most, board] = /^(\d+) of (\d+)-(\d+), board (\d+)$/.exec(text)?.map(Number) ?? [];
			if (board !== undefined) this.waiters.push({ claim, least, most, board, position: entry.createRevision });
			else if (!/^\d+$/.test(text)) this.foreign = Infinity;
			else if (entry.createRevision < position) this.foreign += Number(text);
		}
		this.waiters.sort((one, other) => one.position - other.position);
		this.own = this.waiters.find((waiter) => waiter.position === position);
		this.safe = safe;
		this.total = total;
	}

	/** All that the fair amounts depend on, apart from the total. */
	get terms(): string {
		return [this.foreign, ...this.waiters.map(({ most, position }) => `${position} ${most}`)].join();
	}

	/** The total less all claims. It is negative while a board has yet to lower its claim. */
	get unclaimed(): number {
		return this.left(this.waiters, ({ claim }) => claim);
	}

	/** This board's fair amount: all boards rise to one level, each within its own range. 0 if the board must wait. */
	get fair(): number {
		const { admitted, own } = this;
		if (own === undefined || !admitted.includes(own)) return 0;
		let [level, tooHigh] = [own.least, own.most + 1];
		while (level + 1 < tooHigh) {
			const middle = Math.floor((level + tooHigh) / 2);
			if (this.left(admitted, ({ least, most }) => Math.max(least, Math.min(middle, most))) >= 0) level = middle;
			else tooHigh = middle;
		}
		return level;
	}

	/** The waiters with a safe amount, and the others in their order, until a least amount does not fit. */
	private get admitted(): Waiter[] {
		const admitted = this.waiters.filter(({ board }) => this.safe[board] !== undefined);
		for (const waiter of this.waiters) {
			if (admitted.includes(waiter)) continue;
			if (this.left([...admitted, waiter], ({ least }) => least) < 0) break;
			admitted.push(waiter);
		}
		return admitted;
	}

	/** @returns what is left of the total. Each safe amount counts, whether its board is in the queue or not */
	private left(waiters: readonly Waiter[], amountOf: (waiter: Waiter) => number): number {
		const { safe } = this;
		const isAbsent = (board: string) => !waiters.some((waiter) => waiter.board === Number(board));
		let left = this.total - this.foreign;
		for (const [board, amount] of Object.entries(safe)) if (isAbsent(board)) left -= amount;
		for (const waiter of waiters) left -= Math.max(amountOf(waiter), safe[waiter.board] ?? 0);
		return left;
	}
}
