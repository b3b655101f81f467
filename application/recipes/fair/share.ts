/**
 * Divides a budget, such as the current of a shared fuse, fairly among boards. Each board's allocation changes over
 * time. campaign.ts explains why the devices that the boards control never draw more than the total.
 */

import { Cluster } from "../../cluster.ts";
import { checkCampaign, type Job } from "../../job/campaign.ts";
import { checkOptions, checkRange, type Data, keyFrom, textOf } from "../../runtime/data.ts";
import { FairCampaign } from "./campaign.ts";
import { checkLeast, limitsOf, usedOf } from "./limits.ts";
import { totalKey } from "./meters.ts";

/**
 * The default time in which the program must confirm that its device obeys a lower limit. IEC 61851-1 gives a charging
 * car five seconds to reduce its current, and the program needs a moment to confirm.
 */
const FOLLOW_SECONDS = 6;
const FOLLOW_SECONDS_MAX = 60;
const TOTAL_MAX = 1_000_000_000;

/** The options of `fairShare`. All amounts are whole numbers. */
export interface FairShareOptions {
	/** The budget of all boards together, the same on every board. The key `NAME/total` can lower it. */
	readonly total: number;
	/** The smallest part of the budget that this board can use. If less is available, it waits. By default 1. */
	readonly least?: number;
	/** The largest part of the shared budget that this board can use. By default `total`. */
	readonly most?: number;
	/**
	 * The safe amounts, by member id: the part of the budget that a board may always use, even when it is cut off from
	 * the majority. The other boards keep that part free at all times. Give the same list on every board.
	 */
	readonly safe?: Readonly<Record<number, number>>;
	/**
	 * By how much a measurement may be above the amount, such as 0.8. With this option, give `confirm` each measurement. A
	 * load that reads higher for `followSeconds` is switched off. Subtract the tolerances of all loads from the total.
	 *
	 * `NaN` counts as too high. Short peaks add up, and ten seconds of obeying make up for one second of excess. If the
	 * program hangs before the first high reading, the excess can last `seconds` − 1 seconds longer. While a load still
	 * has time to follow a lower amount that it has confirmed, it may read too high by three times the tolerance.
	 *
	 * A load that was switched off gets nothing for a minute, or ten times `followSeconds` if that is longer. The
	 * minute doubles with each repetition, up to 16 minutes, until the board restarts or asks for a new share. The
	 * problem `LOAD_EXCEEDS` ends ten minutes after the load may return, or when the share is closed.
	 *
	 * Without this option, a confirmed value may be a mere upper bound. It is then an excess only if it exceeds the
	 * amount, and together with the others' amounts the total, by more than 2 and more than a tenth of the total. A board
	 * that is cut off cannot tell, and leaves its load on.
	 */
	readonly tolerance?: number;
	/**
	 * The maximum age of the key `NAME/total`, to which your meter writes the available budget. If the key is older or
	 * missing, this board gets only its amount from the option `safe`, and reports `STALE_TOTAL`. Choose several times the
	 * meter's write interval, and at least 5,000. Give `Infinity` for a total that is set by hand.
	 *
	 * By default it is two minutes, and holds only once the key has been written, which the boards note in the key
	 * `NAME/.seen`.
	 *
	 * A total that ages uses `ageOf` and its memory. The age of a value from before the boot is unknown, so the first
	 * share after a boot waits for the meter's next write.
	 */
	readonly maxAgeMs?: number;
	/**
	 * Up to eight limits by name, such as three phases. Each may have a lower `total`, and its own `safe` and `maxAgeMs`.
	 * The key `NAME/total/LIMIT` can lower it. Give the same limits on every board.
	 *
	 * Amounts rise together, and each stops when one of its limits is full. With 32 A on each phase, one car on three
	 * phases, two on L1 and one on L2 get 10, 10, 10 and 22 A. `NAME/total` lowers all limits. A given `maxAgeMs`
	 * applies to a limit's own key, and the default to both keys. A load has a safe amount only if each of its limits
	 * lists the board, and the lowest one counts.
	 *
	 * A board whose program has no `limits` yet is counted against every limit, and knows only `total` and `NAME/total`.
	 * It may get only its safe amount until you update it.
	 */
	readonly limits?: Readonly<Record<string, Partial<Pick<FairShareOptions, "total" | "safe" | "maxAgeMs">>>>;
	/**
	 * The names of the `limits`, such as mains phases, that this board's device draws from. It gets the same amount on
	 * each of them. By default all limits.
	 *
	 * To switch phases, close the share, and call `fairShare` again only when the device has stopped. Otherwise its
	 * contactor opens under load.
	 */
	readonly uses?: readonly string[];
	/**
	 * After this board's part of the budget is lowered, the program has this many seconds to `confirm` that its device
	 * obeys: 1 to 60, by default 6. Choose a second more than the device needs to reduce its draw.
	 */
	readonly followSeconds?: number;
	/** The length of the lease that holds this board's part of the budget, as for `lead`: 3 to 300, by default 5. */
	readonly seconds?: number;
	/**
	 * Is called whenever this board's part of the budget changes. Set it as the limit of your device, such as a charger.
	 * If this callback throws, the share's outputs go off.
	 * @param amount from `least` to `most`, or 0
	 */
	onAmount(amount: number): unknown;
}

/** This board's part in a budget that is divided fairly. `fairShare` returns it. */
export interface FairShare extends Pick<Job, "output" | "setFault" | "faultOf" | "fault"> {
	/** The part of the budget that this board may use now, as last passed to `onAmount`. */
	readonly amount: number;
	/**
	 * Says that the load uses no more than this now. Call it after each lower amount, or with each measurement. Other
	 * boards get the freed amount only then. If the call does not come within `followSeconds`, the outputs go off.
	 *
	 * For `followSeconds` after the amount has risen or an output's minimum off time has ended, a low reading proves
	 * little, because the load may still be rising. So the board waits for later readings. It accepts the early reading
	 * only just before the outputs would go off, and only if the program has not been blocked for a second meanwhile.
	 */
	confirm(used: number): void;
	/** Changes the most that this board asks for, as when a car is nearly full. */
	ask(most: number): void;
	/** Lowers the amount to 0. The board gives up its share once `confirm` reports 0, or after `followSeconds`. */
	close(): void;
}

/**
 * Asks for a fair part of a budget, such as the current of a fuse that several chargers share. The total is divided
 * equally, and what one board does not need goes to the others. An amount rises only after the other boards have lowered
 * theirs. So loads that obey never exceed the total, also if the network splits or a program hangs. With the option
 * `tolerance`, a load that does not obey loses the share's outputs.
 *
 * There are no priorities, and a remainder stays unused. A board that is cut off lowers its amount after `seconds` − 1
 * seconds. The others get its part once its lease and `followSeconds` have run out, also if it has died or restarted.
 * A lowered total takes effect within that time too. A total in the store that is no number counts as 0.
 *
 * After a late confirmation or an exception in `onAmount`, the board asks again after a backoff, in which it has no
 * safe amount either. Repeated failures are the problem `JOB_FAILS`.
 *
 * When amounts change, a board writes its key up to ten times in a row, and then once in 20 s. That delays raises, but
 * never a lowering. A `share` of the same name counts if it has asked earlier, and otherwise waits until the fair
 * shares have left. It knows neither the safe amounts nor the key of the total.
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
	const { id, limits: profile } = runtime.host;
	const bytes = keyFrom(name, profile);
	const numbers = { total: "number", least: "number", most: "number", followSeconds: "number", seconds: "number" };
	const site = { safe: "any", maxAgeMs: "number", limits: "object", uses: "any" };
	checkOptions(options, { ...numbers, ...site, tolerance: "number", onAmount: "function" });
	const seconds = checkCampaign("fairShare", bytes, options, profile);
	const { total, least = 1, most = total, followSeconds = FOLLOW_SECONDS, tolerance } = options;
	checkRange(total, "total", 1, TOTAL_MAX);
	checkRange(least, "least", 1, total);
	checkRange(most, "most", least, total);
	checkRange(followSeconds, "followSeconds", 1, FOLLOW_SECONDS_MAX);
	if (tolerance !== undefined && !(tolerance >= 0 && tolerance <= total))
		throw new RangeError(`the option tolerance must be a number from 0 to ${total}`);
	const limits = limitsOf(options);
	const uses = usedOf(limits, options.uses);
	for (const limit of limits) keyFrom(totalKey(bytes, limit.name), profile);
	for (const limit of uses) checkLeast(limit, id, least);
	if (!options.onAmount) throw new TypeError("fairShare needs the option onAmount, to pass the amount on to the load");
	const own = runtime.activities
		.filter((one) => one instanceof FairCampaign)
		.filter((one) => textOf(one.name) === textOf(bytes));
	if (limits.some(({ safe }) => safe[id] !== undefined) && own.some(({ isOpen }) => isOpen))
		throw new Error("a board has only one safe amount; close its first share of this budget before you ask again");
	const onAmount = options.onAmount.bind(options);
	const terms = { total, least, most, limits, uses, tolerance, seconds, followSeconds, onAmount };
	const earlier = own.find(({ isStopping }) => isStopping);
	return runtime.begin(new FairCampaign(runtime, bytes, terms, earlier));
}
