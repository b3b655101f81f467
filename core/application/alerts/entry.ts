/**
 * What the owner has been told about one problem. Only the methods here change that.
 *
 *             begun           reminded              reminded
 *   UNTOLD ────────▶ TOLD ────────────▶ REMINDED ◀──────────▶ REMINDED_AGAIN
 *    ▲  │             ▲ └─────────────────┴───────┬───────────────┘
 *    │  │ doubt       │ begun                     │ seen
 *    │  ▼             │         doubt             ▼
 *    DOUBTFUL ────────┘ ◀── from each state ──  SEEN
 *   ended
 *
 * In the state DOUBTFUL nobody knows what has arrived last. So the begin is due if the problem stands, and otherwise the
 * end. A board records that state before it posts an end, so TOLD never hides a problem that has returned after its sender
 * has died.
 */
import type { Problem } from "../../wire/problems";
import { doubled } from "../chore";

// Each state is its mark in the store (sheet.ts). Below cluster level 6 there are only the first three.
export const UNTOLD = "";
export const DOUBTFUL = "?";
const TOLD = "+";
/** Two marks take turns, so that the other boards notice each reminder. */
const REMINDED = "*";
const REMINDED_AGAIN = "#";
export const SEEN = "=";
export type State =
	| typeof UNTOLD
	| typeof DOUBTFUL
	| typeof TOLD
	| typeof REMINDED
	| typeof REMINDED_AGAIN
	| typeof SEEN;

/** A problem is hidden if this board would not see it, because its board is silent for example. */
export type Sight = "stands" | "gone" | "hidden";
export type Kind = "begin" | "reminder" | "end";

/** A problem is over when it has been gone for so long. A restart or an election hides it for less. */
export const END_MS = 30_000;
export const RETRY_MS_MIN = 5000;
export const RETRY_MS_MAX = 300_000;
const DAY_MS = 86_400_000;

export function isTold(state: State): boolean {
	return state !== UNTOLD && state !== DOUBTFUL;
}

/** A site may have a hundred entries, and each field takes an XS slot. So some exist only once they are needed. */
export class Entry {
	/** The board, and then the subject. */
	readonly id: string;
	/** As it was listed last. */
	problem: Problem;
	sight: Sight = "hidden";
	sightMs = 0;
	state: State = UNTOLD;
	/** What the store says, and in which of its sheets. */
	recorded: State = UNTOLD;
	declare sheet?: number;
	/** When the owner has heard of it last. */
	declare toldMs?: number;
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
		const { sight, state } = this;
		if (sight !== "stands") return sight === "gone" && state !== UNTOLD ? "end" : undefined;
		return state === SEEN ? undefined : isTold(state) ? "reminder" : "begin";
	}

	/** @param remindMs from the begin to the first reminder; Infinity for no reminders */
	readyMs(kind: Kind, remindMs: number): number {
		if (kind !== "reminder") return this.sightMs + (kind === "end" ? END_MS : 0);
		return Math.max(
			this.sightMs,
			(this.toldMs ?? 0) + (this.state === TOLD || remindMs === Infinity ? remindMs : DAY_MS),
		);
	}

	see(sight: Sight, nowMs: number): void {
		if (sight === this.sight) return;
		// Its sender may have died before it recorded the post. And an alarm that came and went in an outage deserves one.
		if (this.sight === "stands" && this.state === UNTOLD && this.problem.code === "ALARM") this.doubt();
		if (isTold(this.state)) this.forgive();
		this.sight = sight;
		this.sightMs = nowMs;
	}

	doubt(): void {
		this.state = DOUBTFUL;
	}

	delivered(kind: Kind, nowMs: number): void {
		if (kind === "end") this.state = UNTOLD;
		else if (!isTold(this.state)) this.state = TOLD;
		else if (kind === "reminder" && this.state !== SEEN)
			this.state = this.state === REMINDED ? REMINDED_AGAIN : REMINDED;
		this.toldMs = nowMs;
		this.forgive();
	}

	failed(kind: Kind, mayHaveArrived: boolean, nowMs: number): void {
		if (kind === "end" || (mayHaveArrived && this.state === UNTOLD)) this.doubt();
		this.backoffMs = doubled(this.backoffMs ?? 0, RETRY_MS_MIN, RETRY_MS_MAX);
		this.retryMs = nowMs + this.backoffMs;
		if (mayHaveArrived) this.unanswered = (this.unanswered ?? 0) + 1;
	}

	seen(): void {
		this.state = SEEN;
	}

	/** Its line has changed, which counts more than what this board knows. @param isPost true if a post has changed it */
	adopt(recorded: State, sheet: number, isPost: boolean, nowMs: number): void {
		if (isPost || !this.toldMs) this.toldMs = nowMs;
		if (isPost) this.forgive();
		this.state = this.recorded = recorded;
		this.sheet = sheet;
	}

	/** Ends the backoff. */
	forgive(): void {
		if (this.backoffMs) this.backoffMs = this.retryMs = 0;
		if (this.unanswered) this.unanswered = 0;
	}
}
