/**
 * One problem: its status on the site, and which posts about its present occurrence the owner has been sent.
 *
 *             begin          reminder              reminder
 *   UNSENT ────────▶ SENT ────────────▶ REMINDED ◀──────────▶ REMINDED_AGAIN
 *    ▲                ▲ └─────────────────┴───────┬───────────────┘
 *    │ end            │ begin                     │ acknowledge
 *    │                │         close             ▼
 *    UNCERTAIN ───────┘ ◀── from each state ──  SEEN
 *
 * In the state UNCERTAIN, the owner's last message may be a begin or an end. So a begin is due if the problem is
 * active, and otherwise an end. A board stores UNCERTAIN before it sends an end. If it dies right after sending, the
 * other boards therefore still notify the owner when the problem returns.
 */
import type { Problem } from "../../core/wire/problems.ts";

// The states that say which posts about a problem have been sent. Each value is the character that marks the
// state in the store (shards.ts).
export const UNSENT = "";
export const UNCERTAIN = "?";
export const SENT = "+";
/**
 * The state after a reminder. Reminders alternate between this state and the next, so that each reminder changes the
 * store and the other boards notice it.
 */
export const REMINDED = "*";
const REMINDED_AGAIN = "#";
export const SEEN = "=";
export type State = "" | "?" | "+" | "*" | "#" | "=";

/** A problem's status. An alarm is `absent` if this board has cleared it, but has no majority to confirm that. */
export type Status = "active" | "cleared" | "absent" | "unknown";
export type Kind = "begin" | "reminder" | "end";

/**
 * A problem counts as ended once it has been gone for this long. That is longer than an active problem can drop out of
 * the list of problems during a restart or an election.
 */
export const END_MS = 30_000;
/** If a sent post is not noted in the store after this long, the board assumes that it had no majority. */
const RECORDING_MS = 10_000;
export const DAY_MS = 86_400_000;
/** An alarm that has stood for so long without a gap is no chatter, however often it has come before. */
export const STANDING_MS = 600_000;

export function isSent(state: State): boolean {
	return state !== UNSENT && state !== UNCERTAIN;
}

/** The alert state of one problem. Optional fields are created only when needed, to save RAM with a hundred entries. */
export class Entry {
	/** The board's id, the problem's code and its name, separated by spaces. */
	readonly id: string;
	/** The problem as it last appeared in the list of problems. */
	problem: Problem;
	status: Status = "unknown";
	statusMs = 0;
	state: State = UNSENT;
	/** This problem's alert state as the store records it, which may lag behind `state`. */
	recorded: State = UNSENT;
	/** The alert states are spread over several keys of the store. This is the index of the key that holds this one. */
	declare shard?: number;
	/** When the last post about this problem was delivered. The next reminder is timed from then. */
	declare sentMs?: number;
	/** The kind of post about this problem that could not be delivered, and waits for a retry. */
	declare failed?: Kind;
	/** True for an alarm that left the list of problems before the owner was notified that it had begun. */
	declare isMissed?: true;
	/** True for an alarm that only other boards have seen since this one booted, so that this one lacks its text. */
	declare isHearsay?: true;
	/** How often the problem had occurred lately, when its present occurrence began (pace.ts). */
	declare count?: number;
	/** How often the alarm's cause has been gone in this occurrence, for too short a time to end it. */
	declare gaps?: number;
	/** When the alarm's cause last returned; Infinity while it is gone. */
	declare returnedMs?: number;
	/** True if the alarm has chattered, and has now stood for STANDING_MS. False if it has stood, but is nothing new. */
	declare outlastsChatter?: boolean;
	/** The earliest time for the first post of this occurrence, if that is held back. */
	declare heldMs?: number;
	/** True once the counted occurrence is over, so that the next begin is a new one. */
	declare isPast?: true;
	/** True if a post about the same alarm on another board has already told the owner of this occurrence. */
	declare isCopy?: true;
	/** True if the owner tapped "Seen" on the web page before the problem's first post was delivered. */
	declare isSeenEarly?: true;
	/** When the owner last tapped "Seen" for this problem; -1 if this board has learned of that too late to know. */
	declare seenMs?: number;
	/**
	 * True if this board notified the owner of the problem while cut off from the majority, so the other boards do not
	 * know of that post.
	 */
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

	get isAlarm(): boolean {
		return this.problem.code === "ALARM";
	}

	get isSeen(): boolean {
		return this.status === "active" && (this.next === "begin" ? this.isSeenEarly === true : this.next === undefined);
	}

	/** Since when an active problem has stood without a gap; Infinity while its cause is gone. */
	get standsMs(): number {
		return Math.max(this.statusMs, this.returnedMs ?? 0);
	}

	/** True if the last post, and any "Seen", was about the chatter of a door that now stays open. */
	private get isUntoldStanding(): boolean {
		return this.outlastsChatter === true && (this.sentMs ?? 0) < this.standsMs;
	}

	/** The kind of post to send next about this problem, even if it is not due yet; undefined if none. */
	get next(): Kind | undefined {
		const { status, state } = this;
		if (status !== "active") return status === "cleared" && state !== UNSENT ? "end" : undefined;
		return state === SEEN && !this.isUntoldStanding ? undefined : isSent(state) ? "reminder" : "begin";
	}

	/**
	 * @param remindMs the delay from a problem's first post to its first reminder; Infinity for no reminders
	 * @returns the earliest time at which a post of this kind may be sent
	 */
	readyMs(kind: Kind, remindMs: number): number {
		if (kind === "end" && this.state === UNCERTAIN && isSent(this.recorded)) return Infinity;
		if (kind !== "reminder") return kind === "end" ? this.statusMs + END_MS : Math.max(this.statusMs, this.heldMs ?? 0);
		const { sentMs = 0, standsMs } = this;
		if (this.isUntoldStanding) return standsMs + STANDING_MS;
		const pauseMs = this.state === SENT || remindMs === Infinity ? remindMs : DAY_MS;
		return Math.max(standsMs, sentMs + pauseMs);
	}

	/** Follows the cause of an alarm, which may come and go within one occurrence. */
	followCause(isGone: boolean, nowMs: number): void {
		if (isGone === (this.returnedMs === Infinity)) return;
		this.returnedMs = isGone ? Infinity : nowMs;
		if (isGone) this.gaps = (this.gaps ?? 0) + 1;
		delete this.outlastsChatter;
	}

	see(status: Status, nowMs: number): void {
		if (status === this.status) return;
		if (this.status === "active" && this.isAlarm && !isSent(this.state)) {
			this.isMissed = true;
			this.close();
		}
		if (status === "active") delete this.isHearsay;
		delete this.isSeenEarly;
		this.status = status;
		this.statusMs = nowMs;
	}

	/** Ends this occurrence of the problem: its reminders stop, and the owner's acknowledgement is forgotten. */
	close(): void {
		this.state = UNCERTAIN;
	}

	acknowledge(): void {
		if (isSent(this.state)) this.state = SEEN;
		else this.isSeenEarly = true;
	}

	/**
	 * Makes a sent reminder due again if it is not noted in the store within RECORDING_MS. This board was then probably
	 * cut off, so the reminder may have been about an earlier occurrence of the problem. Call it when the stored alert
	 * states have changed, but this problem's has not.
	 */
	dropOutdatedReminder(nowMs: number): void {
		const { recorded, sentMs = 0, state } = this;
		const isReminded = state === REMINDED || state === REMINDED_AGAIN;
		if (isReminded && recorded === SENT && nowMs >= sentMs + RECORDING_MS) this.state = SENT;
	}

	delivered(kind: Kind, nowMs: number): void {
		const { state } = this;
		const reminded = state === REMINDED ? REMINDED_AGAIN : REMINDED;
		if (kind === "end" || !isSent(state)) this.enter(kind === "end" ? UNSENT : SENT);
		else this.enter(kind === "reminder" && (state !== SEEN || this.isUntoldStanding) ? reminded : state);
		this.sentMs = nowMs;
	}

	/**
	 * Replaces this problem's alert state with the one that another board has stored or reported.
	 * @param isPost true if the change means that the other board has delivered a post to the owner
	 */
	adopt(state: State, isPost: boolean, nowMs: number): void {
		if (isPost || !this.sentMs) this.sentMs = nowMs;
		// The owner may tap "Seen" for a reminder before its sender has recorded it. That record must not undo the tap.
		const isOvertaken = this.state === SEEN && this.recorded === SENT && state === REMINDED;
		if (state === UNCERTAIN || (state === UNSENT && this.isSentAlone)) this.close();
		else this.enter(isOvertaken ? SEEN : state);
		delete this.isSentAlone;
	}

	private enter(state: State): void {
		this.state = this.isSeenEarly && isSent(state) ? SEEN : state;
		delete this.failed;
		delete this.isMissed;
		delete this.isCopy;
		delete this.isSentAlone;
	}
}
