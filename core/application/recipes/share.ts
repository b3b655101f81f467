/**
 * A budget that boards share. It uses the same queue of waiters as `lead`, and the value of each waiter is its amount:
 *
 *   fuse/r00000000002a = 16   has its share
 *   fuse/r000000000031 = 16   has its share, because 16 + 16 is within the total of 32
 *   fuse/r000000000033 = 10   waits
 *
 * Older waiters can only leave the queue, so a copy that is behind never underestimates what is in use
 * (../campaign.ts).
 */
import { SHARING } from "../../client/recipes/line";
import { SORTABLE_BYTES } from "../../client/recipes/names";
import type { Store } from "../../store/store";
import { Campaign, checkCampaign, type Leadership, type LeadOptions } from "../campaign";
import { Cluster } from "../cluster";
import { checkOptions, checkRange, type Data, keyFrom, textFrom } from "../data";
import type { Runtime } from "../runtime";

/** The options of `share`. */
export interface ShareOptions extends Omit<LeadOptions, "label"> {
	/** The budget of all boards together, as a whole number. Give the same total on every board. */
	readonly total: number;
	/** What this board needs: a whole number up to `total`. By default 1, which makes the budget a semaphore. */
	readonly amount?: number;
}

class Share extends Campaign {
	private readonly left: number;

	constructor(runtime: Runtime, name: Uint8Array, seconds: number, options: LeadOptions, left: number) {
		super(runtime, name, seconds, options);
		this.left = left;
	}

	protected override get subject(): string {
		return "share";
	}

	protected override get kind(): string {
		return SHARING;
	}

	protected override get room(): number {
		return this.left;
	}

	/** A waiter of `lead` or of a lock uses the whole budget. So does a waiter whose value is not a number. */
	protected override amountOf({ keys, view: { found } }: Store): number {
		const kind = textFrom(keys.bytes, found.keyOffset + found.keyLength - SORTABLE_BYTES - 1, 1);
		const text = textFrom(keys.bytes, found.valueOffset, found.valueLength);
		return kind === SHARING && /^\d+$/.test(text) ? Number(text) : Infinity;
	}
}

/**
 * Asks for a part of a budget that the boards share, such as the current that one fuse allows. The amounts of all
 * boards that are between `onStart` and `onStop` never exceed the total, under the same conditions as for
 * `Cluster.lead`. Boards get their shares in the order in which they asked.
 * @param name identifies the budget
 * @returns an object whose `close()` gives the share back
 * @example
 * import { share } from "balsa/recipes";
 *
 * share(cluster, "fuse", {
 * 	total: 32,
 * 	amount: 16,
 * 	onStart() {
 * 		trace("charging with 16 A\n"); // charging with 16 A
 * 	},
 * 	onStop() {
 * 		trace("not charging\n");
 * 	},
 * });
 */
export function share(
	cluster: Cluster,
	name: Data,
	options: Partial<ShareOptions> & Pick<ShareOptions, "total">,
): Leadership {
	const runtime = Cluster.runtimeOf(cluster, "share");
	const { limits } = runtime.host;
	const bytes = keyFrom(name, limits);
	checkOptions(options, {
		total: "number",
		amount: "number",
		seconds: "number",
		keepOnError: "boolean",
		onStart: "function",
		onStop: "function",
	});
	const seconds = checkCampaign("share", bytes, options, limits);
	const { amount = 1, total } = options;
	checkRange(total, "total", 1, Number.MAX_SAFE_INTEGER);
	checkRange(amount, "amount", 1, total);
	const own = {
		label: String(amount),
		keepOnError: options.keepOnError === true,
		onStart: (token: number) => options.onStart?.(token),
		onStop: () => options.onStop?.(),
	};
	return runtime.begin(new Share(runtime, bytes, seconds, own, total - amount));
}
