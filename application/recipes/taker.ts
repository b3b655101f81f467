/**
 * Finds the next item of a queue, and claims it. On its way it removes expired items, and sets aside (as dead letters)
 * the items that have used up their tries. backoff.ts decides when an item that has failed gets another try.
 */
import { ASIDE, CLAIM, NOTE } from "../../core/client/keys.ts";
import { keyOf, sortable } from "../../core/client/recipes/names.ts";
import { TARGET_MOD_REVISION } from "../../core/program.ts";
import { type Entry, NO_STATE, type View } from "../access/view.ts";
import { Draft } from "../calls/transaction.ts";
import type { Wait } from "../calls/waiting.ts";
import { textOf, valueAs } from "../runtime/data.ts";
import { ClusterError } from "../runtime/errors.ts";
import { keepSource, TimedProblem } from "../runtime/problem-sources.ts";
import { delayOf, holdMs, letterOf } from "./backoff.ts";
import { boardOf, Claim, type Offer, type Terms } from "./claim.ts";
import { endOfForeign, itemOf, Look } from "./look.ts";
import type { Receipts } from "./receipts.ts";

/** The pause after the claim of an item has failed because the board's lease was gone. */
const PAUSE_MS = 500;
/**
 * The pause after the store had no room to claim an item. It is long, because even a refused write is logged to flash.
 */
const FULL_PAUSE_MS = 10_000;
/**
 * The time allowed for retrying a work queue's write that the cluster has refused. The refusal stays listed as a
 * problem for this long after the retry is due.
 */
const ATTEMPT_MS = 5000;
export const EXPIRED = "has expired";

export type AnyClaim = Claim<string | Uint8Array>;

export class Taker {
	readonly receipts: Receipts;
	readonly prefix: Uint8Array;
	/**
	 * The failed queue item whose backoff this board waits for, with the time at which that wait began. The field
	 * outlives a call of `take`, because the call may time out before the backoff ends.
	 */
	private waiting: { readonly subject: string; readonly sinceMs: number } | undefined;

	constructor(receipts: Receipts, prefix: Uint8Array) {
		this.receipts = receipts;
		this.prefix = prefix;
	}

	/** The name of the queue. */
	get name(): string {
		return textOf(this.prefix).slice(0, -1);
	}

	/**
	 * Reports as a problem that the cluster has refused a write to this work queue. The problem stays listed for
	 * `pauseMs`, the delay before the retry, plus the time allowed for that retry.
	 */
	noteRefusal(text: string, pauseMs: number): void {
		const { runtime } = this.receipts;
		keepSource(
			runtime,
			new TimedProblem("WRITE_REFUSED", `the queue ${this.name}`, text, runtime.nowMs + pauseMs + ATTEMPT_MS),
		);
	}

	async take(wait: Wait, terms: Terms): Promise<AnyClaim> {
		const { runtime } = wait;
		const view = runtime.view(this.prefix);
		view.skim?.((key) => endOfForeign(key, this.prefix));
		try {
			for (let hasWarned = false; ;) {
				const found = await this.next(wait, view, terms);
				try {
					const claim = "item" in found ? await this.claim(wait, found, terms) : await this.drop(wait, found);
					if (claim instanceof Claim) return claim;
					// Wait until this board's view of the store has caught up with the leader, so that the next scan of the queue
					// sees the item's new state.
					const revision = await wait.revision(this.prefix);
					await wait.until(() => view.reach(revision) || Boolean(view.refusal));
				} catch (error) {
					wait.isInDoubt = false;
					wait.check();
					const code = error instanceof ClusterError ? error.code : "";
					if (code !== "NO_SPACE" && code !== "LEASE_NOT_FOUND" && code !== "TOO_MANY_OPERATIONS") throw error;
					const isFull = code !== "LEASE_NOT_FOUND";
					if (isFull && !hasWarned) runtime.host.print(`take waits for room in the cluster: ${code}`);
					if (isFull) this.noteRefusal(code, FULL_PAUSE_MS);
					hasWarned ||= isFull;
					await wait.pause(isFull ? FULL_PAUSE_MS : PAUSE_MS);
				}
			}
		} finally {
			view.close?.();
		}
	}

	/** Waits until there is an item to claim, or a deleted item's leftover try counter to remove. */
	private async next(wait: Wait, view: View, terms: Terms): Promise<Offer | Entry> {
		for (;;) {
			const look = await this.look(wait, view, terms);
			const { dueMs, choice } = this.choose(look, terms);
			view.listen?.(!choice);
			if (choice) return choice;
			let { revision } = look;
			const hasChanged = () => {
				view.reach(terms.lease.revision);
				if (view.revision <= revision) return Boolean(view.refusal);
				const isUnchanged = view.isUnchanged?.(this.prefix, revision);
				revision = view.revision;
				return !isUnchanged;
			};
			await wait.until(hasChanged, dueMs - wait.runtime.nowMs);
		}
	}

	/** Waits until the lease with which this board locks items is alive, and then scans the head of the work queue. */
	private async look(wait: Wait, view: View, terms: Terms): Promise<Look> {
		let look = undefined as Look | undefined;
		await wait.until(() => {
			view.reach(terms.lease.revision);
			if (view.refusal || view.revision === NO_STATE || !terms.lease.isAlive) return Boolean(view.refusal);
			look ??= new Look(this.receipts, view, this.prefix, terms);
			if (!look.advance()) return false;
			if (view.covers?.(look.lastKey) === false) look = undefined;
			return look !== undefined;
		});
		if (view.refusal) throw wait.error(view.refusal);
		return look as Look;
	}

	/**
	 * @returns the queue item to claim now (or a deleted item's leftover key to remove), if any, and the time at which a
	 * failed item's backoff ends
	 */
	private choose({ delayed, found, marks }: Look, terms: Terms): { choice: Offer | Entry | undefined; dueMs: number } {
		if (!delayed) return { choice: found, dueMs: Infinity };
		const { clocks, runtime } = this.receipts;
		const { item, note } = delayed;
		const busy = marks.map((mark) => letterOf(boardOf(mark)));
		const { awaits, delayMs, keepsOrder } = delayOf(note, letterOf(runtime.host.id), terms, busy);
		// A failed item may be reserved for a board that is still busy with another item. `subject` identifies this wait.
		// It changes when that board finishes, which restarts our backoff and gives that board time to take the item.
		const subject = `${item.createRevision} ${note.takes} ${marks[awaits]}`;
		if (this.waiting?.subject !== subject) this.waiting = { subject, sinceMs: runtime.nowMs };
		const dueMs = this.waiting.sinceMs + delayMs;
		// An item that expires before its backoff ends must not hold up the items behind it.
		const isDue = runtime.nowMs >= dueMs || (keepsOrder && clocks.hasExpired(note, dueMs));
		if (isDue) return { choice: { ...delayed, dueMs }, dueMs };
		return { choice: keepsOrder ? undefined : found, dueMs };
	}

	/**
	 * Tries to lock a work queue's item for this board, so that no other board takes it.
	 * @returns the lock if the program may work on the item now; otherwise a boolean, whose value does not matter
	 */
	private async claim(wait: Wait, offer: Offer, terms: Terms): Promise<AnyClaim | boolean> {
		const { prefix, receipts } = this;
		const { clocks, runtime } = receipts;
		const { item, note } = offer;
		const isSpent = note.failures >= terms.tries;
		const dueMs = offer.dueMs ?? runtime.nowMs + holdMs(note, terms);
		if (note.clock !== "") {
			await clocks.ask(wait, prefix);
			const stored = { key: keyOf(item.key, NOTE), modRevision: offer.noteRevision };
			const why = isSpent ? "has failed its last try, and is removed" : EXPIRED;
			if (isSpent || clocks.hasExpired(note, Math.max(runtime.nowMs, dueMs)))
				return receipts.inTurn(wait, () => this.drop(wait, stored, why));
		}
		const claim = new Claim(receipts, offer, valueAs(item.value, terms.asBytes), terms);
		let isOwn = false;
		try {
			isOwn = await receipts.inTurn(wait, () => claim.acquire(wait));
			if (!isOwn) return false;
			if (isSpent) return await this.setAside(wait, claim, offer);
			if (runtime.nowMs < dueMs) await wait.until(() => claim.isOver, dueMs - runtime.nowMs);
			// An outage may have ended the lease since the item was claimed. Wait until a renewal shows whether it is alive.
			await wait.until(() => claim.isOver || terms.lease.isAlive);
			if (claim.isOver || clocks.hasExpired(note, runtime.nowMs)) return false;
			isOwn = false;
			return claim;
		} finally {
			if (isOwn || wait.isInDoubt) claim.withdraw();
		}
	}

	private async setAside(wait: Wait, claim: AnyClaim, { item, note }: Offer): Promise<true> {
		const key = keyOf(this.prefix, ASIDE + sortable(item.createRevision));
		await claim.moveTo(wait, key);
		const why = note.takes === 0 ? "because it is from before a restore" : `after ${note.failures} tries`;
		wait.runtime.host.print(`an item is set aside as ${textOf(key)}, ${why}`);
		return true;
	}

	/**
	 * Removes a queue item and its note (the key with its tries and its expiry), unless a board has taken the item
	 * meanwhile.
	 * @param why the reason, which is printed after the item's key. Without a reason, the note is removed only if the
	 * item is already gone
	 */
	async drop(wait: Wait, note: Pick<Entry, "key" | "modRevision">, why?: string): Promise<boolean> {
		const { host } = wait.runtime;
		const key = itemOf(note);
		const draft = new Draft(host.limits).expect(note.key, TARGET_MOD_REVISION, note.modRevision);
		draft.expect(why ? keyOf(key, CLAIM) : key, TARGET_MOD_REVISION, 0);
		const isDropped = await this.receipts.tidy(wait, draft.remove(key).remove(note.key));
		if (isDropped && why) host.print(`the item ${textOf(key)} ${why}`);
		return isDropped;
	}
}
