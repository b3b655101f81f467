/**
 * Finds the next item of a queue, and claims it. On its way it removes expired items, and sets aside those that have
 * had their tries.
 *
 * An item that keeps coming back is delivered after a backoff. The board claims it first and then waits, so one board
 * keeps the order of the items, and other boards go on with the next ones.
 */
import { ASIDE, CLAIM, isItem, isNote, NOTE, noteOf } from "../../client/keys";
import { keyOf, sortable } from "../../client/recipes/names";
import { TARGET_MOD_REVISION } from "../../program";
import { DONE } from "../../reasons";
import { textOf, valueAs } from "../data";
import { ClusterError } from "../errors";
import type { Lease } from "../lease";
import { Draft } from "../transaction";
import { type Entry, NO_STATE, type View } from "../view";
import type { Wait } from "../waiting";
import { Claim, type Offer } from "./claim";
import type { Receipts } from "./receipts";

/** The backoff doubles. Its maximum is longer than the time after which a board forgets its crashes. */
const BACKOFF_MS_MIN = 1000;
const BACKOFF_MS_MAX = 320_000;
/** The pause after a failed claim. */
const PAUSE_MS = 500;
/** The pause after the store had no room for a claim. It is longer, because each such refusal wears the flash. */
const FULL_PAUSE_MS = 10_000;
/** A look at the queue has taken the work of a turn. */
const PAUSED = 0;
export const EXPIRED = "has expired";

export interface Terms {
	readonly lease: Lease;
	readonly asBytes: boolean;
	/** So many deliveries of an item have no backoff. */
	readonly prompt: number;
	/** After so many deliveries the item is set aside. */
	readonly tries: number;
	/** For the waits of the claim. */
	readonly closings: number;
}

export type AnyClaim = Claim<string | Uint8Array>;

export class Taker {
	readonly receipts: Receipts;
	readonly prefix: Uint8Array;
	/** The delivery whose backoff runs. It outlasts a call, whose timeout may be shorter. */
	private backoff: { readonly delivery: string; readonly dueMs: number } | undefined;

	constructor(receipts: Receipts, prefix: Uint8Array) {
		this.receipts = receipts;
		this.prefix = prefix;
	}

	/** The name of the queue. */
	get name(): string {
		return textOf(this.prefix).slice(0, -1);
	}

	async take(wait: Wait, terms: Terms): Promise<AnyClaim> {
		const { runtime } = wait;
		const view = runtime.view(this.prefix);
		try {
			for (let hasWarned = false; ; ) {
				const found = await this.next(wait, view, terms);
				try {
					const claim = "item" in found ? await this.claim(wait, found, terms) : await this.drop(wait, found);
					if (claim instanceof Claim) return claim;
					// The view must show what has happened to the item.
					const revision = await wait.revision(this.prefix);
					await wait.until(() => view.reach(revision) || Boolean(view.refusal));
				} catch (error) {
					wait.isInDoubt = false;
					wait.check();
					const code = error instanceof ClusterError ? error.code : "";
					if (code !== "NO_SPACE" && code !== "LEASE_NOT_FOUND" && code !== "TOO_MANY_OPERATIONS") throw error;
					const isFull = code !== "LEASE_NOT_FOUND";
					if (isFull && !hasWarned) runtime.host.print(`take waits for room in the cluster: ${code}`);
					hasWarned ||= isFull;
					await wait.pause(isFull ? FULL_PAUSE_MS : PAUSE_MS);
				}
			}
		} finally {
			view.close?.();
		}
	}

	/** Waits until the board has its lease, and the view has a result of `oldest`. */
	private async next(wait: Wait, view: View, terms: Terms): Promise<Offer | Entry> {
		const { lease } = terms;
		let found = undefined as Offer | Entry | undefined;
		let lookedAt = -1;
		let rest: Iterator<Entry | undefined> | undefined;
		await wait.until(() => {
			view.reach(lease.revision);
			if (view.refusal) return true;
			if (view.revision === NO_STATE || !lease.isAlive) return false;
			if (!rest) {
				const isUnchanged = view.revision === lookedAt || view.isUnchanged?.(this.prefix, lookedAt);
				lookedAt = view.revision;
				if (isUnchanged) return false;
				rest = (view.scan?.(this.prefix) ?? view.entries(this.prefix))[Symbol.iterator]();
			}
			const oldest = this.oldest(view, rest);
			// A look that has paused goes on. If the store has changed meanwhile, another look follows.
			if (oldest === PAUSED || view.revision > lookedAt) wait.runtime.host.wake();
			if (oldest === PAUSED) return false;
			rest = undefined;
			found = oldest;
			if (found && "item" in found && this.dueMs(found, terms) >= wait.endMs) found = undefined;
			view.listen?.(!found);
			return found !== undefined;
		});
		if (!found) throw wait.error(view.refusal ?? DONE);
		return found;
	}

	/** @returns the oldest item without a claim, or a note whose item somebody has deleted */
	private oldest(view: View, rest: Iterator<Entry | undefined>): Offer | Entry | typeof PAUSED | undefined {
		for (let step = rest.next(); !step.done; step = rest.next()) {
			const entry = step.value;
			if (!entry) return PAUSED;
			const key = isNote(entry) ? itemOf(entry) : entry.key;
			if (key !== entry.key) this.receipts.clocks.meet(noteOf(entry.value), this.receipts.runtime, this.prefix);
			if (!isItem(key, this.prefix) || view.find(keyOf(key, CLAIM))) continue;
			if (key !== entry.key) return entry;
			const note = view.get(keyOf(key, NOTE));
			// An older note is left from another item with the same key.
			const isOwn = note !== undefined && note.modRevision >= entry.createRevision;
			return { item: entry, note: noteOf(isOwn ? note.value : undefined), noteRevision: note?.modRevision ?? 0 };
		}
		return undefined;
	}

	/** @returns when the item may be delivered */
	private dueMs({ item, note: { takes } }: Offer, { prompt, tries }: Terms): number {
		if (takes < prompt || takes >= tries) return 0;
		const delivery = `${item.createRevision} ${takes}`;
		const pauseMs = Math.min(BACKOFF_MS_MIN << Math.min(takes - prompt, 16), BACKOFF_MS_MAX);
		if (this.backoff?.delivery !== delivery) this.backoff = { delivery, dueMs: this.receipts.runtime.nowMs + pauseMs };
		return this.backoff.dueMs;
	}

	/** @returns a claim if the program may have the item now */
	private async claim(wait: Wait, offer: Offer, terms: Terms): Promise<AnyClaim | boolean> {
		const { prefix, receipts } = this;
		const { clocks, runtime } = receipts;
		const { item, note } = offer;
		const isSpent = note.takes >= terms.tries;
		const dueMs = this.dueMs(offer, terms);
		if (note.clock !== "") {
			await clocks.ask(wait, prefix);
			if (isSpent || clocks.hasExpired(note, Math.max(runtime.nowMs, dueMs)))
				return this.drop(
					wait,
					{ key: keyOf(item.key, NOTE), modRevision: offer.noteRevision },
					isSpent ? "has failed its last try, and is removed" : EXPIRED,
				);
		}
		const claim = new Claim(receipts, offer, valueAs(item.value, terms.asBytes), terms.lease, terms.closings);
		let isOwn = false;
		try {
			isOwn = await receipts.inTurn(wait, () => claim.acquire(wait));
			if (!isOwn) return false;
			if (isSpent) return await this.setAside(wait, claim, item);
			if (runtime.nowMs < dueMs) await wait.until(() => claim.isOver, dueMs - runtime.nowMs);
			// There may have been an outage since the claim. The next renewal shows whether the lease has survived.
			await wait.until(() => claim.isOver || terms.lease.isAlive);
			if (claim.isOver || clocks.hasExpired(note, runtime.nowMs)) return false;
			isOwn = false;
			return claim;
		} finally {
			if (isOwn || wait.isInDoubt) claim.abandon(note.takes);
		}
	}

	private async setAside(wait: Wait, claim: AnyClaim, item: Entry): Promise<true> {
		const key = keyOf(this.prefix, ASIDE + sortable(item.createRevision));
		await claim.moveTo(wait, key);
		wait.runtime.host.print(`an item is set aside as ${textOf(key)}, after ${claim.deliveries - 1} tries`);
		return true;
	}

	/**
	 * Removes a note and its item, unless a board has taken the item meanwhile.
	 * @param why is printed after the key. Without it, the item must be missing already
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

/** @returns the key of a note's item */
function itemOf({ key }: Pick<Entry, "key">): Uint8Array {
	return key.slice(0, -NOTE.length);
}
