/**
 * One try of a queue item, from the write that claims it to its end. That write counts the try as failed in advance. If
 * an outage (no contact with a leader) ends the try, the board undoes that count once the cluster answers again, even
 * if the program is still working on the item.
 *
 * A work function that blocks the board also makes it lose the lease, and that does count as a failure. The board can
 * tell blocking from an outage, because its turns go on during an outage. If it blocks until another board may get the
 * item, the board restarts (../job/stop-guard.ts).
 */
import { noteOf, noteText } from "../../core/client/keys.ts";
import { bytesOf } from "../../core/client/recipes/names.ts";
import { OUTLASTING, Wait } from "../calls/waiting.ts";
import type { Lease } from "../job/lease.ts";
import { guardStop } from "../job/stop-guard.ts";
import type { Activity } from "../runtime/runtime.ts";
import { letterOf } from "./backoff.ts";
import type { Receipts } from "./receipts.ts";

export class Attempt implements Activity {
	isOver = false;
	readonly startMs: number;
	private readonly receipts: Receipts;
	private readonly lease: Lease;
	private readonly leaseId: number;
	private readonly noteKey: Uint8Array | undefined;
	/** When a turn last found the board's lease valid. It is used to detect that the program has hung. */
	private aliveMs: number;
	/**
	 * How long the turns paused just before the lease was found lost; -1 while the lease is valid. A long pause means
	 * that the program hung.
	 */
	private gapMs = -1;

	/**
	 * @param leaseId the id of the lease of the claim, the key that reserves the queue item for this board
	 * @param noteKey the key that counts the item's tries; undefined if the try counts as failed also in an outage
	 */
	constructor(receipts: Receipts, lease: Lease, leaseId: number, noteKey: Uint8Array | undefined) {
		this.receipts = receipts;
		this.lease = lease;
		this.leaseId = leaseId;
		this.noteKey = noteKey;
		this.startMs = this.aliveMs = receipts.runtime.nowMs;
	}

	/** A board whose turns stall for this long counts as blocked. A shorter stall cannot cost it the lease. */
	private get blockedMs(): number {
		return this.lease.seconds * 500;
	}

	/** Does nothing, because the program may finish its queue item after `Cluster.close`. */
	close(): void {}

	turn(nowMs: number): number {
		if (this.lease.id !== this.leaseId) this.end();
		const untilMs = !this.isOver && this.checkLease(nowMs) ? this.lease.untilMs : Infinity;
		guardStop(this.receipts.runtime, this, untilMs);
		return Math.min(nowMs + this.blockedMs / 2, untilMs);
	}

	/**
	 * Ends this try of a queue item. If the board lost its lease or the item although its program did not hang, the try
	 * does not count as failed.
	 * @param hasLostClaim true if the cluster has shown that the item is no longer reserved for this board
	 */
	end(hasLostClaim = false): void {
		if (this.isOver) return;
		this.isOver = true;
		const { lease, noteKey, receipts } = this;
		guardStop(receipts.runtime, this, Infinity);
		const hasLease = this.checkLease(receipts.runtime.nowMs);
		if (!noteKey || (hasLease && !hasLostClaim) || this.gapMs >= this.blockedMs || !lease.isWanted) return;
		const wait = new Wait(receipts.runtime, "", {}, OUTLASTING);
		// If the failure count cannot be corrected, the only harm is that the item has one try fewer.
		receipts.inTurn(wait, () => this.forgive(wait, noteKey)).catch(() => {});
	}

	/** @returns true if the lease under which this board has reserved the queue item is certainly still valid */
	private checkLease(nowMs: number): boolean {
		if (!this.lease.isAlive || this.lease.id !== this.leaseId) {
			if (this.gapMs < 0) this.gapMs = nowMs - this.aliveMs;
			return false;
		}
		this.aliveMs = nowMs;
		this.gapMs = -1;
		return true;
	}

	/**
	 * Undoes the failed try that was counted in advance when this board took the queue item, because an outage is not the
	 * item's fault. The compare-and-swap is retried if another board changes the stored count meanwhile.
	 */
	private async forgive(wait: Wait, noteKey: Uint8Array): Promise<void> {
		const letter = letterOf(wait.runtime.host.id);
		for (;;) {
			const stored = await wait.read(noteKey);
			const note = noteOf(stored?.value);
			if (!note.boards.includes(letter)) return;
			const corrected = { ...note, failures: note.failures - 1, boards: note.boards.replace(letter, "") };
			if (await wait.replace(noteKey, stored, bytesOf(noteText(corrected)))) return;
		}
	}
}
