/**
 * The keys of `fairShare` in a shared budget's queue. Each states the amount that a board has reserved (its claim) and
 * the range that it asks for, and is written again when they change:
 *
 *   10 of 6-16, board 2               counts against all limits of the budget
 *   10 of 6-16, board 2, on L1 L2     counts against these limits, here two mains phases
 *
 * A board that cannot parse a value treats it as a claim of the whole budget. `share` cannot parse either form.
 */
import type { Call } from "../../../core/client/call.ts";
import type { Client } from "../../../core/client/client.ts";
import { isSharing, SHARING } from "../../../core/client/keys.ts";
import { DONE } from "../../../core/reasons.ts";
import type { Entry, View } from "../../access/view.ts";
import { Place } from "../../job/place.ts";
import { waitersIn } from "../../job/waiters.ts";
import { textOf } from "../../runtime/data.ts";
import type { Claims, Limit, Waiter } from "./division.ts";

/**
 * A board may write its reserved amount to the store this many times in a row, and then once per WRITE_MS. A late write
 * is safe, because it only delays an increase of some load's amount.
 */
const WRITES_AT_ONCE = 10;
const WRITE_MS = 20_000;

/** @returns the budget's limits, such as mains phases, that `text` lists; all if it lists none, or an unknown one */
function limitsNamed(text: string | undefined, limits: readonly Limit[]): readonly Limit[] {
	const names = text?.split(" ");
	const named = limits.filter(({ name }) => names?.includes(name));
	return named.length === names?.length ? named : limits;
}

/**
 * Reads what each board has reserved of a shared budget.
 * @param position the position of this board's key in the budget's queue
 */
export function readClaims(view: View, name: Uint8Array, position: number, limits: readonly Limit[]): Claims {
	const waiters: Waiter[] = [];
	let foreign = 0;
	for (const entry of waitersIn(view, name, SHARING)) {
		const text = textOf(entry.value);
		const match = /^(\d+) of (\d+)-(\d+), board (\d+)(?:, on ([\w -]+))?$/.exec(text);
		if (match) {
			const [, claim, least, most, board] = match.map(Number);
			waiters.push({ claim, least, most, board, uses: limitsNamed(match[5], limits), position: entry.createRevision });
		} else if (!/^\d+$/.test(text)) foreign = Infinity;
		else if (entry.createRevision < position) foreign += Number(text);
	}
	return { waiters: waiters.sort((one, other) => one.position - other.position), foreign };
}

/** The state of a `fairShare` call that is needed to write this board's reservation of a shared budget to the store. */
interface Claimant {
	readonly claim: number;
	readonly most: number;
	readonly isOpen: boolean;
	readonly terms: { readonly least: number; readonly uses: readonly Limit[] };
}

export class ClaimPlace extends Place {
	/** The `fairShare` whose reservation this queue key stores. The constructor of `FairCampaign` sets this field. */
	declare claimant: Claimant;
	/** The revision of the last write of this board's reserved amount; Infinity until that write has succeeded. */
	writtenRevision = Infinity;
	/**
	 * The board does not ask for a part of the shared budget again before this time, for example because its load was
	 * switched off for drawing too much.
	 */
	barredUntilMs = 0;
	private writtenClaim = 0;
	private writtenMost = 0;
	/**
	 * Rate-limits the writes of this board's budget reservation, like a token bucket that is full again at this time.
	 * Each write adds WRITE_MS.
	 */
	private paidMs = 0;

	protected override get subject(): string {
		return "fairShare";
	}

	protected override get kind(): string {
		return SHARING;
	}

	/**
	 * @returns how much of a shared budget another key in its wait queue blocks: Infinity for an exclusive user (`lead`
	 * or a lock); 0 for a `share` or `fairShare`, because `Division` counts their amounts separately
	 */
	protected override amountOf({ key }: Entry): number {
		return isSharing(key) ? 0 : Infinity;
	}

	protected override get label(): string {
		const { claim, most, terms } = this.claimant;
		const names = terms.uses.map(({ name }) => name).join(" ");
		return `${claim} of ${terms.least}-${most}, board ${this.runtime.host.id}${names && `, on ${names}`}`;
	}

	protected override get isOutdated(): boolean {
		const { claim, isOpen, most } = this.claimant;
		const isWritten = this.writtenRevision < Infinity && this.writtenClaim === claim && this.writtenMost === most;
		return !isWritten && isOpen && this.paidMs < this.runtime.nowMs + WRITES_AT_ONCE * WRITE_MS;
	}

	override withdraw(nowMs: number, needsNoMajority: boolean): number {
		if (nowMs >= this.barredUntilMs || this.isClosed) return super.withdraw(nowMs, needsNoMajority);
		return this.hasKey ? this.attempt(nowMs) : this.barredUntilMs;
	}

	override begin(client: Client, call: number): number {
		this.writtenClaim = this.claimant.claim;
		this.writtenMost = this.claimant.most;
		this.writtenRevision = Infinity;
		return super.begin(client, call);
	}

	protected override ended(reason: number, call: Call | null): void {
		if (reason === DONE && call !== null) {
			this.writtenRevision = call.revision;
			this.paidMs = Math.max(this.paidMs, this.runtime.nowMs) + WRITE_MS;
		}
		super.ended(reason, call);
	}
}
