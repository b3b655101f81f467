/** The place of a fair share in its queue. Its key states the board's claim, and is written again when that changes. */
import type { Call } from "../../../client/call";
import type { Client } from "../../../client/client";
import { isSharing, SHARING } from "../../../client/keys";
import { DONE } from "../../../reasons";
import { Place } from "../../job/place";
import type { Entry } from "../../view";
import { askText } from "./division";

/** A board may write its claim so many times in a row, and then once in WRITE_MS. A late write only delays a raise. */
const WRITES_AT_ONCE = 10;
const WRITE_MS = 20_000;

/** The share whose key it is. */
interface Claimant {
	readonly claim: number;
	readonly most: number;
	readonly isOpen: boolean;
	readonly terms: { readonly least: number };
}

export class ClaimPlace extends Place {
	/** The share sets it before its first turn. */
	declare claimant: Claimant;
	/** The revision of the last write; Infinity until that has succeeded. */
	writtenRevision = Infinity;
	private writtenClaim = 0;
	private writtenMost = 0;
	/** When the board has paid for its writes so far. */
	private paidMs = 0;

	protected override get subject(): string {
		return "fairShare";
	}

	protected override get kind(): string {
		return SHARING;
	}

	/** Only a waiter of `lead` or of a lock keeps this board from being first. `Division` accounts for all others. */
	protected override amountOf({ key }: Entry): number {
		return isSharing(key) ? 0 : Infinity;
	}

	protected override get label(): string {
		const { claim, most, terms } = this.claimant;
		return askText({ claim, least: terms.least, most, board: this.runtime.host.id });
	}

	protected override get isOutdated(): boolean {
		const { claim, isOpen, most } = this.claimant;
		const isWritten = this.writtenRevision < Infinity && this.writtenClaim === claim && this.writtenMost === most;
		return !isWritten && isOpen && this.paidMs < this.runtime.nowMs + WRITES_AT_ONCE * WRITE_MS;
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
