/**
 * One problem: its status on the site, and the state of the posts about its present occurrence.
 *
 *             begin          reminder              reminder
 *   UNSENT ────────▶ SENT ────────────▶ REMINDED ◀──────────▶ REMINDED_AGAIN
 *    ▲                ▲ └─────────────────┴───────┬───────────────┘
 *    │ end            │ begin                     │ acknowledge
 *    │                │         close             ▼
 *    UNCERTAIN ───────┘ ◀── from each state ──  SEEN
 *
 * In the state UNCERTAIN, the owner's last message may be a begin or an end. So the begin is due if the problem is active,
 * and otherwise the end. The store has that state before an end is posted, so SENT never hides a problem that has returned
 * after its sender has died.
 */
import type { Problem } from "../../wire/problems";

// Each state is its mark in the store (shards.ts). Below cluster level 6 there are only the first three.
export const UNSENT = "";
export const UNCERTAIN = "?";
export const SENT = "+";
/** Two marks take turns, so that the other boards notice each reminder. */
const REMINDED = "*";
const REMINDED_AGAIN = "#";
export const SEEN = "=";
export type State = "" | "?" | "+" | "*" | "#" | "=";

/** An alarm is `absent` if this board has cleared it, but has no majority to confirm that. */
export type Status = "active" | "cleared" | "absent" | "unknown";
export type Kind = "begin" | "reminder" | "end";

/** An occurrence is over when its problem has been gone for so long. A restart or an election hides it for less. */
export const END_MS = 30_000;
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
	/** The post that waits for a retry. */
	declare failed?: Kind;
	/** Marks an alarm that has left the list before the owner has heard of it. */
	declare isMissed?: true;
	/** Marks an occurrence that the owner has seen on the page before its begin was delivered. */
	declare isSeenEarly?: true;
	/** Marks a begin that this board has posted without a majority, of which the other boards know nothing. */
	declare isSentAlone?: true;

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

	get isAlarm(): boolean {
		return this.problem.code === "ALARM";
	}

	/** The post that comes next, sooner or later. */
	get next(): Kind | undefined {
		const { status, state } = this;
		if (status !== "active") return status === "cleared" && state !== UNSENT ? "end" : undefined;
		return state === SEEN ? undefined : isSent(state) ? "reminder" : "begin";
	}

	/** @param remindMs from the begin to the first reminder; Infinity for no reminders */
	readyMs(kind: Kind, remindMs: number): number {
		if (kind === "end" && this.state === UNCERTAIN && isSent(this.recorded)) return Infinity;
		if (kind !== "reminder") return this.statusMs + (kind === "end" ? END_MS : 0);
		const pauseMs = this.state === SENT || remindMs === Infinity ? remindMs : DAY_MS;
		return Math.max(this.statusMs, (this.sentMs ?? 0) + pauseMs);
	}

	see(status: Status, nowMs: number): void {
		if (status === this.status) return;
		if (this.status === "active" && this.isAlarm && !isSent(this.state)) {
			this.isMissed = true;
			this.close();
		}
		delete this.isSeenEarly;
		this.status = status;
		this.statusMs = nowMs;
	}

	/** Ends the occurrence, with its reminders and its "Seen". */
	close(): void {
		this.state = UNCERTAIN;
	}

	acknowledge(): void {
		if (isSent(this.state)) this.state = SEEN;
		else this.isSeenEarly = true;
	}

	delivered(kind: Kind, nowMs: number): void {
		const { state } = this;
		const reminded = state === REMINDED ? REMINDED_AGAIN : REMINDED;
		if (kind === "end" || !isSent(state)) this.enter(kind === "end" ? UNSENT : SENT);
		else this.enter(kind === "reminder" && state !== SEEN ? reminded : state);
		this.sentMs = nowMs;
	}

	/** Its line has changed, which counts more than what this board knows. @param isPost true if a post has changed it */
	adopt(recorded: State, shard: number, isPost: boolean, nowMs: number): void {
		if (isPost || !this.sentMs) this.sentMs = nowMs;
		this.recorded = recorded;
		this.shard = shard;
		if (recorded === UNCERTAIN || (recorded === UNSENT && this.isSentAlone)) this.close();
		else this.enter(recorded);
		delete this.isSentAlone;
	}

	private enter(state: State): void {
		this.state = this.isSeenEarly && isSent(state) ? SEEN : state;
		delete this.failed;
		delete this.isMissed;
		delete this.isSentAlone;
	}
}
