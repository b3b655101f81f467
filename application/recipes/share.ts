/**
 * A budget that boards share. It uses the same queue of waiters as `lead`, and the value of each waiter is its amount:
 *
 *   fuse/r00000000002a = 16   has its share
 *   fuse/r000000000031 = 16   has its share, because 16 + 16 is within the total of 32
 *   fuse/r000000000033 = 10   waits
 *
 * Older waiters can only leave the queue or lower their amounts, so an outdated copy of the store never underestimates
 * what is in use (../job/campaign.ts).
 */
import type { Call } from "../../core/client/call.ts";
import type { Client } from "../../core/client/client.ts";
import { isSharing, SHARING } from "../../core/client/keys.ts";
import { DONE } from "../../core/reasons.ts";
import type { Entry } from "../access/view.ts";
import { Cluster } from "../cluster.ts";
import { Campaign, checkCampaign, type Job, LEAD_OPTIONS, type LeadOptions } from "../job/campaign.ts";
import { Place } from "../job/place.ts";
import { checkOptions, checkRange, type Data, keyFrom, textOf } from "../runtime/data.ts";
import type { Runtime } from "../runtime/runtime.ts";

/** The options of `share`. */
export interface ShareOptions extends Omit<LeadOptions, "label" | "allowManyHoldersAfterMs"> {
	/** The budget of all boards together, as a whole number. Give the same total on every board. */
	readonly total: number;
	/**
	 * How much of the shared budget this board needs: a whole number up to `total`. By default 1, which makes the budget
	 * a counting semaphore.
	 */
	readonly amount?: number;
}

/** This board's handle on its part of a budget that boards share, such as a fuse's amperes. `share` returns it. */
export interface Share extends Job {
	/**
	 * Lowers this board's amount, without losing its share or its queue position. Reduce the actual consumption first,
	 * because another board may get the difference at once.
	 * @throws `RangeError` for a larger amount. To get more, close the share and ask again
	 */
	lower(amount: number): void;
}

type Options = Partial<ShareOptions> & Pick<ShareOptions, "total">;

class SharedPlace extends Place {
	private readonly total: number;
	private amount: number;
	/** The amount that this board last wrote into its entry in the budget's queue of waiters; 0 if that write failed. */
	private written = 0;

	constructor(runtime: Runtime, name: Uint8Array, seconds: number, options: Options) {
		super(runtime, name, seconds, options);
		this.total = options.total;
		this.amount = options.amount ?? 1;
	}

	lower(amount: number): void {
		if (!(Number.isInteger(amount) && amount >= 1 && amount <= this.amount))
			throw new RangeError(
				`lower takes a whole number from 1 to ${this.amount}; for any other amount, close the share`,
			);
		this.amount = amount;
		this.runtime.host.wake();
	}

	override begin(client: Client, call: number): number {
		this.written = this.amount;
		return super.begin(client, call);
	}

	protected override ended(reason: number, call: Call | null): void {
		if (reason !== DONE) this.written = 0;
		super.ended(reason, call);
	}

	protected override get label(): string {
		return String(this.amount);
	}

	protected override get isOutdated(): boolean {
		return this.written !== this.amount;
	}

	protected override get subject(): string {
		return "share";
	}

	protected override get kind(): string {
		return SHARING;
	}

	protected override get room(): number {
		return this.total - this.amount;
	}

	/**
	 * How much of the shared budget an entry in its queue of waiters uses. An entry made by `lead` or by a lock uses all
	 * of it, and so does one whose value is not a number.
	 */
	protected override amountOf({ key, value }: Entry): number {
		const text = textOf(value);
		return isSharing(key) && /^\d+$/.test(text) ? Number(text) : Infinity;
	}
}

class SharedCampaign extends Campaign<SharedPlace> implements Share {
	override get isExclusive(): boolean {
		return false;
	}

	lower(amount: number): void {
		this.place.lower(amount);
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
): Share {
	const runtime = Cluster.runtimeOf(cluster, "share");
	const { limits } = runtime.host;
	const bytes = keyFrom(name, limits);
	if (Object(options).allowManyHoldersAfterMs !== undefined)
		throw new TypeError("share refuses allowManyHoldersAfterMs, which would break its total; use fairShare with safe");
	const { label: _, allowManyHoldersAfterMs: __, ...inherited } = LEAD_OPTIONS;
	const types: Record<keyof ShareOptions, string> = { total: "number", amount: "number", ...inherited };
	checkOptions(options, types);
	const seconds = checkCampaign("share", bytes, options, limits);
	const { amount = 1, total } = options;
	checkRange(total, "total", 1, Number.MAX_SAFE_INTEGER);
	checkRange(amount, "amount", 1, total);
	return runtime.begin(new SharedCampaign(runtime, new SharedPlace(runtime, bytes, seconds, options), options));
}
