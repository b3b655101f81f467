/** A budget that is divided fairly, and whose amounts change. campaign.ts argues why the total holds. */
import { checkCampaign, type Job } from "../../campaign";
import { Cluster } from "../../cluster";
import { checkOptions, checkRange, type Data, keyFrom, textOf } from "../../data";
import { FairCampaign } from "./campaign";
import { type SafeAmounts, sumOf } from "./division";

/** IEC 61851-1 gives a car five seconds, and the program needs a moment to confirm. */
const FOLLOW_SECONDS = 6;
const FOLLOW_SECONDS_MAX = 60;
const TOTAL_MAX = 1_000_000_000;
const MEMBER_ID_MAX = 255;

/** The options of `fairShare`. All amounts are whole numbers. */
export interface FairShareOptions {
	/** The budget of all boards together, the same on every board. The key `NAME/total` can lower it. */
	readonly total: number;
	/** The least amount that this board can use. If that does not fit, the board waits. By default 1. */
	readonly least?: number;
	/** The most that this board can use. By default the total. */
	readonly most?: number;
	/**
	 * By member id: an amount that the board may always use, also without a majority. The others leave room for it at all
	 * times. Give the same list on every board.
	 */
	readonly safe?: Readonly<Record<number, number>>;
	/**
	 * The time in which the program must confirm a lower amount: 1 to 60, by default 6. Choose a second more than the load
	 * needs to follow.
	 */
	readonly followSeconds?: number;
	/** The length of the lease, as for `lead`: 3 to 300, by default 5. */
	readonly seconds?: number;
	/**
	 * Is called whenever this board's amount changes. Pass the amount on to the load. If it throws, the outputs go off.
	 * @param amount from `least` to `most`, or 0
	 */
	onAmount(amount: number): unknown;
}

/** This board's part in a budget that is divided fairly. `fairShare` returns it. */
export interface FairShare extends Pick<Job, "output"> {
	/** The amount that `onAmount` got last. */
	readonly amount: number;
	/**
	 * Says that the load uses no more than this now. Call it after each lower amount, or with each measurement. Other boards
	 * get the difference only then. If it does not come within `followSeconds`, the outputs go off.
	 */
	confirm(used: number): void;
	/** Changes the most that this board asks for, as when a car is nearly full. */
	ask(most: number): void;
	/** Lowers the amount to 0, and leaves the queue when that is confirmed, or after `followSeconds`. */
	close(): void;
}

function checkSafe(safe: SafeAmounts, id: number, least: number, total: number): void {
	const isId = (board: string) => /^[1-9]\d*$/.test(board) && Number(board) <= MEMBER_ID_MAX;
	if (typeof safe !== "object" || Array.isArray(safe) || !Object.keys(safe).every(isId))
		throw new TypeError("the option safe gives amounts by member id, as in { 1: 6, 2: 6 }");
	for (const [board, amount] of Object.entries(safe)) checkRange(amount, `safe[${board}]`, 1, total);
	const sum = sumOf(safe);
	if (sum > total) throw new RangeError(`the safe amounts add up to ${sum}, which is more than the total of ${total}`);
	if (safe[id] < least) throw new RangeError(`the safe amount of board ${id} is below its least amount of ${least}`);
	// A blank board has no id yet.
	if (id !== 0 && safe[id] === undefined && sum + least > total)
		throw new RangeError(`the safe amounts leave board ${id} only ${total - sum}, which is below its least amount`);
}

/**
 * Asks for a fair part of a budget, such as the current of a fuse that several chargers share. The total is divided
 * equally, and what one board does not need goes to the others. An amount rises only after the other boards have lowered
 * theirs. So the loads behind the share's outputs never exceed the total, also if the network splits or a program hangs.
 * @param name identifies the budget
 * @throws `RangeError` for safe amounts that cannot work
 * @example
 * import { fairShare } from "balsa/recipes";
 *
 * const mine = fairShare(cluster, "fuse", {
 * 	total: 32,
 * 	least: 6,
 * 	most: 16,
 * 	onAmount(amperes) {
 * 		trace("the car may draw ", amperes, " A\n"); // the car may draw 16 A
 * 	},
 * });
 * mine.output(4).write(1); // The contactor is closed while the amount is above 0.
 * mine.confirm(0); // Report each measurement of the current.
 */
export function fairShare(cluster: Cluster, name: Data, options: FairShareOptions): FairShare {
	const runtime = Cluster.runtimeOf(cluster, "fairShare");
	if (!runtime.side.isMember) throw new TypeError("fairShare needs a copy of the store, which only a member has");
	const { id, limits } = runtime.host;
	const bytes = keyFrom(name, limits);
	const numbers = { total: "number", least: "number", most: "number", followSeconds: "number", seconds: "number" };
	checkOptions(options, { ...numbers, safe: "any", onAmount: "function" });
	const seconds = checkCampaign("fairShare", bytes, options, limits);
	const { total, least = 1, most = total, followSeconds = FOLLOW_SECONDS } = options;
	const safe = { ...options.safe };
	checkRange(total, "total", 1, TOTAL_MAX);
	checkRange(least, "least", 1, total);
	checkRange(most, "most", least, total);
	checkRange(followSeconds, "followSeconds", 1, FOLLOW_SECONDS_MAX);
	checkSafe(options.safe ?? safe, id, least, total);
	if (!options.onAmount) throw new TypeError("fairShare needs the option onAmount, to pass the amount on to the load");
	const own = runtime.activities
		.filter((one) => one instanceof FairCampaign)
		.filter((one) => textOf(one.name) === textOf(bytes));
	if (safe[id] !== undefined && own.some(({ isOpen }) => isOpen))
		throw new Error("a board has only one safe amount; close its first share of this budget before you ask again");
	const terms = { total, least, most, safe, seconds, followSeconds, onAmount: options.onAmount.bind(options) };
	const earlier = own.find(({ isStopping }) => isStopping);
	return runtime.begin(new FairCampaign(runtime, bytes, terms, earlier));
}
