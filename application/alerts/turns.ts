/**
 * The boards take turns at each post, so that usually only one sends it. A board waits for each member with a lower id that
 * can post. It learns from the store, or from the leader, if one of them has sent the post meanwhile.
 */
import { bytesOf } from "../../core/client/recipes/names.ts";
import { DONE } from "../../core/reasons.ts";
import type { Problem } from "../../core/wire/problems.ts";
import type { Host } from "../access/host.ts";
import type { View } from "../access/view.ts";
import { isWitness, memberIdsOf } from "../member/roster.ts";
import type { Writer } from "../problems/writer.ts";
import { NONE } from "../runtime/findings.ts";
import type { Entry } from "./entry.ts";
import { SENDERS } from "./records.ts";
import { UNREADABLE } from "./urls.ts";
import { WatchedKey } from "./watched-key.ts";

const TURN_MS = 30_000;
/** The turn of a board that cannot decrypt a URL. It may have got a new one, or be able to use the other. */
const SHORT_TURN_MS = 5000;
/** The longest that a board waits for others to send the post about a problem of its own that they have not learned of. */
const SHARING_MS = 10_000;

/** It watches the key that lists the members which have called `sendAlerts`. */
export class Turns extends WatchedKey {
	/** The turns of the boards before this one, together. */
	waitMs = 0;
	/** When this board last delivered a post about a problem that it has seen itself. */
	ownMs = 0;
	private senderIds: readonly number[] = NONE;

	constructor() {
		super(SENDERS);
	}

	/**
	 * Reads which members post, and adds this board.
	 * @returns true if they have changed
	 */
	followSenders(view: View, writer: Writer, id: number): boolean {
		const ids = this.look(view)?.split(" ").map(Number).filter(Boolean);
		if (ids) this.senderIds = ids;
		// A write that a full store keeps refusing would hold up the others.
		if (!this.senderIds.includes(id) && writer.refusal === DONE)
			writer.offer(this.key, this.revision, bytesOf(this.senderIds.concat(id).join(" ")));
		return ids !== undefined;
	}

	/** Works out from the site's problems which boards come before this one. Without a majority, none does. */
	followBoards(host: Host, faults: readonly Problem[], lacksMajority: boolean): void {
		const { senderIds } = this;
		const isUnable = ({ code }: Problem) => code === "NO_ANSWER" || code === "NO_WIFI";
		// A board that keeps restarting goes last, because it repeats each post whose answer it has missed.
		const restarts = (id: number) => +faults.some(({ board, code }) => board === id && code === "RESTARTS");
		const goesFirst = (id: number) => (restarts(id) - restarts(host.id) || id - host.id) < 0;
		this.waitMs = 0;
		for (const id of lacksMajority ? NONE : memberIdsOf(host)) {
			const own = faults.filter(({ board }) => board === id);
			// The list of senders counts only if the store has had room for this board in it.
			const isSender = senderIds.includes(id) || !senderIds.includes(host.id);
			if (goesFirst(id) && isSender && !isWitness(host, id) && !own.some(isUnable))
				this.waitMs += own.some(({ text }) => text === UNREADABLE) ? SHORT_TURN_MS : TURN_MS;
		}
	}

	/**
	 * @param readyMs when the first board may send the post
	 * @param othersMs when another board last delivered a post, which shows that it is at work
	 * @returns when this board sends the post
	 */
	turnMs({ isHearsay }: Entry, readyMs: number, othersMs: number, host: Host): number {
		if (!isHearsay) return Math.max(readyMs, othersMs) + this.waitMs;
		// A board that lacks an alarm's text lets all others go first. Each of its own posts has restarted their wait.
		// It allows three turns for that, because the end must come within six minutes even if all seven boards lack the text.
		const fromMs = Math.max(readyMs, othersMs, Math.min(this.ownMs, readyMs + 3 * TURN_MS));
		return fromMs + this.waitMs + memberIdsOf(host).length * TURN_MS;
	}

	/** @returns when this board sends the post about a problem that no other board knows of */
	loneTurnMs(readyMs: number): number {
		return readyMs + Math.min(this.waitMs, SHARING_MS);
	}
}
