/**
 * What the owner has been told about one problem. Only the methods here change that.
 *
 *             begun           reminded              reminded
 *   UNSENT ────────▶ SENT ────────────▶ REMINDED ◀──────────▶ REMINDED_AGAIN
 *    ▲  │             ▲ └─────────────────┴───────┬───────────────┘
 *    │  │ doubt       │ begun                     │ seen
 *    │  ▼             │         doubt             ▼
 *    UNCERTAIN ────────┘ ◀── from each state ──  SEEN
 *   ended
 *
 * In the state UNCERTAIN nobody knows what has arrived last. So the begin is due if the problem stands, and otherwise the
 * end. A board records that state before it posts an end, so SENT never hides a problem that has returned after its sender
 * has died.
 */
import type { Problem } from "../../wire/problems";
import { doubled } from "../chore";

// Each state is its mark in the store (shards.ts). Below cluster level 6 there are only the first three.
export const UNSENT = "";
export const UNCERTAIN = "?";
const SENT = "+";
/** Two marks take turns, so that the other boards notice each reminder. */
const REMINDED = "*";
const REMINDED_AGAIN = "#";
export const SEEN = "=";
export type State =
	| typeof UNSENT
	| typeof UNCERTAIN
	| typeof SENT
	| typeof REMINDED
	| typeof REMINDED_AGAIN
	| typeof SEEN;

/** A problem is hidden if this board would not see it, because its board is silent for example. */
export type Status = "active" | "cleared" | "unknown";
export type Kind = "begin" | "reminder" | "end";

/** A problem is over when it has been gone for so long. A restart or an election hides it for less. */
export const END_MS = 30_000;
export const RETRY_MS_MIN = 5000;
export const RETRY_MS_MAX = 300_000;
const DAY_MS = 86_400_000;

export function isSent(state: State): boolean {
	return state !== UNSENT && state !== UNCERTAIN;
}

/** A site may have a hundred entries, and each field takes an XS slot. So some exist only once they are needed. */
export class Entry {
	/** The board, and then the subject. */
	readonly id: string;
	/** As it was listed last. */
	problem: Problem;
	status: Status = "unknown";
	statusMs = 0;
	state: State = UNSENT;
	/** What the store says, and in which of its shards. */
	recorded: State = UNSENT;
	declare shard?: number;
	/** When the owner has heard of it last. */
	declare sentMs?: number;
	/** The backoff after a post that has failed, and its end. */
	declare backoffMs?: number;
	declare retryMs?: number;
	/** How many of the posts that have failed in a row may have arrived. */
	declare unanswered?: number;

	constructor(id: string) {
		const first = id.indexOf(" ");
		const second = id.indexOf(" ", first + 1);
		this.id = id;
		this.problem = {
			board: +id.slice(0, first),
			code: id.slice(first + 1, second),
			name: id.slice(second + 1),
			text: "",
		};
	}

	/** The code and the name, which the copies of a problem on other boards share. */
	get subject(): string {
		return this.id.slice(this.id.indexOf(" ") + 1);
	}

	/** The post that comes next, sooner or later. */
	get next(): Kind | undefined {
		const { status, state } = this;
		if (status !== "active") return status === "cleared" && state !== UNSENT ? "end" : undefined;
		return state === SEEN ? undefined : isSent(state) ? "reminder" : "begin";
	}

	/** @param remindMs from the begin to the first reminder; Infinity for no reminders */
	readyMs(kind: Kind, remindMs: number): number {
		if (kind !== "reminder") return this.statusMs + (kind === "end" ? END_MS : 0);
		return Math.max(
			this.statusMs,
			(this.sentMs ?? 0) + (this.state === SENT || remindMs === Infinity ? remindMs : DAY_MS),
		);
	}

	see(status: Status, nowMs: number): void {
		if (status === this.status) return;
		// Its sender may have died before it recorded the post. And an alarm that came and went in an outage deserves one.
		if (this.status === "active" && this.state === UNSENT && this.problem.code === "ALARM") this.doubt();
		if (isSent(this.state)) this.forgive();
		this.status = status;
		this.statusMs = nowMs;
	}

	doubt(): void {
		this.state = UNCERTAIN;
	}

	delivered(kind: Kind, nowMs: number): void {
		if (kind === "end") this.state = UNSENT;
		else if (!isSent(this.state)) this.state = SENT;
		else if (kind === "reminder" && this.state !== SEEN)
			this.state = this.state === REMINDED ? REMINDED_AGAIN : REMINDED;
		this.sentMs = nowMs;
		this.forgive();
	}

	failed(kind: Kind, mayHaveArrived: boolean, nowMs: number): void {
		if (kind === "end" || (mayHaveArrived && this.state === UNSENT)) this.doubt();
		this.backoffMs = doubled(this.backoffMs ?? 0, RETRY_MS_MIN, RETRY_MS_MAX);
		this.retryMs = nowMs + this.backoffMs;
		if (mayHaveArrived) this.unanswered = (this.unanswered ?? 0) + 1;
	}

	seen(): void {
		this.state = SEEN;
	}

	/** Its line has changed, which counts more than what this board knows. @param isPost true if a post has changed it */
	adopt(recorded: State, shard: number, isPost: boolean, nowMs: number): void {
		if (isPost || !this.sentMs) this.sentMs = nowMs;
		if (isPost) this.forgive();
		this.state = this.recorded = recorded;
		this.shard = shard;
	}

	/** Ends the backoff. */
	forgive(): void {
		if (this.backoffMs) this.backoffMs = this.retryMs = 0;
		if (this.unanswered) this.unanswered = 0;
	}
}
